package io.holdfast.server.configuration.change;

import com.google.common.collect.EnumMultiset;
import com.google.common.collect.Lists;
import com.google.common.collect.Multiset;
import io.holdfast.server.configuration.change.Event.Kind;
import io.holdfast.server.configuration.model.SkippedApproval;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Answers questions about the events of one draft, which are in the order of their occurrence. */
public record Timeline(List<Event> events) {

  public Optional<Event> last(Kind... kinds) {
    return Lists.reverse(events).stream().filter(one -> one.is(kinds)).findFirst();
  }

  private int after(Kind... kinds) {
    int at = events.size();
    while (at > 0 && !events.get(at - 1).is(kinds)) {
      at--;
    }
    return at;
  }

  /** Returns the approvals that no later event has ended, the latest one of each user. */
  public List<Event> approvals() {
    int first = after(Kind.REJECTED, Kind.APPROVAL_ENDED, Kind.APPROVAL_SKIPPED);
    List<Event> approvals = new ArrayList<>();
    for (Event one : events.subList(first, events.size())) {
      if (one.is(Kind.APPROVED)) {
        approvals.removeIf(
            earlier -> earlier.user().equals(one.user()) || earlier.actor().isSameAs(one.actor()));
        approvals.add(one);
      }
    }
    return approvals;
  }

  /** Returns the rejection, from then until the next approval. */
  public Optional<Event> rejection() {
    return last(Kind.APPROVED, Kind.REJECTED).filter(one -> one.is(Kind.REJECTED));
  }

  /** Returns what has happened since the draft was last started. */
  public Timeline run() {
    return new Timeline(events.subList(after(Kind.STARTED), events.size()));
  }

  /** Returns who had approved the latest run, whatever has happened to the draft since. */
  public List<String> approversOfRun() {
    return skippedApproval().isPresent()
        ? List.of()
        : new Timeline(events.subList(0, after(Kind.STARTED)))
            .approvals().stream().map(Event::user).toList();
  }

  /** Returns who has skipped a required approval in the latest run, and why. */
  public Optional<SkippedApproval> skippedApproval() {
    return run()
        .last(Kind.APPROVAL_SKIPPED)
        .map(one -> new SkippedApproval(one.user(), one.detail()));
  }

  /** Whether the restarts after the latest run were stopped, by a user or by a failure. */
  public boolean hasStoppedRestarts() {
    return run().last(Kind.RESTARTS_STOPPED, Kind.RESTARTS_FAILED).isPresent();
  }

  /**
   * Returns the events that an earlier version of the record lacks. They are counted by kind,
   * because {@link EarlierRecords} cannot tell the time of each.
   */
  public List<Event> since(Timeline earlier) {
    Multiset<Kind> known = EnumMultiset.create(Kind.class);
    earlier.events.forEach(one -> known.add(one.kind()));
    List<Event> added = new ArrayList<>();
    for (Event one : events) {
      if (!known.remove(one.kind())) {
        added.add(one);
      }
    }
    return added;
  }
}
