package io.holdfast.server.configuration.check.application;

import io.quarkus.runtime.configuration.CidrAddressConverter;
import io.quarkus.runtime.configuration.DurationConverter;
import io.quarkus.runtime.configuration.InetSocketAddressConverter;
import io.quarkus.runtime.configuration.RegexConverter;
import io.quarkus.runtime.configuration.ZoneIdConverter;
import io.quarkus.runtime.logging.LevelConverter;
import java.nio.charset.Charset;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Converts values as Quarkus does, for the types whose result depends on the application's JVM,
 * host or libraries. A value that may be valid there is accepted, and no name is resolved. Each
 * method throws for an invalid value, and returns null for an empty one.
 */
final class QuarkusValues {
  private static final Pattern OFF = Pattern.compile("(?iu)off|disabled");
  private static final Pattern NOT_IN_HOST = Pattern.compile("[\\s/,]");

  /**
   * Matches a time zone ID such as {@code Europe/Paris}. Any such ID is accepted, because the
   * application's JVM may know more zones than the server's.
   */
  private static final Pattern REGION =
      Pattern.compile(
          "(Africa|America|Antarctica|Arctic|Asia|Atlantic|Australia|Europe|Indian|Pacific)"
              + "/[A-Z][\\w/-]+");

  /**
   * Matches the start of a named character or character class in a regular expression. The
   * application's JDK may know more such names than the server's.
   */
  private static final Pattern NAMED_CLASS = Pattern.compile("\\\\[pPN]\\{");

  private static final boolean HAS_ALL_CHARSETS =
      ModuleLayer.boot().findModule("jdk.charsets").isPresent();

  private static final Pattern SPACES = Pattern.compile("\\s+");
  private static final Pattern LEADING_NUMBER = Pattern.compile("(?:^|,)(\\d{1,9})");

  /** The maximum values of the cron fields: seconds, minutes, hours, day of the month and month. */
  private static final List<Integer> CRON_MAXIMA = List.of(59, 59, 23, 31, 12);

  private QuarkusValues() {}

  static Object level(String value) {
    return new LevelConverter().convert(value);
  }

  static Object inheritableLevel(String value) {
    return value.equalsIgnoreCase("inherit") ? value : level(value);
  }

  static Object charset(String value) {
    String name = value.trim().toLowerCase(Locale.ROOT);
    require(name.isEmpty() || !HAS_ALL_CHARSETS || Charsets.NAMES.contains(name));
    return name.isEmpty() ? null : name;
  }

  /**
   * The names of all charsets, read once because looking up an unknown charset searches the class
   * path.
   */
  private static final class Charsets {
    static final Set<String> NAMES =
        Charset.availableCharsets().values().stream()
            .flatMap(one -> Stream.concat(Stream.of(one.name()), one.aliases().stream()))
            .map(name -> name.toLowerCase(Locale.ROOT))
            .collect(Collectors.toUnmodifiableSet());
  }

  static boolean hasNamedClass(String regex) {
    return NAMED_CLASS.matcher(regex).find();
  }

  static Object regex(String value) {
    return hasNamedClass(value) ? value : new RegexConverter().convert(value);
  }

  static Object zone(String value) {
    return REGION.matcher(value.trim()).matches() ? value : new ZoneIdConverter().convert(value);
  }

  static Object host(String value) {
    require(!NOT_IN_HOST.matcher(value.trim()).find());
    return value.trim().isEmpty() ? null : value;
  }

  /**
   * Converts a socket address. One with a scope after a percent sign is accepted unchecked, as that
   * names a network interface of the application's host.
   */
  static Object socketAddress(String value) {
    return value.contains("%") ? value : new InetSocketAddressConverter().convert(value);
  }

  static Object cidr(String value) {
    return value.contains("%") ? value : new CidrAddressConverter().convert(value);
  }

  static Object interval(String value) {
    require(OFF.matcher(value).matches() || DurationConverter.parseDuration(value) != null);
    return value;
  }

  /**
   * Checks a Quartz cron expression, in which the day of the month or the day of the week must be
   * "?".
   */
  static Object quartzCron(String value) {
    List<String> fields = cronFields(value, 6, 7);
    require(fields.isEmpty() || (fields.get(3) + fields.get(5)).contains("?"));
    return value;
  }

  static Object unixCron(String value) {
    return cronFields(value, 5, 5);
  }

  static Object springCron(String value) {
    return cronFields(value, 6, 6);
  }

  /**
   * Splits a cron expression into its fields. Throws unless there are between {@code min} and
   * {@code max} fields and their numbers are in range; the rest of the syntax is not checked.
   * Returns an empty list, without checking, for {@code off}, a nickname such as {@code @daily}, or
   * several expressions joined by {@code |}.
   */
  private static List<String> cronFields(String value, int min, int max) {
    if (OFF.matcher(value).matches() || value.contains("@") || value.contains("|")) {
      return List.of();
    }
    List<String> fields = List.of(SPACES.split(value.trim(), max + 1));
    require(fields.size() >= min && fields.size() <= max);
    List<Integer> maxima = CRON_MAXIMA.subList(min == 5 ? 1 : 0, CRON_MAXIMA.size());
    for (int i = 0; i < maxima.size(); i++) {
      Matcher number = LEADING_NUMBER.matcher(fields.get(i));
      while (number.find()) {
        require(Integer.parseInt(number.group(1)) <= maxima.get(i));
      }
    }
    return fields;
  }

  static void require(boolean valid) {
    if (!valid) {
      throw new IllegalArgumentException("invalid value");
    }
  }
}
