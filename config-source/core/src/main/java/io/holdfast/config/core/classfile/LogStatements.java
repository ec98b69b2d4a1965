package io.holdfast.config.core.classfile;

import io.holdfast.config.core.classfile.ClassFile.Code;
import io.holdfast.config.core.classfile.ClassFile.Step;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/** Finds the log statements of a method. A value that is only logged is not kept. */
public final class LogStatements {

  private static final Pattern LOGGER =
      Callbacks.anyOf(
          """
      L?(org.(slf4j|jboss.logging|apache.logging.log4j)|java.(util.logging|lang.System)).Logger;?
      L?(org.apache.commons.logging.Log|java.io.PrintStream);?
      """);

  private static final Pattern GETTER =
      Pattern.compile("(get|is)[A-Z].*|valueOf|toString|size|orElse");

  private LogStatements() {}

  /** If a log statement starts here, returns how many steps follow in it. */
  static int stepsAfter(List<Step> rest) {
    return stepsAfter(rest, call -> GETTER.matcher(call.name()).matches());
  }

  private static int stepsAfter(List<Step> rest, Predicate<Step> onlyReturns) {
    if (LOGGER.matcher(rest.get(0).result()).matches()) {
      for (int index = 1; index < rest.size() && !rest.get(index).writes(); index++) {
        Step step = rest.get(index);
        if (step.isCall() && LOGGER.matcher(step.owner()).matches()) {
          return onlyReturns.test(step) ? 0 : index;
        } else if (step.isCall() && !onlyReturns.test(step)) {
          return 0;
        }
      }
    }
    return 0;
  }

  /** Returns whether the methods have such steps, and all of them are in log statements. */
  public static boolean containAll(List<Code> methods, Predicate<Step> wanted) {
    boolean found = false;
    for (Code method : methods) {
      List<Step> steps = method.steps();
      int end = -1;
      for (int index = 0; index < steps.size(); index++) {
        if (index > end) {
          int length = stepsAfter(steps.subList(index, steps.size()), LogStatements::reads);
          end = length > 0 ? index + length : -1;
        }
        if (wanted.test(steps.get(index))) {
          if (index > end) {
            return false;
          }
          found = true;
        }
      }
    }
    return found;
  }

  /** Returns whether a call can be that of a mapping's member, a lookup, or a getter of the JDK. */
  private static boolean reads(Step call) {
    return call.owner().startsWith("java.") || call.callsConfig()
        ? GETTER.matcher(call.name()).matches()
        : call.descriptor().startsWith("()") && !call.result().equals("V");
  }

  /** Returns whether the methods are named like getters, and set no field. */
  public static boolean areGetters(List<Code> methods) {
    return !methods.isEmpty()
        && methods.stream()
            .allMatch(
                one ->
                    GETTER.matcher(ClassFile.enclosing(one.name())).matches()
                        && one.steps().stream().noneMatch(Step::writes));
  }
}
