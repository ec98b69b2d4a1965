package io.holdfast.server.input.keys;

import java.util.SortedMap;

/** The forms in which keys and their values stand in a file. */
public enum KeyFormat {
  YAML,
  JSON,
  PROPERTIES;

  /**
   * The values by their names; nested names are joined by slashes.
   *
   * @throws IllegalArgumentException saying what is wrong, and where; never a value
   */
  public SortedMap<String, byte[]> parse(String text) {
    return switch (this) {
      case YAML -> YamlKeys.read(text);
      case JSON -> YamlKeys.read(JsonKeys.asYaml(text));
      case PROPERTIES -> PropertiesKeys.read(text);
    };
  }

  /**
   * The text that {@link #parse} reads the same values from.
   *
   * @throws IllegalArgumentException naming a value that cannot be written in this form
   */
  public String write(SortedMap<String, byte[]> values) {
    return switch (this) {
      case YAML -> YamlKeys.write(values);
      case JSON -> JsonKeys.write(values);
      case PROPERTIES -> PropertiesKeys.write(values);
    };
  }
}
