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

/** The stores of one Config, as the CDI integration uses them. Thread-safe. */
public interface FollowedStores extends ApplicationStatus {
  /** Implemented by the config source. */
  interface Source {
    /** The stores of a Config that contains this source. */
    FollowedStores storesOf(Config config);
  }

  /** Empty if the Config has no store. */
  static Optional<FollowedStores> of(Config config) {
    return StreamSupport.stream(config.getConfigSources().spliterator(), false)
        .filter(Source.class::isInstance)
        .findFirst()
        .map(source -> ((Source) source).storesOf(config));
  }

  /** Whether both have the same connections, as the Configs of modules with equal settings do. */
  boolean isSameAs(FollowedStores other);

  /**
   * Passes every change to the follower, beginning with those since the stores were first read.
   *
   * @param ofModules the other Configs that have these stores
   * @param changes gives the calling thread the context in which a change is applied
   * @param observers does the same for the observers
   */
  void follow(Follower follower, List<Config> ofModules, Executor changes, Executor observers);

  /** Reports a property as rejected while the supplier has a reason why it is used only in part. */
  void reportPartialUse(String property, Supplier<Optional<String>> problem);

  /** The last startup observer has run. */
  void startupEnded();

  /** The code that has looked up another value of a property, and will not do so again. */
  List<Reads.Reader> onceReaders(String name);

  /** The properties that the application lists as live or as requiring a restart. */
  ListedProperties listed();

  /** What a start would read for a property, with the values that this thread sees. */
  Optional<String> textAtStart(String name);

  /** Publishes the schema in the background, to each store whose settings ask for it. */
  void publishSchema(Supplier<List<Application>> application);

  /** Lets rollouts choose this instance; the checks are asked for when the first one does. */
  void joinRollouts(Supplier<List<ReadinessCheck>> checks);

  /** Stops following; {@code withStores}, for a deployed application, closes the connections. */
  void close(boolean withStores);
}
