package io.holdfast.server.configuration.history;

import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.formats.text.WorkMeter;
import io.holdfast.server.configuration.change.usecase.RolloutActivity;
import io.holdfast.server.configuration.change.usecase.RolloutActivity.Period;
import io.holdfast.server.configuration.model.Lifecycle;
import io.holdfast.server.configuration.model.NamedLayers;
import io.holdfast.server.undo.UndoEntry;
import java.time.Duration;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Finds the revisions and applications for the next page of the activity list. It visits the most
 * recently written layers first. Once it has enough matches, it stops at a layer whose last write
 * is older than all of them. So the first page reads about as many layers as it has entries. Each
 * object is used once.
 */
final class ActivitySearch implements RolloutActivity.Collector {
  /**
   * The tolerated clock skew between members. A history entry has the time of the member that
   * received the write, so times need not grow with revisions. The search stops reading a layer
   * only at an entry that is this much older than the requested period.
   */
  private static final long CLOCK_SKEW_MILLIS_MAX = Duration.ofHours(1).toMillis();

  private static final long ENTRY_STEPS = 1_000;

  /**
   * What the search found for one application at one revision: a write of its keys, a change to
   * which properties are declared secret, or its deletion.
   */
  static final class Match {
    Optional<Write> write = Optional.empty();
    Optional<DeclarationChanges> declared = Optional.empty();
    Optional<Lifecycle.Deleted> deleted = Optional.empty();
  }

  /** An undo log entry with its layer. */
  record Write(String layer, UndoEntry entry) {}

  private final HistoryReader reader;
  private final Period period;
  private final ActivityPosition after;
  private final int wanted;
  private final NavigableMap<ActivityPosition, Match> matches = new TreeMap<>();

  ActivitySearch(HistoryReader reader, Period period, ActivityPosition after, int wanted) {
    this.reader = reader;
    this.period = period;
    this.after = after;
    this.wanted = wanted;
  }

  /** Runs the search. It returns fewer matches than wanted only at the end of the list. */
  NavigableMap<ActivityPosition, Match> run(List<ReadableLayer> layers, RolloutActivity rollouts) {
    for (ReadableLayer layer : layers) {
      long last = layer.overview().lastRevision();
      if (last == 0 || !reachesBackTo(last)) {
        break;
      }
      reader
          .table()
          .forEachEntryBackward(
              layer.overview().layer(),
              Math.min(after.revision(), reader.store().revision()),
              entry -> visit(layer, entry));
    }
    for (ApplicationKeys application :
        new NamedLayers(reader.store()).recorded(this::reachesBackTo)) {
      if (reader.mayRead(application.target())) {
        WorkMeter.part(() -> reader.listWritesOf(application))
            .forEach(write -> offerList(application, write));
      }
    }
    for (Lifecycle.Deletion one : Lifecycle.deletions(reader.store())) {
      String target = one.application().target();
      if (period.overlaps(one.how().millis(), one.how().millis())
          && reachesBackTo(one.revision())
          && reader.mayRead(target)
          && one.revision() > reader.hiddenUntil(target)) {
        matchAt(one.revision(), one.application())
            .ifPresent(match -> match.deleted = Optional.of(one.how()));
      }
    }
    rollouts.collect(period, this);
    return matches;
  }

  private void offerList(ApplicationKeys application, UndoEntry write) {
    WorkMeter.spend(ENTRY_STEPS);
    long millis = write.annotation().timeMillis();
    if (period.overlaps(millis, millis)) {
      matchAt(write.firstRevision(), application)
          .ifPresent(match -> match.write = Optional.of(new Write(application.target(), write)));
    }
  }

  /**
   * Adds an undo log entry to the matches if it is in the requested period. Returns whether the
   * search must continue with the layer's earlier entries.
   */
  private boolean visit(ReadableLayer layer, UndoEntry entry) {
    WorkMeter.spend(ENTRY_STEPS + entry.annotation().message().length());
    long millis = entry.annotation().timeMillis();
    long revision = reader.revisionOf(entry);
    if (!reachesBackTo(revision) || !reader.isVisible(layer.prefix(), entry)) {
      return false;
    } else if (period.overlaps(millis, millis)) {
      offer(layer, entry, revision);
    }
    return millis == 0 || millis + CLOCK_SKEW_MILLIS_MAX >= period.sinceMillis();
  }

  private void offer(ReadableLayer layer, UndoEntry entry, long revision) {
    if (layer.declarations()) {
      Optional<DeclarationChanges> declared = reader.declarationsIn(layer.owner(), entry);
      declared
          .flatMap(any -> matchAt(revision, layer.owner()))
          .ifPresent(match -> match.declared = declared);
    } else {
      matchAt(revision, layer.owner())
          .ifPresent(match -> match.write = Optional.of(new Write(layer.prefix(), entry)));
    }
  }

  private Optional<Match> matchAt(long revision, ApplicationKeys application) {
    ActivityPosition position = new ActivityPosition(revision, application.target());
    if (position.compareTo(after) <= 0) {
      return Optional.empty();
    }
    Match match = matches.computeIfAbsent(position, first -> new Match());
    if (matches.size() > wanted) {
      matches.pollLastEntry();
    }
    return Optional.of(match);
  }

  @Override
  public boolean reachesBackTo(long revision) {
    return matches.size() < wanted || revision >= matches.lastKey().revision();
  }

  @Override
  public boolean hasPassed(long revision) {
    return revision > after.revision();
  }

  @Override
  public void add(long revision, ApplicationKeys application) {
    if (revision > reader.hiddenUntil(application.target())) {
      matchAt(revision, application);
    }
  }
}
