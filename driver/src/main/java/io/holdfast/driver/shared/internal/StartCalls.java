package io.holdfast.driver.shared.internal;

import io.holdfast.driver.KeyValue;
import java.util.List;

/**
 * Reports an application's startup attempts to the store, which can then tell it to fall back to
 * the last values that it started with successfully. Available from {@code Connection.unwrap}. All
 * calls block, and the connection's namespace applies.
 */
public interface StartCalls {
  /** Identifies one attempt of an application to start. */
  record Attempt(
      String prefix,
      String application,
      List<String> profiles,
      String version,
      long id,
      String program,
      List<String> sharedLayers) {
    /**
     * Creates a startup attempt of an application that reads no named shared layers (sets of
     * properties that several applications use).
     */
    public Attempt(
        String prefix,
        String application,
        List<String> profiles,
        String version,
        long id,
        String program) {
      this(prefix, application, profiles, version, id, program, List.of());
    }

    /**
     * Creates a startup attempt without {@code program}, the main class that distinguishes a job
     * from a service of the same version.
     */
    public Attempt(
        String prefix, String application, List<String> profiles, String version, long id) {
      this(prefix, application, profiles, version, id, "");
    }
  }

  /**
   * The store's response to a startup attempt.
   *
   * @param verdict which values to start with, such as {@code TRY_CURRENT} or {@code FALL_BACK}
   * @param round the number to pass to {@link #begin} again after the verdict {@code WAIT}
   * @param keys the keys to start with, as they were at {@code revision}
   */
  record Advice(String verdict, long round, long revision, List<KeyValue> keys) {}

  /**
   * Reports that a startup attempt begins, and returns which values to start with. Fails with
   * {@code NOT_SUPPORTED} if the attempt has {@code sharedLayers} and the member is too old to know
   * them.
   */
  Advice begin(Attempt attempt, long round, boolean waited);

  void starting(Attempt attempt);

  void started(Attempt attempt);

  void fellBack(Attempt attempt, List<String> properties);

  void ended(Attempt attempt);

  /**
   * Reports a successful start, so that the store can update the values that it falls back to.
   *
   * @param allValues true if the application started with exactly the values that the store had at
   *     {@code revision}. False if it started with a rollout's changes and only those are known to
   *     match that revision, because other values have changed since the start
   */
  void confirm(Attempt attempt, long revision, boolean allValues);

  /** Whether the store can purge an application's earlier values, which etcd cannot. */
  boolean canPurge();
}
