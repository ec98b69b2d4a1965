package io.holdfast.driver.admin;

import io.holdfast.driver.rollout.KeyChange;
import io.holdfast.driver.rollout.Rollouts;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The history of applications: who changed which properties, when and why. etcd has none: there,
 * every method fails with state {@code 0A000}.
 *
 * <p>A request for a prefix that is not recorded, or for a revision that is no longer kept, fails
 * with state {@code 55000}.
 */
public interface History {
  /**
   * Selects whose history to access: an application, or one of its profiles.
   *
   * @param prefix the key prefix of its layers, such as {@code config/}
   */
  record Scope(String prefix, String application, Optional<String> profile) {
    /** Selects all profiles of an application under {@code config/}. */
    public static Scope of(String application) {
      return new Scope("config/", application, Optional.empty());
    }

    /**
     * Returns a copy that selects only the properties that the application reads with this profile.
     */
    public Scope withProfile(String name) {
      return new Scope(prefix, application, Optional.of(name));
    }
  }

  /**
   * A history entry, which describes the changes of one revision.
   *
   * @param user the author; empty without authentication
   * @param origin what caused the change, such as a rollout or the end of a lease
   * @param keys the first 20 keys whose value changed
   */
  record Entry(
      long revision,
      Optional<Instant> time,
      Optional<String> user,
      Optional<String> message,
      Optional<String> origin,
      List<String> keys,
      Plan.Application changes) {}

  /**
   * A page of history entries, newest first.
   *
   * @param more whether there may be older ones
   * @param notes what was left out, and why
   */
  record Entries(List<Entry> entries, boolean more, List<String> notes) {}

  /**
   * The writes that restore an application's properties to an earlier revision.
   *
   * @param steps the lists of changes to pass to {@link Rollouts#apply}, one call each, in order. A
   *     change fails if its key has been modified since the rollback was planned
   * @param conflicts why the changes had to be split into several steps; empty if they can be
   *     written in one revision
   * @param plan the properties that change; its notes say what is not rolled back
   */
  record Rollback(List<List<KeyChange>> steps, Optional<String> conflicts, Plan plan) {}

  /**
   * The result of removing an application's earlier values from the store. The texts are
   * human-readable.
   *
   * @param removedDrafts how many drafts and ended rollouts were deleted
   * @param compactedRevision 0 if the store was not compacted
   * @param notes what was removed
   * @param remaining the data in the cluster that may still contain an earlier value, each with a
   *     way to remove it
   * @param outOfReach the copies that a purge never reaches, such as existing backups
   */
  record Purged(
      int removedDrafts,
      long compactedRevision,
      List<String> notes,
      List<String> remaining,
      List<String> outOfReach) {}

  /**
   * Returns up to {@code limit} history entries, newest first, for the keys that the user may read.
   *
   * @param before only entries below this revision; 0 for the newest
   * @param reveal whether to include the values of secrets
   */
  Entries list(Scope scope, long before, int limit, boolean reveal);

  /**
   * Returns the writes that restore an application's own keys to their state at a revision, without
   * applying them. If the scope is one profile, fails with state {@code 55000} if another profile
   * would change too.
   *
   * @param layerOnly for a profile, whether to restore only the profile-specific keys
   * @param reveal whether the plan includes the values of secrets; the writes always do
   */
  Rollback planRollback(Scope scope, long revision, boolean layerOnly, boolean reveal);

  /**
   * Returns the writes that undo one revision, without applying them. Keys that have changed again
   * since are left out, and named in the plan's notes.
   *
   * @param reveal whether the plan includes the values of secrets; the writes always do
   */
  Rollback planUndo(Scope scope, long revision, boolean reveal);

  /** Like {@link #purge(String, String, boolean)} with a compaction, but returns no report. */
  void purge(String prefix, String application);

  /**
   * Removes the earlier values of an application, in all its profiles. This deletes its history
   * entries, its drafts and rollouts that are not in use, and the earlier versions of its keys. To
   * delete those versions, the whole store is compacted, but no further than needed. Requires root.
   * Can be repeated.
   *
   * @param prefix the key prefix under which applications are stored, such as {@code config/}
   * @param keepRevisions true to skip the compaction, which keeps the earlier versions of the keys
   */
  Purged purge(String prefix, String application, boolean keepRevisions);

  /**
   * Starts recording the history of the applications under an additional prefix. Requires root.
   * Idempotent.
   */
  void startRecording(String prefix);

  /**
   * Undoes {@link #startRecording}, and removes the history entries under that prefix. Requires
   * root. A repeated call fails with state {@code 55000}.
   */
  void stopRecording(String prefix);
}
