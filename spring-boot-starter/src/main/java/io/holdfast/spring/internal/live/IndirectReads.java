package io.holdfast.spring.internal.live;

import io.holdfast.config.core.classfile.CallGraph;
import io.holdfast.config.core.classfile.ClassFile.Kind;
import io.holdfast.config.core.classfile.ClassFile.Step;
import java.lang.reflect.Field;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * What libraries read for one method: by {@code toString()}, by reflection, or in a task that runs
 * once. Not thread-safe.
 */
final class IndirectReads {
  // These match a call as owner#name(descriptor).
  private static final Pattern TO_TEXT =
      Pattern.compile("java\\..*#(toString|valueOf|append|format|formatted)\\(.*");
  private static final Pattern BY_REFLECTION =
      Pattern.compile(
          ".*((Bean|Property|Reflection)(Util|Wrapper|Accessor|Copier|Map)|Mapper|ObjectWriter|Gson|JSON|Jsonb|Yaml"
              + "|java\\.lang\\.reflect).*#.*Ljava/lang/Object;.*\\).*");
  private static final Pattern STARTS_TASK =
      Pattern.compile(
          "(java\\.lang\\.Thread#<init>|.*CompletableFuture#\\w+|.*#(start\\w*|execute\\w*|submit\\w*|invokeAll|schedule))"
              + "\\((?!.*Trigger;|.*TimerTask;JJ).*");

  private final CallGraph graph;
  private final Set<Field> read;

  /** The classes of the objects that the current statement passes on as a whole. */
  private final Set<Class<?>> arguments = new HashSet<>();

  /** The classes of all objects that the method has used so far. */
  private final Set<String> used = new HashSet<>();

  private Optional<Class<?>> lastResult = Optional.empty();
  private Optional<Step> lastLambda = Optional.empty();

  /** Adds calls to the graph, and fields to {@code read}. */
  IndirectReads(CallGraph graph, Class<?> owner, Set<Field> read) {
    this.graph = graph;
    this.read = read;
    used.add(owner.getName());
  }

  /** Takes the method's next instruction. */
  void accept(Step step) {
    lastResult.filter(type -> !type.getName().equals(step.owner())).ifPresent(arguments::add);
    String call = step.isCall() ? step.owner() + "#" + step.name() + step.descriptor() : "";
    if (step.kind() == Kind.LAMBDA) {
      lastLambda = Optional.of(step);
    } else if (step.kind() == Kind.CONCAT || TO_TEXT.matcher(call).matches()) {
      arguments.forEach(type -> follow(type.getName(), "toString", "()Ljava/lang/String;"));
    } else if (!arguments.isEmpty() && BY_REFLECTION.matcher(call).matches()) {
      arguments.forEach(type -> readAll(type, new HashSet<>()));
    } else if (STARTS_TASK.matcher(call).matches()) {
      lastLambda.ifPresent(graph::follow);
      used.forEach(type -> follow(type, "run", "()V"));
      used.forEach(type -> follow(type, "call", "()Ljava/lang/Object;"));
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

  private void follow(String type, String method, String descriptor) {
    graph.follow(new Step(Kind.VIRTUAL_CALL, type, method, descriptor, false));
  }

  private void readAll(Class<?> type, Set<Class<?>> visited) {
    if (graph.isOwn(type) && visited.add(type)) {
      for (Field field : Fields.of(type)) {
        read.add(field);
        readAll(field.getType(), visited);
      }
    }
  }
}
