package io.holdfast.server.configuration.history;

import io.holdfast.api.holdfastpb.ActivityEntry;
import io.holdfast.api.holdfastpb.ActivityResponse;
import io.holdfast.api.holdfastpb.HistoryEntry;
import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.formats.text.WorkMeter;
import io.holdfast.server.configuration.change.usecase.RolloutActivity;
import io.holdfast.server.configuration.change.usecase.RolloutActivity.Period;
import io.holdfast.server.configuration.history.ActivityPosition.PageToken;
import io.holdfast.server.configuration.history.ActivitySearch.Match;
import io.holdfast.server.configuration.history.Listing.Change;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;

/**
 * One page of the activity of all applications that a caller may read. Each object is used once.
 */
public final class ActivityPage {
  /**
   * How many more changes to search for if a first search has not filled the page of the activity
   * list. A page can stay short because the search also finds writes that change no value, and
   * those are not listed.
   */
  private static final int SECOND_SEARCH = 200;

  /**
   * The limit, in {@link WorkMeter} steps, for computing one entry of the list. Without it, one
   * large application could make the whole list fail.
   */
  private static final long ENTRY_STEPS_MAX = 500_000_000;

  private final HistoryReader reader;
  private final RolloutActivity rollouts;
  private final Period period;
  private final int limit;
  private final boolean reveal;
  private final ActivityResponse.Builder page = ActivityResponse.newBuilder();

  /**
   * The names of the secret properties found so far, by application. Their values are also masked
   * in the application's older entries.
   */
  private final Map<String, Listing.KnownSecrets> secrets = new HashMap<>();

  private ActivityPosition position;
  private long pageBytes;
  private long comparedBytes;
  private boolean exhausted;

  public ActivityPage(
      HistoryReader reader,
      RolloutActivity.Source rollouts,
      PageToken start,
      int limit,
      boolean reveal) {
    this.reader = reader;
    this.rollouts = rollouts.open(reader.store(), reader.caller());
    this.period = start.period();
    this.position = start.after();
    this.limit = limit;
    this.reveal = reveal;
  }

  public ActivityResponse.Builder read() {
    List<ReadableLayer> layers = ReadableLayer.all(reader);
    boolean more = fill(layers, limit + 1);
    if (more && !isFull()) {
      more = fill(layers, SECOND_SEARCH);
    }
    if (more) {
      page.setNextPageToken(new PageToken(period, position).encode());
    }
    if (period.sinceMillis() > 0 || !more) {
      page.addAllGaps(new ActivityGaps(reader, period.sinceMillis()).find(layers, rollouts));
    }
    return page.addAllNotes(reader.notes());
  }

  /** Adds entries to the page, and returns whether there may be further entries. */
  private boolean fill(List<ReadableLayer> layers, int wanted) {
    NavigableMap<ActivityPosition, Match> matches =
        new ActivitySearch(reader, period, position, wanted).run(layers, rollouts);
    for (Map.Entry<ActivityPosition, Match> match : matches.entrySet()) {
      if (isFull()) {
        return true;
      }
      position = match.getKey();
      for (ActivityEntry entry : describe(match.getValue())) {
        pageBytes += entry.getSerializedSize();
        WorkMeter.hold(Listing.HEAP_FACTOR * entry.getSerializedSize());
        page.addEntries(entry);
      }
    }
    return matches.size() == wanted;
  }

  private boolean isFull() {
    return exhausted || page.getEntriesCount() >= limit || Listing.isFull(pageBytes, comparedBytes);
  }

  private List<ActivityEntry> describe(Match match) {
    ApplicationKeys application = ApplicationKeys.of(position.target());
    long revision = position.revision();
    if (match.deleted.isPresent()) {
      return List.of(ActivityEntries.ofDeletion(application, revision, match.deleted.get()));
    }
    Scope scope = new Scope(application.root(), application.application(), Optional.empty());
    Listing listing =
        new Listing(
            reader,
            scope,
            reveal,
            secrets.computeIfAbsent(position.target(), first -> new Listing.KnownSecrets()));
    List<RolloutActivity.Entry> found = rollouts.at(application, revision);
    Optional<Change> change =
        match.write.isPresent() || !found.isEmpty()
            ? compare(listing, match)
            : Optional.<Change>empty();
    if (match.declared.isPresent()) {
      DeclarationChanges declared = match.declared.get();
      HistoryEntry entry = listing.with(change.map(Change::entry), declared);
      ChangeStatus status = change.map(Change::status).orElse(ChangeStatus.DECLARED);
      change = Optional.of(new Change(entry, declared.entry(), status));
    }
    return new ActivityEntries(reader, application, revision, change).with(found);
  }

  private Optional<Change> compare(Listing listing, Match match) {
    try {
      Optional<Change> change =
          WorkMeter.part(ENTRY_STEPS_MAX, () -> listing.changeAt(position.revision()));
      comparedBytes += listing.comparedBytes();
      return change;
    } catch (WorkMeter.Exceeded tooLarge) {
      exhausted = true;
      return match.write.map(
          write ->
              new Change(
                  listing.withoutProperties(write.layer(), write.entry()),
                  write.entry(),
                  ChangeStatus.TOO_LARGE));
    }
  }
}
