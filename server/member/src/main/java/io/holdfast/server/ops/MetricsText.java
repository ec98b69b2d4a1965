package io.holdfast.server.ops;

import java.math.BigDecimal;

/**
 * The page of metrics as scripts written for etcd read it: whole numbers are {@code 1}, which a
 * shell can compare, and not {@code 1.0} or {@code 1.0E7}; no comma behind the last label.
 */
final class MetricsText {
  private static final String LAST_COMMA = ",}";

  private MetricsText() {}

  /**
   * @param page in Prometheus' text format, without timestamps
   */
  static String plain(String page) {
    StringBuilder plain = new StringBuilder(page.length());
    for (String line : page.split("\n")) {
      if (line.startsWith("#")) {
        plain.append(line);
      } else {
        addSample(plain, line);
      }
      plain.append('\n');
    }
    return plain.toString();
  }

  private static void addSample(StringBuilder plain, String line) {
    int blank = line.lastIndexOf(' ');
    int labelsEnd = blank - LAST_COMMA.length();
    if (line.startsWith(LAST_COMMA, labelsEnd)) {
      plain.append(line, 0, labelsEnd).append('}');
    } else {
      plain.append(line, 0, blank);
    }
    plain.append(' ').append(number(line.substring(blank + 1)));
  }

  private static String number(String value) {
    if (value.indexOf('E') >= 0) {
      return new BigDecimal(value).stripTrailingZeros().toPlainString();
    }
    return value.endsWith(".0") ? value.substring(0, value.length() - 2) : value;
  }
}
