package io.holdfast.formats.parse;

import io.holdfast.formats.text.Warnings;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/** The syntaxes that an application can read, and that a stored document can have. */
public enum Syntax {
  YAML("YAML", "application/yaml"),
  JSON("JSON", "application/json"),
  PROPERTIES("properties", "text/x-java-properties");

  private static final Map<String, Syntax> BY_ENDING =
      Map.of("properties", PROPERTIES, "yaml", YAML, "yml", YAML, "json", JSON);

  private final String label;
  private final String mediaType;

  Syntax(String label, String mediaType) {
    this.label = label;
    this.mediaType = mediaType;
  }

  /** By the ending of a file's name, in any letter case. */
  public static Optional<Syntax> ofName(String file) {
    int dot = file.lastIndexOf('.');
    return dot < 0
        ? Optional.empty()
        : Optional.ofNullable(BY_ENDING.get(file.substring(dot + 1).toLowerCase(Locale.ROOT)));
  }

  /** By a content type, with or without parameters. */
  public static Optional<Syntax> ofType(String contentType) {
    String type = contentType.split(";", 2)[0].strip().toLowerCase(Locale.ROOT);
    if (type.equals(JSON.mediaType) || type.endsWith("+json")) {
      return Optional.of(JSON);
    }
    if (type.endsWith("/yaml") || type.endsWith("/x-yaml") || type.endsWith("+yaml")) {
      return Optional.of(YAML);
    }
    return type.equals(PROPERTIES.mediaType) ? Optional.of(PROPERTIES) : Optional.empty();
  }

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }

  public String label() {
    return label;
  }

  public String mediaType() {
    return mediaType;
  }

  /** The documents of a YAML or JSON text; see {@link YamlParser#parse}. */
  public List<Tree> trees(String text, boolean asWritten, Warnings warnings) {
    return switch (this) {
      case YAML -> YamlParser.parse(text, asWritten, warnings);
      case JSON -> JsonParser.parse(text, asWritten, warnings);
      case PROPERTIES -> throw new IllegalStateException("properties have no tree");
    };
  }

  /** The properties of a text, as an application reads them. */
  public List<Section> sections(String text, Warnings warnings) {
    return this == PROPERTIES
        ? PropertiesParser.parse(text, warnings)
        : TreeProperties.of(trees(text, false, warnings), text.length());
  }
}
