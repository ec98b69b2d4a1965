package io.holdfast.server.rollout.machine;

import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ProgressionTest {
  @Test
  void anAbsentInstanceCountsAsAScaleDownAfterTheStartTimeout() {
    for (String stage : List.of("100%", "75%", "2", "zone=a")) {
      assertInstanceOf(Step.Wait.class, withOneOfTwo(stage, 999), stage);
      assertInstanceOf(Step.Proceed.class, withOneOfTwo(stage, 1_000), stage);
    }
  }

  @Test
  void aFullStageDoesNotWaitForAnAbsentInstance() {
    assertInstanceOf(Step.Proceed.class, withOneOfTwo("1", 0));
    assertInstanceOf(Step.Proceed.class, withOneOfTwo("50%", 0));
  }

  private static Step withOneOfTwo(String stage, long absentMillis) {
    Instance.Trial ready = new Instance.Trial(0, true, "", "", false, Optional.empty());
    Instance canary =
        new Instance(
            "a", "shop", "a", 0, List.of("zone=a"), List.of(), false, false, Map.of("1", ready));
    Run run = Run.of("1", Stage.parse(stage, 0), 1, new Run.Options(true, false, 1_000)).begun(2);
    return Progression.next(
        run.joinedBy(canary).orElseThrow(),
        List.of(canary),
        Map.of("a", "a"),
        new Progression.Elapsed(5_000, id -> 5_000, absentMillis));
  }
}
