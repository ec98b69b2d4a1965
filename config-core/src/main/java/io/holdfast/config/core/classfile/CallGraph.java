package io.holdfast.config.core.classfile;

import io.holdfast.config.core.classfile.ClassFile.Code;
import io.holdfast.config.core.classfile.ClassFile.Kind;
import io.holdfast.config.core.classfile.ClassFile.Step;
import java.lang.invoke.MethodType;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Follows the calls of a bean's methods through the application's class files. Not thread-safe. */
public final class CallGraph {
  /** Methods of the JDK that call a lambda before they return, or as part of a stream. */
  private static final Pattern RUNS_LAMBDA =
      Pattern.compile(
          "java\\.(lang\\.Iterable|util\\.(stream\\.|concurrent\\.Concurrent)?(?!Timer)\\w+)#(?!add|put|of).*");

  private static final Pattern FUNCTION =
      Pattern.compile(
          "java\\.(util\\.function\\.\\w+|lang\\.Runnable|util\\.concurrent\\.Callable)");

  /** The class files of an application's code, each read once. */
  public static final class Classes {
    private final Map<Class<?>, Optional<ClassFile>> files = new HashMap<>();
    private final Set<Class<?>> beans;
    private final Set<Class<?>> recreated;
    private final Predicate<String> framework;

    /**
     * @param beans the classes of the application's beans
     * @param recreated those of them whose instances do not outlast a change
     * @param framework whether a class name is that of a framework
     */
    public Classes(Set<Class<?>> beans, Set<Class<?>> recreated, Predicate<String> framework) {
      this.framework = framework;
      this.beans = beans;
      this.recreated = recreated;
    }

    public Optional<ClassFile> file(Class<?> type) {
      return files.computeIfAbsent(type, ClassFile::of);
    }
  }

  /** A method, and the class that declares it. */
  public record Target(Class<?> owner, Code code) {}

  private final Classes classes;
  private final Class<?> bean;
  private final Set<String> visited = new HashSet<>();
  private final Deque<Target> open = new ArrayDeque<>();

  /** For calls on an instance of the bean. */
  public CallGraph(Classes classes, Class<?> bean) {
    this.classes = classes;
    this.bean = bean;
  }

  /** Passes each method of these calls to the reader once, and each that the reader follows. */
  public void visit(Collection<Step> calls, Consumer<Target> reader) {
    calls.forEach(this::follow);
    while (!open.isEmpty()) {
      reader.accept(open.pop());
    }
  }

  /** Whether a call runs the lambda that it is given before it returns. */
  public boolean runsLambda(Step taker) {
    return RUNS_LAMBDA.matcher(taker.owner() + "#" + taker.name()).matches()
        || targets(taker).stream()
            .flatMap(target -> target.code.steps().stream())
            .anyMatch(step -> step.isCall() && FUNCTION.matcher(step.owner()).matches());
  }

  /** A call of exactly this method. */
  public static Step call(Method method) {
    String descriptor =
        MethodType.methodType(method.getReturnType(), method.getParameterTypes())
            .toMethodDescriptorString();
    return new Step(
        Kind.VIRTUAL_CALL,
        method.getDeclaringClass().getName(),
        method.getName(),
        descriptor,
        false);
  }

  /** Adds the methods that a call may run to those that are visited. */
  public void follow(Step call) {
    for (Target target : targets(call)) {
      if (visited.add(target.owner.getName() + "." + call.name() + call.descriptor())) {
        open.push(target);
      }
    }
  }

  private List<Target> targets(Step call) {
    Optional<Class<?>> owner = load(call.owner());
    if (owner.isEmpty()) {
      return List.of();
    }
    Optional<Target> declared = find(owner.get(), call);
    boolean exact =
        call.kind() == Kind.DIRECT_CALL
            || declared
                .filter(one -> (one.code.modifiers() & (Modifier.PRIVATE | Modifier.STATIC)) != 0)
                .isPresent();
    List<Class<?>> receivers =
        owner.get().isAssignableFrom(bean) && !owner.get().isInterface()
            ? List.of(bean)
            : classes.beans.stream().filter(owner.get()::isAssignableFrom).toList();
    if (exact || receivers.isEmpty()) {
      return declared.stream().toList();
    }
    return receivers.stream()
        .filter(type -> type == bean || !classes.recreated.contains(type))
        .flatMap(type -> find(type, call).or(() -> declared).stream())
        .toList();
  }

  /** The method of a call in a class or its superclasses. */
  public Optional<Target> find(Class<?> start, Step call) {
    for (Class<?> type = start; type != null && isOwn(type); type = type.getSuperclass()) {
      for (Code code : classes.file(type).map(ClassFile::methods).orElse(List.of())) {
        if (code.name().equals(call.name()) && code.descriptor().equals(call.descriptor())) {
          return Optional.of(new Target(type, code));
        }
      }
    }
    return Optional.empty();
  }

  /** A bean's class or superclass, or an application class in its domain, as {@code com.acme}. */
  public boolean isOwn(Class<?> type) {
    return type != Object.class
        && ((domain(type).equals(domain(bean)) && !classes.framework.test(type.getName()))
            || classes.beans.stream().anyMatch(type::isAssignableFrom));
  }

  private static String domain(Class<?> type) {
    String name = type.getPackageName();
    int end = name.indexOf('.', name.indexOf('.') + 1);
    return end < 0 ? name : name.substring(0, end);
  }

  /** Empty for a class of the platform, and for a missing one. */
  public Optional<Class<?>> load(String name) {
    if (name.startsWith("java.") || name.startsWith("jakarta.") || name.startsWith("[")) {
      return Optional.empty();
    }
    try {
      return Optional.of(Class.forName(name, false, bean.getClassLoader()));
    } catch (ClassNotFoundException | LinkageError optionalLibrary) {
      return Optional.empty();
    }
  }

  /** The field that an instruction reads or writes. */
  public Optional<Field> field(Step step) {
    return load(step.owner()).stream()
        .flatMap(owner -> Stream.<Class<?>>iterate(owner, Objects::nonNull, Class::getSuperclass))
        .flatMap(type -> Stream.of(type.getDeclaredFields()))
        .filter(field -> field.getName().equals(step.name()))
        .findFirst();
  }
}
