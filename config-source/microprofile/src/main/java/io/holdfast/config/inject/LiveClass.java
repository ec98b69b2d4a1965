package io.holdfast.config.inject;

import io.holdfast.config.LiveConfig;
import io.holdfast.config.RefreshScoped;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.context.Initialized;
import jakarta.enterprise.context.NormalScope;
import jakarta.enterprise.context.RequestScoped;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.event.Startup;
import jakarta.enterprise.inject.Produces;
import jakarta.enterprise.inject.Stereotype;
import jakarta.enterprise.inject.spi.Bean;
import jakarta.inject.Inject;
import jakarta.inject.Qualifier;
import jakarta.inject.Scope;
import jakarta.inject.Singleton;
import java.lang.annotation.Annotation;
import java.lang.invoke.MethodType;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Constructor;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Parameter;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The configuration injection points of a bean class.
 *
 * @param members the fields and setters that can receive new values
 * @param fixed the values that are fixed when the bean is created: final fields, and parameters of
 *     constructors and of methods that also take arguments other than configuration
 * @param producers for each method that may be a CDI producer, its configuration parameters
 * @param atStartup the configuration parameters of startup observers, which are read once
 */
record LiveClass(
    List<LiveMember> members,
    List<Fixed> fixed,
    Map<Method, Fixed> producers,
    List<Fixed> atStartup) {
  /**
   * Configuration values that are injected only once, such as a constructor's parameters. {@code
   * title} names the injection point in messages.
   */
  record Fixed(String title, Set<ValuePoint> points) {}

  /** Finds the configuration injection points of a class and its superclasses. */
  static LiveClass of(Class<?> beanClass) {
    LiveClass live =
        new LiveClass(new ArrayList<>(), new ArrayList<>(), new HashMap<>(), new ArrayList<>());
    Constructor<?>[] constructors = beanClass.getDeclaredConstructors();
    // Quarkus injects a sole constructor with parameters even without @Inject.
    boolean marked = Stream.of(constructors).anyMatch(one -> one.isAnnotationPresent(Inject.class));
    for (Constructor<?> constructor : constructors) {
      if (constructor.isAnnotationPresent(Inject.class) || (!marked && constructors.length <= 2)) {
        fixed("the constructor of " + beanClass.getSimpleName(), points(constructor))
            .ifPresent(live.fixed::add);
      }
    }
    Set<String> overridden = new HashSet<>();
    for (Class<?> one = beanClass; one != null && one != Object.class; one = one.getSuperclass()) {
      Stream.of(one.getDeclaredFields()).forEach(live::addField);
      for (Method method : one.getDeclaredMethods()) {
        String signature = method.getName() + List.of(method.getParameterTypes());
        if (!method.isBridge()
            && !(Modifier.isStatic(method.getModifiers())
                && method.isAnnotationPresent(Inject.class))
            && (Modifier.isPrivate(method.getModifiers()) || overridden.add(signature))) {
          live.addMethod(method);
        }
      }
    }
    return live;
  }

  /**
   * Collects the configuration values that a class reads through a {@code Live}, {@code Provider}
   * or similar holder, which always returns the current value.
   *
   * @param live receives the values of each {@code Live}, which are read when it is injected
   * @param lazy receives those of each {@code Provider} and similar type, which are read on demand
   */
  static void addHolders(Class<?> beanClass, Set<ValuePoint> live, Set<ValuePoint> lazy) {
    try {
      for (Class<?> one = beanClass; one != null; one = one.getSuperclass()) {
        for (Field field : one.getDeclaredFields()) {
          String unnamed = one.getCanonicalName() + "." + field.getName();
          addHolder(field, field.getGenericType(), unnamed, live, lazy);
        }
        Stream.<Executable[]>of(one.getDeclaredConstructors(), one.getDeclaredMethods())
            .flatMap(Stream::of)
            .flatMap(executable -> Stream.of(executable.getParameters()))
            .forEach(
                each -> addHolder(each, each.getParameterizedType(), each.getName(), live, lazy));
      }
    } catch (NoClassDefFoundError | TypeNotPresentException optionalLibrary) {
      System.getLogger(LiveClass.class.getName())
          .log(System.Logger.Level.DEBUG, "the schema leaves out " + beanClass, optionalLibrary);
    }
  }

  static void addHolder(
      AnnotatedElement element,
      Type type,
      String unnamed,
      Set<ValuePoint> live,
      Set<ValuePoint> lazy) {
    if (type instanceof ParameterizedType holder
        && ValuePoint.ALWAYS_CURRENT.contains(ValuePoint.rawType(type))) {
      Type held = holder.getActualTypeArguments()[0];
      LiveConfig asked = element.getAnnotation(LiveConfig.class);
      if (asked != null) {
        LiveProducer.valuePoint(asked, held).ifPresent(live::add);
      } else {
        ValuePoint.of(element, held, unnamed)
            .filter(ValuePoint.Property.class::isInstance)
            .ifPresent(lazy::add);
      }
    }
  }

  /** Whether beans of this scope are short-lived, or replaced at a change. */
  static boolean isRecreated(Class<? extends Annotation> scope) {
    return scope == RequestScoped.class || scope == RefreshScoped.class;
  }

  /**
   * Returns whether a class is {@code RequestScoped} or {@code RefreshScoped}, so that new
   * instances pick up configuration changes. If the class declares no scope, that of its nearest
   * superclass with a scope decides.
   */
  static boolean declaresRecreated(Class<?> beanClass) {
    return Stream.<Class<?>>iterate(beanClass, Objects::nonNull, Class::getSuperclass)
        .flatMap(type -> Stream.of(type.getDeclaredAnnotations()))
        .map(Annotation::annotationType)
        .filter(
            type ->
                type.isAnnotationPresent(NormalScope.class)
                    || type.isAnnotationPresent(Scope.class))
        .findFirst()
        .filter(LiveClass::isRecreated)
        .isPresent();
  }

  /**
   * Returns whether a producer method may be the one that creates the bean, judging by its scope
   * and return type. The method must be declared by the bean's bean class.
   */
  static boolean produces(Method method, Bean<?> bean) {
    Class<?> product = MethodType.methodType(method.getReturnType()).wrap().returnType();
    return Stream.of(
                ApplicationScoped.class, Singleton.class, RequestScoped.class, RefreshScoped.class)
            .noneMatch(scope -> method.isAnnotationPresent(scope) && bean.getScope() != scope)
        && bean.getTypes().stream()
            .map(ValuePoint::rawType)
            .allMatch(type -> type.isAssignableFrom(product) || type == method.getReturnType());
  }

  /**
   * Returns all configuration values that the class is injected with, including those that existing
   * instances never get again. Instances created later need them, so their changes must be
   * validated too.
   */
  Set<ValuePoint> points() {
    Set<ValuePoint> points = ofInstance();
    Stream.concat(producers.values().stream(), atStartup.stream())
        .forEach(one -> points.addAll(one.points()));
    return points;
  }

  /**
   * Returns the fields and setters that this library updates after a configuration change. For most
   * beans, these are all that can receive new values. A request-scoped or refresh-scoped bean is
   * recreated, and the runtime then injects the current values. Only its config mapping and
   * {@code @ConfigProperties} fields are returned, because some runtimes build those objects only
   * once.
   */
  List<LiveMember> membersToSet(Class<?> beanClass) {
    return declaresRecreated(beanClass)
        ? members.stream()
            .filter(
                member ->
                    member instanceof LiveMember.OfField field
                        && field.point() instanceof ValuePoint.Group)
            .toList()
        : members;
  }

  /**
   * Returns the configuration values that the result of a CDI producer method may depend on. These
   * are its parameters and, unless it is static, the injected fields and setters of its class. The
   * latter are left out if the class has a {@code RefreshScoped} producer, because they are then
   * assumed to be used only by that one.
   */
  Fixed inputsOf(Method producer) {
    Set<ValuePoint> inputs = new HashSet<>(producers.get(producer).points());
    if (!Modifier.isStatic(producer.getModifiers())
        && producers.keySet().stream()
            .noneMatch(one -> one.isAnnotationPresent(RefreshScoped.class))) {
      members.forEach(member -> inputs.addAll(member.points()));
    }
    return new Fixed(producers.get(producer).title(), inputs);
  }

  /**
   * Returns the configuration values that a bean may depend on: those injected into this class, and
   * the parameters of each of its producer methods that may create the bean.
   */
  Set<ValuePoint> inputsOf(Bean<?> bean) {
    Set<ValuePoint> inputs = ofInstance();
    producers.forEach(
        (method, parameters) -> {
          if (produces(method, bean)) {
            inputs.addAll(parameters.points());
          }
        });
    return inputs;
  }

  private Set<ValuePoint> ofInstance() {
    Set<ValuePoint> points = new HashSet<>();
    members.forEach(member -> points.addAll(member.points()));
    fixed.forEach(one -> points.addAll(one.points()));
    return points;
  }

  private void addField(Field field) {
    if (Modifier.isStatic(field.getModifiers())) {
      return;
    }
    Optional<ValuePoint> point = ValuePoint.of(field);
    if (point.isPresent() && Modifier.isFinal(field.getModifiers())) {
      String title = field.getDeclaringClass().getSimpleName() + "." + field.getName();
      fixed.add(new Fixed(title + " (final)", Set.of(point.get())));
    } else if (point.isPresent()) {
      field.setAccessible(true);
      members.add(new LiveMember.OfField(field, point.get()));
    }
  }

  private void addMethod(Method method) {
    String title = method.getDeclaringClass().getSimpleName() + "." + method.getName() + "()";
    List<ValuePoint> points = points(method);
    Fixed once = new Fixed(title, Set.copyOf(points));
    if (!method.isAnnotationPresent(Inject.class)) {
      if (Stream.of(method.getParameters()).anyMatch(LiveClass::observesStart)) {
        fixed(title, points).ifPresent(atStartup::add);
      } else if (method.getReturnType() != void.class && isMarkedAsProducer(method)) {
        producers.put(method, once);
      }
    } else if (points.size() < method.getParameterCount()) {
      // This method also takes arguments that are not configuration, so it cannot be called again
      // with new values.
      fixed(title, points).ifPresent(fixed::add);
    } else if (!points.isEmpty()) {
      method.setAccessible(true);
      members.add(new LiveMember.OfMethod(method, points));
    }
  }

  /**
   * Returns whether a method may be a producer. On Quarkus, a scope, qualifier or stereotype is
   * enough.
   */
  private static boolean isMarkedAsProducer(Method method) {
    return method.isAnnotationPresent(Produces.class)
        || Stream.of(method.getAnnotations())
            .map(Annotation::annotationType)
            .anyMatch(
                type ->
                    Stream.of(NormalScope.class, Scope.class, Qualifier.class, Stereotype.class)
                        .anyMatch(type::isAnnotationPresent));
  }

  static boolean observesStart(Parameter parameter) {
    Initialized initialized = parameter.getAnnotation(Initialized.class);
    return parameter.isAnnotationPresent(Observes.class)
        && (Startup.class.isAssignableFrom(parameter.getType())
            || parameter.getType().getName().equals("io.vertx.ext.web.Router")
            || (initialized != null && initialized.value() == ApplicationScoped.class));
  }

  private static Optional<Fixed> fixed(String title, List<ValuePoint> points) {
    return points.isEmpty() ? Optional.empty() : Optional.of(new Fixed(title, Set.copyOf(points)));
  }

  static List<ValuePoint> points(Executable executable) {
    return Stream.of(executable.getParameters())
        .flatMap(one -> ValuePoint.of(one, one.getParameterizedType(), one.getName()).stream())
        .toList();
  }
}
