package io.holdfast.config.inject;

import io.holdfast.config.Live;
import io.holdfast.config.internal.schema.RuntimeMappings;
import jakarta.enterprise.inject.Instance;
import jakarta.inject.Inject;
import jakarta.inject.Provider;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Field;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.eclipse.microprofile.config.ConfigValue;
import org.eclipse.microprofile.config.inject.ConfigProperties;
import org.eclipse.microprofile.config.inject.ConfigProperty;

/**
 * The configuration that a field or parameter is injected with: one property, or an object with all
 * properties under a prefix, such as a {@code @ConfigMapping}.
 */
sealed interface ValuePoint {
  /** The types that provide the current value on each call. */
  Set<Class<?>> ALWAYS_CURRENT = Set.of(Provider.class, Instance.class, Supplier.class, Live.class);

  /**
   * A single injected property.
   *
   * @param defaultValue the default as text; empty if there is none
   */
  record Property(String name, Type type, Optional<String> defaultValue) implements ValuePoint {
    /**
     * Returns a placeholder injection point for a property, whose read never fails: it has the type
     * {@code ConfigValue}, so the property may have any value or be missing.
     */
    static ValuePoint anyValueOf(String name) {
      return new Property(name, ConfigValue.class, Optional.empty());
    }

    @Override
    public String root() {
      return name;
    }

    @Override
    public String title() {
      return name + " as " + type.getTypeName().replaceAll("[a-z]+\\.", "");
    }

    /**
     * Returns this property with the default that SmallRye injects into an unset primitive: 0 or
     * false.
     */
    Property orZero() {
      if (defaultValue.isEmpty()
          && type instanceof Class<?> single
          && single.isPrimitive()
          && single != char.class) {
        return new Property(name, type, Optional.of(single == boolean.class ? "false" : "0"));
      }
      return this;
    }
  }

  /**
   * An object that holds all properties below a prefix.
   *
   * @param prefix the common prefix of the property names, without the dot; may be empty
   */
  record Group(Class<?> type, String prefix) implements ValuePoint {
    @Override
    public String root() {
      return prefix;
    }

    @Override
    public String title() {
      return type.getSimpleName();
    }
  }

  /** Returns the property name, or for a mapping the common prefix of its properties. */
  String root();

  /** Returns a human-readable description. */
  String title();

  /**
   * Returns the property or config mapping that a field is injected with. Empty if the field is not
   * injected with configuration, or if it looks its value up on demand, as a {@code Provider} does.
   */
  static Optional<ValuePoint> of(Field field) {
    boolean injected =
        field.isAnnotationPresent(Inject.class) || field.isAnnotationPresent(ConfigProperty.class);
    return injected
        ? of(
            field,
            field.getGenericType(),
            field.getDeclaringClass().getCanonicalName() + "." + field.getName())
        : Optional.empty();
  }

  /**
   * Describes the configuration of a field or parameter that is known to be injected.
   *
   * @param unnamed the property name to use if {@code @ConfigProperty} specifies none
   */
  static Optional<ValuePoint> of(AnnotatedElement element, Type type, String unnamed) {
    if (ALWAYS_CURRENT.contains(rawType(type))) {
      return Optional.empty();
    }
    ConfigProperty property = element.getAnnotation(ConfigProperty.class);
    if (property != null) {
      String name = property.name().isBlank() ? unnamed : property.name();
      return Optional.of(new Property(name, type, defaultOf(property)));
    }
    Class<?> group = rawType(type);
    if (element.isAnnotationPresent(ConfigProperties.class)) {
      return Optional.of(new Group(group, prefixOf(element).orElseGet(() -> prefixOfClass(group))));
    }
    return group(group)
        .filter(own -> !RuntimeMappings.isOfQuarkus(group))
        .map(own -> new Group(group, Mappings.prefixAt(element).orElse(own.prefix())));
  }

  /**
   * Describes a {@code @ConfigMapping} or {@code @ConfigProperties} type with its declared prefix;
   * empty for any other type.
   */
  static Optional<Group> group(Class<?> type) {
    return Mappings.isMapping(type) || type.isAnnotationPresent(ConfigProperties.class)
        ? Optional.of(new Group(type, prefixOfClass(type)))
        : Optional.empty();
  }

  private static String prefixOfClass(Class<?> type) {
    return prefixOf(type).or(() -> Mappings.prefixAt(type)).orElse("");
  }

  private static Optional<String> prefixOf(AnnotatedElement element) {
    return Optional.ofNullable(element.getAnnotation(ConfigProperties.class))
        .map(ConfigProperties::prefix)
        .filter(prefix -> !prefix.equals(ConfigProperties.UNCONFIGURED_PREFIX));
  }

  private static Optional<String> defaultOf(ConfigProperty property) {
    return Optional.of(property.defaultValue())
        .filter(text -> !text.equals(ConfigProperty.UNCONFIGURED_VALUE));
  }

  static Class<?> rawType(Type type) {
    if (type instanceof ParameterizedType parameterized) {
      return rawType(parameterized.getRawType());
    }
    return type instanceof Class<?> single ? single : Object.class;
  }
}
