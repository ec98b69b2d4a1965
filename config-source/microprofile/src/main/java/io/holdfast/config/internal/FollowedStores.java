package io.holdfast.config.internal;

import io.holdfast.config.core.rollout.ReadinessCheck;
import io.holdfast.config.core.settings.ListedProperties;
import io.holdfast.config.core.status.ApplicationStatus;
import io.holdfast.config.internal.evidence.Reads;
import io.holdfast.config.internal.schema.Application;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import java.util.stream.StreamSupport;
import org.eclipse.microprofile.config.Config;

/**
 * The Holdfast config sources of one Config ("stores"), as the CDI integration uses them.
 * Thread-safe.
 */
public interface FollowedStores extends ApplicationStatus {
  /**
   * Implemented by the Holdfast config source, so that the CDI integration can find it among a
   * Config's sources.
   */
  interface Source {
    /**
     * Returns the object that represents all Holdfast config sources of {@code config}, which must
     * contain this source.
     */
    FollowedStores storesOf(Config config);
  }

  /** Returns the Holdfast sources of a Config; empty if it has none. */
  static Optional<FollowedStores> of(Config config) {
    return StreamSupport.stream(config.getConfigSources().spliterator(), false)
        .filter(Source.class::isInstance)
        .findFirst()
        .map(source -> ((Source) source).storesOf(config));
  }

  /**
   * Returns whether {@code other} uses the same store connections as this object. That is so for
   * the modules of an application that have equal settings.
   */
  boolean isSameAs(FollowedStores other);

  /**
   * Makes the config mappings of a SmallRye Config live. Must be called after they are registered,
   * and before any is injected.
   */
  void makeMappingsLive();

  /**
   * Passes every configuration change to {@code follower}, which updates the application's beans.
   * Includes the changes that were made since the stores were first read.
   *
   * @param ofModules the Configs of the application's other modules that use the same stores
   * @param changes runs the task that applies a change. It must run it on the calling thread, after
   *     setting up the application's context, such as its class loader
   * @param observers likewise runs the task that notifies the application's observers
   */
  void follow(Follower follower, List<Config> ofModules, Executor changes, Executor observers);

  /**
   * Reports a property as rejected for as long as {@code problem} returns a reason why the
   * application can use only part of its value.
   */
  void reportPartialUse(String property, Supplier<Optional<String>> problem);

  /** Applies the stored values again, because a rejected one may be accepted now. */
  void applyAgain();

  /**
   * Marks the end of the application's startup. Called when the last observer of the CDI startup
   * event has run.
   */
  void startupEnded();

  /**
   * Returns the code that looked up another value of a property than this thread sees, and is not
   * expected to look it up again.
   */
  List<Reads.Reader> onceReaders(String name);

  /** The properties that the application lists as live or as requiring a restart. */
  ListedProperties listed();

  /**
   * Returns the value that the application would get for a property if it restarted now, with the
   * stored values that this thread sees.
   */
  Optional<String> textAtStart(String name);

  /**
   * Publishes the application's schema in the background, to each store for which publishing is
   * enabled.
   */
  void publishSchema(Supplier<List<Application>> application);

  /**
   * Makes this instance available to staged rollouts. {@code checks} is called when a rollout first
   * selects the instance.
   */
  void joinRollouts(Supplier<List<ReadinessCheck>> checks);

  /**
   * Stops live updates.
   *
   * @param withStores whether to close the store connections too, as when a server undeploys the
   *     application
   */
  void close(boolean withStores);
}
