package io.holdfast.config.inject;

import io.holdfast.config.RefreshScoped;
import jakarta.annotation.Priority;
import jakarta.decorator.Decorator;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.context.Dependent;
import jakarta.enterprise.context.RequestScoped;
import jakarta.enterprise.inject.Instance;
import jakarta.enterprise.inject.build.compatible.spi.BeanInfo;
import jakarta.enterprise.inject.build.compatible.spi.BuildCompatibleExtension;
import jakarta.enterprise.inject.build.compatible.spi.ClassConfig;
import jakarta.enterprise.inject.build.compatible.spi.Discovery;
import jakarta.enterprise.inject.build.compatible.spi.Enhancement;
import jakarta.enterprise.inject.build.compatible.spi.MetaAnnotations;
import jakarta.enterprise.inject.build.compatible.spi.Parameters;
import jakarta.enterprise.inject.build.compatible.spi.Registration;
import jakarta.enterprise.inject.build.compatible.spi.ScannedClasses;
import jakarta.enterprise.inject.build.compatible.spi.SkipIfPortableExtensionPresent;
import jakarta.enterprise.inject.build.compatible.spi.Synthesis;
import jakarta.enterprise.inject.build.compatible.spi.SyntheticBeanCreator;
import jakarta.enterprise.inject.build.compatible.spi.SyntheticComponents;
import jakarta.enterprise.lang.model.declarations.ClassInfo;
import jakarta.inject.Singleton;
import jakarta.interceptor.Interceptor;
import java.io.Serializable;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The extension that enables live updates in containers that are built ahead of time, such as
 * Quarkus.
 *
 * <p>There, only an interceptor is notified of a new instance, so {@link FollowInterceptor} is
 * bound to the beans that need it. It is never bound to another interceptor, because a binding on
 * an interceptor class restricts which beans that class intercepts. Interceptors and decorators are
 * instead found through the beans that they wrap.
 */
@SkipIfPortableExtensionPresent(PortableFollowing.class)
public class LiteFollowing implements BuildCompatibleExtension {
  private static final String CLASSES = "classes";

  private static final String ANNOUNCED = "announced";

  /**
   * Maps each interceptor binding and decorated interface to the interceptors and decorators that
   * apply to it and have configuration to update live.
   */
  private final Map<String, Set<String>> wrappers = new HashMap<>();

  /**
   * The interceptor classes that are bound to static methods. Their instances belong to no bean, so
   * they cannot be found for live updates.
   */
  private final Set<String> outOfReach = new HashSet<>();

  private final Set<String> announced = new TreeSet<>();
  private final Set<String> injected = new TreeSet<>();

  /** Registers the refresh scope, and the health check if MicroProfile Health is present. */
  @Discovery
  public void addTypes(MetaAnnotations meta, ScannedClasses classes) {
    meta.addContext(RefreshScoped.class, true, RefreshContext.class);
    if (OptionalDependencies.hasHealth()) {
      classes.add(StoreHealth.class.getName());
    }
  }

  /**
   * Records the interceptors and decorators that are injected with configuration. For those that
   * need live updates, it also records the interceptor bindings or decorated interfaces, from which
   * {@link #bind} later finds the beans that they wrap.
   */
  @Priority(1)
  @Enhancement(types = Object.class, withSubtypes = true)
  public void findWrappers(ClassInfo type) {
    if (!BeanModel.isExamined(type) || !isWrapper(type)) {
      return;
    }
    if (BeanModel.hasConfiguredConstructor(type)) {
      injected.add(type.name());
    }
    if (BeanModel.hasLiveMembers(type)) {
      announced.add(type.name());
      injected.add(type.name());
      Set<String> marks =
          type.hasAnnotation(Interceptor.class)
              ? BeanModel.bindings(type)
              : BeanModel.interfaceNames(type);
      marks.remove(Serializable.class.getName());
      marks.forEach(
          mark -> wrappers.computeIfAbsent(mark, key -> new HashSet<>()).add(type.name()));
    }
  }

  /**
   * Binds {@link FollowInterceptor}, which registers new instances for live updates, to a bean
   * class. That is needed if the class, or one of its interceptors or decorators, has configuration
   * to update. Runs after {@link #findWrappers} has seen all classes.
   */
  @Priority(2)
  @Enhancement(types = Object.class, withSubtypes = true)
  public void bind(ClassConfig config) {
    ClassInfo type = config.info();
    if (!BeanModel.isExamined(type)) {
      return;
    }
    keepRefreshScope(config);
    if (BeanModel.hasQuarkusExpression(type)) {
      injected.add(type.name());
    }
    if (!wrappers.isEmpty()) {
      BeanModel.staticAnnotationNames(type)
          .forEach(mark -> outOfReach.addAll(wrappers.getOrDefault(mark, Set.of())));
    }
    if (BeanModel.isInstantiable(type)
        && (BeanModel.hasLiveMembers(type) || isWrapped(type))
        && !isWrapper(type)
        && !isRequestScoped(type)) {
      config.addAnnotation(FollowsConfig.class);
      announced.add(type.name());
    }
  }

  private boolean isWrapped(ClassInfo type) {
    return !wrappers.isEmpty()
        && Stream.of(BeanModel.annotationNames(type), BeanModel.interfaceNames(type))
            .flatMap(Set::stream)
            .anyMatch(wrappers::containsKey);
  }

  private static boolean isWrapper(ClassInfo type) {
    return type.hasAnnotation(Interceptor.class) || type.hasAnnotation(Decorator.class);
  }

  /**
   * Returns whether a class is request-scoped. The CDI language model also shows an inherited
   * {@code @RequestScoped} if the class declares another scope, so the other scopes must be absent.
   */
  private static boolean isRequestScoped(ClassInfo type) {
    return type.hasAnnotation(RequestScoped.class)
        && Stream.of(ApplicationScoped.class, Singleton.class, Dependent.class)
            .noneMatch(type::hasAnnotation);
  }

  /**
   * Removes the scope that Quarkus adds to a refresh-scoped class with {@code @Scheduled} or
   * {@code @Path}. With two scopes, the build would fail.
   */
  private static void keepRefreshScope(ClassConfig config) {
    if (config.info().hasAnnotation(RefreshScoped.class)) {
      Set<String> added =
          Stream.of(Singleton.class, ApplicationScoped.class, RequestScoped.class, Dependent.class)
              .filter(scope -> !config.info().hasAnnotation(scope))
              .map(Class::getName)
              .collect(Collectors.toSet());
      config.removeAnnotation(annotation -> BeanModel.isOneOf(annotation, added));
    }
  }

  /**
   * Records the class of every bean that uses configuration. This also covers classes that this
   * extension's {@code @Enhancement} methods have missed.
   */
  @Registration(types = Object.class)
  public void register(BeanInfo bean) {
    if (!bean.isSynthetic() && (takesConfiguration(bean) || readsAtStartup(bean))) {
      injected.add(bean.declaringClass().name());
    }
  }

  private static boolean takesConfiguration(BeanInfo bean) {
    return bean.injectionPoints().stream()
        .anyMatch(
            point ->
                BeanModel.isQualified(point.qualifiers()) || BeanModel.isMapping(point.type()));
  }

  private static boolean readsAtStartup(BeanInfo bean) {
    return bean.isClassBean()
        && BeanModel.isExamined(bean.declaringClass())
        && BeanModel.readsAtStartup(bean.declaringClass());
  }

  /** Adds the synthetic beans that {@link PortableFollowing} adds in other containers. */
  @Synthesis
  public void addBeans(SyntheticComponents components) {
    announced.removeAll(outOfReach);
    components
        .addBean(Following.class)
        .type(Following.class)
        .scope(Singleton.class)
        .createWith(FollowingCreator.class);
    components
        .addBean(InjectedClasses.class)
        .type(InjectedClasses.class)
        .scope(Singleton.class)
        .withParam(CLASSES, injected.toArray(String[]::new))
        .withParam(ANNOUNCED, announced.toArray(String[]::new))
        .createWith(InjectedClassesCreator.class);
  }

  /** Creates the {@link Following} bean. */
  public static final class FollowingCreator implements SyntheticBeanCreator<Following> {
    @Override
    public Following create(Instance<Object> lookup, Parameters parameters) {
      return new Following();
    }
  }

  /** Creates the {@link InjectedClasses} bean from the class names recorded at build time. */
  public static final class InjectedClassesCreator
      implements SyntheticBeanCreator<InjectedClasses> {
    @Override
    public InjectedClasses create(Instance<Object> lookup, Parameters parameters) {
      return new InjectedClasses(
          List.of(parameters.get(CLASSES, String[].class)),
          Set.of(parameters.get(ANNOUNCED, String[].class)),
          Thread.currentThread().getContextClassLoader());
    }
  }
}
