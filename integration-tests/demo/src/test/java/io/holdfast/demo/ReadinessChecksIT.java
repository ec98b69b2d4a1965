package io.holdfast.demo;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.driver.Connection;
import io.holdfast.driver.Drivers;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.admin.Administration;
import io.holdfast.driver.rollout.Draft;
import io.holdfast.driver.rollout.KeyChange;
import io.holdfast.driver.rollout.Plan;
import io.holdfast.driver.rollout.Rollout;
import io.holdfast.driver.rollout.Rollouts;
import io.holdfast.harness.Ports;
import io.holdfast.harness.RealStore;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The readiness checks that only Quarkus and SmallRye Health have, and its start and stop. */
@Tag("process")
@Tag("monitoring-and-frameworks")
class ReadinessChecksIT {
  private static final Duration PATIENCE = Duration.ofMinutes(2);

  @Test
  void anAsynchronousCheckRollsBackAndADisabledOneDoesNot() throws Exception {
    try (RealStore store = RealStore.borrow();
        Connection connection = Drivers.connect(store.url() + "?requestTimeout=1m");
        DemoProcess demo =
            DemoProcess.launch(
                Ports.free(),
                "-Dholdfast.config.url=" + store.url(),
                "-Dholdfast.config.report=true",
                "-Dholdfast.config.startup-timeout=2m",
                "-Dquarkus.smallrye-health.check.\"io.holdfast.demo.DepthCheck\".enabled=false")) {
      await(
          demo,
          () ->
              connection.range(KeyRange.prefix("holdfast/instances/")).keyValues().stream()
                  .anyMatch(report -> report.value().asUtf8().contains("\"id\":")));
      Rollouts rollouts = Administration.of(connection).rollouts();
      Rollout dark = rollOut(demo, rollouts, "dark", "signal/colour", "off");
      String reason = dark.run().orElseThrow().reason().orElse("completed");
      assertTrue(reason.contains("the readiness check signal is down"), reason);
      Rollout dry = rollOut(demo, rollouts, "dry", "harbour/depth", "0");
      assertEquals(Rollout.State.COMPLETED, dry.state(), dry::toString);
      sigtermFreesThePlace(demo, rollouts);
      aPortInUseRollsBack(store, rollouts);
    }
  }

  private static void sigtermFreesThePlace(DemoProcess demo, Rollouts rollouts)
      throws InterruptedException {
    rollouts.create(
        Draft.of("hi", "config/demo/", "", KeyChange.put("config/demo/greeting", "hi")));
    rollouts.start("hi", new Plan("1", Duration.ofHours(1), PATIENCE));
    Supplier<Rollout.Run> run = () -> rollouts.get("hi").orElseThrow().run().orElseThrow();
    await(demo, () -> run.get().phase() == Rollout.Phase.BAKING);
    demo.end();
    await(demo, () -> run.get().chosen() == 0 || run.get().reason().isPresent());
    assertEquals(Optional.empty(), run.get().reason());
    rollouts.abort("hi", "no instance is left");
  }

  /** Quarkus opens its port after the startup event, when all checks are already up. */
  private static void aPortInUseRollsBack(RealStore store, Rollouts rollouts) throws Exception {
    String taken = store.endpoint().replaceFirst(".*:", "");
    rollouts.create(Draft.of("port", "config/demo/", "", KeyChange.put("config/demo/port", taken)));
    rollouts.start("port", new Plan("1", Duration.ZERO, PATIENCE).withRestart(PATIENCE));
    try (DemoProcess demo =
        DemoProcess.launch(
            Ports.free(),
            "-Dquarkus.http.port=${port}",
            "-Dholdfast.config.url=" + store.url(),
            "-Dholdfast.config.report=true",
            "-Dholdfast.config.startup-timeout=2m")) {
      await(demo, () -> !rollouts.get("port").orElseThrow().state().isActive());
      String reason = rollouts.get("port").orElseThrow().run().orElseThrow().reason().orElse("");
      assertTrue(reason.contains("it failed to start"), reason + demo.log());
    }
  }

  private static Rollout rollOut(
      DemoProcess demo, Rollouts rollouts, String name, String key, String value)
      throws InterruptedException {
    rollouts.create(Draft.of(name, "config/demo/", "", KeyChange.put("config/demo/" + key, value)));
    rollouts.start(name, new Plan("1", Duration.ofMillis(100), PATIENCE));
    await(demo, () -> !rollouts.get(name).orElseThrow().state().isActive());
    return rollouts.get(name).orElseThrow();
  }

  private static void await(DemoProcess demo, BooleanSupplier condition)
      throws InterruptedException {
    long deadline = System.nanoTime() + PATIENCE.toNanos();
    while (!condition.getAsBoolean()) {
      assertTrue(System.nanoTime() < deadline, demo::log);
      TimeUnit.MILLISECONDS.sleep(50);
    }
  }
}
