package io.holdfast.config.core.classfile;

import io.holdfast.config.core.classfile.ClassFile.Kind;
import io.holdfast.config.core.classfile.ClassFile.Step;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * What libraries read for one method: by {@code toString()}, by reflection, or in a task that runs
 * once. Not thread-safe.
 */
final class IndirectReads {
  private static final Pattern TO_TEXT =
      Pattern.compile(
          "java[.]lang[.](Object#toString|String.*#(valueOf|append|format))|java.(util.Objects#toString|text.Format#format)");
  private static final Pattern BY_REFLECTION =
      Callbacks.anyOf(
          """
      (java.lang.reflect|jakarta.json.bind|(com.fasterxml|tools).jackson|com.google.gson)[.]
      org.(yaml|apache.commons.beanutils|springframework.(beans.[A-Z]|cglib|util.ReflectionUtils))
      """);
  static final Pattern STARTS_TASK =
      Callbacks.anyOf(
          """
      java.lang.Thread([$]Builder)?#(<init>|start|unstarted)
      java.util.concurrent.(CompletableFuture#|Executor#(execute|submit|invoke|schedule[(]))
      (java.util.Timer|org.springframework.scheduling.TaskScheduler)#schedule[(](?!.*(Trigger;|JJ))
      kotlin.concurrent.ThreadsKt#thread
      """);

  private final CallGraph graph;
  private final CodeWalk walk;

  /** The classes of the objects that the current statement passes on as a whole. */
  private final Set<Class<?>> arguments = new HashSet<>();

  /** The classes of all objects that the method has used so far. */
  private final Set<String> used = new HashSet<>();

  private Optional<Class<?>> lastResult = Optional.empty();

  IndirectReads(CodeWalk walk, Class<?> owner) {
    this.graph = walk.graph;
    this.walk = walk;
    used.add(owner.getName());
  }

  /** Takes the method's next instruction. */
  void accept(Step step) {
    lastResult.filter(type -> !type.getName().equals(step.owner())).ifPresent(arguments::add);
    boolean passes =
        !arguments.isEmpty()
            && step.isCall()
            && step.descriptor().matches(".*Ljava/lang/Object;.*\\).*");
    if (step.kind() == Kind.CONCAT || (!arguments.isEmpty() && graph.calls(step, TO_TEXT))) {
      arguments.forEach(
          type -> graph.follow(call(type.getName(), "toString", "()Ljava/lang/String;")));
    } else if (passes && graph.calls(step, BY_REFLECTION)) {
      arguments.forEach(type -> walk.readAll(type, new HashSet<>()));
    } else if (graph.calls(step, STARTS_TASK)) {
      used.forEach(type -> walk.tasks.add(call(type, "run", "()V")));
      used.forEach(type -> walk.tasks.add(call(type, "call", "()Ljava/lang/Object;")));
    } else if (passes && graph.isForeign(step.owner())) {
      walk.handedOver.addAll(arguments);
    }
    String result = step.result();
    if (step.name().equals("<init>")) {
      used.add(step.owner());
    } else if (result.equals("V") || step.writes()) {
      arguments.clear();
    }
    lastResult =
        result.startsWith("L")
            ? graph
                .load(result.substring(1, result.length() - 1).replace('/', '.'))
                .filter(graph::isOwn)
            : Optional.empty();
    lastResult.map(Class::getName).ifPresent(used::add);
  }

  private static Step call(String type, String method, String descriptor) {
    return new Step(Kind.VIRTUAL_CALL, type, method, descriptor);
  }
}
