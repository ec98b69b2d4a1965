package io.holdfast.config.inject;

import io.holdfast.config.ConfigChanged;
import io.holdfast.config.core.classfile.CallGraph;
import io.holdfast.config.core.classfile.ClassFile;
import io.holdfast.config.core.classfile.ClassFile.Kind;
import io.holdfast.config.core.classfile.ClassFile.Step;
import io.holdfast.config.internal.evidence.Site;
import io.holdfast.formats.keys.ListNames;
import jakarta.annotation.PostConstruct;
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
 * What the initialization code of an application's beans reads: their static initializers,
 * constructors, {@code @PostConstruct} methods, startup observers and producers. Immutable once it
 * is constructed, which reads the class files of all beans.
 */
final class StartupCode {
  private static final System.Logger LOG = System.getLogger(StartupCode.class.getName());

  /**
   * Initialization code that reads a value.
   *
   * @param exists whether it may have run by now
   */
  record Use(String title, CodeReads.Read read, BooleanSupplier exists) {}

  private final BeanCatalog catalog;
  private final CallGraph.Classes classes;

  /** By the name or the prefix of the value. */
  private final Map<String, List<Use>> uses = new HashMap<>();

  /** Code that reads all properties under a prefix, by that prefix. */
  private final Map<String, String> listers = new HashMap<>();

  /** Values that are tried only when a bean is created with them. */
  private final Set<ValuePoint> triedByCreation = new HashSet<>();

  /** Values that a {@code Provider} or the like reads on demand. */
  private final Set<ValuePoint> provided = new HashSet<>();

  /**
   * @param injected the classes that are injected with configuration, also those of frameworks
   */
  StartupCode(BeanCatalog catalog, Map<Class<?>, List<Bean<?>>> beans, Set<Class<?>> injected) {
    this.catalog = catalog;
    Set<Class<?>> own = new HashSet<>(injected);
    beans.keySet().stream().filter(type -> !Site.isFramework(type.getName())).forEach(own::add);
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
      }
    }
    beans.keySet().stream()
        .filter(type -> Site.isFramework(type.getName()))
        .forEach(this::addListers);
  }

  private static boolean isLibrary(Class<?> type) {
    return type.getPackageName().equals(StartupCode.class.getPackageName())
        || type.getName().matches("(java|jakarta)\\..*");
  }

  /** A framework that collects its settings by their prefix does so once. */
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
    if (classes.file(type).isEmpty()
        && methods.stream().anyMatch(method -> initializes(method) || runsAtStart(method))) {
      // As in a native image: it is not known which fields the code reads.
      live.members().forEach(member -> triedByCreation.addAll(member.points()));
    }
    creation.addAll(calls(type, "<init>"));
    if (recreated) {
      live.fixed().forEach(fixed -> triedByCreation.addAll(fixed.points()));
      new CodeReads(classes, type, creation).reads.forEach(one -> triedByCreation.add(one.point()));
    }
    BooleanSupplier exists = () -> own.map(catalog::mayExist).orElse(true);
    Map<Step, BooleanSupplier> roots = new HashMap<>();
    calls(type, "<clinit>").forEach(call -> roots.put(call, exists));
    if (!recreated) {
      creation.forEach(call -> roots.put(call, exists));
      methods.stream()
          .filter(StartupCode::runsAtStart)
          .forEach(method -> roots.put(CallGraph.call(method), () -> true));
    }
    live.producers()
        .forEach(
            (method, parameters) -> {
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

  /** What the bean reads again when it is notified of a change is not read only once. */
  private void addUses(Class<?> type, Map<Step, BooleanSupplier> roots, List<Method> observers) {
    Map<Step, CodeReads> found = new HashMap<>();
    roots.keySet().forEach(root -> found.put(root, new CodeReads(classes, type, List.of(root))));
    List<Step> reloading = new ArrayList<>(observers.stream().map(CallGraph::call).toList());
    Set<ValuePoint> followed = new HashSet<>();
    for (CodeReads code : found.values()) {
      reloading.addAll(code.listeners);
      followed.addAll(code.followed);
    }
    CodeReads again = new CodeReads(classes, type, reloading);
    found.forEach(
        (root, code) -> {
          String title = ClassFile.title(root.owner(), root.name());
          Set<CodeReads.Read> reads = new HashSet<>(code.reads);
          reads.removeIf(read -> again.reads.contains(read) || followed.contains(read.point()));
          if (reloading.isEmpty()) {
            code.lookups.forEach(
                name ->
                    reads.add(new CodeReads.Read(ValuePoint.Property.anyValueOf(name), List.of())));
            code.prefixes.forEach(prefix -> listers.put(prefix, title));
          }
          for (CodeReads.Read read : reads) {
            uses.computeIfAbsent(read.point().root(), key -> new ArrayList<>())
                .add(new Use(title, read, roots.get(root)));
          }
        });
  }

  private List<Step> calls(Class<?> type, String name) {
    return classes.file(type).map(ClassFile::methods).orElse(List.of()).stream()
        .filter(code -> code.name().equals(name))
        .map(code -> new Step(Kind.DIRECT_CALL, type.getName(), name, code.descriptor(), false))
        .toList();
  }

  /** A setter that takes only configuration is called again at a change. */
  private static boolean initializes(Method method) {
    return method.isAnnotationPresent(PostConstruct.class)
        || (method.isAnnotationPresent(Inject.class)
            && LiveClass.points(method).size() < method.getParameterCount());
  }

  private static boolean runsAtStart(Method method) {
    return Stream.of(method.getParameters()).anyMatch(LiveClass::observesStart)
        || (method.getReturnType() == void.class
            && Stream.of(method.getAnnotations())
                .anyMatch(
                    one -> one.annotationType().getName().equals("io.quarkus.runtime.Startup")));
  }

  private static boolean observesChanges(Method method) {
    return List.of(method.getParameterTypes()).contains(ConfigChanged.class);
  }

  /**
   * The code that reads a property.
   *
   * @param points the injected values that are made from it
   */
  List<Use> usesOf(String name, Set<ValuePoint> points) {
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

  /** The code that reads all properties under a prefix of this name. */
  List<String> listersOf(String name) {
    return listers.entrySet().stream()
        .filter(lister -> name.startsWith(lister.getKey()))
        .map(Map.Entry::getValue)
        .toList();
  }

  /** Whether converting the value does not show that a bean can be created with it. */
  boolean isTriedByCreation(ValuePoint point) {
    return point instanceof ValuePoint.Property && triedByCreation.contains(point);
  }

  /** The values that are read on demand from this property. */
  List<ValuePoint> providedFrom(String name) {
    return provided.stream().filter(point -> point.root().equals(ListNames.root(name))).toList();
  }
}
