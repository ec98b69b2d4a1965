package io.holdfast.config.inject;

import io.holdfast.config.core.settings.ListedProperties;
import io.holdfast.config.internal.evidence.Site;
import io.holdfast.config.internal.framework.ArcInstances;
import io.holdfast.formats.rollout.Evidence;
import io.holdfast.formats.text.ShortList;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.context.ContextNotActiveException;
import jakarta.enterprise.inject.spi.Bean;
import jakarta.enterprise.inject.spi.BeanContainer;
import jakarta.inject.Singleton;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/**
 * Lists the beans of a started application that use configuration, and which of them cannot be
 * updated live.
 */
final class BeanCatalog {
  private static final System.Logger LOG = System.getLogger(BeanCatalog.class.getName());
  private static final int TITLES_MAX = 10;

  /**
   * Code that reads configuration only once, such as a constructor or a final field.
   *
   * @param exists whether its bean may have been created, or the code called, by now
   */
  record FixedUse(String title, Set<ValuePoint> points, BooleanSupplier exists) {}

  private final BeanContainer container;
  private final InjectedClasses injected;
  final Predicate<ValuePoint> isLive;
  private final Map<Class<?>, List<Bean<?>>> byClass = new HashMap<>();
  private final Set<Class<?>> injectedClasses = new HashSet<>();
  private final Set<ValuePoint> points = new HashSet<>();

  /**
   * The injected configuration values of the application's own classes, as opposed to a
   * framework's, by declaring class.
   */
  private final Map<Class<?>, Set<ValuePoint>> ownPoints = new HashMap<>();

  private final List<FixedUse> fixedUses = new ArrayList<>();
  private final List<LiveClass.Fixed> readOnceByApplication = new ArrayList<>();

  /**
   * Long-lived beans whose creation the container does not report. Their instances are looked up
   * before each change, until they exist.
   */
  private final Set<Bean<?>> unannounced = new HashSet<>();

  /** The analysis of the startup code, created on first use. Guarded by {@code this}. */
  private Optional<StartupCode> startupCode = Optional.empty();

  /**
   * Builds the catalog from the container's beans.
   *
   * @param setsBeans whether fields and setters are updated live
   * @param isLive selects the mappings that are live wherever they are injected
   */
  BeanCatalog(
      BeanContainer container,
      InjectedClasses injected,
      boolean setsBeans,
      Predicate<ValuePoint> isLive) {
    this.isLive = isLive;
    this.container = container;
    this.injected = injected;
    for (Bean<?> bean : injected.beans(container)) {
      byClass.computeIfAbsent(bean.getBeanClass(), key -> new ArrayList<>()).add(bean);
    }
    for (Class<?> type : injected.classes()) {
      boolean interceptor = ArcInstances.isInterceptorOrDecorator(type);
      // Not every class that the container has inspected is a bean. Where the container reports
      // every new instance to this library, add the class anyway. Elsewhere, as on Quarkus, add it
      // only if it is a bean, an interceptor or a decorator.
      if (interceptor || byClass.containsKey(type) || injected.areAllAnnounced()) {
        List<Bean<?>> beans = byClass.getOrDefault(type, List.of());
        add(type, beans, setsBeans, injected.isAnnounced(type));
      }
      for (LiveClass.Fixed annotation : AnnotationProperties.of(type)) {
        addPoints(type, annotation.points());
        // A property in an annotation, as in @RolesAllowed("${admin.role}"), is always read once,
        // and the developer cannot change that. So pass false, which omits it from the startup
        // warning about values that get no live updates.
        add(annotation, () -> true, false);
      }
      if (interceptor && !injected.areAllAnnounced() && !LiveClass.of(type).members().isEmpty()) {
        // This interceptor has injected configuration to update, but its instances can be reached
        // only through the beans that it intercepts. Which beans those are is unknown, because the
        // build may add interceptor bindings later. So mark all long-lived beans to be searched for
        // it.
        byClass.values().stream()
            .flatMap(List::stream)
            .filter(bean -> isLongLived(bean) && bean.getTypes().contains(bean.getBeanClass()))
            .forEach(unannounced::add);
      }
    }
  }

  private void add(Class<?> type, List<Bean<?>> beans, boolean setsBeans, boolean announced) {
    LiveClass live = LiveClass.of(type);
    injectedClasses.add(type);
    addPoints(type, live.points());
    boolean warn = setsBeans && isOwn(type);
    Optional<Bean<?>> own = beans.stream().filter(bean -> bean.getTypes().contains(type)).findAny();
    if (own.filter(BeanCatalog::isRecreated).isEmpty()) {
      BooleanSupplier exists = () -> own.map(this::mayExist).orElse(true);
      live.fixed().forEach(fixed -> add(fixed, exists, warn));
      boolean findable = announced || own.filter(BeanCatalog::isLongLived).isPresent();
      if (!setsBeans || !findable) {
        for (LiveMember member : live.members()) {
          add(new LiveClass.Fixed(member.toString(), Set.copyOf(member.points())), exists, warn);
        }
      } else if (!announced) {
        own.ifPresent(unannounced::add);
      }
    }
    live.atStartup().forEach(fixed -> add(fixed, () -> true, warn));
    for (Method method : live.producers().keySet()) {
      List<Bean<?>> lasting = lastingProducts(method, beans);
      LiveClass.Fixed inputs = live.inputsOf(method);
      if (!lasting.isEmpty() && !inputs.points().isEmpty()) {
        add(inputs, () -> lasting.stream().anyMatch(this::mayExist), warn);
      }
    }
  }

  /**
   * Returns those of the given beans that the producer method may create, and that keep their
   * instance after a configuration change, unlike request-scoped and refresh-scoped beans.
   */
  static List<Bean<?>> lastingProducts(Method producer, List<Bean<?>> beans) {
    return beans.stream()
        .filter(bean -> LiveClass.produces(producer, bean) && !isRecreated(bean))
        .toList();
  }

  /**
   * Returns the bytecode analysis of which properties the application reads at startup. The first
   * call reads class files, so avoid it during startup. Thread-safe.
   */
  synchronized StartupCode startupCode() {
    // Look for new classes: in an EAR, Payara reports a servlet's class only when it creates the
    // servlet.
    boolean more = injected.areAllAnnounced() && injectedClasses.addAll(injected.classes());
    if (startupCode.isEmpty() || more) {
      startupCode = Optional.of(new StartupCode(this, byClass, injectedClasses));
    }
    return startupCode.get();
  }

  private void addPoints(Class<?> type, Set<ValuePoint> found) {
    points.addAll(found);
    if (isOwn(type)) {
      ownPoints.computeIfAbsent(type, first -> new HashSet<>()).addAll(found);
    }
  }

  /**
   * Returns whether a class belongs to the application, and not to a framework. Only those are
   * named in the startup warning about values that get no live updates.
   */
  static boolean isOwn(Class<?> type) {
    return !Site.isFramework(type);
  }

  private void add(LiveClass.Fixed fixed, BooleanSupplier exists, boolean warn) {
    Set<ValuePoint> once = new HashSet<>(fixed.points());
    once.removeIf(isLive);
    if (!once.isEmpty()) {
      fixedUses.add(new FixedUse(fixed.title(), once, exists));
      if (warn) {
        readOnceByApplication.add(new LiveClass.Fixed(fixed.title(), once));
      }
    }
  }

  private static boolean isRecreated(Bean<?> bean) {
    return LiveClass.isRecreated(bean.getScope());
  }

  private static boolean isLongLived(Bean<?> bean) {
    return bean.getScope() == ApplicationScoped.class || bean.getScope() == Singleton.class;
  }

  boolean mayExist(Bean<?> bean) {
    try {
      return !isLongLived(bean) || instance(bean) != null;
    } catch (ContextNotActiveException unknown) {
      return true;
    }
  }

  /** Returns a bean's current instance, or null if it has not been created. */
  Object instance(Bean<?> bean) {
    return container.getContext(bean.getScope()).get(bean);
  }

  /** Returns all configuration values that the beans are injected with. */
  Set<ValuePoint> points() {
    return points;
  }

  /** The application's own beans and components, each with the values that it is injected with. */
  Map<Class<?>, Set<ValuePoint>> ownClasses() {
    Map<Class<?>, Set<ValuePoint>> all = new HashMap<>(ownPoints);
    byClass.keySet().stream()
        .filter(BeanCatalog::isOwn)
        .forEach(type -> all.putIfAbsent(type, Set.of()));
    return all;
  }

  /** Returns the classes of the runtime and of frameworks that are injected with configuration. */
  synchronized List<Class<?>> frameworkClasses() {
    return injectedClasses.stream().filter(type -> !isOwn(type)).toList();
  }

  /**
   * Whether the container creates instances of a class. A build may have removed an unused bean.
   */
  synchronized boolean isInstantiated(Class<?> type) {
    return byClass.containsKey(type) || injectedClasses.contains(type);
  }

  List<FixedUse> fixedUses() {
    return fixedUses;
  }

  /**
   * Returns the instances that have appeared since the last call, among the long-lived beans whose
   * creation the CDI container does not report to this library. Each is returned only once.
   */
  List<Object> unannouncedInstances() {
    List<Object> found = new ArrayList<>();
    for (Iterator<Bean<?>> beans = unannounced.iterator(); beans.hasNext(); ) {
      Object instance = instance(beans.next());
      if (instance != null) {
        found.add(instance);
        beans.remove();
      }
    }
    return found;
  }

  void warnOfFixed(ListedProperties listed) {
    List<String> warnings =
        readOnceByApplication.stream()
            .filter(
                fixed -> !fixed.points().stream().map(ValuePoint::root).allMatch(listed::isLive))
            .map(LiveClass.Fixed::title)
            .distinct()
            .sorted()
            .toList();
    if (!warnings.isEmpty()) {
      LOG.log(
          System.Logger.Level.WARNING,
          "these read configuration once, so a change needs a restart: {0}. For live"
              + " updates, inject a non-final field, a Provider or a Live, or make the bean"
              + " @RefreshScoped. "
              + Evidence.RESTART_SETTINGS,
          ShortList.of(warnings, TITLES_MAX));
    }
  }
}
