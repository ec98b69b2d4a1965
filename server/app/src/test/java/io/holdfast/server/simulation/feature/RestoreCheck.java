package io.holdfast.server.simulation.feature;

import static org.junit.jupiter.api.Assertions.assertThrows;

import io.holdfast.server.backupfile.archive.ArchivePlace;
import io.holdfast.server.backupfile.archive.Chain;
import io.holdfast.server.backupfile.archive.ChainReplay;
import io.holdfast.server.backupfile.archive.RestorePoint;
import io.holdfast.server.crypto.KeyRing;
import io.holdfast.server.disk.Disk;
import io.holdfast.server.disk.SimulatedDisk;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.mvcc.Meters;
import io.holdfast.server.mvcc.RangeQuery;
import io.holdfast.server.mvcc.RangeResult;
import io.holdfast.server.simulation.Machine;
import io.holdfast.server.simulation.Settings;
import io.holdfast.server.simulation.SimulationFailure;
import io.holdfast.server.simulation.Timeline;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;

/**
 * Restores from the WAL archives. Each member has its own, so that one member's correct archive
 * cannot hide another's wrong one.
 */
final class RestoreCheck {
  static final Path ARCHIVE = Machine.ROOT.resolve("archive");
  static final String EQUALS_HISTORY_AT_TIME =
      "a restore to a time equals the history at that time";

  private static final String EQUALS_HISTORY = "a restore equals the history";
  private static final long TIME_STEP_NANOS = 500 * Timeline.MILLI;

  private final Timeline timeline;
  private final List<Write> acknowledged;
  private final History history;
  private final KeyRing keys;
  private final Coverage coverage;
  private final SplittableRandom random;

  /** How late an entry's timestamp may be, as the manual states, plus 2% for clock drift. */
  private final long delayNanosMax;

  RestoreCheck(
      Timeline timeline,
      Settings settings,
      List<Write> writes,
      History history,
      KeyRing keys,
      Coverage coverage,
      SplittableRandom random) {
    this.timeline = timeline;
    this.acknowledged = writes.stream().filter(Write::isAcknowledged).toList();
    this.history = history;
    this.keys = keys;
    this.coverage = coverage;
    this.random = random;
    delayNanosMax = Math.max(5_000, 5L * settings.electionMillis()) * Timeline.MILLI * 102 / 100;
  }

  /** Resolves every half second of the run, and replays to one time and one revision. */
  void check(Machine machine) throws IOException {
    // A copy, because the member goes on archiving while the history is read.
    Disk copy = machine.disk().processKill();
    if (!copy.exists(ARCHIVE)) {
      return;
    }
    List<Chain> chains = Chain.allIn(new ArchivePlace.Folder(ARCHIVE).open(copy), "");
    List<RestorePoint> points = new ArrayList<>();
    for (long nanos = 0; nanos < timeline.now(); nanos += TIME_STEP_NANOS) {
      long millis = machine.wallMillis() - timeline.now() / Timeline.MILLI + nanos / Timeline.MILLI;
      if (chains.stream().anyMatch(chain -> covers(chain, millis))) {
        RestorePoint point = RestorePoint.ofTime(chains, Instant.ofEpochMilli(millis));
        checkTime(machine, nanos, point.position().revision());
        points.add(point);
      } else {
        assertThrows(
            IOException.class, () -> RestorePoint.ofTime(chains, Instant.ofEpochMilli(millis)));
        coverage.count(Coverage.Event.RESTORE_REFUSED);
      }
    }
    if (points.isEmpty()) {
      return;
    }
    RestorePoint ofTime = points.get(random.nextInt(points.size()));
    replay(machine, ofTime, ofTime.position().revision());
    coverage.count(Coverage.Event.RESTORED_TO_TIME);
    Chain chain = chains.get(random.nextInt(chains.size()));
    long revision = random.nextLong(chain.start().revision(), chain.end().revision() + 1);
    replay(machine, RestorePoint.ofRevision(chains, revision), revision);
    coverage.count(Coverage.Event.RESTORED_TO_REVISION);
  }

  private static boolean covers(Chain chain, long millis) {
    return chain.start().millis() <= millis && millis <= chain.end().millis();
  }

  private void checkTime(Machine machine, long nanos, long revision) {
    for (Write write : acknowledged) {
      boolean included = write.revision() <= revision;
      if (included
          ? write.calledNanos() > nanos + Timeline.MILLI
          : write.acknowledgedNanos() < nanos - delayNanosMax) {
        throw new SimulationFailure(
            EQUALS_HISTORY_AT_TIME,
            String.format(
                Locale.ROOT,
                "%s has revision %d at %.1f s, but %s was acknowledged at %.1f s",
                machine,
                revision,
                nanos / 1e9,
                write,
                write.acknowledgedNanos() / 1e9));
      }
    }
  }

  private void replay(Machine machine, RestorePoint point, long revision) throws IOException {
    Disk scratch = new SimulatedDisk(Machine.ROOT);
    RangeResult restored =
        new ChainReplay(scratch, Machine.ROOT.resolve("scratch"), keys, () -> {})
            .run(
                point.chains().get(0),
                point.position().index(),
                (state, base) ->
                    state.store().range(RangeQuery.of(KeyRange.all()), Meters.UNLIMITED));
    if (restored.currentRevision() != revision
        || !restored.keyValues().equals(history.at(revision))) {
      throw new SimulationFailure(
          EQUALS_HISTORY, machine + " restores " + restored + " for revision " + revision);
    }
  }
}
