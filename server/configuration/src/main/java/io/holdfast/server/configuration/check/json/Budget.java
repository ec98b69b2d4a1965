package io.holdfast.server.configuration.check.json;

import com.networknt.schema.ExecutionConfig;
import com.networknt.schema.ExecutionContext;
import io.holdfast.formats.text.WorkMeter;
import io.holdfast.server.configuration.check.rule.LinearPattern;
import java.util.function.Supplier;

/**
 * Ends a validation that takes too many steps, as references that branch at every level do. The
 * validator asks for the configuration at each keyword, which is where the steps are counted.
 */
final class Budget extends ExecutionContext {
  /** The validation was ended. */
  static final class Exceeded extends RuntimeException {
    private static final long serialVersionUID = 1L;

    Exceeded() {
      super(null, null, false, false);
    }
  }

  /** Regular expressions are not given the context. */
  private static final ThreadLocal<Budget> CURRENT = new ThreadLocal<>();

  private static final int MATCH_STEPS_PER_STEP = 100;
  private static final int MESSAGE_BYTES = 400;

  private long stepsLeft;

  Budget(ExecutionConfig config, long steps) {
    super(config);
    stepsLeft = steps;
  }

  <T> T run(Supplier<T> validation) {
    CURRENT.set(this);
    try {
      return WorkMeter.part(validation);
    } finally {
      CURRENT.remove();
    }
  }

  /** Matches at the expense of this thread's validation. */
  static boolean find(LinearPattern pattern, String text) {
    CURRENT.get().spend(pattern.cost(text) / MATCH_STEPS_PER_STEP);
    return pattern.isFoundIn(text);
  }

  /** Counts one step of this thread's validation. */
  static void step() {
    CURRENT.get().spend(1);
  }

  @Override
  public ExecutionConfig getExecutionConfig() {
    spend(1);
    return super.getExecutionConfig();
  }

  /** The validator asks this for each message that it creates. */
  @Override
  public boolean isFailFast() {
    WorkMeter.hold(MESSAGE_BYTES);
    return super.isFailFast();
  }

  private void spend(long steps) {
    WorkMeter.spend(MATCH_STEPS_PER_STEP * steps);
    stepsLeft -= steps;
    if (stepsLeft < 0) {
      throw new Exceeded();
    }
  }
}
