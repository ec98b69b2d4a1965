package io.holdfast.config.internal.schema;

import io.holdfast.config.core.schema.SchemaPublisher;
import io.holdfast.config.core.schema.SchemaTarget;
import io.holdfast.formats.schema.ApplicationSchema;
import java.lang.reflect.Method;
import java.util.List;
import java.util.function.Supplier;
import org.eclipse.microprofile.config.spi.ConfigSource;

/**
 * Derives the schema that a running MicroProfile application publishes.
 *
 * @param described supplies what the application reads, with one element for each of its Configs
 * @param store the config source of the store that the schema is published to
 * @param liveSettings supplies the settings of the runtime that this library applies live
 */
public record RunningSchema(
    Supplier<List<Application>> described, ConfigSource store, Supplier<List<String>> liveSettings)
    implements SchemaPublisher.Derivation {
  private static final System.Logger LOG = System.getLogger(RunningSchema.class.getName());
  private static final String QUARKUS_STATE =
      "io.quarkus.dev.appstate.ApplicationStateNotification";
  private static final int POLL_MILLIS = 100;
  private static final int POLLS_MAX = 100;

  @Override
  public ApplicationSchema of(SchemaTarget target) throws InterruptedException {
    awaitQuarkus();
    return SchemaBuilder.build(
        described.get(),
        target.withLive(liveSettings.get()),
        config -> NeighborSources.ofStore(config, store, target.layers()));
  }

  /**
   * Waits until Quarkus has finished starting, so that deriving the schema does not delay opening
   * its ports.
   */
  private static void awaitQuarkus() throws InterruptedException {
    try {
      Method state = Class.forName(QUARKUS_STATE).getMethod("getState");
      for (int polls = 0;
          polls < POLLS_MAX && state.invoke(null).toString().equals("INITIAL");
          polls++) {
        Thread.sleep(POLL_MILLIS);
      }
    } catch (ReflectiveOperationException otherRuntime) {
      LOG.log(System.Logger.Level.TRACE, "no start of Quarkus to wait for", otherRuntime);
    }
  }
}
