package io.holdfast.verdicts;

import io.holdfast.formats.schema.ValueType;
import java.util.List;
import java.util.stream.Stream;

/** Texts at and around the borders of each type. The first one is valid for most properties. */
final class Values {
  private Values() {}

  static List<String> of(ValueType type) {
    String texts =
        switch (type) {
          case STRING ->
              "abc|a|ab1|abcde|ABC|a,b|a\\,b|  | ab |😀😀|😀😀😀|ab\n|ab\n\n|\u00a0\u00a0|$|a$$b|\\${x}|${";
          case BOOLEAN -> "true|no|maybe";
          case BYTE -> "1|127|128|-128|-129|0x1";
          case SHORT -> "1|32767|32768|1.0";
          case INT -> "2|0|1|10|11|-1|+3| 4 |007|1_0|ten|2147483647|2147483648|٣|5\n";
          case LONG -> "2|9223372036854775807|9223372036854775808|1L";
          case FLOAT -> "2|0|-1|10|10.0000001|10.001|1e-50|1e99|1f|NaN|Infinity|0x1p1|1,5";
          case DOUBLE ->
              "2|0.1|0.10000000000000001|0.11|10|10.00000000000000001|10.01|0|-0|-1|1e-999|1d|NaN|-Infinity|Infinity|.5|one";
          case CHAR -> "x|xy|é|😀| x";
          case BIG_INTEGER -> "2|0|-1|123456789012345678901234567890|1.0| 1";
          case BIG_DECIMAL ->
              "2|0.1|0.09999999999999999999|10|10.00|9.99999999999999999999|1e0|1e999999999|NaN| 1";
          case ENUM -> "fast|FAST|read-only|READ_ONLY|readOnly|readonly| fast |slow";
          case DURATION, QUARKUS_DURATION ->
              "PT1S|pt1m|P1D|-PT1S|10|10s|10ms|1.5h|2d|1w|-5| PT1S|1 s|PT";
          case MEMORY_SIZE -> "1M|10|1k|1Y|1MB|1.5G|-1| 1M ";
          case PERIOD -> "P1D|P1Y2M|P1W|PT1S|1";
          case INSTANT ->
              "2024-01-01T00:00:00Z|2024-01-01T00:00:00+01:00|2024-01-01T00:00Z|2024-01-01";
          case LOCAL_DATE -> "2024-02-29|2023-02-29|2024-2-1| 2024-02-29";
          case LOCAL_TIME -> "10:15|10:15:30.5|24:00|9:00";
          case LOCAL_DATE_TIME -> "2024-01-01T10:15|2024-01-01 10:15|2024-01-01T10:15Z";
          case URI -> "http://shop/a|shop| http://shop |a b|http://[|%";
          case UUID -> "123e4567-e89b-12d3-a456-426614174000|1-1-1-1-1|123e4567|x-x-x-x-x";
          default -> throw new IllegalArgumentException("the shop has no " + type);
        };
    return Stream.concat(Stream.of(texts.split("\\|", -1)), Stream.of("", " ")).toList();
  }
}
