package io.holdfast.formats.schema;

import java.util.Arrays;
import java.util.Locale;

/**
 * The type to which an application converts a value. The store checks a value as the application's
 * converter would: by default, the converter that the schema's {@link ValueRules} have for the Java
 * type of the same name. In a Spring schema, it is the converter of Spring Boot or of its
 * scheduler.
 */
public enum ValueType {
  STRING,
  BOOLEAN,
  BYTE,
  SHORT,
  INT,
  LONG,
  FLOAT,
  DOUBLE,
  CHAR,
  BIG_INTEGER,
  BIG_DECIMAL,
  /** An enum, whose constants are in {@link PropertySchema#values}. */
  ENUM,
  /** A duration in ISO 8601, as in {@code PT10S}. */
  DURATION,
  /** A duration as Quarkus converts it, which also accepts {@code 10} and {@code 10s}. */
  QUARKUS_DURATION,
  /** A memory size as Quarkus converts it, as in {@code 10M}. */
  MEMORY_SIZE,
  PERIOD,
  INSTANT,
  LOCAL_DATE,
  LOCAL_TIME,
  LOCAL_DATE_TIME,
  URI,
  UUID,
  /** A log level. This and the next eight types use Quarkus' converters. */
  LOG_LEVEL,
  /** The log level of a category, which may also be {@code inherit}. */
  CATEGORY_LOG_LEVEL,
  CHARSET,
  LOCALE,
  REGEX,
  ZONE_ID,
  INET_ADDRESS,
  SOCKET_ADDRESS,
  CIDR,
  /**
   * A scheduling interval. This and the next three types are parsed by Quarkus' scheduler, which
   * also accepts {@code off}.
   */
  INTERVAL,
  QUARTZ_CRON,
  UNIX_CRON,
  SPRING_CRON,
  /** A data size, as in {@code 10MB}. This and the next two types occur only in a Spring schema. */
  DATA_SIZE,
  /** An initial delay: like {@link #INTERVAL}, but it need not be positive. */
  DELAY,
  /** An object or a map, which has nested properties instead of a value. */
  GROUP,
  /** A type that only the application can convert, so the store does not check it. */
  UNCHECKED;

  /**
   * Returns the type that a schema calls by this name, such as {@code big-integer}. An unknown
   * name, such as one that a later release added, gives {@link #UNCHECKED}.
   */
  public static ValueType of(String name) {
    return Arrays.stream(values())
        .filter(type -> type.toString().equals(name))
        .findFirst()
        .orElse(UNCHECKED);
  }

  /** The name in a schema, such as {@code big-integer}. */
  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
