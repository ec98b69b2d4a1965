package io.holdfast.config.inject;

import io.holdfast.config.internal.schema.Implementation;
import java.lang.invoke.MethodType;
import java.lang.reflect.Array;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.eclipse.microprofile.config.Config;
import org.eclipse.microprofile.config.ConfigValue;
import org.eclipse.microprofile.config.inject.ConfigProperty;
import org.eclipse.microprofile.config.spi.Converter;

/**
 * Reads the values for injection points through the standard MicroProfile Config API. Where Open
 * Liberty, Helidon or Payara injects something other than a plain lookup returns, this class does
 * the same. A live update thus sets the value that a restart would inject.
 */
final class SpecifiedValues implements ValueReader {
  private static final Pattern COMMA = Pattern.compile("(?<!\\\\),");

  private final Config config;
  private final Implementation runtime;

  /**
   * SmallRye's {@code ConfigProducerUtil.getValue}, which resolves injected values. It is called by
   * reflection, for runtimes that hide SmallRye's classes from this library.
   */
  private final Optional<Method> injection;

  SpecifiedValues(Config config) {
    this(config, Implementation.of(config));
  }

  SpecifiedValues(Config config, Implementation runtime) {
    this.config = config;
    this.runtime = runtime;
    this.injection = runtime == Implementation.SMALLRYE ? injectionOf(config) : Optional.empty();
  }

  private static Optional<Method> injectionOf(Config config) {
    try {
      return Optional.of(
          Class.forName(
                  "io.smallrye.config.inject.ConfigProducerUtil",
                  false,
                  config.getClass().getClassLoader())
              .getMethod("getValue", String.class, Type.class, String.class, Config.class));
    } catch (ReflectiveOperationException | NoClassDefFoundError withoutInjection) {
      return Optional.empty();
    }
  }

  private Object inject(Method method, ValuePoint.Property property) {
    try {
      return method.invoke(
          null, property.name(), property.type(), property.defaultValue().orElse(null), config);
    } catch (ReflectiveOperationException failure) {
      throw failure.getCause() instanceof RuntimeException invalid
          ? invalid
          : new IllegalStateException("cannot read " + property.name(), failure);
    }
  }

  @Override
  public Config config() {
    return config;
  }

  @Override
  public Object read(ValuePoint point) {
    if (point instanceof ValuePoint.Property property) {
      return read(property, false);
    }
    return readGroup((ValuePoint.Group) point);
  }

  private Object read(ValuePoint.Property property, boolean inGroup) {
    Type type = property.type();
    Class<?> raw = ValuePoint.rawType(type);
    if (raw == ConfigValue.class) {
      ConfigValue value = config.getConfigValue(property.name());
      return value.getRawValue() == null && property.defaultValue().isPresent()
          ? new DefaultValue(property.name(), property.defaultValue().get())
          : value;
    }
    if (injection.isPresent()) {
      return inject(injection.get(), property);
    }
    if (raw == OptionalInt.class || raw == OptionalLong.class || raw == OptionalDouble.class) {
      return find(property, inGroup).<Object>map(value -> value).orElseGet(() -> emptyOf(raw));
    }
    if (raw == Optional.class) {
      ValuePoint.Property inner =
          new ValuePoint.Property(property.name(), argument(type), property.defaultValue());
      return find(inner, inGroup);
    }
    return find(property, inGroup)
        .orElseThrow(() -> new NoSuchElementException("there is no value for " + property.name()));
  }

  /** The {@code ConfigValue} of a property that has only the default value from its annotation. */
  private record DefaultValue(String getName, String getValue) implements ConfigValue {
    @Override
    public String getRawValue() {
      return null;
    }

    @Override
    public String getSourceName() {
      return null;
    }

    @Override
    public int getSourceOrdinal() {
      return 0;
    }
  }

  private Optional<?> find(ValuePoint.Property property, boolean inGroup) {
    if (runtime == Implementation.PAYARA) {
      return findOnPayara(property);
    }
    if (runtime == Implementation.HELIDON && !inGroup) {
      if (Map.class.isAssignableFrom(ValuePoint.rawType(property.type()))) {
        return Optional.of(mapOnHelidon(property.name()));
      }
      Optional<String> text = config.getOptionalValue(property.name(), String.class);
      if (text.isPresent()) {
        return convertOnHelidon(text.get(), property.type());
      }
    }
    return lookUp(property);
  }

  /**
   * Reads a map as Helidon injects it: the text of all properties with the prefix, which is removed
   * from the keys.
   */
  private Map<String, String> mapOnHelidon(String prefix) {
    Map<String, String> entries = new HashMap<>();
    for (String name : config.getPropertyNames()) {
      if (name.startsWith(prefix)) {
        String key = name.substring(prefix.length() + (name.startsWith(prefix + ".") ? 1 : 0));
        config.getOptionalValue(name, String.class).ifPresent(text -> entries.put(key, text));
      }
    }
    return entries;
  }

  /** Converts a value as Helidon injects it, which includes the empty elements of a collection. */
  private Optional<?> convertOnHelidon(String text, Type type) {
    return isCollection(type)
        ? Optional.of(collect(split(text), type))
        : Optional.ofNullable(converter(boxed(ValuePoint.rawType(type))).convert(text));
  }

  /**
   * Reads a value as Payara injects it, trimmed. Payara replaces an invalid value with the default,
   * but here that is reported as a rejection.
   */
  private Optional<?> findOnPayara(ValuePoint.Property property) {
    ConfigValue found = config.getConfigValue(property.name());
    Optional<String> text =
        (found.getRawValue() == null
                ? property.defaultValue()
                : Optional.ofNullable(found.getValue()))
            .filter(value -> !value.isEmpty());
    Type type = property.type();
    Class<?> raw = ValuePoint.rawType(type);
    if (isCollection(type) || (raw.isArray() && text.isPresent())) {
      return Optional.of(
          collect(split(text.orElse("")).filter(one -> !one.isEmpty()).map(String::trim), type));
    }
    return text.map(value -> converter(boxed(raw)).convert(value.trim()));
  }

  private static boolean isCollection(Type type) {
    return ValuePoint.rawType(type) == List.class || ValuePoint.rawType(type) == Set.class;
  }

  private static Stream<String> split(String text) {
    return text.isEmpty()
        ? Stream.empty()
        : Stream.of(COMMA.split(text, -1)).map(one -> one.replace("\\,", ","));
  }

  private Object collect(Stream<String> texts, Type type) {
    Class<?> raw = ValuePoint.rawType(type);
    Class<?> element = raw.isArray() ? raw.getComponentType() : ValuePoint.rawType(argument(type));
    List<Object> values =
        texts.<Object>map(text -> converter(boxed(element)).convert(text)).toList();
    if (!raw.isArray()) {
      return raw == Set.class ? new LinkedHashSet<>(values) : new ArrayList<>(values);
    }
    Object array = Array.newInstance(element, values.size());
    for (int i = 0; i < values.size(); i++) {
      Array.set(array, i, values.get(i));
    }
    return array;
  }

  private Optional<?> lookUp(ValuePoint.Property property) {
    Class<?> raw = ValuePoint.rawType(property.type());
    if (isCollection(raw)) {
      Class<?> element = ValuePoint.rawType(argument(property.type()));
      Optional<? extends List<?>> present = config.getOptionalValues(property.name(), element);
      return present
          .<List<?>>map(list -> list)
          .or(() -> property.defaultValue().map(text -> elements(text, element)))
          .map(list -> raw == Set.class ? new LinkedHashSet<>(list) : list);
    }
    Class<?> boxed = boxed(raw);
    return config
        .getOptionalValue(property.name(), boxed)
        .<Object>map(value -> value)
        .or(() -> property.defaultValue().map(text -> converter(boxed).convert(text)));
  }

  private static Object emptyOf(Class<?> optional) {
    if (optional == OptionalInt.class) {
      return OptionalInt.empty();
    }
    return optional == OptionalLong.class ? OptionalLong.empty() : OptionalDouble.empty();
  }

  private List<?> elements(String text, Class<?> element) {
    return text.isEmpty()
        ? List.of()
        : List.of((Object[]) converter(element.arrayType()).convert(text));
  }

  private Converter<?> converter(Class<?> type) {
    return config
        .getConverter(type)
        .orElseThrow(() -> new IllegalArgumentException("there is no converter for " + type));
  }

  private static Type argument(Type type) {
    return type instanceof ParameterizedType parameterized
        ? parameterized.getActualTypeArguments()[0]
        : Object.class;
  }

  private static Class<?> boxed(Class<?> type) {
    return type.isPrimitive() ? MethodType.methodType(type).wrap().returnType() : type;
  }

  /** Fills a {@code @ConfigProperties} class field by field, as the specification requires. */
  private Object readGroup(ValuePoint.Group group) {
    String prefix = group.prefix().isEmpty() ? "" : group.prefix() + ".";
    try {
      Constructor<?> constructor = group.type().getDeclaredConstructor();
      constructor.setAccessible(true);
      Object filled = constructor.newInstance();
      for (Field field : group.type().getDeclaredFields()) {
        if (!Modifier.isStatic(field.getModifiers()) && !field.isSynthetic()) {
          fill(filled, field, prefix);
        }
      }
      if (OptionalDependencies.hasValidation()) {
        ClassRules.check(filled);
      }
      return filled;
    } catch (ReflectiveOperationException unusable) {
      throw new IllegalStateException("cannot populate " + group.type().getName(), unusable);
    }
  }

  private void fill(Object filled, Field field, String prefix) throws IllegalAccessException {
    ConfigProperty named = field.getAnnotation(ConfigProperty.class);
    String name = named == null || named.name().isBlank() ? field.getName() : named.name();
    Optional<String> defaultValue =
        Optional.ofNullable(named)
            .map(ConfigProperty::defaultValue)
            .filter(text -> !text.equals(ConfigProperty.UNCONFIGURED_VALUE));
    field.setAccessible(true);
    Object initial = field.get(filled);
    ValuePoint.Property property =
        new ValuePoint.Property(prefix + name, field.getGenericType(), defaultValue);
    // Overwrite the field unless its initial value serves as the default, as in "int size = 10".
    // That requires an unset property, and no defaultValue in the annotation.
    if (!runtime.isDefault(field.getType(), initial)
        || defaultValue.isPresent()
        || isSet(property)) {
      field.set(filled, read(property, true));
    }
  }

  /**
   * Returns whether a property is set, and so overrides a field's initial value. With SmallRye
   * Config, an empty value counts as set.
   */
  private boolean isSet(ValuePoint.Property property) {
    if (runtime == Implementation.SMALLRYE
        && config.getConfigValue(property.name()).getRawValue() != null) {
      return true;
    }
    boolean list = isCollection(property.type()) || ValuePoint.rawType(property.type()).isArray();
    return list
        ? config.getOptionalValues(property.name(), String.class).isPresent()
        : config.getOptionalValue(property.name(), String.class).isPresent();
  }
}
