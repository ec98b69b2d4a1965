package io.holdfast.springtests;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.admin.Administration;
import io.holdfast.driver.rollout.Draft;
import io.holdfast.driver.rollout.KeyChange;
import io.holdfast.driver.rollout.Plan;
import io.holdfast.driver.rollout.Rollout;
import io.holdfast.driver.rollout.Rollouts;
import io.holdfast.harness.Programs;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.CommandLineRunner;
import org.springframework.boot.SpringApplication;

/** What a runner does is the work of a job or a worker, and not part of its start. */
@Tag("process")
@Tag("spring-features")
class RunnersIT extends WithStore {
  static class Job implements CommandLineRunner {
    private final boolean charges;
    private final String failure;

    Job(@Value("${charge}") boolean charges, @Value("${failure:}") String failure) {
      this.charges = charges;
      this.failure = failure;
      if (failure.equals("database")) {
        throw new IllegalStateException("the database is down");
      }
    }

    @Override
    public void run(String... arguments) {
      if (failure.equals("input")) {
        throw new IllegalStateException("the input is invalid");
      }
      System.out.println("charges: " + charges);
    }

    public static void main(String[] arguments) {
      SpringApplication.run(Job.class, arguments);
    }
  }

  static class Worker implements CommandLineRunner {
    static volatile String seen = "";

    @Value("${task}")
    volatile String task;

    @Override
    public void run(String... arguments) throws InterruptedException {
      while (!seen.equals("stop")) {
        seen = task;
        TimeUnit.MILLISECONDS.sleep(10);
      }
    }
  }

  @BeforeEach
  void bePatient() {
    settings.put("holdfast.config.driver.requestTimeout", "1m");
  }

  @ParameterizedTest
  @ValueSource(strings = {"input", "database"})
  void aJobThatHasFailedGetsTheCurrentValues(String failure) {
    settings.put("holdfast.config.on-failed-start", "last-good");
    change("charge=true");
    expectOfJob("", "charges: true");
    change("charge=false");
    expectOfJob(failure, "IllegalStateException: the " + failure);
    expectOfJob("", "charges: false");
  }

  /** How its JVM ends shows that a program is a job. */
  private void expectOfJob(String failure, String output) {
    List<String> command =
        new ArrayList<>(
            List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                Job.class.getName(),
                "--failure=" + failure));
    settings.forEach((key, value) -> command.add("--" + key + "=" + value));
    Programs.Outcome outcome = Programs.run(command, Map.of(), TIMEOUT);
    assertTrue((outcome.out() + outcome.err()).contains(output), outcome::toString);
  }

  @Test
  void aWorkerGetsChangesAndTakesPartInRollouts() throws Exception {
    settings.put("holdfast.config.on-failed-start", "last-good");
    settings.put("holdfast.config.report", "true");
    settings.put("holdfast.config.live-properties", "task");
    change("task=first");
    FutureTask<Void> worker = new FutureTask<>(() -> start(Worker.class), null);
    Thread thread = new Thread(worker);
    thread.start();
    try {
      await(() -> Worker.seen.equals("first"));
      change("task=second");
      await(() -> Worker.seen.equals("second") && report().contains("\"id\":"));
      Rollouts rollouts = Administration.of(STORE).rollouts();
      String layer = "config/" + name + "/";
      rollouts.create(Draft.of(name, layer, "", KeyChange.put(layer + "task", "third")));
      rollouts.start(name, new Plan("1", Duration.ZERO, TIMEOUT));
      await(() -> !rollouts.get(name).orElseThrow().state().isActive());
      Rollout ended = rollouts.get(name).orElseThrow();
      assertEquals(Rollout.State.COMPLETED, ended.state(), ended::toString);
      STORE.put(layer + "task", "stop");
      worker.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    } finally {
      thread.interrupt();
    }
  }

  @Test
  void aShortJobPublishesItsSchema() {
    settings.put("holdfast.config.publish-schema", "true");
    change("charge=true");
    start(Job.class, Complete.class);
    context.close();
    assertThrows(HoldfastException.class, () -> change("charge=perhaps"));
  }
}
