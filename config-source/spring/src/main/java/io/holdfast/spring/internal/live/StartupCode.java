package io.holdfast.spring.internal.live;

import io.holdfast.config.Live;
import io.holdfast.config.core.classfile.CallGraph;
import io.holdfast.config.core.classfile.Callbacks;
import io.holdfast.config.core.classfile.ClassFile;
import io.holdfast.config.core.classfile.ClassFile.Step;
import io.holdfast.config.core.classfile.CodeWalk;
import io.holdfast.formats.keys.SpringNames;
import io.holdfast.spring.ConfigChangedEvent;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.function.BiConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.boot.context.event.SpringApplicationEvent;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.context.ApplicationEvent;
import org.springframework.context.PayloadApplicationEvent;
import org.springframework.context.event.ContextRefreshedEvent;
import org.springframework.context.event.EventListener;
import org.springframework.core.ResolvableType;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Finds the fields that the application's startup code uses, from its class files. Whatever that
 * code has built from a field is not updated when the field changes. Thread-safe.
 */
final class StartupCode {
  /**
   * Matches the organization part of a package name, such as {@code com.acme} or {@code
   * io.github.acme}.
   */
  private static final Pattern ORGANIZATION =
      Pattern.compile(
          "(org\\.springframework|\\w+\\.(github|gitlab)|\\w\\w\\.(co|com|org|ac|gov)|\\w+)\\.\\w+");

  private record Created(Class<?> type, Optional<Method> factoryMethod, List<String> initMethods) {}

  /**
   * The types of the application events that are published after each configuration change. A field
   * that their listeners read counts as read again after a change.
   */
  final Set<Class<?>> changeEvents = new CopyOnWriteArraySet<>(Set.of(ConfigChangedEvent.class));

  private final Set<String> packages = ConcurrentHashMap.newKeySet();
  private final Map<Created, Values> created = new ConcurrentHashMap<>();
  private final Map<Field, Set<StartupRead>> readers = new ConcurrentHashMap<>();
  private final Map<String, Set<StartupRead>> expressions = new ConcurrentHashMap<>();
  private final Map<Class<?>, StartupRead> unexamined = new ConcurrentHashMap<>();
  private final Set<Class<?>> events = ConcurrentHashMap.newKeySet();
  private final Lookups lookups;
  private final Set<Field> written = ConcurrentHashMap.newKeySet();
  private final Map<Method, Set<Field>> assigned = new ConcurrentHashMap<>();

  // These fields are guarded by this.
  private final Set<Created> examined = new HashSet<>();
  private final Set<Class<?>> examinedClasses = new HashSet<>();
  private final Set<Class<?>> examinedEvents = new HashSet<>();

  StartupCode(Lookups lookups) {
    this.lookups = lookups;
  }

  /** Adds the packages of a {@code SpringApplication}'s sources to the application's own code. */
  void addSources(Set<Object> sources) {
    for (Object source : sources) {
      String name =
          ClassUtils.getPackageName(
              source instanceof Class<?> type ? type.getName() : source.toString());
      Matcher organization = ORGANIZATION.matcher(name);
      if (!name.matches("org\\.springframework\\.(boot|cloud).*")) {
        packages.add(organization.lookingAt() ? organization.group() : name);
      }
    }
  }

  /**
   * Adds the package of a class that component scanning has found to the application's own code.
   */
  void addPackageOf(Class<?> type) {
    if (!isOwn(type)) {
      packages.add(type.getPackageName());
    }
  }

  /** Whether a class is the application's, and not a library's. */
  boolean isOwn(Class<?> type) {
    return isOwn(type.getName());
  }

  private boolean isOwn(String name) {
    return !name.startsWith("io.holdfast.spring.")
        && packages.stream()
            .anyMatch(
                one -> one.isEmpty() ? name.indexOf('.') < 0 : SpringNames.isUnder(name, one));
  }

  /**
   * Registers a long-lived bean, such as a singleton, so that its startup code is analyzed later.
   *
   * @param values the stored values that the bean was created with
   */
  void add(Class<?> type, Optional<RootBeanDefinition> definition, Values values) {
    created.putIfAbsent(
        new Created(
            type,
            definition.map(RootBeanDefinition::getResolvedFactoryMethod),
            definition
                .map(RootBeanDefinition::getInitMethodNames)
                .map(Arrays::asList)
                .orElse(List.of())),
        values);
  }

  /** Records an event that startup code publishes, because its listeners are startup code too. */
  void published(ApplicationEvent event) {
    if (lookups.isStartupCode()) {
      events.add(
          event instanceof PayloadApplicationEvent<?> wrapper
              ? wrapper.getPayload().getClass()
              : event.getClass());
    }
  }

  List<StartupRead> readersOf(Field field) {
    List<StartupRead> all = new ArrayList<>(readers.getOrDefault(field, Set.of()));
    all.addAll(expressions.getOrDefault(SpringNames.letters(field.getName()), Set.of()));
    Optional.ofNullable(unexamined.get(field.getDeclaringClass())).ifPresent(all::add);
    return all;
  }

  /** Whether startup code assigns the field after injection and binding. */
  boolean isWritten(Field field) {
    return written.contains(field);
  }

  /**
   * Whether one of the application's beans receives this type through a generic wrapper other than
   * {@code Live}, such as {@code ObjectProvider}.
   */
  boolean isProvided(Class<?> type) {
    return created.keySet().stream()
        .filter(bean -> isOwn(bean.type))
        .flatMap(
            bean ->
                Stream.concat(
                    Fields.of(bean.type).stream().map(Field::getGenericType),
                    bean.factoryMethod.stream()
                        .flatMap(method -> Stream.of(method.getGenericParameterTypes()))))
        .map(ResolvableType::forType)
        .anyMatch(held -> held.toClass() != Live.class && held.getGeneric(0).toClass() == type);
  }

  /**
   * Returns the fields that a setter assigns. A field whose type ends in {@code Builder} is
   * included if the setter merely reads it, because it may modify that builder.
   */
  Set<Field> assignedBy(Method setter) {
    return assigned.computeIfAbsent(
        setter,
        first -> {
          CodeWalk access =
              walk(classes(), setter.getDeclaringClass(), List.of(CallGraph.call(setter)));
          access.read.stream()
              .filter(field -> field.getType().getName().endsWith("Builder"))
              .forEach(access.written::add);
          return access.written;
        });
  }

  private CallGraph.Classes classes() {
    return new CallGraph.Classes(
        created.keySet().stream()
            .<Class<?>>map(Created::type)
            .filter(this::isOwn)
            .collect(Collectors.toSet()),
        Set.of(),
        type -> !isOwn(type));
  }

  private static CodeWalk walk(CallGraph.Classes classes, Class<?> bean, List<Step> calls) {
    return new CodeWalk(classes, bean).follow(calls).followTasks();
  }

  synchronized void examineNewBeans() {
    if (examinedEvents.addAll(events)) {
      examined.removeIf(bean -> isOwn(bean.type));
    }
    if (examined.size() == created.size()) {
      return;
    }
    CallGraph.Classes classes = classes();
    created.forEach(
        (bean, values) -> {
          if (examined.add(bean)) {
            try {
              bean.factoryMethod
                  .filter(method -> isOwn(method.getDeclaringClass()))
                  .ifPresent(
                      method ->
                          examine(
                              classes,
                              method.getDeclaringClass(),
                              List.of(CallGraph.call(method)),
                              values));
              if (isOwn(bean.type)) {
                examine(classes, bean.type, initializers(classes, bean), values);
              }
            } catch (LinkageError | TypeNotPresentException missingClass) {
              unexamined.put(bean.type, new StartupRead(bean.type.getSimpleName(), values, false));
              System.getLogger(StartupCode.class.getName())
                  .log(
                      System.Logger.Level.WARNING,
                      "cannot tell which values {0} reads at startup: {1}",
                      bean.type.getName(),
                      missingClass);
            }
          }
        });
  }

  private List<Step> initializers(CallGraph.Classes classes, Created bean) {
    List<Step> calls =
        calls(
            bean.type,
            method -> bean.initMethods.contains(method.getName()) || runsOnce(method, bean.type));
    calls.addAll(classes.calls(bean.type, "<init>"));
    return calls;
  }

  private static List<Step> calls(Class<?> type, ReflectionUtils.MethodFilter filter) {
    List<Step> calls = new ArrayList<>();
    ReflectionUtils.doWithMethods(
        type,
        method -> calls.add(CallGraph.call(method)),
        ReflectionUtils.USER_DECLARED_METHODS.and(filter));
    return calls;
  }

  static boolean isAutowired(Method method) {
    return Callbacks.has(
        method, Autowired.class.getName(), "jakarta.inject.Inject", "javax.inject.Inject");
  }

  private static boolean hasValue(AnnotatedElement element) {
    return element.isAnnotationPresent(Value.class);
  }

  private boolean runsOnce(Method method, Class<?> bean) {
    return Callbacks.has(
            method, "jakarta.annotation.PostConstruct", "javax.annotation.PostConstruct")
        || method.isAnnotationPresent(Cacheable.class)
        || receivesStartupEvent(method)
        || (isAutowired(method)
            && !hasValue(method)
            && !Stream.of(method.getParameters()).allMatch(StartupCode::hasValue))
        || listensTo(method, SpringApplicationEvent.class)
        || listensTo(method, ContextRefreshedEvent.class)
        || Callbacks.of(bean).contains(method.getName());
  }

  /**
   * Returns whether a method of the application overrides or implements a method of a library's
   * type. It is unknown whether the library calls it only once at startup, or at each use.
   */
  private boolean isCalledByLibrary(Method method, Class<?> bean) {
    return isOwn(method.getDeclaringClass())
        && Callbacks.supertypes(bean)
            .filter(type -> !isOwn(type) && !Callbacks.isKnown(type.getName()))
            .flatMap(type -> Stream.of(type.getDeclaredMethods()))
            .anyMatch(declared -> declared.getName().equals(method.getName()));
  }

  private boolean receivesStartupEvent(Method method) {
    return (method.getName().equals("onApplicationEvent")
            || AnnotatedElementUtils.isAnnotated(method, EventListener.class))
        && eventsOf(method).anyMatch(type -> events.stream().anyMatch(type::isAssignableFrom));
  }

  private static boolean listensTo(Method method, Class<?> event) {
    return eventsOf(method).anyMatch(event::isAssignableFrom);
  }

  private static Stream<Class<?>> eventsOf(Method method) {
    EventListener listener = AnnotatedElementUtils.getMergedAnnotation(method, EventListener.class);
    return Stream.of(
        listener == null || listener.classes().length == 0
            ? method.getParameterTypes()
            : listener.classes());
  }

  /**
   * Analyzes a bean's bytecode, and records the fields and properties that it reads at startup.
   * Those that its listeners for configuration changes read again are left out, because they need
   * no restart.
   *
   * @param calls the methods that ran when the bean was created
   * @param values the stored values that the bean was created with
   */
  private void examine(CallGraph.Classes classes, Class<?> bean, List<Step> calls, Values values) {
    CodeWalk again =
        walk(
            classes,
            bean,
            calls(
                bean, method -> changeEvents.stream().anyMatch(event -> listensTo(method, event))));
    BiConsumer<String, CodeWalk> doubt =
        (title, access) ->
            access.followUnknown().read.stream()
                .filter(field -> !again.read.contains(field))
                .forEach(field -> new StartupRead(title, values, false).addTo(readers, field));
    BiConsumer<String, CodeWalk> record =
        (title, access) -> {
          access.read.removeAll(again.read);
          access.read.forEach(field -> new StartupRead(title, values).addTo(readers, field));
          again
              .environmentLookups
              .keySet()
              .forEach(name -> lookups.forget(name, access.environmentLookups.get(name)));
          access.environmentLookups.keySet().removeAll(again.environmentLookups.keySet());
          access.environmentLookups.forEach(
              (name, method) -> lookups.recordKept(name, new StartupRead(method, values)));
          access.read.clear();
          doubt.accept(title, access);
        };
    for (Step call : calls) {
      CodeWalk access = walk(classes, bean, List.of(call));
      written.addAll(access.written);
      record.accept(ClassFile.title(call.owner(), call.name()), access);
    }
    if (!examinedClasses.add(bean)) {
      return;
    }
    for (Step call : calls(bean, method -> isCalledByLibrary(method, bean))) {
      doubt.accept(ClassFile.title(call.owner(), call.name()), walk(classes, bean, List.of(call)));
    }
    for (Step setter : calls(bean, StartupCode::hasValue)) {
      // A @Value setter is called again only when its own value changes. If it also reads other
      // fields, it misses their changes, so record those fields as read only at startup.
      CodeWalk access = walk(classes, bean, List.of(setter));
      access.read.removeIf(
          field -> access.written.contains(field) || field.getType().getName().endsWith("Builder"));
      record.accept(ClassFile.title(setter.owner(), setter.name()), access);
    }
    for (Class<?> type = bean; type != null && isOwn(type); type = type.getSuperclass()) {
      for (CallGraph.Target method : classes.methods(type)) {
        record.accept(
            ClassFile.title(type.getName(), method.code().name()),
            new CodeWalk(classes, bean).followLazyParts(method).followTasks());
      }
      StartupRead expression =
          new StartupRead("a SpEL expression in " + type.getSimpleName(), values);
      BeanReferences.in(type).forEach(name -> expression.addTo(expressions, name));
    }
  }
}
