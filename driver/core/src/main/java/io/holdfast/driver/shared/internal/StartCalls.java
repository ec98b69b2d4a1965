package io.holdfast.driver.shared.internal;

import io.holdfast.driver.KeyValue;
import java.util.List;

/**
 * Reports an application's startup attempts to the store, which can then tell it to fall back to
 * the last values that it started with successfully. Available from {@code Connection.unwrap}. All
 * calls block, and the connection's namespace applies.
 */
public interface StartCalls {
  /**
   * Identifies one attempt of an application to start.
   *
   * @param program the main class, which distinguishes a job from a service of the same version
   * @param sharedLayers the named shared layers that the application reads
   */
  record Attempt(
      String prefix,
      String application,
      List<String> profiles,
      String version,
      long id,
      String program,
      List<String> sharedLayers) {}

  /**
   * The store's response to a startup attempt.
   *
   * @param verdict which values to start with, such as {@code TRY_CURRENT} or {@code FALL_BACK}
   * @param round the number to pass to {@link #begin} again after the verdict {@code WAIT}
   * @param keys the keys to start with, as they were at {@code revision}
   */
  record Advice(String verdict, long round, long revision, List<KeyValue> keys) {}

  /**
   * Reports that an application is about to start, and returns which configuration values it should
   * start with. Fails with {@code NOT_SUPPORTED} on etcd.
   *
   * @param round when asking again after the verdict {@code WAIT}, the round of that response
   * @param waited when asking again after {@code WAIT}, whether other startup attempts that have
   *     not reported their outcome by now count as failed
   */
  Advice begin(Attempt attempt, long round, boolean waited);

  void starting(Attempt attempt);

  void started(Attempt attempt);

  void fellBack(Attempt attempt, List<String> properties);

  void ended(Attempt attempt);

  /**
   * Reports that an application has started successfully. The store can then keep its configuration
   * values for later starts to fall back to.
   *
   * @param allValues true if the application started with exactly the values that the store had at
   *     {@code revision}. False if it started with a rollout's changes and only those are known to
   *     match that revision, because other values have changed since the start
   */
  void confirm(Attempt attempt, long revision, boolean allValues);
}
