package io.holdfast.driver.internal.wire;

import io.holdfast.driver.Consistency;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.KeyValue;
import io.holdfast.driver.RangeRequest;
import io.holdfast.driver.RangeResult;
import io.holdfast.driver.WatchEvent;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Merges the events of several watches, one for each key range, so that all events of a revision
 * are delivered together.
 *
 * <p>A revision is held back until every range is known to be complete up to it: from the range's
 * own events, from a progress notification, or from a {@linkplain #probes range read} that finds no
 * newer change. Not thread-safe.
 */
public final class RangeMerger {
  private static final int EVENT_OVERHEAD_BYTES = 200;

  private record Held(WatchEvent event, long digest) {
    long revision() {
      return event.keyValue().modRevision();
    }

    long bytes() {
      KeyValue changed = event.keyValue();
      return (long) EVENT_OVERHEAD_BYTES + changed.key().length() + changed.value().length();
    }

    int keysAdded() {
      if (event.type() == WatchEvent.Type.DELETE) {
        return -1;
      }
      return event.keyValue().version() == 1 ? 1 : 0;
    }
  }

  private static final class Part {
    final KeyRange range;
    final EventAssembler assembler = new EventAssembler();
    final Deque<Held> held = new ArrayDeque<>();

    /** The revision up to which all events of this range have arrived. */
    long complete;

    /** The number of keys in the range at the revision up to which its events have arrived. */
    long keys;

    Part(KeyRange range) {
      this.range = range;
    }

    /**
     * Returns whether a read of the range ({@code probe}) shows that the watch has delivered all
     * events. That is so if no key is newer than the received events, and the number of keys is as
     * expected, which rules out deletions.
     */
    boolean matches(RangeResult probe) {
      return probe.count() == keys
          && probe.keyValues().stream().allMatch(newest -> newest.modRevision() <= complete);
    }
  }

  private final List<Part> parts;
  private long latest;
  private long heldBytes;
  private long probedRevision;
  private Map<KeyRange, Page> probed = Map.of();

  /**
   * Creates a merger for ranges that do not overlap, given their current keys. Call {@link
   * #restart} before adding events.
   */
  public RangeMerger(List<KeyRange> ranges, List<KeyValue> listing) {
    this.parts = ranges.stream().map(Part::new).toList();
    for (Part part : parts) {
      part.keys = listing.stream().filter(one -> part.range.contains(one.key())).count();
    }
  }

  /**
   * Discards the buffered events, because a new watch stream will send everything after the
   * revision {@code delivered} again.
   */
  public void restart(long delivered) {
    for (Part part : parts) {
      part.held.forEach(held -> part.keys -= held.keysAdded());
      part.held.clear();
      part.assembler.reset();
      part.complete = delivered;
    }
    latest = delivered;
    heldBytes = 0;
    probed = Map.of();
  }

  /** Adds the events of one message for the range with the given index. */
  public void add(int range, Changes arrived, boolean moreFragments) {
    Part part = parts.get(range);
    Changes whole = part.assembler.add(arrived, moreFragments).orElseGet(Changes::new);
    long before = part.complete;
    for (int index = 0; index < whole.size(); index++) {
      Held held = new Held(whole.events().get(index), whole.digest(index));
      if (held.revision() > before) {
        part.held.add(held);
        part.keys += held.keysAdded();
        part.complete = held.revision();
        latest = Math.max(latest, held.revision());
        heldBytes += held.bytes();
      }
    }
  }

  /** Records that all events of the range with this index have arrived, up to a revision. */
  public void progressed(int range, long revision) {
    Part part = parts.get(range);
    part.complete = Math.max(part.complete, revision);
  }

  /**
   * Records that all events of all ranges have arrived, up to a revision. The revision is capped at
   * that of the newest event received, because a member that runs an earlier Holdfast release can
   * report progress too early while it installs a snapshot.
   */
  public void allProgressed(long revision) {
    for (int range = 0; range < parts.size(); range++) {
      progressed(range, Math.min(revision, latest));
    }
  }

  /**
   * Returns a read for each range whose watch may still have events up to the revision {@link
   * #latest}. Each read gets the number of keys in the range, and its newest key if that key's
   * event has not arrived.
   */
  public List<RangeRequest> probes() {
    return parts.stream()
        .filter(part -> part.complete < latest)
        .map(
            part ->
                RangeRequest.of(part.range)
                    .atRevision(latest)
                    .modRevisionBetween(part.complete + 1, latest)
                    .sortBy(RangeRequest.SortTarget.MOD_REVISION, RangeRequest.SortOrder.DESCENDING)
                    .limit(1)
                    .keysOnly()
                    .consistency(Consistency.LINEARIZABLE))
        .toList();
  }

  /**
   * Records the results of the range reads from {@link #probes}, which check whether a watch still
   * has events to deliver up to {@code revision}. The results stay valid while more events arrive.
   */
  public void probed(long revision, Map<KeyRange, Page> results) {
    probedRevision = revision;
    probed = results;
  }

  /**
   * Removes and returns the buffered events of the revisions for which no range can have further
   * events.
   */
  public Optional<Changes> take() {
    // The range reads from probes() check whether the watches have delivered all events up to
    // probedRevision. Advance only if that is true for every range: the reads say nothing about
    // earlier revisions, so there is no partial progress.
    if (!probed.isEmpty() && parts.stream().allMatch(this::isConfirmed)) {
      probed = Map.of();
      allProgressed(probedRevision);
    }
    long complete = complete();
    List<Held> due = new ArrayList<>();
    for (Part part : parts) {
      while (!part.held.isEmpty() && part.held.peek().revision() <= complete) {
        due.add(part.held.remove());
      }
    }
    due.sort(Comparator.comparingLong(Held::revision));
    Changes changes = new Changes();
    for (Held held : due) {
      heldBytes -= held.bytes();
      changes.add(held.event, held.digest);
    }
    return due.isEmpty() ? Optional.empty() : Optional.of(changes);
  }

  private boolean isConfirmed(Part part) {
    return part.complete >= probedRevision || part.matches(probed.get(part.range).result());
  }

  /** Returns the revision up to which the events of all ranges have arrived. */
  public long complete() {
    long complete = Long.MAX_VALUE;
    for (Part part : parts) {
      complete = Math.min(complete, part.complete);
    }
    return complete;
  }

  /** Returns the highest revision of which events have arrived. */
  public long latest() {
    return latest;
  }

  /** Returns about how much memory the events take that are held back; 0 if there are none. */
  public long heldBytes() {
    return heldBytes;
  }
}
