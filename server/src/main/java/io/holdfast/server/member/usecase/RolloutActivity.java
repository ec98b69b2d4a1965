package io.holdfast.server.member.usecase;

import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.server.auth.Caller;
import io.holdfast.server.member.replica.StoreView;
import java.util.List;
import java.util.Optional;

/**
 * The extension that adds rollouts and restarts to the activity list. A completed rollout is listed
 * at the revision that published it, and any other at that of its last step. Use it inside {@code
 * ClientWork}.
 */
public interface RolloutActivity {
  /** Follows the name of a rollout in the origin of what a deadline has written. */
  String AT_DEADLINE = "restored automatically at the deadline";

  /** Whether a deadline has made a write. Its user has only started the temporary change. */
  static boolean isByDeadline(String origin) {
    return origin.matches("rollout [^,]+, " + AT_DEADLINE);
  }

  /** A span of time that includes both ends; 0 and {@code Long.MAX_VALUE} set no limit. */
  record Period(long sinceMillis, long untilMillis) {
    /** Whether it has a moment in common with another span. */
    public boolean overlaps(long fromMillis, long toMillis) {
      return toMillis >= sinceMillis && fromMillis <= untilMillis;
    }
  }

  /** Collects the newest entries of a page. */
  interface Collector {
    /** Whether the page can still take an entry of this revision or a later one. */
    boolean reachesBackTo(long revision);

    /** Whether the previous pages had all entries of this revision. */
    boolean hasPassed(long revision);

    /** Adds an entry that the caller may see. */
    void add(long revision, ApplicationKeys application);
  }

  /** How far a rollout has come. */
  enum Progress {
    IN_PROGRESS,
    COMPLETED,
    ROLLED_BACK
  }

  /**
   * A rollout as it concerns one application.
   *
   * @param state for people, such as {@code paused}
   * @param user who started it
   * @param origin who wrote and approved it
   * @param reason why it was rolled back, or its restarts have stopped
   * @param layers those of the application that it changes, and that the caller may read
   * @param keys some of the keys that it changes in them
   * @param awaitingRestart how many instances still wait for a restart after it has completed
   * @param restartOnly whether it restarts instances without a change
   * @param wide whether it can change other applications too
   * @param mayUndo whether the caller may abort it while it is in progress, or else revert it
   */
  record Entry(
      String name,
      String draftId,
      Progress progress,
      String state,
      String user,
      String message,
      String origin,
      String reason,
      Optional<SkippedApproval> skipped,
      long startedMillis,
      long updatedMillis,
      List<String> layers,
      List<String> keys,
      boolean restart,
      boolean restarting,
      int awaitingRestart,
      boolean restartOnly,
      boolean wide,
      boolean mayUndo) {}

  /** Describes rollouts for one request, so that they can share the instances' reports. */
  interface Entries {
    /** The rollouts that are listed at a revision, which is usually one or none. */
    List<Entry> at(ApplicationKeys application, long revision);
  }

  /** Offers the rollouts that were in progress at any time of a period. */
  void collect(StoreView store, Caller caller, Period period, Collector collector);

  /** Returns what describes the entries of one page. */
  Entries entries(StoreView store, Caller caller);

  /** The readable layers whose rollouts since a time may have been deleted to make room. */
  List<String> layersWithExpired(StoreView store, Caller caller, long sinceMillis, int limit);
}
