package io.holdfast.driver.rollout;

import io.holdfast.driver.Bytes;
import io.holdfast.driver.admin.Plan.Options;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Drafts and their rollouts. etcd has none: there, every method fails with state {@code 0A000}.
 *
 * <p>A request that does not suit the rollout's state, or whose keys have changed, fails with state
 * {@code 55000}; one that lacks an approval, with {@code 28001}.
 */
public interface Rollouts {
  /** The maximum number of keys in a draft or in {@link #apply}. */
  int KEYS_MAX = 10_000;

  /** The maximum total size of keys, values and content types in a draft or in {@link #apply}. */
  int BYTES_MAX = 8 << 20;

  /**
   * The outcome of {@link #apply}.
   *
   * @param conflicts up to 100 keys that did not have the revision that their change required. If
   *     there are any, nothing was written
   */
  record Applied(long revision, List<Bytes> conflicts) {}

  /**
   * The changes that an instance selected by a rollout applies on top of the stored values.
   *
   * @param changes the changes; empty if the draft was deleted or the rollout has completed
   * @param completedRevision the revision that wrote the changes to their keys
   */
  record Overlay(List<KeyChange> changes, OptionalLong completedRevision) {}

  /**
   * Describes an application instance that is starting and has not read its configuration yet, for
   * {@link #join}.
   *
   * @param id up to 32 hexadecimal digits, new at each start
   * @param prefixes the key prefixes that it reads its configuration from
   * @param profiles its active profiles
   * @param lease the ID of the lease that its status report is attached to
   */
  record Joining(
      String application,
      String id,
      String name,
      Map<String, String> labels,
      List<String> prefixes,
      List<String> profiles,
      long lease) {}

  /**
   * The result of {@link #join}, which tells a starting application instance whether rollouts have
   * selected it to receive their changes.
   *
   * @param revision a revision at which the keys in {@code assignments} exist
   * @param assignments the keys under {@code holdfast/rollouts/chosen/} that record the selection,
   *     with their values. If the map is empty, the instance starts with the stored values
   */
  record Joined(long revision, Map<String, String> assignments) {}

  /**
   * Writes changes atomically in one revision, without a draft. Changes that are too large for one
   * request are uploaded in several.
   */
  Applied apply(List<KeyChange> changes);

  /** Stores a draft. Changes that would leave a key as it is are left out. */
  Rollout create(Draft draft);

  /**
   * Stores a draft whose changes the store undoes some time after their publication.
   *
   * @param duration from one second to 30 days
   */
  Rollout createTemporary(Draft draft, Duration duration);

  /**
   * Makes a published temporary change permanent. If an approval rule covers it, the first call
   * only requests that, and an approver must call this method too.
   */
  Rollout cancelDeadline(String name);

  /** Returns a rollout with its instances and conflicts; empty if it does not exist. */
  Optional<Rollout> get(String name);

  /**
   * Returns the rollouts of an application, newest first.
   *
   * @param target the application's prefix, such as {@code config/shop/}; empty for all
   */
  List<Rollout> list(String target);

  /**
   * Like {@link #list}, but also includes rollouts that affect this application without targeting
   * it, such as those of keys that all applications share.
   */
  List<Rollout> listReaching(String target);

  /** Returns the changes of a draft; {@code reveal} includes the values of secrets. */
  List<KeyDiff> diff(String name, boolean reveal);

  /**
   * Returns how the named draft would change application properties if it were published now. For a
   * completed rollout, returns how it did change them. A key prefix set with {@link
   * Options#withPrefix} is ignored.
   */
  io.holdfast.driver.admin.Plan plan(String name, Options options);

  /**
   * Approves another user's draft. {@code draftId} is the {@link Rollout.Content#id} that the
   * approver has reviewed; the call fails if the draft or its effect has changed since.
   */
  Rollout approve(String name, String draftId);

  /**
   * Rejects a draft that the user may approve, and withdraws any approval. It cannot start until it
   * is approved or replaced.
   *
   * @param draftId the ID that was reviewed; empty for any
   */
  Rollout reject(String name, String draftId, String message);

  /** Deletes a draft, or a rollout that has ended. */
  void delete(String name);

  /**
   * Starts publishing a draft, or a rollout that was rolled back, and returns without waiting for
   * its stages.
   */
  Rollout start(String name, Plan plan);

  /**
   * Starts a staged rollout of a draft that application instances receive by restarting. Each stage
   * gives the change only to instances that start during it, as with {@link Plan#restart}. The
   * cluster's leader restarts the instances that run with {@code holdfast.config.restart=exit}.
   *
   * @param allowDowntime whether the last ready instance may be restarted too
   */
  Rollout startAndRestart(String name, Plan plan, boolean allowDowntime);

  /**
   * Pauses a rollout: the current stage's timer stops, and no further stage starts. A failure of an
   * instance still rolls it back.
   */
  Rollout pause(String name);

  /** Continues a paused rollout. */
  Rollout resume(String name);

  /**
   * Completes a rollout now: writes its changes for all instances, and skips the remaining stages.
   */
  Rollout promote(String name);

  /**
   * Rolls back a rollout in progress, so that its selected instances return to the stored values.
   * For a rollout that only restarts instances, stops the restarts.
   */
  Rollout abort(String name, String reason);

  /**
   * Creates a draft that undoes a completed rollout, and publishes it unless it needs approval. If
   * the rollout had restarts, the leader then restarts the instances again.
   *
   * @param force whether to overwrite keys that have changed since
   * @return the new draft or rollout
   */
  Rollout revert(String name, boolean force);

  /** Like {@link #revert}, but restarts the instances even if the rollout had no restarts. */
  Rollout revertAndRestart(String name, boolean force);

  /** Like {@link #revert}, but restarts no instance. */
  Rollout revertWithoutRestarts(String name, boolean force);

  /**
   * Restarts the application instances that need a restart to get the stored values. The cluster's
   * leader restarts them one at a time.
   *
   * @param layer a key prefix such as {@code config/shop,prod/}; only the instances that read their
   *     configuration from it are restarted
   * @param startTimeout how long an instance may take to come back; zero for five minutes
   * @param allowDowntime whether the last ready instance may be restarted too
   * @return a rollout that shows the progress of the restarts; empty if no instance needs one
   */
  Optional<Rollout> restart(String layer, Duration startTimeout, boolean allowDowntime);

  /**
   * Returns the changes of the draft with this ID. An application instance that a rollout has
   * selected to receive the draft applies them on top of the stored values.
   */
  Overlay overlay(String draftId);

  /**
   * Asks whether an application instance that is starting should start with a rollout's changes.
   * The store selects the instance for each rollout with {@link Plan#restart} whose current stage
   * needs another instance. The call requires the permissions of an instance, and can be repeated.
   *
   * <p>If the instance is selected, the store writes the instance's first status report, attached
   * to {@link Joining#lease}. Every later report must have the same {@link Joining#id}, or the
   * instance counts as stopped. If the call fails, the instance may still have been selected: an
   * instance that then starts with the stored values must use another ID.
   */
  Joined join(Joining instance);

  /**
   * Adds or replaces an approval rule. Requires authentication to be enabled, and the role root.
   */
  void requireApproval(ApprovalRule rule);

  /** Removes the approval rule of a prefix. Requires the role root. */
  void removeApproval(String prefix);

  /** Returns the approval rules for the prefixes that the user may read. */
  List<ApprovalRule> approvalRules();
}
