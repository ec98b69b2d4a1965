package io.holdfast.server.member.usecase;

import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.server.auth.Caller;
import io.holdfast.server.member.replica.StoreView;
import java.util.List;
import java.util.Optional;

/**
 * The extension that adds rollouts and restarts to the activity list. A completed rollout is listed
 * at the revision that published it, and any other at the revision that last changed its state. Use
 * it inside {@code ClientWork}.
 */
public interface RolloutActivity {
  /**
   * Marks the write that undoes a temporary change at its deadline. The write's origin in the
   * history is "rollout NAME, " followed by this text.
   */
  String AT_DEADLINE = "restored automatically at the deadline";

  /**
   * Whether a history entry is the server's automatic undo of a temporary change at its deadline.
   * The user named in such an entry did not make the write, but only started the temporary change.
   *
   * @param origin the entry's free-text field that says where the write came from
   */
  static boolean isByDeadline(String origin) {
    return origin.matches("rollout [^,]+, " + AT_DEADLINE);
  }

  /** A span of time that includes both ends; 0 and {@code Long.MAX_VALUE} set no limit. */
  record Period(long sinceMillis, long untilMillis) {
    /** Whether this period overlaps another span of time. */
    public boolean overlaps(long fromMillis, long toMillis) {
      return toMillis >= sinceMillis && fromMillis <= untilMillis;
    }
  }

  /** Collects the newest entries for one page of the activity list. */
  interface Collector {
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

  /** The progress of a rollout. */
  enum Progress {
    IN_PROGRESS,
    COMPLETED,
    ROLLED_BACK
  }

  /**
   * A rollout, as shown in the activity list for one application.
   *
   * @param state the rollout's state for display, such as {@code paused}
   * @param user who started the rollout
   * @param origin a text that says who wrote and who approved its draft
   * @param reason why the rollout was rolled back, or why it has stopped restarting instances
   * @param layers the application's layers that the rollout changes, and that the caller may read
   * @param keys some of the changed keys in those layers
   * @param awaitingRestart how many instances still need a restart after the rollout has completed
   * @param restartOnly whether the rollout only restarts instances, and changes no key
   * @param wide whether the rollout can change other applications too
   * @param mayUndo whether the caller may abort the rollout while it is in progress, or revert it
   *     afterwards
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

  /**
   * Looks up the rollouts for the activity list. One object serves one request, so that the
   * instances' reports are read only once.
   */
  interface Entries {
    /** Returns the rollouts that are listed at a revision, which is usually one or none. */
    List<Entry> at(ApplicationKeys application, long revision);
  }

  /** Passes the rollouts that were in progress at any time in a period to the collector. */
  void collect(StoreView store, Caller caller, Period period, Collector collector);

  /**
   * Returns an object that finds the rollouts of an application at a revision, as far as the caller
   * may see them. Create one for each requested page of the activity list.
   */
  Entries entries(StoreView store, Caller caller);

  /**
   * Returns the prefixes of the layers for which rollouts since {@code sinceMillis} may be missing
   * from the activity list, because the records of old rollouts are deleted. It returns at most
   * {@code limit} layers, and only those that the caller may read.
   */
  List<String> layersWithExpired(StoreView store, Caller caller, long sinceMillis, int limit);
}
