package io.holdfast.formats.flags;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Extracts the texts in a feature flag document that must be scanned for secrets: everything except
 * the names of flags and shared rules.
 */
public final class FlagTexts {
  private FlagTexts() {}

  /**
   * Splits a JSON document of feature flags into the pieces of text to scan for secrets. The names
   * of flags and shared rules are left out. Returns empty if the text is not such a document.
   */
  public static Optional<List<String>> of(String text) {
    if (!FlagDocument.mayBeIn(text)) {
      return Optional.empty();
    }
    FlagDocument document = FlagDocument.read(text);
    if (document.written().values().stream().noneMatch(FlagTexts::isDefinition)) {
      return Optional.empty();
    }
    List<String> parts = new ArrayList<>();
    document
        .json()
        .forEach(
            (name, value) -> {
              if (name.equals(FlagDocument.FLAGS)) {
                document.written().forEach((flag, fields) -> addFlag(flag, fields, parts));
              } else if (name.equals(FlagDocument.EVALUATORS) && value instanceof Map<?, ?> rules) {
                rules.forEach((rule, json) -> addRule(rule, json, parts));
              } else {
                addEntry(name, value, parts);
              }
            });
    return Optional.of(parts);
  }

  private static boolean isDefinition(Object flag) {
    return flag instanceof Map<?, ?> fields && fields.containsKey(FlagDocument.VARIANTS);
  }

  private static void addFlag(Object name, Object flag, List<String> parts) {
    if (!isDefinition(flag)) {
      addEntry(name, flag, parts);
      return;
    }
    ((Map<?, ?>) flag)
        .forEach(
            (field, value) -> {
              if (field.equals(FlagDocument.TARGETING)) {
                addRule(field, value, parts);
              } else if (value instanceof Map<?, ?> members) {
                members.forEach((member, json) -> addEntry(member, json, parts));
              } else {
                addEntry(field, value, parts);
              }
            });
  }

  private static void addRule(Object name, Object rule, List<String> parts) {
    if (rule instanceof Map<?, ?> || rule instanceof List<?>) {
      parts.add(FlagJson.text(rule));
      addStrings(rule, parts);
    } else {
      addEntry(name, rule, parts);
    }
  }

  /**
   * Adds a JSON member to {@code parts}, the texts to scan for secrets, in the form {@code name:
   * value}. The strings in its value are added too. An object or array gets a final line break, so
   * that the scan treats the text as a document rather than a single value.
   */
  private static void addEntry(Object name, Object value, List<String> parts) {
    boolean nested = value instanceof Map<?, ?> || value instanceof List<?>;
    parts.add(FlagJson.text(name) + ": " + FlagJson.text(value) + (nested ? "\n" : ""));
    addStrings(value, parts);
  }

  private static void addStrings(Object json, List<String> parts) {
    if (json instanceof Map<?, ?> members) {
      members.values().forEach(one -> addStrings(one, parts));
    } else if (json instanceof List<?> elements) {
      elements.forEach(one -> addStrings(one, parts));
    } else if (json instanceof String text) {
      parts.add(text);
    }
  }
}
