package io.holdfast.server.configuration.check.application;

import io.holdfast.formats.schema.PropertySchema;
import io.holdfast.formats.schema.PropertySchema.Trait;
import io.holdfast.formats.schema.ValueRules;
import io.holdfast.formats.schema.ValueType;
import io.smallrye.config.Converters;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.eclipse.microprofile.config.spi.Converter;

/** Converts and splits values where the implementations of MicroProfile Config differ. */
final class MicroProfileValues {
  private static final Pattern TRUE = Pattern.compile("(?i)true|yes|y|on|1");
  private static final Pattern FALSE = Pattern.compile("(?i)false|no|n|off|0");
  private static final Pattern COMMA = Pattern.compile("(?<!\\\\),");

  private MicroProfileValues() {}

  static Conversion conversion(PropertySchema property, ValueRules rules) {
    Conversion ofSmallRye = Conversion.of(property);
    Converter<?> standard = ofSmallRye.converter();
    Converter<?> plain =
        rules.isSmallRye() && !property.is(Trait.UNTRIMMED)
            ? standard
            : untrimmed(property, rules, standard);
    Converter<?> strict =
        property.type() == ValueType.BOOLEAN && rules != ValueRules.UNSTATED
            ? strict(plain)
            : plain;
    return new Conversion(
        rules == ValueRules.PAYARA && !property.is(Trait.LOOKUP)
            ? trimming(property, strict)
            : strict,
        ofSmallRye.description(),
        ofSmallRye.isUnbounded());
  }

  /**
   * Wraps a boolean converter to reject unknown words. An application reads them as false, which
   * hides a misspelling of true.
   */
  private static Converter<?> strict(Converter<?> ofBoolean) {
    return value -> {
      Object converted = ofBoolean.convert(value);
      QuarkusValues.require(
          !Boolean.FALSE.equals(converted) || FALSE.matcher(value.trim()).matches());
      return converted;
    };
  }

  private static Converter<?> trimming(PropertySchema property, Converter<?> converter) {
    return value ->
        value.trim().isEmpty() && property.is(Trait.MAY_BE_BLANK)
            ? null
            : converter.convert(value.trim());
  }

  /**
   * Returns the converter for Helidon and Payara, which pass a value to the JDK's parser as it is,
   * even an empty one.
   */
  private static Converter<?> untrimmed(
      PropertySchema property, ValueRules rules, Converter<?> ofSmallRye) {
    return switch (property.type()) {
      case STRING -> value -> value;
      case BOOLEAN -> value -> TRUE.matcher(value).matches();
      case BYTE -> Byte::valueOf;
      case SHORT -> Short::valueOf;
      case INT -> Integer::valueOf;
      case LONG -> Long::valueOf;
      case UUID -> UUID::fromString;
      case URI -> URI::create;
      case CHAR -> value -> validIf(value.length() == 1, value);
      case ENUM ->
          value ->
              validIf(
                  property.values().contains(value)
                      || (rules == ValueRules.HELIDON
                          && property.values().contains(value.toUpperCase(Locale.ROOT))),
                  value);
      default -> value -> ofSmallRye.convert(validIf(!value.trim().isEmpty(), value));
    };
  }

  private static String validIf(boolean valid, String value) {
    QuarkusValues.require(valid);
    return value;
  }

  /**
   * Splits the comma-separated value of a list property into its elements, as the application's
   * MicroProfile Config implementation does. Returns empty if that implementation would treat the
   * property as having no value, as SmallRye Config does for {@code ","}.
   */
  static Optional<List<String>> elements(PropertySchema property, ValueRules rules, String value) {
    if (rules.isSmallRye()) {
      Converter<String> asWritten =
          one -> (property.type() == ValueType.STRING ? one : one.trim()).isEmpty() ? null : one;
      return Optional.ofNullable(
          Converters.<String, List<String>>newCollectionConverter(asWritten, ArrayList::new)
              .convert(value));
    }
    boolean keepsEmpty =
        rules == ValueRules.HELIDON && !property.is(Trait.ARRAY) && !property.is(Trait.LOOKUP);
    List<String> elements =
        Stream.of(COMMA.split(value, -1))
            .filter(one -> keepsEmpty || !one.isEmpty())
            .map(one -> one.replace("\\,", ","))
            .toList();
    return Optional.of(elements).filter(all -> !all.isEmpty() || rules == ValueRules.PAYARA);
  }
}
