package io.holdfast.server.configuration.check.application;

import static io.holdfast.server.configuration.check.application.QuarkusValues.require;

import io.holdfast.formats.schema.Constraint;
import io.holdfast.formats.schema.PropertySchema;
import io.holdfast.formats.schema.PropertySchema.Trait;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.URI;
import java.net.URISyntaxException;
import java.time.Duration;
import java.time.Period;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.eclipse.microprofile.config.spi.Converter;

/**
 * Converts values as Spring Boot does. Each method throws for an invalid value, and returns null
 * where Spring does.
 */
final class SpringValues {
  private static final Set<String> BOOLEANS =
      Set.of("true", "on", "yes", "1", "false", "off", "no", "0");
  private static final Map<String, String> ENUM_ALIASES = Map.of("true", "on", "false", "off");
  private static final Pattern WHITESPACE = Pattern.compile("\\p{javaWhitespace}");
  private static final Pattern HEX = Pattern.compile("([-+]?)(?:0[xX]|#)(.*)");
  private static final Pattern CHARACTER = Pattern.compile("\\\\u\\p{XDigit}{4}");
  private static final Pattern QUANTITY = Pattern.compile("([-+]?\\d++)([a-zA-Z]{0,2})");
  private static final List<String> SIZE_UNITS = List.of("B", "KB", "MB", "GB", "TB");
  private static final List<String> TIME_SUFFIXES = List.of("d", "h", "m", "s", "ms", "us", "ns");
  private static final List<ChronoUnit> TIME_UNITS =
      List.of(
          ChronoUnit.DAYS,
          ChronoUnit.HOURS,
          ChronoUnit.MINUTES,
          ChronoUnit.SECONDS,
          ChronoUnit.MILLIS,
          ChronoUnit.MICROS,
          ChronoUnit.NANOS);

  /**
   * Matches a composite duration such as {@code 1h 30m}. Only the delays and rates of
   * {@code @Scheduled} accept this form.
   */
  private static final Pattern COMPOSITE =
      Pattern.compile(
          TIME_SUFFIXES.stream()
              .map(suffix -> "\\s?(\\d++" + suffix + ")?")
              .collect(Collectors.joining("", "[-+]?\\(?", "\\)?")));

  private static final long MILLISECOND = 1_000_000;

  private SpringValues() {}

  static Conversion conversionOf(PropertySchema property) {
    Conversion usual = Conversion.of(property);
    String description =
        switch (property.type()) {
          case DURATION, DELAY -> "a duration, such as 500ms, 30s or PT5M";
          case INTERVAL -> "a positive duration, such as 500ms, 30s or PT5M";
          case PERIOD -> "a period, such as 30d or 1y6m";
          case DATA_SIZE -> "a size, such as 512KB or 10MB";
          case SPRING_CRON -> "a cron expression with six fields, such as 0 30 2 * * *, or -";
          case GROUP -> "set through its members, not as one value";
          default -> usual.description();
        };
    return new Conversion(converterOf(property), description, usual.isUnbounded());
  }

  private static Converter<?> converterOf(PropertySchema property) {
    return switch (property.type()) {
      case BOOLEAN ->
          trimmed(value -> valid(value, BOOLEANS.contains(value.toLowerCase(Locale.ROOT))));
      case BYTE -> whole(property, Byte::valueOf, Byte::decode);
      case SHORT -> whole(property, Short::valueOf, Short::decode);
      case INT -> whole(property, Integer::valueOf, Integer::decode);
      case LONG -> whole(property, Long::valueOf, Long::decode);
      case BIG_INTEGER -> whole(property, BigInteger::new, SpringValues::bigHex);
      case FLOAT -> number(property, Float::valueOf);
      case DOUBLE -> number(property, Double::valueOf);
      case BIG_DECIMAL -> number(property, BigDecimal::new);
      case CHAR ->
          filled(value -> valid(value, value.length() == 1 || CHARACTER.matcher(value).matches()));
      case ENUM -> constant(property.values());
      case DURATION -> filled(value -> duration(value, unit(property, MILLISECOND)));
      case PERIOD -> filled(SpringValues::period);
      case DATA_SIZE -> filled(value -> size(value, unit(property, 1)));
      case UUID -> value -> value.isBlank() ? null : UUID.fromString(value.trim());
      case CHARSET -> value -> value.isBlank() ? null : QuarkusValues.charset(value);
      case URI -> value -> value.isBlank() ? null : uri(value.trim());
      case REGEX -> value -> QuarkusValues.hasNamedClass(value) ? value : Pattern.compile(value);
      case DELAY -> filled(value -> delay(value, property));
      case INTERVAL ->
          filled(value -> valid(value, delay(value, property).compareTo(Duration.ZERO) > 0));
      case SPRING_CRON -> filled(value -> valid(value, SpringCron.isValid(value)));
      case GROUP -> filled(value -> valid(value, false));
      default -> value -> value;
    };
  }

  private static String valid(String value, boolean valid) {
    require(valid);
    return value;
  }

  private static Converter<?> filled(Converter<?> converter) {
    return value -> value.isEmpty() ? null : converter.convert(value);
  }

  private static Converter<?> trimmed(Converter<?> converter) {
    return value -> filled(converter).convert(value.trim());
  }

  /** Returns a converter for numbers. For {@code @Value}, Spring converts a blank text to null. */
  private static Converter<?> number(PropertySchema property, Converter<?> parser) {
    return filled(
        value ->
            property.is(Trait.PLACEHOLDER) && value.isBlank()
                ? null
                : parser.convert(WHITESPACE.matcher(value).replaceAll("")));
  }

  private static Converter<?> whole(
      PropertySchema property, Converter<?> decimal, Converter<?> hex) {
    return number(
        property,
        value ->
            HEX.matcher(value).matches()
                    && !(value.startsWith("+") && property.is(Trait.NO_PLUS_HEX))
                ? hex.convert(value)
                : decimal.convert(value));
  }

  private static BigInteger bigHex(String value) {
    BigInteger digits = new BigInteger(HEX.matcher(value).replaceFirst("$2"), 16);
    return value.startsWith("-") ? digits.negate() : digits;
  }

  private static Converter<?> constant(List<String> constants) {
    Set<String> names =
        constants.stream().map(SpringValues::enumLetters).collect(Collectors.toSet());
    return trimmed(
        value -> {
          String name = enumLetters(value);
          return valid(
              value, names.contains(name) || names.contains(ENUM_ALIASES.getOrDefault(name, name)));
        });
  }

  /**
   * Reduces an enum value to its lowercase letters and digits. Unlike in a property name, letters
   * outside ASCII count.
   */
  private static String enumLetters(String text) {
    StringBuilder letters = new StringBuilder(text.length());
    text.chars()
        .filter(Character::isLetterOrDigit)
        .forEach(one -> letters.append((char) Character.toLowerCase(one)));
    return letters.toString();
  }

  private static long unit(PropertySchema property, long usual) {
    return property.constraints().stream()
        .filter(one -> one.rule() == Constraint.Rule.UNIT)
        .mapToLong(one -> new BigDecimal(one.limit()).longValue())
        .findFirst()
        .orElse(usual);
  }

  private static Duration duration(String value, long unitNanos) {
    Matcher quantity = QUANTITY.matcher(value);
    if (!quantity.matches()) {
      return Duration.parse(value);
    }
    long amount = Long.parseLong(quantity.group(1));
    String suffix = quantity.group(2).toLowerCase(Locale.ROOT);
    require(suffix.isEmpty() || TIME_SUFFIXES.contains(suffix));
    return suffix.isEmpty()
        ? Duration.ofNanos(unitNanos).multipliedBy(amount)
        : Duration.of(amount, TIME_UNITS.get(TIME_SUFFIXES.indexOf(suffix)));
  }

  private static Duration delay(String value, PropertySchema property) {
    Matcher parts = COMPOSITE.matcher(value);
    if (value.isBlank() || !parts.matches()) {
      return duration(value, unit(property, MILLISECOND));
    }
    Duration sum =
        IntStream.rangeClosed(1, parts.groupCount())
            .mapToObj(parts::group)
            .filter(Objects::nonNull)
            .map(part -> duration(part, 1))
            .reduce(Duration.ZERO, Duration::plus);
    return value.startsWith("-") ? sum.negated() : sum;
  }

  /** Parses a period. Spring Boot's short form is that of ISO 8601 without the P. */
  private static Period period(String value) {
    if (value.matches("[-+]?\\d++")) {
      return Period.ofDays(Integer.parseInt(value));
    }
    return Period.parse(value.matches("[-+]?[pP].*") ? value : "P" + value);
  }

  private static long size(String value, long unitBytes) {
    Matcher quantity = QUANTITY.matcher(WHITESPACE.matcher(value).replaceAll(""));
    require(quantity.matches());
    int unit = SIZE_UNITS.indexOf(quantity.group(2));
    require(unit >= 0 || quantity.group(2).isEmpty());
    return Math.multiplyExact(
        Long.parseLong(quantity.group(1)), unit < 0 ? unitBytes : 1L << (10 * unit));
  }

  /**
   * Parses a URI as Spring does. If the text has a scheme, illegal characters after it, such as
   * spaces, are percent-encoded. Any other text is parsed as it is.
   */
  private static URI uri(String value) {
    int colon = value.indexOf(':');
    int hash = value.indexOf('#', colon + 1);
    try {
      return colon < 0
          ? new URI(value)
          : new URI(
              value.substring(0, colon),
              value.substring(colon + 1, hash < 0 ? value.length() : hash),
              null);
    } catch (URISyntaxException notEncodable) {
      return URI.create(value);
    }
  }
}
