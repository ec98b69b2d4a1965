package io.holdfast.benchmarks.stores;

import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** The measured configuration, and its form as a properties file without escapes. */
final class Documents {
  /** The application that is loaded, and never changed. */
  static final String LOADED = "shop";

  static final int PROPERTIES = 100;

  private Documents() {}

  static Map<String, String> properties() {
    Map<String, String> properties = new TreeMap<>();
    for (int number = 0; number < PROPERTIES; number++) {
      properties.put(
          "shop.setting%02d".formatted(number), "the value number %02d".formatted(number));
    }
    return properties;
  }

  static String format(Map<String, String> properties) {
    return properties.entrySet().stream()
        .map(property -> property.getKey() + "=" + property.getValue() + "\n")
        .collect(Collectors.joining());
  }

  static Map<String, String> parse(String document) {
    Map<String, String> properties = new HashMap<>();
    for (String line : document.split("\n", 0)) {
      int equals = line.indexOf('=');
      properties.put(line.substring(0, equals), line.substring(equals + 1));
    }
    return properties;
  }
}
