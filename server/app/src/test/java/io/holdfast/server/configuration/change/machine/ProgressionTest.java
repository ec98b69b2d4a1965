package io.holdfast.server.configuration.change.machine;

import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("unit")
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

  @Test
  void aGracePeriodExtendsTheReportTimeoutAndTheStartTimeout() {
    Instance silent =
        new Instance(
            "a", "shop", "a", 0, List.of(), List.of(), false, false, Map.of(), Optional.empty());
    for (boolean restart : List.of(false, true)) {
      Run.Options options = new Run.Options(restart, false, 1_000);
      Run begun = Run.of("1", Stage.parse("1", 0), 1_000, options).begun(1);
      Run run = restart ? begun.joinedBy(silent).orElseThrow() : begun.delivering(1);
      LongFunction<Step> after =
          millis ->
              Progression.next(
                  run,
                  List.of(silent),
                  Map.of("a", "a"),
                  new Progression.Elapsed(millis, id -> millis, 0, 20_000));
      assertInstanceOf(Step.Wait.class, after.apply(20_999));
      assertInstanceOf(Step.RollBack.class, after.apply(21_000));
    }
  }

  private static Step withOneOfTwo(String stage, long absentMillis) {
    Instance.Trial ready = new Instance.Trial(0, true, "", "", false, Optional.empty());
    Instance canary =
        new Instance(
            "a",
            "shop",
            "a",
            0,
            List.of("zone=a"),
            List.of(),
            false,
            false,
            Map.of("1", ready),
            Optional.empty());
    Run run = Run.of("1", Stage.parse(stage, 0), 1, new Run.Options(true, false, 1_000)).begun(2);
    return Progression.next(
        run.joinedBy(canary).orElseThrow(),
        List.of(canary),
        Map.of("a", "a"),
        new Progression.Elapsed(5_000, id -> 5_000, absentMillis));
  }
}
