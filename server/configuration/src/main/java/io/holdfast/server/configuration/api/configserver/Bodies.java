package io.holdfast.server.configuration.api.configserver;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.holdfast.formats.exporting.SpringYaml;
import io.holdfast.formats.exporting.Writers;
import io.holdfast.formats.keys.StoredProperty;
import io.holdfast.formats.parse.ProfileExpression;
import io.holdfast.formats.parse.Section;
import io.holdfast.formats.parse.Syntax;
import io.holdfast.formats.text.WorkMeter;
import io.holdfast.server.configuration.api.configserver.ResolvedLayers.Property;
import io.holdfast.server.rest.http.Problem;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Writes the response bodies of the Config Server protocol. */
final class Bodies {
  /** The text before the revision in an {@link #environment}. No JSON string can contain it. */
  static final String BEFORE_REVISION = ",\"version\":\"";

  private static final long PROPERTY_BYTES = 200;

  /**
   * The bytes of memory to reserve for each character of a response body. It allows for the text
   * being held both in a growing buffer and in the finished string.
   */
  private static final long CHAR_BYTES = 6;

  private static final int ESCAPE_CHARS = 5;

  private Bodies() {}

  /**
   * Returns the JSON of Config Server's {@code Environment}, with one property source for each
   * layer. Each property appears once, so the result does not depend on how a client orders or
   * merges the sources.
   *
   * @param forSpring whether to add the origins of values, and to escape literal values for Spring
   */
  static String environment(
      Selection selection,
      List<String> layers,
      long revision,
      List<Property> properties,
      boolean forSpring) {
    ObjectNode body = JsonNodeFactory.instance.objectNode();
    body.put("name", String.join(",", selection.names()));
    selection.profiles().forEach(body.putArray("profiles")::add);
    body.put("label", selection.label().orElse(null));
    body.put("version", Long.toString(revision));
    body.putNull("state");
    ArrayNode sources = body.putArray("propertySources");
    Map<String, List<Property>> byLayer =
        properties.stream().collect(Collectors.groupingBy(Property::layer));
    for (String layer : layers) {
      List<Property> own = byLayer.getOrDefault(layer, List.of());
      if (forSpring && selection.profiles().equals(List.of(ProfileExpression.DEFAULT))) {
        addBeforeProfiles(sources, layer, own);
      } else if (!own.isEmpty()) {
        addSource(sources, layer, own, forSpring);
      }
    }
    return body.toString();
  }

  /**
   * Adds a layer's properties to the response for the profile {@code default}, as up to two
   * property sources.
   *
   * <p>Spring's client sends two requests: first for {@code default}, and then for the active
   * profiles. It keeps the sources of both responses. The names of these sources get a suffix, or
   * they would replace the second response's sources for the same layer. Profile-specific
   * properties go into a source with the condition {@code on-profile: default}, so that the client
   * drops them once another profile is active.
   */
  private static void addBeforeProfiles(ArrayNode sources, String layer, List<Property> own) {
    Map<Boolean, List<Property>> parts =
        own.stream().collect(Collectors.partitioningBy(Property::conditional));
    if (!parts.get(true).isEmpty()) {
      addSource(sources, layer + " (profile default)", parts.get(true), true)
          .put(Section.ON_PROFILE, ProfileExpression.DEFAULT);
    }
    if (!parts.get(false).isEmpty()) {
      addSource(sources, layer + " (no profile)", parts.get(false), true);
    }
  }

  private static ObjectNode addSource(
      ArrayNode sources, String name, List<Property> properties, boolean forSpring) {
    ObjectNode source = sources.addObject().put("name", name).putObject("source");
    for (Property property : properties) {
      StoredProperty stored = property.stored();
      String text = forSpring ? stored.value() : stored.text();
      reserve(property.name(), text);
      Object value = typed(property, text);
      if (forSpring) {
        String origin = property.key() + "@" + stored.modRevision();
        reserve(origin);
        source.putObject(property.name()).put("origin", origin).putPOJO("value", value);
      } else {
        source.putPOJO(property.name(), value);
      }
    }
    return source;
  }

  /**
   * Returns the text of a configuration file in the given syntax that has all the properties.
   *
   * @param expansion replaces the {@code ${...}} references in a value; returns empty if they are
   *     circular or nested too deeply
   */
  static String file(
      Syntax syntax, List<Property> properties, Function<String, Optional<String>> expansion) {
    Map<String, Object> values = new LinkedHashMap<>();
    for (Property property : properties) {
      StoredProperty stored = property.stored();
      String text =
          stored.isLiteral()
              ? stored.text()
              : expansion.apply(stored.value()).orElseThrow(() -> circular(property));
      reserve(property.name(), text);
      values.put(property.name(), typed(property, text));
    }
    if (syntax != Syntax.PROPERTIES) {
      return SpringYaml.writeInOrder(values, syntax);
    }
    StringBuilder lines = new StringBuilder();
    values.forEach(
        (name, value) -> {
          appendEscaped(lines, name, true);
          appendEscaped(lines.append(": "), value.toString(), false);
          lines.append('\n');
        });
    return lines.toString();
  }

  /**
   * Appends text in properties syntax. It escapes only what a parser needs, because scripts read
   * Config Server's lines verbatim.
   */
  private static void appendEscaped(StringBuilder line, String text, boolean isName) {
    for (int index = 0; index < text.length(); index++) {
      char next = text.charAt(index);
      int special = "\\\n\r\t\f".indexOf(next);
      if (special >= 0) {
        line.append('\\').append("\\nrtf".charAt(special));
      } else if (isName ? " :=#!".indexOf(next) >= 0 : next == ' ' && index == 0) {
        line.append('\\').append(next);
      } else {
        line.append(next);
      }
    }
  }

  /**
   * Converts a value to a boolean or number where possible. The store has only text, but in
   * JavaScript and Python the string "false" is true.
   */
  private static Object typed(Property property, String text) {
    return property.text() ? text : Writers.typedWithDecimals(text);
  }

  private static void reserve(String... texts) {
    long chars = 0;
    for (String text : texts) {
      chars += text.length() + ESCAPE_CHARS * text.chars().filter(Character::isISOControl).count();
    }
    WorkMeter.hold(PROPERTY_BYTES + CHAR_BYTES * chars);
  }

  private static Problem circular(Property property) {
    return new Problem(
        422,
        "circular-reference",
        "A placeholder cannot be resolved",
        "The value of "
            + property.name()
            + " has references that are circular or more than 64 levels deep. Fix it, or add"
            + " resolvePlaceholders=false.");
  }
}
