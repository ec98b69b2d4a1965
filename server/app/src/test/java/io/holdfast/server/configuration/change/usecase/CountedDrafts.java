package io.holdfast.server.configuration.change.usecase;

import io.holdfast.server.member.replica.PinnedView;
import io.holdfast.server.member.replica.StoreView;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/** A member's count of waiting drafts, which runs on the test's thread and counts its passes. */
public final class CountedDrafts {
  private final StepRunner steps;
  private final WaitingDrafts waiting;
  private int passes;
  private long hours;

  public CountedDrafts(RolloutUseCases rollouts) {
    steps = rollouts.shared().steps();
    waiting =
        new WaitingDrafts(
            steps,
            new Worker() {
              @Override
              public <T> CompletionStage<T> run(Function<StoreView, T> work) {
                passes++;
                return CompletableFuture.completedStage(
                    work.apply(PinnedView.of(steps.member().store())));
              }
            });
  }

  /** Lets an hour pass, and returns whether the drafts were counted again. */
  public boolean tick() {
    int before = passes;
    waiting.tick(steps.member().nanoTime() + TimeUnit.HOURS.toNanos(++hours));
    return passes > before;
  }

  /** Whether a draft waits under the rule of a prefix. */
  public boolean waitsUnder(String prefix) {
    return waiting.byRule().keySet().stream().anyMatch(rule -> rule.prefix().equals(prefix));
  }
}
