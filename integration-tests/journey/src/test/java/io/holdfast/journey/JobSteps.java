package io.holdfast.journey;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/** Follows each tick of the jobs that {@link CoordinationSteps#addTicks} has added. */
final class JobSteps {
  private static final int JOBS = 5;

  /** Leaves time for a failover, so that no claim is overtaken by the next one. */
  private static final long PERIOD_SECONDS = 10;

  private final Journey journey;
  private final List<Instance> instances = new ArrayList<>();

  JobSteps(Journey journey) {
    this.journey = journey;
  }

  /**
   * Replaces an instance, and then freezes each member for one tick. The new instance is alone by
   * then, so it needs to leave the member that it uses.
   */
  void tickThroughADeploymentAndFrozenMembers() {
    Instance old = deploy();
    awaitNextTick(old);
    Instance next = deploy();
    awaitNextTick(next);
    old.stop();
    for (Member member : journey.members) {
      journey.root.run("kill -STOP " + member.pid());
      try {
        awaitNextTick(next);
      } finally {
        journey.root.run("kill -CONT " + member.pid());
      }
    }
    next.stop();
    for (int job = 0; job < JOBS; job++) {
      List<Long> ticks = ticks(job);
      long last = ticks.get(ticks.size() - 1);
      assertEquals(
          LongStream.iterate(ticks.get(0), tick -> tick <= last, tick -> tick + PERIOD_SECONDS)
              .boxed()
              .toList(),
          ticks,
          () -> old.log() + next.log());
    }
    System.out.println(JOBS * ticks(0).size() + " ticks, none lost and none twice");
  }

  /** Keeps the default timeouts that decide when a member is left. */
  private Instance deploy() {
    Instance instance = journey.application(Example.QUARKUS).addInstance();
    instance.startWith(
        "-Dticks=0/" + PERIOD_SECONDS + " * * * * ?",
        "-Dholdfast.config.startup-timeout=2m",
        "-Dholdfast.config.driver.requestTimeout=1m");
    instances.add(instance);
    instance.awaitReady();
    return instance;
  }

  /** Waits until every job has run for a time after the present one. */
  private void awaitNextTick(Instance running) {
    long now = Instant.now().getEpochSecond();
    running.await(
        "run the jobs",
        () ->
            IntStream.range(0, JOBS)
                .allMatch(job -> ticks(job).stream().anyMatch(tick -> tick > now)));
  }

  private List<Long> ticks(int job) {
    Pattern line = Pattern.compile("tick <" + job + " (\\d+)>");
    return instances.stream()
        .flatMap(one -> line.matcher(one.log()).results())
        .map(found -> Long.valueOf(found.group(1)))
        .sorted()
        .toList();
  }
}
