package io.holdfast.journey;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.harness.Programs;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The step of {@link JourneyIT} in which a value fails requests while health stays UP. */
record ErrorSteps(Journey journey) {
  private record Canary(List<Instance> instances, CompletableFuture<Programs.Outcome> end) {}

  /** Both rollouts run at the same time, because a rise takes 40 s to become clear. */
  void rollOutAValueThatFailsRequests() {
    Map<Example, List<Instance>> pairs = forEachExample(this::addInstance);
    List<Instance> instances = pairs.values().stream().flatMap(List::stream).toList();
    instances.forEach(Instance::awaitReady);
    Map<Example, String> drafts = forEachExample(this::approvedDraft);
    List<Canary> canaries =
        Stream.of(Example.values())
            .map(one -> new Canary(pairs.get(one), start(drafts.get(one))))
            .toList();
    Set<Instance> failed = new HashSet<>();
    while (!canaries.stream().allMatch(one -> one.end.isDone())) {
      for (Instance instance : instances) {
        if (instance.send("/greeting").statusCode() == 500) {
          failed.add(instance);
        }
        assertTrue(instance.isReady(), instance::log);
      }
      LockSupport.parkNanos(Duration.ofMillis(500).toNanos());
    }
    for (Canary canary : canaries) {
      Programs.Outcome outcome = canary.end.join();
      String output = outcome.out() + outcome.err();
      assertEquals(7, outcome.exitCode(), output);
      // The Spring example also has metrics, and the reason names the count that is clear first.
      String seen = "(logged \\d+ errors|failed \\d+ of \\d+ requests) in \\d+ s; the others 0";
      assertTrue(Pattern.compile("stage 1 \\(1\\): \\S+ " + seen).matcher(output).find(), output);
      assertEquals(1, canary.instances.stream().filter(failed::contains).count());
      for (Instance instance : canary.instances) {
        instance.await("serve again", () -> instance.send("/greeting").statusCode() == 200);
      }
    }
  }

  private static <T> Map<Example, T> forEachExample(Function<Example, T> step) {
    return Stream.of(Example.values()).collect(Collectors.toMap(one -> one, step));
  }

  private List<Instance> addInstance(Example example) {
    Instance further = journey.application(example).addInstance();
    further.start();
    return List.of(journey.instance(example), further);
  }

  private String approvedDraft(Example example) {
    // String.repeat throws for a negative count, which is a valid int.
    String draft = journey.propose(example, "times=-1");
    journey.editor.run(
        "until [ \"$(holdfast rollout status %s | grep -c ' waiting')\" = 2 ]; do sleep 1; done"
            .formatted(draft));
    journey.approve(draft);
    return draft;
  }

  private CompletableFuture<Programs.Outcome> start(String draft) {
    String command = "holdfast rollout start " + draft + " --stages 1,100% --wait";
    return CompletableFuture.supplyAsync(
        () -> journey.editor.attempt(command), task -> new Thread(task).start());
  }
}
