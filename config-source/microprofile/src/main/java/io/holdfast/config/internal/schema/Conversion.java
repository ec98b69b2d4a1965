package io.holdfast.config.internal.schema;

import io.holdfast.config.internal.schema.PropertyPath.Flag;
import io.holdfast.formats.schema.ValueType;
import java.lang.invoke.MethodType;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.Period;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.stream.Stream;
import org.eclipse.microprofile.config.Config;
import org.eclipse.microprofile.config.spi.Converter;

/**
 * Describes, for the schema, how the application's converter parses the value of a property.
 *
 * @param acceptsEmpty whether the converter gives a result for an empty or missing value
 * @param constants the constants, if the type is an enum
 * @param whyUnchecked the reason, if values of this type are not checked
 */
record Conversion(
    ValueType type,
    boolean list,
    boolean acceptsEmpty,
    List<String> constants,
    Optional<String> whyUnchecked) {

  private static final String NO_CONVERTER = "only the application has the converter";
  private static final String QUARKUS = "io.quarkus.runtime.";

  /**
   * The value types of Quarkus' converters, by class name. A path counts as any text, because its
   * syntax depends on the operating system.
   */
  private static final Map<String, ValueType> OF_QUARKUS =
      Map.ofEntries(
          Map.entry(QUARKUS + "configuration.DurationConverter", ValueType.QUARKUS_DURATION),
          Map.entry(QUARKUS + "configuration.MemorySizeConverter", ValueType.MEMORY_SIZE),
          Map.entry(QUARKUS + "configuration.CharsetConverter", ValueType.CHARSET),
          Map.entry(QUARKUS + "configuration.LocaleConverter", ValueType.LOCALE),
          Map.entry(QUARKUS + "configuration.RegexConverter", ValueType.REGEX),
          Map.entry(QUARKUS + "configuration.ZoneIdConverter", ValueType.ZONE_ID),
          Map.entry(QUARKUS + "configuration.InetAddressConverter", ValueType.INET_ADDRESS),
          Map.entry(QUARKUS + "configuration.InetSocketAddressConverter", ValueType.SOCKET_ADDRESS),
          Map.entry(QUARKUS + "configuration.CidrAddressConverter", ValueType.CIDR),
          Map.entry(QUARKUS + "configuration.PathConverter", ValueType.STRING),
          Map.entry(QUARKUS + "configuration.TrimmedStringConverter", ValueType.STRING),
          Map.entry(QUARKUS + "configuration.NormalizeRootHttpPathConverter", ValueType.STRING),
          Map.entry(QUARKUS + "logging.LevelConverter", ValueType.LOG_LEVEL),
          Map.entry(QUARKUS + "logging.InheritableLevelConverter", ValueType.CATEGORY_LOG_LEVEL));

  private static final Map<Class<?>, ValueType> TYPES =
      Map.ofEntries(
          Map.entry(String.class, ValueType.STRING),
          Map.entry(Boolean.class, ValueType.BOOLEAN),
          Map.entry(Byte.class, ValueType.BYTE),
          Map.entry(Short.class, ValueType.SHORT),
          Map.entry(Integer.class, ValueType.INT),
          Map.entry(OptionalInt.class, ValueType.INT),
          Map.entry(Long.class, ValueType.LONG),
          Map.entry(OptionalLong.class, ValueType.LONG),
          Map.entry(Float.class, ValueType.FLOAT),
          Map.entry(Double.class, ValueType.DOUBLE),
          Map.entry(OptionalDouble.class, ValueType.DOUBLE),
          Map.entry(Character.class, ValueType.CHAR),
          Map.entry(BigInteger.class, ValueType.BIG_INTEGER),
          Map.entry(BigDecimal.class, ValueType.BIG_DECIMAL),
          Map.entry(Duration.class, ValueType.DURATION),
          Map.entry(Period.class, ValueType.PERIOD),
          Map.entry(Instant.class, ValueType.INSTANT),
          Map.entry(LocalDate.class, ValueType.LOCAL_DATE),
          Map.entry(LocalTime.class, ValueType.LOCAL_TIME),
          Map.entry(LocalDateTime.class, ValueType.LOCAL_DATE_TIME),
          Map.entry(URI.class, ValueType.URI),
          Map.entry(UUID.class, ValueType.UUID));

  /**
   * Returns a conversion for which the store accepts any value, because it does not know how the
   * application parses this property.
   */
  static Conversion unknown(Declaration declared, String reason) {
    return new Conversion(
        ValueType.UNCHECKED, declared.is(Flag.LIST), true, List.of(), Optional.of(reason));
  }

  static Conversion of(Declaration declared, Config config) {
    Class<?> element = declared.element();
    boolean list = declared.is(Flag.LIST);
    if (declared.is(Flag.UNCHECKED)) {
      return unknown(declared, "the declaration does not show whether or how it is converted");
    }
    Implementation runtime = Implementation.of(config);
    Optional<Conversion> known;
    if (declared.converter().isPresent()) {
      known = create(declared.converter().get()).map(own -> of(Object.class, list, own, runtime));
    } else if (!element.isArray()) {
      known = of(element, list, config);
    } else if (!list && config.getConverter(element).filter(runtime::provides).isPresent()) {
      known = of(element.getComponentType(), true, config);
    } else {
      known = Optional.empty();
    }
    return known.orElseGet(() -> unknown(declared, NO_CONVERTER));
  }

  private static Optional<Conversion> of(Class<?> element, boolean list, Config config) {
    Class<?> boxed = MethodType.methodType(element).wrap().returnType();
    return config
        .getConverter(boxed)
        .map(converter -> of(boxed, list, converter, Implementation.of(config)));
  }

  private static Conversion of(
      Class<?> element, boolean list, Converter<?> converter, Implementation runtime) {
    ValueType type = typeOf(element, converter, runtime);
    List<String> constants =
        type == ValueType.ENUM
            ? Stream.of(element.getEnumConstants()).map(one -> ((Enum<?>) one).name()).toList()
            : List.of();
    return new Conversion(
        type,
        list,
        runtime == Implementation.SMALLRYE && acceptsEmpty(converter),
        constants,
        Optional.of(NO_CONVERTER).filter(reason -> type == ValueType.UNCHECKED));
  }

  private static ValueType typeOf(Class<?> type, Converter<?> converter, Implementation runtime) {
    String name = converter.getClass().getName();
    if (!runtime.provides(converter)) {
      return OF_QUARKUS.getOrDefault(name, ValueType.UNCHECKED);
    }
    // Recognize Quarkus's type for log category levels by its own name. Its other types are
    // recognized by their converter class, but older releases have none for this one.
    if (type.getName().equals(QUARKUS + "logging.InheritableLevel")) {
      return ValueType.CATEGORY_LOG_LEVEL;
    }
    boolean byConstant =
        name.endsWith("HyphenateEnumConverter")
            || (type.isEnum() && (runtime == Implementation.HELIDON || !hasFactory(type)));
    return byConstant ? ValueType.ENUM : TYPES.getOrDefault(type, ValueType.UNCHECKED);
  }

  /**
   * Returns whether a type has a method {@code of}, which an implicit converter prefers to {@code
   * valueOf}.
   */
  private static boolean hasFactory(Class<?> type) {
    return Stream.of(type.getMethods()).anyMatch(method -> method.getName().equals("of"));
  }

  private static Optional<Converter<?>> create(Class<?> converter) {
    try {
      return Optional.of((Converter<?>) converter.getConstructor().newInstance());
    } catch (ReflectiveOperationException inaccessible) {
      return Optional.empty();
    }
  }

  /**
   * Returns whether a converter accepts the empty string, which SmallRye passes for a missing
   * value.
   */
  private static boolean acceptsEmpty(Converter<?> converter) {
    try {
      return converter.convert("") != null;
    } catch (RuntimeException refused) {
      return false;
    }
  }
}
