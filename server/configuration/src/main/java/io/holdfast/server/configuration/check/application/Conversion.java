package io.holdfast.server.configuration.check.application;

import io.holdfast.formats.schema.PropertySchema;
import io.quarkus.runtime.configuration.DurationConverter;
import io.quarkus.runtime.configuration.LocaleConverter;
import io.quarkus.runtime.configuration.MemorySizeConverter;
import io.smallrye.config.Converters;
import io.smallrye.config.SmallRyeConfig;
import io.smallrye.config.SmallRyeConfigBuilder;
import io.smallrye.config.common.utils.StringUtil;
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
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import org.eclipse.microprofile.config.spi.Converter;

/**
 * The converter with which an application turns a property's text into a value of some type.
 *
 * @param description the accepted input, for error messages, such as "true or false"
 * @param isUnbounded whether the conversion time can grow faster than linearly with the text's
 *     length, as for {@code BigInteger}
 */
record Conversion(Converter<?> converter, String description, boolean isUnbounded) {
  /** A configuration without sources, which provides only the built-in converters. */
  private static final SmallRyeConfig BUILT_IN = new SmallRyeConfigBuilder().build();

  private static final String LEVELS = "ERROR, WARN, INFO, DEBUG or TRACE";

  static Conversion of(PropertySchema property) {
    return switch (property.type()) {
      case STRING, UNCHECKED, DATA_SIZE, DELAY, GROUP -> of(String.class, "text");
      case BOOLEAN -> of(Boolean.class, "true or false");
      case BYTE -> of(Byte.class, "a whole number from -128 to 127");
      case SHORT -> of(Short.class, "a whole number from -32768 to 32767");
      case INT -> of(Integer.class, "a whole number (int)");
      case LONG -> of(Long.class, "a whole number (long)");
      case FLOAT -> of(Float.class, "a number, such as 2.5");
      case DOUBLE -> of(Double.class, "a number, such as 2.5");
      case CHAR -> of(Character.class, "a single character");
      case BIG_INTEGER -> unbounded(BUILT_IN.requireConverter(BigInteger.class), "a whole number");
      case BIG_DECIMAL ->
          unbounded(BUILT_IN.requireConverter(BigDecimal.class), "a number, such as 2.5");
      case ENUM -> ofEnum(property.values());
      case DURATION -> of(Duration.class, "an ISO 8601 duration, such as PT30S");
      case QUARKUS_DURATION ->
          new Conversion(new DurationConverter(), "a duration, such as 500ms, 30s or 5m", false);
      case MEMORY_SIZE -> unbounded(new MemorySizeConverter(), "a size, such as 512K or 10M");
      case PERIOD -> of(Period.class, "an ISO 8601 period, such as P30D");
      case INSTANT -> of(Instant.class, "a point in time, such as 2026-01-31T12:00:00Z");
      case LOCAL_DATE -> of(LocalDate.class, "a date, such as 2026-01-31");
      case LOCAL_TIME -> of(LocalTime.class, "a time, such as 12:30");
      case LOCAL_DATE_TIME -> of(LocalDateTime.class, "a date and time, such as 2026-01-31T12:30");
      case URI -> of(URI.class, "a URI");
      case UUID -> of(UUID.class, "a UUID");
      case LOG_LEVEL -> of(QuarkusValues::level, "a log level, such as " + LEVELS);
      case CATEGORY_LOG_LEVEL ->
          of(QuarkusValues::inheritableLevel, "inherit or a log level, such as " + LEVELS);
      case CHARSET -> of(QuarkusValues::charset, "a charset, such as UTF-8");
      case LOCALE -> unbounded(new LocaleConverter(), "a locale, such as en-US");
      case REGEX -> unbounded(QuarkusValues::regex, "a regular expression");
      case ZONE_ID -> unbounded(QuarkusValues::zone, "a time zone, such as Europe/Paris");
      case INET_ADDRESS -> of(QuarkusValues::host, "a host name or an IP address");
      case SOCKET_ADDRESS ->
          unbounded(QuarkusValues::socketAddress, "an address, such as host:8080");
      case CIDR -> unbounded(QuarkusValues::cidr, "a network, such as 10.0.0.0/8");
      case INTERVAL -> of(QuarkusValues::interval, "a duration, such as 30s or 5m, or off");
      case QUARTZ_CRON ->
          of(QuarkusValues::quartzCron, "a Quartz cron expression, such as 0 30 2 * * ?, or off");
      case UNIX_CRON ->
          of(QuarkusValues::unixCron, "a cron expression, such as 30 2 * * *, or off");
      case SPRING_CRON ->
          of(QuarkusValues::springCron, "a Spring cron expression, such as 0 30 2 * * *, or off");
    };
  }

  private static Conversion of(Class<?> type, String description) {
    return new Conversion(BUILT_IN.requireConverter(type), description, false);
  }

  private static Conversion of(Converter<?> converter, String description) {
    return new Conversion(converter, description, false);
  }

  private static Conversion unbounded(Converter<?> converter, String description) {
    return new Conversion(converter, description, true);
  }

  /**
   * Returns the conversion for an enum. As in SmallRye Config, {@code read-only} and {@code
   * READ_ONLY} are the same constant.
   */
  private static Conversion ofEnum(List<String> constants) {
    Set<String> names = constants.stream().map(StringUtil::skewer).collect(Collectors.toSet());
    Converter<String> converter =
        value -> {
          if (!names.contains(StringUtil.skewer(value))) {
            throw new IllegalArgumentException("no such constant");
          }
          return value;
        };
    return new Conversion(
        Converters.newTrimmingConverter(Converters.newEmptyValueConverter(converter)),
        "one of " + String.join(", ", constants),
        false);
  }
}
