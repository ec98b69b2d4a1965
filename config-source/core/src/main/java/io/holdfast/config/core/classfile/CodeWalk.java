package io.holdfast.config.core.classfile;

import io.holdfast.config.Live;
import io.holdfast.config.core.classfile.CallGraph.Target;
import io.holdfast.config.core.classfile.ClassFile.Kind;
import io.holdfast.config.core.classfile.ClassFile.Step;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Finds the fields that some code of a bean reads and writes, with all that it calls in the
 * application. Each {@code follow} method adds to the results. Not thread-safe.
 */
public class CodeWalk {
  /** These methods call a function before they return, or call it once and keep the result. */
  private static final Pattern RUNS_FUNCTION =
      Callbacks.anyOf(
          """
      java.(lang.Iterable|util.(Optional\\w*|Map|Objects|Arrays|Collections|stream.\\w+))#(?!add|put|of)
      kotlin.(LazyKt|(collections|sequences|text).\\w+)#
      com.google.common.base.Suppliers#memoize[(]
      org.springframework.(util.function.SingletonSupplier|data.util.Lazy|boot.*PropertyMapper.*)#
      org.springframework.*(Transaction|Jdbc|Retry)Operations#
      (org.springframework|reactor).*(Builder|Spec)#(?!defaultRequest).*Ljava/util/function/
      """);

  private static final Pattern KEEPS_RESULT = Pattern.compile("reactor[.].*#(cache|replay|block)");
  private static final Pattern LOOKUP =
      Pattern.compile("org.springframework.core.env.\\w+#(get|getRequired|contains)Property");

  public final Set<Field> read = new HashSet<>();
  public final Set<Field> written = new HashSet<>();

  /**
   * The constant names that it looks up in Spring's Environment, each with the method that does.
   */
  public final Map<String, String> environmentLookups = new HashMap<>();

  /** The code that it registers with {@code Live.onChange}. */
  public final List<Step> listeners = new ArrayList<>();

  protected final CallGraph.Classes classes;
  protected final CallGraph graph;
  final Set<Step> tasks = new HashSet<>();

  // It gives these objects and functions to libraries about which nothing is known.
  final Set<Class<?>> handedOver = new HashSet<>();
  private final Set<Step> unknown = new HashSet<>();

  /** Whether the code keeps the result of a Mono or Flux, whose operators then run only once. */
  private boolean keepsResult;

  public CodeWalk(CallGraph.Classes classes, Class<?> bean) {
    this.classes = classes;
    this.graph = new CallGraph(classes, bean);
  }

  /** Follows calls on an instance of the bean. */
  public final CodeWalk follow(Collection<Step> calls) {
    graph.visit(calls, method -> visit(method, method.code().steps()));
    return this;
  }

  /** Follows the parts of a method that run on first use, and whose result is kept. */
  public final CodeWalk followLazyParts(Target method) {
    LazyCode.in(graph, method).forEach(part -> visit(method, part));
    return follow(List.of());
  }

  /** Follows the threads and one-time tasks that the code so far has started. */
  public final CodeWalk followTasks() {
    while (!tasks.isEmpty()) {
      List<Step> started = List.copyOf(tasks);
      tasks.clear();
      follow(started);
    }
    return this;
  }

  /** Adds what libraries, and classes without a class file, may or may not read for the code. */
  public final CodeWalk followUnknown() {
    follow(List.copyOf(unknown));
    handedOver.addAll(graph.unreadable);
    handedOver.forEach(type -> readAll(type, new HashSet<>()));
    return this;
  }

  /** Takes the read of a field, and returns how many of the steps after it belong to the read. */
  protected int read(Field field, List<Step> after) {
    read.add(field);
    return 0;
  }

  /** Takes a call, which is the first step, and returns how many of the others belong to it. */
  protected int call(List<Step> rest) {
    graph.follow(rest.get(0));
    return 0;
  }

  /** Takes the steps of a method, or some of them. */
  protected void visit(Target method, List<Step> steps) {
    keepsResult |= steps.stream().anyMatch(step -> graph.calls(step, KEEPS_RESULT));
    IndirectReads indirect = new IndirectReads(this, method.owner());
    int index = 0;
    while (index < steps.size()) {
      Step step = steps.get(index);
      indirect.accept(step);
      List<Step> rest = steps.subList(index, steps.size());
      List<Step> after = rest.subList(1, rest.size());
      int used = 0;
      if (step.reads()) {
        used = field(method, step).map(field -> read(field, after)).orElse(0);
      } else if (step.writes()) {
        field(method, step).ifPresent(written::add);
      } else if (step.kind() == Kind.TEXT && isLookedUp(rest)) {
        environmentLookups.put(
            step.name(), ClassFile.title(method.owner().getName(), method.code().name()));
      } else if (step.kind() == Kind.LAMBDA) {
        graph.load(step.function()).ifPresent(type -> function(type, step, after));
      } else if (step.isCall()) {
        used = call(rest);
        if (step.name().equals("<init>")) {
          graph.load(step.owner()).ifPresent(type -> created(type, after));
        }
      }
      index += 1 + Math.max(used, LogStatements.stepsAfter(rest));
    }
  }

  /** A constructor sees its own fields before they are injected. */
  private Optional<Field> field(Target method, Step step) {
    boolean constructs = method.code().name().equals("<init>");
    return graph
        .field(step)
        .filter(
            field -> !(constructs && field.getDeclaringClass().isAssignableFrom(method.owner())));
  }

  final void readAll(Class<?> type, Set<Class<?>> visited) {
    if (type != null && graph.isOwn(type) && visited.add(type)) {
      for (Field field : type.getDeclaredFields()) {
        read(field, List.of());
        readAll(field.getType(), visited);
      }
      readAll(type.getSuperclass(), visited);
    }
  }

  /** An anonymous class is a function too. Kotlin compiles some lambdas and references to one. */
  private void created(Class<?> type, List<Step> after) {
    if (type.isAnonymousClass() && type.getInterfaces().length == 1) {
      classes.methods(type).forEach(one -> function(type.getInterfaces()[0], one.call(), after));
    }
  }

  /** Decides when a function runs, by its interface and by the first call that can take it. */
  private void function(Class<?> type, Step body, List<Step> after) {
    String parameter = ".*" + Pattern.quote(type.descriptorString()) + ".*\\).*";
    Optional<Step> taker =
        after.stream()
            .takeWhile(step -> !step.writes())
            .filter(Step::isCall)
            .filter(call -> call.descriptor().matches(parameter))
            .findFirst();
    String library = taker.map(Step::owner).orElse(type.getName());
    if (library.equals(Live.class.getName())) {
      listeners.add(body);
    } else if (taker.filter(call -> graph.calls(call, IndirectReads.STARTS_TASK)).isPresent()) {
      tasks.add(body);
    } else if (isCallback(type, body) || taker.filter(call -> runs(call, type)).isPresent()) {
      graph.follow(body);
    } else if (graph.isForeign(library)) {
      unknown.add(body);
    }
  }

  private static boolean isCallback(Class<?> type, Step body) {
    Set<String> callbacks = Callbacks.of(type);
    return body.kind() == Kind.LAMBDA
        ? Stream.of(type.getMethods())
            .filter(method -> Modifier.isAbstract(method.getModifiers()))
            .anyMatch(method -> callbacks.contains(method.getName()))
        : callbacks.contains(body.name());
  }

  private boolean runs(Step taker, Class<?> function) {
    return graph.calls(taker, RUNS_FUNCTION)
        || (keepsResult && taker.owner().startsWith("reactor."))
        || graph.targets(taker).stream().anyMatch(one -> invokes(one.code().steps(), function))
        || graph.load(taker.owner()).filter(graph::isOwn).stream()
            .flatMap(type -> classes.methods(type).stream())
            .flatMap(method -> LazyCode.in(graph, method).stream())
            .anyMatch(part -> invokes(part, function));
  }

  private static boolean invokes(List<Step> steps, Class<?> function) {
    return steps.stream()
        .anyMatch(
            step -> step.kind() == Kind.VIRTUAL_CALL && step.owner().equals(function.getName()));
  }

  /**
   * Whether the constant at the start of {@code rest} is an argument of a lookup. The JDK may
   * compute its default.
   */
  private boolean isLookedUp(List<Step> rest) {
    return rest.stream()
        .filter(step -> step.isCall() && !step.owner().startsWith("java."))
        .limit(1)
        .anyMatch(step -> graph.calls(step, LOOKUP));
  }
}
