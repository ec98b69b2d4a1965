package io.holdfast.server.input.keys;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.StringReader;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Properties;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Keys as a file of Java's properties. */
final class PropertiesKeys {
  private PropertiesKeys() {}

  static SortedMap<String, byte[]> read(String text) {
    Properties properties = new Properties();
    try {
      properties.load(new StringReader(text));
    } catch (IOException impossible) {
      throw new UncheckedIOException(impossible);
    } catch (IllegalArgumentException malformed) {
      throw new IllegalArgumentException("a \\u in it is not followed by four digits", malformed);
    }
    SortedMap<String, byte[]> values = new TreeMap<>();
    properties
        .stringPropertyNames()
        .forEach(
            name ->
                values.put(name, properties.getProperty(name).getBytes(StandardCharsets.UTF_8)));
    return values;
  }

  /** In ASCII, which every reader of properties takes for the same. */
  static String write(SortedMap<String, byte[]> values) {
    Properties properties = new Properties();
    values.forEach((name, value) -> properties.setProperty(name, JsonKeys.text(name, value)));
    ByteArrayOutputStream file = new ByteArrayOutputStream();
    try {
      properties.store(file, null);
    } catch (IOException impossible) {
      throw new UncheckedIOException(impossible);
    }
    return file.toString(StandardCharsets.ISO_8859_1)
        .lines()
        // The only comment is the time of writing, which would differ each time.
        .filter(line -> !line.startsWith("#"))
        .sorted()
        .map(line -> line + "\n")
        .collect(Collectors.joining());
  }
}
