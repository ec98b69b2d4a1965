package io.holdfast.journey;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.harness.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.function.Executable;

/** What the examples do together while {@link JourneyIT} stops members and instances. */
record CoordinationSteps(Journey journey) {
  private static final Pattern TICK = Pattern.compile("tick <.+>");

  /** Quarkus fires a job at most once a second, so five jobs give the ticks sooner. */
  static void addTicks(Path project) throws IOException {
    String schedule =
        "@Scheduled(identity = \"%d\", cron = \"${ticks:off}\", skipExecutionIf = RunsElsewhere.class)";
    Files.writeString(
        Files.createDirectories(project.resolve("src/main/java/ticks")).resolve("Ticks.java"),
        """
        package ticks;
        import io.holdfast.scheduler.RunsElsewhere;
        import io.quarkus.scheduler.*;
        public class Ticks {
          %s
          void tick(ScheduledExecution run) {
            System.out.println("tick <" + run.getTrigger().getId() + " " + run.getScheduledFireTime().getEpochSecond() + ">");
          }
        }
        """
            .formatted(
                IntStream.range(0, 5)
                    .mapToObj(schedule::formatted)
                    .collect(Collectors.joining("\n"))));
  }

  /**
   * Runs the jobs on three further instances during the fault, and then stops these under calls.
   */
  void tickDuring(Executable fault) throws Throwable {
    List<Instance> further =
        Stream.of(Example.QUARKUS, Example.QUARKUS, Example.QUARKUS, Example.SPRING)
            .map(example -> journey.application(example).addInstance())
            .toList();
    further.forEach(
        one -> one.startAlsoWith("-Dticks=* * * * * ?", "-Dholdfast.discovery.shutdown-delay=5s"));
    further.forEach(Instance::awaitReady);
    callDuring(
        () -> {
          int before = ticks(further).size();
          fault.execute();
          int wanted = Math.max(before + 100, ticks(further).size() + 10);
          further.get(0).await("run the jobs", () -> ticks(further).size() >= wanted);
          further.forEach(Service::terminate);
          further.forEach(Service::awaitExit);
          assertEquals(2, registrations().lines().count());
        });
    Set<String> seen = new HashSet<>();
    assertEquals(List.of(), ticks(further).stream().filter(tick -> !seen.add(tick)).toList());
    System.out.println(seen.size() + " ticks, none twice");
  }

  private static List<String> ticks(List<Instance> instances) {
    return instances.stream()
        .flatMap(one -> TICK.matcher(one.log()).results())
        .map(MatchResult::group)
        .toList();
  }

  /** Lets the examples call each other by name during the action. No call may fail. */
  void callDuring(Executable action) throws Throwable {
    awaitRegistrations();
    for (Example example : Example.values()) {
      Instance caller = journey.instance(example);
      caller.await("find the other example", () -> caller.send("/partner").statusCode() == 200);
    }
    AtomicBoolean ended = new AtomicBoolean();
    FutureTask<Integer> calls = new FutureTask<>(() -> callUntil(ended));
    new Thread(calls, "calls").start();
    try {
      action.execute();
    } finally {
      ended.set(true);
    }
    System.out.println(calls.get() + " calls, none failed");
  }

  /** Continues after the end, so that each instance that is still listed gets a call. */
  private int callUntil(AtomicBoolean ended) throws InterruptedException {
    int calls = 0;
    for (int last = 0; last < 8; last += ended.get() ? 1 : 0) {
      assertTrue(journey.instance(Example.QUARKUS).get("/partner").startsWith("orders says "));
      assertTrue(journey.instance(Example.SPRING).get("/partner").startsWith("shop says "));
      calls += 2;
      TimeUnit.MILLISECONDS.sleep(250);
    }
    return calls;
  }

  private void awaitRegistrations() {
    long running =
        Stream.of(Example.values())
            .flatMap(example -> journey.application(example).instances().stream())
            .filter(Service::isRunning)
            .count();
    Await.until(
        () -> registrations().lines().count() == running, Journey.TIMEOUT, this::registrations);
  }

  private String registrations() {
    return journey.root.run("holdfast get --prefix --print-value-only holdfast/services/");
  }
}
