package io.holdfast.config.inject;

import io.holdfast.config.ConfigChanged;
import io.holdfast.config.RefreshScoped;
import io.holdfast.config.core.classfile.CallGraph;
import io.holdfast.config.core.classfile.Callbacks;
import io.holdfast.config.core.classfile.ClassFile;
import io.holdfast.config.core.classfile.ClassFile.Step;
import io.holdfast.config.internal.evidence.Site;
import io.holdfast.formats.keys.ListNames;
import jakarta.enterprise.inject.spi.Bean;
import jakarta.inject.Inject;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the configuration that an application's beans read during initialization: in static
 * initializers, constructors, {@code @PostConstruct} methods, lifecycle callbacks, startup
 * observers and producers. The constructor reads the class files of all beans; afterwards the
 * object is immutable.
 */
final class StartupCode {
  private static final System.Logger LOG = System.getLogger(StartupCode.class.getName());
  private static final String MESSAGING = "org.eclipse.microprofile.reactive.messaging.";
  private static final String STREAM =
      "(java.util.concurrent.Flow|org.reactivestreams|org.eclipse.microprofile.reactive.streams).*";

  /**
   * A read of a configuration value by a bean's initialization code, such as its constructor.
   *
   * @param title the name of that code in messages
   * @param exists whether that code may have run by now; false if it certainly has not
   */
  record Use(String title, CodeReads.Read read, BooleanSupplier exists) {
    void addTo(Map<String, List<Use>> uses) {
      uses.computeIfAbsent(read.point().root(), key -> new ArrayList<>()).add(this);
    }
  }

  private final BeanCatalog catalog;
  private final CallGraph.Classes classes;

  /**
   * The places where initialization code reads configuration, by property name or mapping prefix.
   */
  private final Map<String, List<Use>> uses = new HashMap<>();

  /**
   * The reads that the analysis cannot classify as one-time or repeated, such as those in a
   * background thread, by property name or mapping prefix.
   */
  private final Map<String, List<Use>> possibleUses = new HashMap<>();

  /**
   * For each {@code RefreshScoped} bean, the configuration values that are read while it is
   * created, including those that it reads from other beans.
   */
  final Map<Bean<?>, Set<ValuePoint>> refreshInputs = new HashMap<>();

  /** For each prefix, the name of a method that reads all properties under it at startup. */
  private final Map<String, String> listers = new HashMap<>();

  /**
   * The injected configuration values that a bean uses while it is created, such as the constructor
   * arguments of a request-scoped bean. A new value may convert correctly and still make that
   * creation fail.
   */
  private final Set<ValuePoint> triedByCreation = new HashSet<>();

  /**
   * The configuration values that beans read on demand, through an injected {@code Provider} or a
   * similar type.
   */
  private final Set<ValuePoint> provided = new HashSet<>();

  /**
   * Analyzes the class files of the application's beans.
   *
   * @param injected the classes that are injected with configuration, including those of frameworks
   */
  StartupCode(BeanCatalog catalog, Map<Class<?>, List<Bean<?>>> beans, Set<Class<?>> injected) {
    this.catalog = catalog;
    Set<Class<?>> own = new HashSet<>(injected);
    beans.keySet().stream().filter(type -> !Site.isFramework(type)).forEach(own::add);
    own.removeIf(StartupCode::isLibrary);
    classes =
        new CallGraph.Classes(
            own,
            own.stream().filter(LiveClass::declaresRecreated).collect(Collectors.toSet()),
            Site::isFramework);
    for (Class<?> type : own) {
      try {
        LiveClass.addHolders(type, new HashSet<>(), provided);
        addBeans(type, beans.getOrDefault(type, List.of()));
      } catch (LinkageError | TypeNotPresentException optionalLibrary) {
        LOG.log(System.Logger.Level.DEBUG, "cannot examine " + type, optionalLibrary);
        if (injected.contains(type)) {
          LiveClass.of(type)
              .points()
              .forEach(
                  point ->
                      new Use(
                              type.getSimpleName(),
                              new CodeReads.Read(point, List.of()),
                              () -> true)
                          .addTo(possibleUses));
        }
      }
    }
    beans.keySet().stream().filter(type -> Site.isFramework(type)).forEach(this::addListers);
  }

  /** Whether the container initializes a class that need not be a bean, such as a servlet. */
  static boolean hasCallbacks(Class<?> type) {
    return !Site.isFramework(type) && !Callbacks.of(type).isEmpty();
  }

  private static boolean isLibrary(Class<?> type) {
    return type.getPackageName().equals(StartupCode.class.getPackageName())
        || type.getName().matches("(java|jakarta)\\..*");
  }

  /**
   * Finds the methods of a framework class that iterate over all properties under a prefix, and
   * records each with its prefix. Such a method is assumed to run only once, at startup.
   */
  private void addListers(Class<?> type) {
    Optional<ClassFile> file = ClassFile.of(type);
    for (ClassFile.Code method : file.map(ClassFile::methods).orElse(List.of())) {
      if (method.listsNames()) {
        file.orElseThrow().family(method.name()).stream()
            .flatMap(part -> part.prefixes().stream())
            .forEach(prefix -> listers.put(prefix, ClassFile.title(type.getName(), method.name())));
      }
    }
  }

  private void addBeans(Class<?> type, List<Bean<?>> beans) {
    LiveClass live = LiveClass.of(type);
    Optional<Bean<?>> own = beans.stream().filter(bean -> bean.getTypes().contains(type)).findAny();
    boolean recreated = own.filter(bean -> LiveClass.isRecreated(bean.getScope())).isPresent();
    List<Method> methods =
        Stream.<Class<?>>iterate(
                type, one -> one != null && one != Object.class, Class::getSuperclass)
            .flatMap(one -> Stream.of(one.getDeclaredMethods()))
            .toList();
    List<Step> creation = new ArrayList<>();
    methods.stream().filter(StartupCode::initializes).map(CallGraph::call).forEach(creation::add);
    creation.addAll(classes.calls(type, "<init>"));
    if (recreated) {
      live.fixed().forEach(fixed -> triedByCreation.addAll(fixed.points()));
      addRecreated(own.get(), creation);
    }
    BooleanSupplier exists = () -> own.map(catalog::mayExist).orElse(true);
    Map<Step, BooleanSupplier> roots = new HashMap<>();
    classes.calls(type, "<clinit>").forEach(call -> roots.put(call, exists));
    methods.stream()
        .filter(method -> Callbacks.of(type).contains(method.getName()))
        .filter(method -> !isLibrary(method.getDeclaringClass()))
        .forEach(method -> roots.put(CallGraph.call(method), exists));
    if (!recreated) {
      creation.forEach(call -> roots.put(call, exists));
      methods.stream()
          .filter(StartupCode::runsAtStart)
          .forEach(method -> roots.put(CallGraph.call(method), () -> true));
    }
    live.producers()
        .forEach(
            (method, parameters) -> {
              beans.stream()
                  .filter(
                      bean ->
                          bean.getScope() == RefreshScoped.class
                              && LiveClass.produces(method, bean))
                  .forEach(bean -> addRecreated(bean, List.of(CallGraph.call(method))));
              List<Bean<?>> lasting = BeanCatalog.lastingProducts(method, beans);
              if (lasting.isEmpty()) {
                triedByCreation.addAll(parameters.points());
              } else {
                roots.put(
                    CallGraph.call(method), () -> lasting.stream().anyMatch(catalog::mayExist));
              }
            });
    addUses(type, roots, methods.stream().filter(StartupCode::observesChanges).toList());
  }

  private void addRecreated(Bean<?> bean, List<Step> creation) {
    CodeReads code = new CodeReads(classes, bean.getBeanClass(), creation);
    code.followTasks().followUnknown();
    Set<ValuePoint> inputs = new HashSet<>(code.fromSetters);
    code.reads.forEach(one -> inputs.add(one.point()));
    if (bean.getScope() == RefreshScoped.class) {
      inputs.removeAll(code.followed);
      refreshInputs.computeIfAbsent(bean, key -> new HashSet<>()).addAll(inputs);
    } else {
      code.reads.forEach(one -> triedByCreation.add(one.point()));
    }
  }

  private void addPossibleUses(String title, CodeReads code, CodeReads again) {
    code.reads.stream()
        .filter(read -> !again.reads.contains(read) && !code.fromHolders.contains(read.point()))
        .forEach(read -> new Use(title, read, () -> true).addTo(possibleUses));
  }

  /**
   * Records the configuration that a bean's initialization code reads. Values that the bean reads
   * again when it is notified of a change are left out.
   *
   * @param roots the calls that initialize the bean, each with a test for whether it may have run
   *     by now
   * @param observers the bean's observers of configuration changes
   */
  private void addUses(Class<?> type, Map<Step, BooleanSupplier> roots, List<Method> observers) {
    Map<Step, CodeReads> found = new HashMap<>();
    roots.keySet().forEach(root -> found.put(root, new CodeReads(classes, type, List.of(root))));
    List<Step> reloading = new ArrayList<>(observers.stream().map(CallGraph::call).toList());
    Set<ValuePoint> followed = new HashSet<>();
    for (CodeReads code : found.values()) {
      reloading.addAll(code.listeners);
      followed.addAll(code.followed);
    }
    Set<ValuePoint> held = new HashSet<>();
    LiveClass.addHolders(type, held, held);
    CodeReads again = new CodeReads(classes, type, reloading);
    if (!LiveClass.declaresRecreated(type)) {
      for (CallGraph.Target method : classes.methods(type)) {
        CodeReads lazy = new CodeReads(classes, type, List.of());
        lazy.followLazyParts(method);
        addPossibleUses(ClassFile.title(type.getName(), method.code().name()), lazy, again);
      }
    }
    found.forEach(
        (root, code) -> {
          String title = ClassFile.title(root.owner(), root.name());
          Set<CodeReads.Read> reads = new HashSet<>(code.reads);
          reads.removeIf(read -> again.reads.contains(read) || followed.contains(read.point()));
          // A live mapping sees its own calls, unlike the copy that a Live holds.
          reads.removeIf(
              read ->
                  catalog.isLive.test(read.point())
                      && !held.contains(read.point())
                      && !code.fromHolders.contains(read.point()));
          if (reloading.isEmpty()) {
            code.lookups.forEach(
                name ->
                    reads.add(new CodeReads.Read(ValuePoint.Property.anyValueOf(name), List.of())));
            code.prefixes.forEach(prefix -> listers.put(prefix, title));
          }
          reads.forEach(read -> new Use(title, read, roots.get(root)).addTo(uses));
          // Now analyze the code that the initialization may run on other threads. Record its reads
          // only as possible one-time reads, because such a thread may read a value once or in a
          // loop.
          code.reads.clear();
          code.followTasks().followUnknown();
          addPossibleUses(title, code, again);
        });
  }

  /**
   * Returns whether a method runs only when its bean is initialized. An {@code @Inject} setter
   * whose parameters are all configuration is excluded, because it is called again at a change.
   */
  private static boolean initializes(Method method) {
    return Callbacks.has(
            method,
            "jakarta.annotation.PostConstruct",
            "jakarta.annotation.Resource",
            "jakarta.ejb.PostActivate")
        || (method.isAnnotationPresent(Inject.class)
            && LiveClass.points(method).size() < method.getParameterCount());
  }

  private static boolean runsAtStart(Method method) {
    return Stream.of(method.getParameters()).anyMatch(LiveClass::observesStart)
        || (method.getReturnType() == void.class
            && Callbacks.has(method, "io.quarkus.runtime.Startup"))
        || (Callbacks.has(method, MESSAGING + "Incoming", MESSAGING + "Outgoing")
            && isStream(method.getReturnType())
            && Stream.of(method.getParameterTypes()).allMatch(StartupCode::isStream));
  }

  /**
   * Returns whether a type is a reactive stream, such as a {@code Flow.Publisher}. Reactive
   * Messaging calls a method that takes and returns only streams once, at startup.
   */
  private static boolean isStream(Class<?> type) {
    return Callbacks.supertypes(type).anyMatch(one -> one.getName().matches(STREAM));
  }

  private static boolean observesChanges(Method method) {
    return List.of(method.getParameterTypes()).contains(ConfigChanged.class);
  }

  /** Returns the property names and mapping prefixes that initialization code reads. */
  Set<String> namesRead() {
    return uses.keySet();
  }

  /**
   * Returns the initialization code that reads a property.
   *
   * @param points the injected values that depend on the property
   */
  List<Use> usesOf(String name, Set<ValuePoint> points) {
    return find(uses, name, points);
  }

  /**
   * Returns the names of the code that reads a property, but for which the bytecode does not show
   * whether it does so only once. Such code may still have an earlier value.
   */
  List<String> possibleReadersOf(String name, Set<ValuePoint> points) {
    return find(possibleUses, name, points).stream().map(Use::title).toList();
  }

  private static List<Use> find(Map<String, List<Use>> uses, String name, Set<ValuePoint> points) {
    String list = ListNames.root(name);
    return Stream.concat(Stream.of(list), points.stream().map(ValuePoint::root))
        .distinct()
        .flatMap(root -> uses.getOrDefault(root, List.of()).stream())
        .filter(
            use ->
                points.contains(use.read.point())
                    ? use.read.covers(name)
                    : use.read.point().root().equals(list))
        .toList();
  }

  /**
   * Returns the names of the methods that read all properties under a prefix of this name at
   * startup.
   */
  List<String> listersOf(String name) {
    return listers.entrySet().stream()
        .filter(lister -> name.startsWith(lister.getKey()))
        .map(Map.Entry::getValue)
        .toList();
  }

  /**
   * Returns whether a new value for this injection point can still fail later, when a bean is
   * created with it, although it converts correctly.
   */
  boolean isTriedByCreation(ValuePoint point) {
    return point instanceof ValuePoint.Property
        && (triedByCreation.contains(point)
            || refreshInputs.entrySet().stream()
                .anyMatch(
                    one ->
                        one.getValue().contains(point) && catalog.instance(one.getKey()) == null));
  }

  /**
   * Returns the injection points that look this property up on demand, as a {@code Provider} does.
   */
  List<ValuePoint> providedFrom(String name) {
    return provided.stream().filter(point -> point.root().equals(ListNames.root(name))).toList();
  }
}
