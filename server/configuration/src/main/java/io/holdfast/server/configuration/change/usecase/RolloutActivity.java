package io.holdfast.server.configuration.change.usecase;

import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.formats.layers.Reach;
import io.holdfast.formats.text.WorkMeter;
import io.holdfast.server.auth.AccessKind;
import io.holdfast.server.auth.Caller;
import io.holdfast.server.configuration.change.Purpose;
import io.holdfast.server.configuration.change.Retention;
import io.holdfast.server.configuration.change.Rollout;
import io.holdfast.server.configuration.change.RolloutReader;
import io.holdfast.server.configuration.change.RolloutReader.Stored;
import io.holdfast.server.configuration.change.Summary;
import io.holdfast.server.member.replica.StoreView;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.service.Requester;
import io.holdfast.server.undo.Annotation;
import io.holdfast.server.undo.UndoEntry;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Supplies rollouts and restarts to the activity list. A completed rollout is listed at the
 * revision that published it, and any other at the revision that last changed its state. It finds
 * them in the {@link RecordIndex}, and reads the full records only of those that are listed. Use it
 * inside {@code ClientWork}, for one request, so that the instances' reports are read only once.
 */
public final class RolloutActivity {
  private static final int KEYS_MAX = 20;
  private static final long SUMMARY_STEPS = 100;

  /**
   * Marks the write that undoes a temporary change at its deadline. The write's origin in the
   * history is "rollout NAME, " followed by this text.
   */
  public static final String AT_DEADLINE = "restored automatically at the deadline";

  /**
   * Returns the user to show for a history entry. The undo at a deadline has none, although it is
   * written with the permissions of the user who started the temporary change.
   */
  public static String authorOf(UndoEntry entry) {
    return entry.annotation().origin().matches("rollout [^,]+, " + AT_DEADLINE) ? "" : entry.user();
  }

  /** A span of time that includes both ends; 0 and {@code Long.MAX_VALUE} set no limit. */
  public record Period(long sinceMillis, long untilMillis) {
    /** Whether this period overlaps another span of time. */
    public boolean overlaps(long fromMillis, long toMillis) {
      return toMillis >= sinceMillis && fromMillis <= untilMillis;
    }
  }

  /** Collects the newest entries for one page of the activity list. */
  public interface Collector {
    /**
     * Whether an entry of this revision can be on the page. It cannot if the page is already full
     * of newer entries.
     */
    boolean reachesBackTo(long revision);

    /** Whether all activity entries of this revision were already on earlier pages. */
    boolean hasPassed(long revision);

    /**
     * Adds the activity of an application at a revision to the page. The user must be allowed to
     * see it.
     */
    void add(long revision, ApplicationKeys application);
  }

  /**
   * A rollout, as shown in the activity list for one application.
   *
   * @param annotation its message, and who wrote and who approved its draft
   * @param layers the application's layers that the rollout changes, and that the caller may read
   * @param keys some of the changed keys in those layers
   * @param mayUndo whether the caller may abort the rollout while it is in progress, or revert it
   *     afterwards
   */
  public record Entry(
      Status status,
      Annotation annotation,
      List<String> layers,
      List<String> keys,
      boolean mayUndo) {}

  /** Creates a {@link RolloutActivity} that shows what one caller may see. */
  public interface Source {
    RolloutActivity open(StoreView store, Caller caller);
  }

  private final StepRunner steps;
  private final RolloutReader reader;
  private final Permissions permissions;
  private final Uptakes uptakes;

  RolloutActivity(StepRunner steps, StoreView store, Caller caller) {
    this.steps = steps;
    this.reader = new RolloutReader(store);
    this.permissions = steps.permissions(caller);
    this.uptakes = new Uptakes(steps, reader, permissions);
  }

  /** Passes the rollouts that were in progress at any time in a period to the collector. */
  public void collect(Period period, Collector collector) {
    List<Summary> candidates =
        started()
            .filter(
                one ->
                    period.overlaps(
                        one.startedMillis(), one.isDriven() ? Long.MAX_VALUE : one.updatedMillis()))
            .filter(one -> collector.reachesBackTo(one.modRevision()) && permissions.mayKnow(one))
            .sorted(Summary.NEWEST_FIRST)
            .toList();
    for (Summary summary : candidates) {
      if (!collector.reachesBackTo(summary.modRevision())) {
        return;
      }
      long revision = revisionOf(summary);
      if (isAhead(summary)
          || (!collector.hasPassed(revision) && collector.reachesBackTo(revision))) {
        read(summary).ifPresent(stored -> offer(stored, collector));
      }
    }
  }

  private void offer(Stored stored, Collector collector) {
    long revision = revisionOf(Summary.of(stored));
    readableLayers(stored.rollout())
        .map(Reach::ownerOf)
        .distinct()
        .forEach(owner -> collector.add(revision, owner));
  }

  /** Returns the rollouts that are listed at a revision, which is usually one or none. */
  public List<Entry> at(ApplicationKeys application, long revision) {
    return steps
        .index()
        .changing(reader, application)
        .distinct()
        .filter(one -> one.modRevision() >= revision)
        .filter(one -> isAhead(one) || revisionOf(one) == revision)
        .flatMap(one -> read(one).stream())
        .filter(one -> revisionOf(Summary.of(one)) == revision)
        .map(one -> WorkMeter.part(() -> entry(application, one.rollout())))
        .filter(one -> !one.layers().isEmpty())
        .toList();
  }

  /**
   * Returns the prefixes of the layers for which rollouts since {@code sinceMillis} may be missing
   * from the activity list, because the records of old rollouts are deleted. It returns at most
   * {@code limit} layers, and only those that the caller may read.
   */
  public List<String> layersWithExpired(long sinceMillis, int limit) {
    return started()
        .filter(Summary::hasEnded)
        .collect(
            Collectors.groupingBy(
                one -> one.scope() + one.restartOnly(), TreeMap::new, Collectors.toList()))
        .values()
        .stream()
        .filter(ended -> ended.size() >= Retention.keptLike(ended.get(0)))
        .flatMap(ended -> ended.stream().min(Comparator.comparing(Summary::updatedMillis)).stream())
        .filter(oldest -> oldest.updatedMillis() > sinceMillis && permissions.mayKnow(oldest))
        .flatMap(oldest -> read(oldest).stream())
        .flatMap(oldest -> readableLayers(oldest.rollout()))
        .distinct()
        .limit(limit)
        .toList();
  }

  private Stream<Summary> started() {
    List<Summary> all = steps.index().under(reader, "").toList();
    WorkMeter.spend(SUMMARY_STEPS * all.size());
    return all.stream().filter(one -> one.state() != Rollout.State.DRAFT);
  }

  /**
   * Whether a summary is newer than the reader's revision. That can happen because the index
   * follows the latest state of the store.
   */
  private boolean isAhead(Summary summary) {
    return summary.modRevision() > reader.revision();
  }

  private Optional<Stored> read(Summary summary) {
    return WorkMeter.part(() -> reader.find(summary.name()))
        .filter(one -> one.rollout().state() != Rollout.State.DRAFT);
  }

  private long revisionOf(Summary summary) {
    long published =
        summary.state() == Rollout.State.COMPLETED ? reader.publicationOf(summary.draftId()) : 0;
    return published == 0 ? summary.modRevision() : published;
  }

  private Stream<String> readableLayers(Rollout rollout) {
    return rollout.changedLayers().stream()
        .filter(layer -> permissions.may(KeyRange.prefix(layer), AccessKind.READ));
  }

  private Entry entry(ApplicationKeys application, Rollout rollout) {
    List<String> layers = readableLayers(rollout).filter(application::isOwn).toList();
    List<String> keys =
        rollout.draft().parts() == 0
            ? List.of()
            : reader.part(rollout.draft().id(), 0).stream()
                .map(change -> change.key().toString())
                .filter(key -> layers.stream().anyMatch(key::startsWith))
                .limit(KEYS_MAX)
                .toList();
    return new Entry(
        new Queries(steps, reader, permissions).statusOf(rollout, uptakes.briefly(rollout)),
        StepRunner.publishing(
                Requester.of(permissions.caller()),
                rollout,
                Optional.of(AT_DEADLINE).filter(any -> rollout.is(Purpose.Kind.RESTORE)))
            .annotation(),
        layers,
        keys,
        (rollout.isActive() && permissions.mayReport(rollout))
            || permissions.mayChange(reader, rollout));
  }
}
