package io.holdfast.server.input.keys;

import io.holdfast.server.input.Utf8;
import io.vertx.core.json.Json;
import java.util.SortedMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.yaml.snakeyaml.reader.StreamReader;

/** Keys as one JSON object, a line for each. */
final class JsonKeys {
  /** Beside those of ASCII. They are ordinary characters in JSON. */
  static final String LINE_ENDS_OF_YAML = "\u0085\u2028\u2029";

  private static final Pattern ESCAPE = Pattern.compile("\\\\.");

  private JsonKeys() {}

  static String write(SortedMap<String, byte[]> values) {
    return values.entrySet().stream()
            .map(
                entry ->
                    "  "
                        + Json.encode(entry.getKey())
                        + ": "
                        + Json.encode(text(entry.getKey(), entry.getValue())))
            .collect(Collectors.joining(",\n", "{\n", values.isEmpty() ? "" : "\n"))
        + "}\n";
  }

  /**
   * JSON is a part of YAML but for tabs, which it has only between strings, for escaped slashes,
   * and for characters that YAML wants escaped in them.
   */
  static String asYaml(String json) {
    StringBuilder yaml = new StringBuilder(json.length());
    ESCAPE
        .matcher(json)
        .replaceAll(escape -> escape.group().endsWith("/") ? "/" : "$0")
        .codePoints()
        .forEach(
            one -> {
              if (one == '\t') {
                yaml.append(' ');
              } else if (StreamReader.isPrintable(one) && LINE_ENDS_OF_YAML.indexOf(one) < 0) {
                yaml.appendCodePoint(one);
              } else {
                yaml.append(String.format("\\u%04x", one));
              }
            });
    return yaml.toString();
  }

  /**
   * @throws IllegalArgumentException when the value is no text
   */
  static String text(String name, byte[] value) {
    return Utf8.text(value)
        .orElseThrow(() -> new IllegalArgumentException("the value of " + name + " is no text"));
  }
}
