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
  /** The class files of an application's code, each read once. */
  public static final class Classes {
    private final Map<Class<?>, Optional<ClassFile>> files = new HashMap<>();
    private final Map<String, List<String>> supertypes = new HashMap<>();
    private final Set<Class<?>> beans;
    private final Set<Class<?>> recreated;
    private final Predicate<Class<?>> framework;

    /**
     * @param beans the classes of the application's beans
     * @param recreated those of them whose instances do not outlast a change
     * @param framework whether a class belongs to a framework
     */
    public Classes(Set<Class<?>> beans, Set<Class<?>> recreated, Predicate<Class<?>> framework) {
      this.framework = framework;
      this.beans = beans;
      this.recreated = recreated;
    }

    public Optional<ClassFile> file(Class<?> type) {
      return files.computeIfAbsent(type, ClassFile::of);
    }

    /** Returns the methods that a class declares, or none if its class file is unavailable. */
    public List<Target> methods(Class<?> type) {
      return file(type).map(ClassFile::methods).orElse(List.of()).stream()
          .map(code -> new Target(type, code))
          .toList();
    }

    /** Returns a call of each constructor for {@code <init>}, or of the static initializer. */
    public List<Step> calls(Class<?> type, String name) {
      return methods(type).stream()
          .map(Target::call)
          .filter(one -> one.name().equals(name))
          .toList();
    }
  }

  /** A method, and the class that declares it. */
  public record Target(Class<?> owner, Code code) {
    Step call() {
      return new Step(Kind.DIRECT_CALL, owner.getName(), code.name(), code.descriptor());
    }
  }

  /** The classes that a call has reached, and whose class files are unavailable. */
  final Set<Class<?>> unreadable = new HashSet<>();

  private final Classes classes;
  private final Class<?> bean;
  private final Set<String> visited = new HashSet<>();
  private final Deque<Target> open = new ArrayDeque<>();

  /** For calls on an instance of the bean. */
  CallGraph(Classes classes, Class<?> bean) {
    this.classes = classes;
    this.bean = bean;
  }

  /** Passes each method of these calls to the reader once, and each that the reader follows. */
  void visit(Collection<Step> calls, Consumer<Target> reader) {
    calls.forEach(this::follow);
    while (!open.isEmpty()) {
      reader.accept(open.pop());
    }
  }

  /** Whether a step is a call that matches as {@code type#name(descriptor)}, for any supertype. */
  boolean calls(Step step, Pattern methods) {
    return step.isCall()
        && classes.supertypes.computeIfAbsent(step.owner(), this::supertypes).stream()
            .anyMatch(
                type -> methods.matcher(type + "#" + step.name() + step.descriptor()).lookingAt());
  }

  private List<String> supertypes(String name) {
    return load(name).stream().flatMap(Callbacks::supertypes).map(Class::getName).toList();
  }

  /** Whether nothing is known about what a class does with the objects that it is given. */
  boolean isForeign(String name) {
    return !Callbacks.isKnown(name)
        && load(name)
            .filter(type -> !isInDomain(type) && !classes.beans.contains(type))
            .isPresent();
  }

  /** A call of exactly this method. */
  public static Step call(Method method) {
    String descriptor =
        MethodType.methodType(method.getReturnType(), method.getParameterTypes())
            .toMethodDescriptorString();
    return new Step(
        Kind.VIRTUAL_CALL, method.getDeclaringClass().getName(), method.getName(), descriptor);
  }

  /** Adds the methods that a call may run to those that are visited. */
  void follow(Step call) {
    for (Target target : targets(call)) {
      if (visited.add(target.owner.getName() + "." + call.name() + call.descriptor())) {
        open.push(target);
      }
    }
  }

  List<Target> targets(Step call) {
    Optional<Class<?>> owner = load(call.owner()).filter(type -> !isPlatform(type));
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
      if (classes.file(type).isEmpty()) {
        unreadable.add(type);
      }
      for (Code code : classes.file(type).map(ClassFile::methods).orElse(List.of())) {
        if (code.name().equals(call.name()) && code.descriptor().equals(call.descriptor())) {
          return Optional.of(new Target(type, code));
        }
      }
    }
    return Optional.empty();
  }

  /** A bean's class or superclass, or an application class in its domain, as {@code com.acme}. */
  boolean isOwn(Class<?> type) {
    return !isPlatform(type)
        && (isInDomain(type) || classes.beans.stream().anyMatch(type::isAssignableFrom));
  }

  private boolean isInDomain(Class<?> type) {
    return domain(type).equals(domain(bean)) && !classes.framework.test(type);
  }

  private static String domain(Class<?> type) {
    String name = type.getPackageName();
    int end = name.indexOf('.', name.indexOf('.') + 1);
    return end < 0 ? name : name.substring(0, end);
  }

  private static boolean isPlatform(Class<?> type) {
    return type.isArray()
        || type.getName().startsWith("java.")
        || type.getName().startsWith("jakarta.");
  }

  /** Empty for a missing class. */
  public Optional<Class<?>> load(String name) {
    try {
      return Optional.of(Class.forName(name, false, bean.getClassLoader()));
    } catch (ClassNotFoundException | LinkageError optionalLibrary) {
      return Optional.empty();
    }
  }

  /** The field that an instruction reads or writes. */
  Optional<Field> field(Step step) {
    return load(step.owner()).stream()
        .flatMap(owner -> Stream.<Class<?>>iterate(owner, Objects::nonNull, Class::getSuperclass))
        .flatMap(type -> Stream.of(type.getDeclaredFields()))
        .filter(field -> field.getName().equals(step.name()))
        .findFirst();
  }
}
