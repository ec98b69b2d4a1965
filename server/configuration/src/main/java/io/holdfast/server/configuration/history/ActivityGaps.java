package io.holdfast.server.configuration.history;

import com.google.common.collect.Lists;
import io.holdfast.formats.text.WorkMeter;
import io.holdfast.server.configuration.change.usecase.RolloutActivity;
import io.holdfast.server.configuration.model.KeySearch;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.undo.UndoEntry;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Finds the gaps in the activity list: readable layers whose history may have lost entries of the
 * requested period.
 *
 * <p>The times of removed entries are not kept, so a layer that has lost entries is reported by
 * default. It is not reported if a remaining entry, at the same or a later revision than the
 * removed ones, is older than the period. That proves that the removed entries are older too.
 */
record ActivityGaps(HistoryReader reader, long sinceMillis) {
  private static final int NAMED_MAX = 5;

  private record Floor(ReadableLayer layer, long revision) {}

  List<String> find(List<ReadableLayer> layers, RolloutActivity rollouts) {
    List<String> gaps = new ArrayList<>();
    List<String> shortened = shortened(layers);
    if (!shortened.isEmpty()) {
      gaps.add(
          (sinceMillis == 0
                  ? "earlier changes are no longer in the history: "
                  : "the history does not reach back to " + text(sinceMillis) + ": ")
              + named(shortened, "; "));
    }
    List<String> expired = rollouts.layersWithExpired(sinceMillis, NAMED_MAX + 1);
    if (!expired.isEmpty()) {
      gaps.add(
          "only the latest rollouts and restarts are kept, so earlier ones are listed only if they"
              + " changed keys: "
              + named(expired, ", "));
    }
    return gaps;
  }

  private List<String> shortened(List<ReadableLayer> layers) {
    List<Floor> floors =
        layers.stream()
            .filter(layer -> !layer.declarations())
            .map(layer -> new Floor(layer, reader.floor(layer.prefix())))
            .filter(floor -> floor.revision > 1)
            .sorted(Comparator.comparingLong(Floor::revision).reversed())
            .toList();
    List<String> found = new ArrayList<>();
    long older = floors.isEmpty() ? 0 : latestOlderRevision(layers);
    for (Floor floor : floors) {
      if (floor.revision <= older || found.size() > NAMED_MAX) {
        break;
      } else if (hadChanges(floor)) {
        String layer = floor.layer.prefix();
        List<UndoEntry> kept = Lists.reverse(WorkMeter.part(() -> reader.entriesOf(layer)));
        for (UndoEntry entry : kept) {
          older = Math.max(older, revisionIfOlder(entry));
        }
        if (floor.revision > older) {
          found.add(
              "that of "
                  + layer
                  + (kept.isEmpty()
                      ? " starts after revision " + floor.revision
                      : " starts at " + text(kept.get(0).annotation().timeMillis())));
        }
      }
    }
    return found;
  }

  /**
   * Returns a revision that is known to have been written before {@code sinceMillis}, where the
   * listed activity begins. Returns 0 if it finds none. It looks only at the newest history entry
   * of each layer.
   */
  private long latestOlderRevision(List<ReadableLayer> layers) {
    return layers.stream()
        .filter(layer -> sinceMillis > 0)
        .flatMap(
            layer ->
                reader
                    .table()
                    .newestEntry(layer.overview().layer())
                    .filter(entry -> reader.isVisible(layer.prefix(), entry))
                    .stream())
        .mapToLong(this::revisionIfOlder)
        .filter(revision -> revision > 0)
        .findFirst()
        .orElse(0);
  }

  private long revisionIfOlder(UndoEntry entry) {
    long millis = entry.annotation().timeMillis();
    return millis != 0 && millis < sinceMillis ? entry.lastRevision() : 0;
  }

  /**
   * Whether a layer has had changes that its history lacks. The history begins after some revision,
   * called the floor. That alone proves no loss, because a new layer starts with a floor too. So
   * this checks whether entries were evicted, or a key was created at or before the floor.
   */
  private boolean hadChanges(Floor floor) {
    return floor.layer.overview().evicted()
        || KeySearch.first(
                reader.store(),
                KeyRange.prefix(floor.layer.prefix()),
                false,
                pair -> pair.createRevision() <= floor.revision)
            .isPresent();
  }

  private static String named(List<String> all, String separator) {
    return String.join(separator, all.subList(0, Math.min(NAMED_MAX, all.size())))
        + (all.size() > NAMED_MAX ? separator + "and more" : "");
  }

  private static String text(long millis) {
    return Instant.ofEpochMilli(millis).truncatedTo(ChronoUnit.SECONDS).toString();
  }
}
