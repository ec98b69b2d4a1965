package io.holdfast.driver.cdi.internal;

import io.holdfast.driver.Connection;
import io.holdfast.driver.cdi.HoldfastConnection;
import io.holdfast.driver.coordination.Coordination;
import io.holdfast.driver.discovery.Services;
import io.holdfast.driver.election.Elections;
import io.holdfast.driver.lock.Locks;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.inject.Any;
import jakarta.enterprise.inject.Default;
import jakarta.enterprise.inject.Instance;
import jakarta.enterprise.inject.build.compatible.spi.BeanInfo;
import jakarta.enterprise.inject.build.compatible.spi.BuildCompatibleExtension;
import jakarta.enterprise.inject.build.compatible.spi.Discovery;
import jakarta.enterprise.inject.build.compatible.spi.InjectionPointInfo;
import jakarta.enterprise.inject.build.compatible.spi.ObserverInfo;
import jakarta.enterprise.inject.build.compatible.spi.Parameters;
import jakarta.enterprise.inject.build.compatible.spi.Registration;
import jakarta.enterprise.inject.build.compatible.spi.ScannedClasses;
import jakarta.enterprise.inject.build.compatible.spi.Synthesis;
import jakarta.enterprise.inject.build.compatible.spi.SyntheticBeanBuilder;
import jakarta.enterprise.inject.build.compatible.spi.SyntheticBeanCreator;
import jakarta.enterprise.inject.build.compatible.spi.SyntheticBeanDisposer;
import jakarta.enterprise.inject.build.compatible.spi.SyntheticComponents;
import jakarta.enterprise.lang.model.AnnotationInfo;
import jakarta.enterprise.lang.model.declarations.DeclarationInfo;
import jakarta.enterprise.lang.model.declarations.MethodInfo;
import jakarta.enterprise.lang.model.declarations.ParameterInfo;
import jakarta.enterprise.lang.model.types.Type;
import jakarta.inject.Named;
import jakarta.inject.Provider;
import jakarta.inject.Singleton;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Adds a bean for each connection that the application injects, and for its locks, elections and
 * services, unless the application provides that bean itself. It reads no configuration, because
 * Quarkus runs it at build time.
 */
public class ConnectionExtension implements BuildCompatibleExtension {
  private static final String NAME = "name";
  private static final String NAMES = "names";
  private static final String PLACES = "places";
  private static final String INJECTED_RECIPES = "recipes";
  private static final Map<Class<?>, Function<ApplicationCoordination, Object>> RECIPES =
      Map.of(
          Coordination.class,
          ApplicationCoordination::open,
          Locks.class,
          ApplicationCoordination::locks,
          Elections.class,
          owner -> owner.open().elections(),
          Services.class,
          owner -> owner.open().services());
  private static final Set<String> OF_EVERY_BEAN =
      Set.of(Any.class.getName(), Default.class.getName(), Named.class.getName());
  private static final Set<String> LATER =
      Set.of(Instance.class.getName(), Provider.class.getName());

  /** For each connection name, one injection point that requires the connection. */
  private final Map<String, String> injected = new TreeMap<>();

  private final Set<String> wanted = new TreeSet<>(Set.of(""));
  private final Set<String> produced = new HashSet<>();
  private final Set<Class<?>> injectedRecipes = new HashSet<>();
  private final Set<Class<?>> producedRecipes = new HashSet<>();

  /** Adds the health check if MicroProfile Health is present. */
  @Discovery
  public void addHealth(ScannedClasses classes) {
    if (ConnectionSettings.hasHealth()) {
      classes.add(ConnectionHealth.class.getName());
    }
  }

  /** Records a bean's injection points, and whether the bean itself provides a connection. */
  @Registration(types = Object.class)
  public void note(BeanInfo bean) {
    if (bean.types().stream().anyMatch(ConnectionExtension::isConnection)) {
      produced.addAll(names(bean.qualifiers()));
    }
    if (bean.qualifiers().stream().anyMatch(one -> one.name().equals(Default.class.getName()))) {
      bean.types().forEach(type -> recipe(type).ifPresent(producedRecipes::add));
    }
    if (!bean.isSynthetic()) {
      for (InjectionPointInfo point : bean.injectionPoints()) {
        note(typeOf(point), point.qualifiers(), point::declaration);
      }
    }
  }

  /** Records the injected parameters of an observer method. */
  @Registration(types = Object.class)
  public void note(ObserverInfo observer) {
    if (!observer.isSynthetic()) {
      for (ParameterInfo parameter : observer.observerMethod().parameters()) {
        note(parameter.type(), qualifiers(parameter), () -> parameter);
      }
    }
  }

  private void note(
      Type type, Collection<AnnotationInfo> qualifiers, Supplier<DeclarationInfo> declaration) {
    recipe(type).filter(recipe -> names(qualifiers).contains("")).ifPresent(injectedRecipes::add);
    if (isConnection(type)) {
      for (String name : names(qualifiers)) {
        wanted.add(name);
        injected.putIfAbsent(name, place(declaration.get()));
      }
    } else if (type.isParameterizedType()
        && LATER.contains(type.asParameterizedType().genericClass().declaration().name())
        && isConnection(type.asParameterizedType().typeArguments().get(0))) {
      wanted.addAll(names(qualifiers));
    }
  }

  /**
   * Returns the declared type of an injection point. For an {@code Instance<T>}, Quarkus reports
   * only {@code T}.
   */
  private static Type typeOf(InjectionPointInfo point) {
    if (!isConnection(point.type()) && recipe(point.type()).isEmpty()) {
      return point.type();
    }
    DeclarationInfo place = point.declaration();
    Type declared = place.isField() ? place.asField().type() : place.asParameter().type();
    return declared.isParameterizedType()
            && LATER.contains(declared.asParameterizedType().genericClass().declaration().name())
        ? declared
        : point.type();
  }

  private static Optional<Class<?>> recipe(Type type) {
    return RECIPES.keySet().stream().filter(recipe -> is(type, recipe)).findAny();
  }

  private static boolean isConnection(Type type) {
    return is(type, Connection.class);
  }

  private static boolean is(Type type, Class<?> wanted) {
    return type.isClass() && type.asClass().declaration().name().equals(wanted.getName());
  }

  private static Collection<AnnotationInfo> qualifiers(ParameterInfo parameter) {
    return parameter.annotations(
        annotation -> annotation.declaration().hasAnnotation(jakarta.inject.Qualifier.class));
  }

  /**
   * Returns the connection names that an injection point's qualifiers select, with "" for the
   * default connection. The set is empty if the qualifiers select some other bean.
   */
  private static Set<String> names(Collection<AnnotationInfo> qualifiers) {
    Set<String> names = new HashSet<>();
    for (AnnotationInfo qualifier : qualifiers) {
      if (qualifier.name().equals(HoldfastConnection.class.getName())) {
        names.add(qualifier.value().asString());
      }
    }
    if (names.isEmpty()
        && qualifiers.stream().allMatch(qualifier -> OF_EVERY_BEAN.contains(qualifier.name()))) {
      names.add("");
    }
    return names;
  }

  private static String place(DeclarationInfo declaration) {
    if (declaration.isField()) {
      return declaration.asField().declaringClass().name() + "." + declaration.asField().name();
    }
    MethodInfo method = declaration.asParameter().declaringMethod();
    return method.declaringClass().name() + (method.isConstructor() ? "" : "." + method.name());
  }

  /** Adds the synthetic beans that the application injects but does not provide itself. */
  @Synthesis
  public void addConnections(SyntheticComponents components) {
    wanted.removeAll(produced);
    injected.keySet().retainAll(wanted);
    injectedRecipes.removeAll(producedRecipes);
    components
        .addBean(ApplicationConnections.class)
        .type(ApplicationConnections.class)
        .scope(Singleton.class)
        .withParam(NAMES, injected.keySet().toArray(String[]::new))
        .withParam(PLACES, injected.values().toArray(String[]::new))
        .withParam(
            INJECTED_RECIPES, injectedRecipes.stream().map(Class::getName).toArray(String[]::new))
        .createWith(ConnectionsCreator.class);
    RECIPES.keySet().stream()
        .filter(type -> !producedRecipes.contains(type))
        .forEach(type -> addRecipe(components, type));
    for (String name : wanted) {
      SyntheticBeanBuilder<Connection> bean =
          components
              .addBean(Connection.class)
              .type(Connection.class)
              .scope(ApplicationScoped.class)
              .withParam(NAME, name)
              .createWith(ConnectionCreator.class)
              .disposeWith(ConnectionDisposer.class);
      if (!name.isEmpty()) {
        bean.qualifier(HoldfastConnection.Literal.of(name));
      }
    }
  }

  /**
   * Adds the bean for a lock, election or service type. A class gets the {@code Singleton} scope,
   * because a final class cannot have the client proxy that a normal scope needs.
   */
  @SuppressWarnings("unchecked") // The cast is safe: RecipeCreator returns an instance of the class
  // that is passed to it with withParam.
  private static void addRecipe(SyntheticComponents components, Class<?> type) {
    components
        .addBean((Class<Object>) type)
        .type(type)
        .scope(type.isInterface() ? ApplicationScoped.class : Singleton.class)
        .withParam(NAME, type)
        .createWith(RecipeCreator.class);
  }

  /** Creates the bean for a lock, election or service type. */
  public static final class RecipeCreator implements SyntheticBeanCreator<Object> {
    @Override
    public Object create(Instance<Object> lookup, Parameters parameters) {
      return RECIPES
          .get(parameters.get(NAME, Class.class))
          .apply(lookup.select(ApplicationCoordination.class).get());
    }
  }

  /** Creates the {@link ApplicationConnections} bean. */
  public static final class ConnectionsCreator
      implements SyntheticBeanCreator<ApplicationConnections> {
    @Override
    public ApplicationConnections create(Instance<Object> lookup, Parameters parameters) {
      String[] names = parameters.get(NAMES, String[].class);
      String[] places = parameters.get(PLACES, String[].class);
      Map<String, String> injected = new HashMap<>();
      for (int each = 0; each < names.length; each++) {
        injected.put(names[each], places[each]);
      }
      List<String> typeNames = List.of(parameters.get(INJECTED_RECIPES, String[].class));
      Set<Class<?>> recipes = new HashSet<>(RECIPES.keySet());
      recipes.removeIf(type -> !typeNames.contains(type.getName()));
      return new ApplicationConnections(injected, recipes);
    }
  }

  /** Opens the connection of a {@link Connection} bean. */
  public static final class ConnectionCreator implements SyntheticBeanCreator<Connection> {
    @Override
    public Connection create(Instance<Object> lookup, Parameters parameters) {
      return lookup
          .select(ApplicationConnections.class)
          .get()
          .open(parameters.get(NAME, String.class));
    }
  }

  /** Closes the connection when the container destroys its bean. */
  public static final class ConnectionDisposer implements SyntheticBeanDisposer<Connection> {
    @Override
    public void dispose(Connection bean, Instance<Object> lookup, Parameters parameters) {
      lookup.select(ApplicationConnections.class).get().close(parameters.get(NAME, String.class));
    }
  }
}
