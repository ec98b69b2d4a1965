package io.holdfast.server.configuration.check.json;

import com.fasterxml.jackson.databind.JsonNode;
import io.holdfast.api.internal.Spelling;
import io.holdfast.formats.text.WorkMeter;
import io.holdfast.server.configuration.check.rule.LinearPattern;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Finds what the validator would notice only when a value reaches it: references that lead nowhere,
 * and unusable regular expressions.
 */
final class SchemaInspection {
  /** The standard's own schemas, which the validator's jar contains. */
  static final Pattern META_SCHEMA =
      Pattern.compile(
          "(https?://json-schema\\.org/|classpath:)"
              + "(draft-0[467]|draft/20(19-09|20-12))/(schema|meta/[a-z-]+)(#.*)?");

  private static final Set<String> DATA = Set.of("const", "enum", "default", "examples");
  private static final Set<String> NAMED =
      Set.of(
          "properties",
          "patternProperties",
          "$defs",
          "definitions",
          "dependentSchemas",
          "dependencies",
          "dependentRequired");
  private static final int PATTERNS_MAX = 500;
  private static final int WARNINGS_MAX = 20;

  /** The keywords that constrain a value, and the annotations that resemble one. */
  private static final List<String> KEYWORDS =
      List.of(
          ("type enum const minimum maximum exclusiveMinimum exclusiveMaximum multipleOf minLength"
                  + " maxLength pattern format items prefixItems additionalItems minItems maxItems"
                  + " uniqueItems contains minContains maxContains properties patternProperties"
                  + " additionalProperties propertyNames minProperties maxProperties required"
                  + " dependentRequired dependentSchemas allOf anyOf oneOf not then else $ref")
              .split(" ", -1));

  private static final Spelling SPELLING = new Spelling(KEYWORDS, WorkMeter::spend);

  private final Map<String, LinearPattern> patterns = new HashMap<>();
  private final Set<String> propertyNames = new HashSet<>();
  private final List<String> references = new ArrayList<>();
  private final List<String> ids = new ArrayList<>();
  private final Set<String> warnings = new LinkedHashSet<>();

  /** Throws IllegalArgumentException for a schema that cannot be used. */
  SchemaInspection(JsonNode schema) {
    visit(schema);
    boolean oneResource = ids.size() <= (schema.has("$id") || schema.has("id") ? 1 : 0);
    Set<String> files = ids.stream().map(SchemaInspection::fileOf).collect(Collectors.toSet());
    for (String reference : references) {
      String resource = reference.split("#", 2)[0];
      if (!resource.isEmpty()
          && !META_SCHEMA.matcher(reference).matches()
          && !files.contains(fileOf(resource))) {
        throw new IllegalArgumentException(
            "the reference " + reference + " is remote; copy that schema into $defs");
      }
      if (oneResource && reference.startsWith("#/") && !exists(schema, reference)) {
        throw new IllegalArgumentException("the reference " + reference + " does not exist");
      }
    }
  }

  /** Enough to tell a remote reference; the validator resolves the whole address. */
  private static String fileOf(String address) {
    return address.substring(address.lastIndexOf('/') + 1);
  }

  private static boolean exists(JsonNode schema, String reference) {
    String pointer = reference.substring(1).replace("+", "%2B");
    return !schema.at(URLDecoder.decode(pointer, StandardCharsets.UTF_8)).isMissingNode();
  }

  Map<String, LinearPattern> patterns() {
    return patterns;
  }

  List<String> warnings() {
    return List.copyOf(warnings);
  }

  /** The names that any {@code properties} keyword declares. */
  Set<String> propertyNames() {
    return propertyNames;
  }

  private void visit(JsonNode node) {
    if (node.isArray()) {
      node.forEach(this::visit);
    }
    for (Map.Entry<String, JsonNode> member : node.properties()) {
      String keyword = member.getKey();
      JsonNode value = member.getValue();
      if (warnings.size() < WARNINGS_MAX && !KEYWORDS.contains(keyword)) {
        SPELLING
            .nearest(keyword, 1)
            .map(
                meant ->
                    "the schema's keyword " + keyword + " is ignored; did you mean " + meant + "?")
            .ifPresent(warnings::add);
      }
      if (value.isTextual()) {
        note(keyword, value.asText());
      } else if (NAMED.contains(keyword)) {
        if (keyword.equals("properties")) {
          value.fieldNames().forEachRemaining(propertyNames::add);
        } else if (keyword.equals("patternProperties")) {
          value.fieldNames().forEachRemaining(this::compile);
        }
        value.forEach(this::visit);
      } else if (!DATA.contains(keyword)) {
        visit(value);
      }
    }
  }

  private void note(String keyword, String text) {
    switch (keyword) {
      case "$ref", "$dynamicRef" -> references.add(text);
      case "$id", "id" -> ids.add(text.split("#", 2)[0]);
      case "pattern" -> compile(text);
      default -> {
        // No other keyword can fail later.
      }
    }
  }

  private void compile(String expression) {
    try {
      patterns.computeIfAbsent(expression, LinearPattern::of);
    } catch (IllegalArgumentException unusable) {
      throw new IllegalArgumentException(
          "unsupported pattern " + expression + ": " + unusable.getMessage(), unusable);
    }
    if (patterns.size() > PATTERNS_MAX) {
      throw new IllegalArgumentException("it has more than " + PATTERNS_MAX + " patterns");
    }
  }
}
