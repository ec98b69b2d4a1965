package io.holdfast.config.core.classfile;

import io.holdfast.config.core.classfile.ClassFile.Kind;
import io.holdfast.config.core.classfile.ClassFile.Step;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/** Finds the parts of a method that run on first use, and whose result is kept. */
final class LazyCode {
  private static final Pattern FILLS_CACHE =
      Callbacks.anyOf(
          """
      java.(util.Map#computeIfAbsent|lang.ThreadLocal#withInitial)
      (org.springframework|com.google.common|com.github.benmanes.caffeine).cache.(Cache#get|Caffeine#build)
      """);
  private static final Pattern TESTS_REFERENCE = Pattern.compile("java.*AtomicReference#get[(]");
  private static final Pattern SETS_REFERENCE =
      Pattern.compile("java.*AtomicReference#(set|compareAndSet)");

  private LazyCode() {}

  /**
   * The instructions between testing a field and assigning it, the loaders of caches, and the
   * static initializers of the classes whose constants the method reads.
   */
  static List<List<Step>> in(CallGraph graph, CallGraph.Target method) {
    List<List<Step>> parts = new ArrayList<>();
    List<Step> steps = method.code().steps();
    Map<String, Integer> tests = new HashMap<>();
    for (int index = 0; index + 1 < steps.size(); index++) {
      Step step = steps.get(index);
      Step next = steps.get(index + 1);
      if (step.kind() == Kind.READ_STATIC) {
        parts.add(call(step.owner(), "<clinit>", "()V"));
      } else if (step.kind() == Kind.LAMBDA && graph.calls(next, FILLS_CACHE)) {
        parts.add(call(step.owner(), step.name(), step.descriptor()));
      } else if (graph.calls(step, TESTS_REFERENCE)) {
        tests.putIfAbsent(step.owner(), index);
      } else if (graph.calls(step, SETS_REFERENCE) && tests.containsKey(step.owner())) {
        parts.add(steps.subList(tests.get(step.owner()), index));
      }
      if (step.reads()
          && next.kind() == Kind.OTHER
          && step.owner().equals(method.owner().getName())) {
        tests.put(step.name(), index);
      } else if (step.writes() && tests.containsKey(step.name())) {
        parts.add(guarded(steps, tests.get(step.name()) + 1, index));
      }
    }
    return parts;
  }

  /** Nothing for a counter, or for a flag that the method resets. */
  private static List<Step> guarded(List<Step> steps, int start, int assignment) {
    Step field = steps.get(assignment);
    if (!field.descriptor().equals("Z")) {
      return field.descriptor().length() > 1 ? steps.subList(start, assignment) : List.of();
    }
    // A flag may be set before the fields that it guards.
    int end = steps.size() - 1;
    while (!steps.get(end).writes()) {
      end--;
    }
    return steps.stream().filter(one -> one.writes() && one.name().equals(field.name())).count()
            == 1
        ? steps.subList(start, end)
        : List.of();
  }

  private static List<Step> call(String owner, String name, String descriptor) {
    return List.of(new Step(Kind.DIRECT_CALL, owner, name, descriptor));
  }
}
