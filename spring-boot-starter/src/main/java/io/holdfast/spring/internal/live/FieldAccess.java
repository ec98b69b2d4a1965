package io.holdfast.spring.internal.live;

import io.holdfast.config.core.classfile.CallGraph;
import io.holdfast.config.core.classfile.ClassFile;
import io.holdfast.config.core.classfile.ClassFile.Kind;
import io.holdfast.config.core.classfile.ClassFile.Step;
import java.lang.reflect.Field;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * The fields that some code of a bean reads and writes, with all that it calls in the application.
 */
final class FieldAccess {
  private static final Pattern LOGGER =
      Pattern.compile("L?(.*[./$](Log|Logger)|java.io.PrintStream);?");

  private static final Pattern LOOKUP =
      Pattern.compile(
          "org\\.springframework\\.core\\.env\\.\\w+#(get|getRequired|contains)Property");
  private static final Pattern KEEPS_RESULT =
      Pattern.compile("reactor\\..*#(cache|replay|block)\\w*");

  final Set<Field> read = new HashSet<>();
  final Set<Field> written = new HashSet<>();

  /** The constant names that it looks up in the Environment, each with the method that does. */
  final Map<String, String> lookups = new HashMap<>();

  private final CallGraph graph;

  /** Whether the code keeps the result of a Mono or Flux, whose operators then run only once. */
  private boolean keepsResult;

  FieldAccess(CallGraph.Classes classes, Class<?> bean, List<Step> calls) {
    graph = new CallGraph(classes, bean);
    visit(calls);
  }

  /** For the {@link LazyCode} of a method. */
  static FieldAccess ofLazyInitialization(
      CallGraph.Classes classes, Class<?> bean, CallGraph.Target method) {
    FieldAccess access = new FieldAccess(classes, bean, List.of());
    LazyCode.in(method).forEach(part -> access.add(method, part));
    access.visit(List.of());
    return access;
  }

  private void visit(List<Step> calls) {
    graph.visit(calls, method -> add(method, method.code().steps()));
  }

  private void add(CallGraph.Target method, List<Step> steps) {
    keepsResult |= steps.stream().anyMatch(step -> step.calls(KEEPS_RESULT));
    IndirectReads indirect = new IndirectReads(graph, method.owner(), read);
    int index = 0;
    while (index < steps.size()) {
      Step step = steps.get(index);
      indirect.accept(step);
      List<Step> rest = steps.subList(index, steps.size());
      if (step.reads() || step.writes()) {
        // A constructor sees its own fields before they are injected.
        graph
            .field(step)
            .filter(
                field ->
                    !(method.code().name().equals("<init>")
                        && field.getDeclaringClass().isAssignableFrom(method.owner())))
            .ifPresent((step.reads() ? read : written)::add);
      } else if (step.kind() == Kind.TEXT && isLookedUp(rest)) {
        lookups.put(step.name(), ClassFile.title(method.owner().getName(), method.code().name()));
      } else if (step.kind() == Kind.LAMBDA ? runsAtOnce(method.code(), rest) : step.isCall()) {
        graph.follow(step);
      }
      index += 1 + loggedSteps(rest);
    }
  }

  /**
   * If a log statement starts here, how many steps follow in it. What is only logged is not kept.
   */
  private static int loggedSteps(List<Step> rest) {
    if (LOGGER.matcher(rest.get(0).result()).matches()) {
      for (int index = 1; index < rest.size() && !rest.get(index).writes(); index++) {
        Step step = rest.get(index);
        if (step.isCall() && !step.name().matches("(get|is)[A-Z].*|valueOf|toString|size")) {
          return LOGGER.matcher(step.owner()).matches() ? index : 0;
        }
        if (step.isCall() && LOGGER.matcher(step.owner()).matches()) {
          return 0;
        }
      }
    }
    return 0;
  }

  /**
   * Whether the lambda at the start of {@code rest} runs during startup, and not for each request.
   */
  private boolean runsAtOnce(ClassFile.Code method, List<Step> rest) {
    return StartupCode.CALLBACK
            .matcher(method.descriptor().substring(method.descriptor().indexOf(')')))
            .matches()
        || rest.stream()
            .filter(Step::isCall)
            .findFirst()
            .filter(
                taker ->
                    graph.runsLambda(taker)
                        || (keepsResult && taker.owner().startsWith("reactor."))
                        || StartupCode.CALLBACK.matcher(taker.descriptor()).matches()
                        || taker
                                .owner()
                                .matches(
                                    ".*(Builder|Spec|PropertyMapper.*|SingletonSupplier|Suppliers|Lazy)")
                            && !taker.name().equals("defaultRequest")
                            && !taker.descriptor().matches(".*(Handler|Filter|Interceptor).*"))
            .isPresent();
  }

  /**
   * Whether the constant at the start of {@code rest} is an argument of a lookup. The JDK may
   * compute its default.
   */
  private static boolean isLookedUp(List<Step> rest) {
    return rest.stream()
        .filter(step -> step.isCall() && !step.owner().startsWith("java."))
        .limit(1)
        .anyMatch(step -> step.calls(LOOKUP));
  }
}
