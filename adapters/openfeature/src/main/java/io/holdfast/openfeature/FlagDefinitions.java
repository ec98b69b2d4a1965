package io.holdfast.openfeature;

import dev.openfeature.sdk.ImmutableMetadata;
import io.github.jamsesso.jsonlogic.ast.JsonLogicNode;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A validated document in flagd's flag definition format. Immutable. */
public final class FlagDefinitions {
  private static final List<String> FIELDS =
      List.of(
          "state",
          "variants",
          "defaultVariant",
          "targeting",
          "metadata",
          "description",
          "flagType");

  private final Map<String, Flag> flags = new HashMap<>();

  record Flag(
      boolean enabled,
      Map<?, ?> variants,
      Optional<String> defaultVariant,
      Optional<JsonLogicNode> targeting,
      ImmutableMetadata metadata) {}

  private FlagDefinitions() {}

  /**
   * Parses a JSON document. Blank text defines no flags.
   *
   * @throws IllegalArgumentException if any flag is invalid; the message names it and the reason
   */
  public static FlagDefinitions valueOf(String json) {
    FlagDefinitions definitions = new FlagDefinitions();
    if (json.isBlank()) {
      return definitions;
    }
    String subject = "flag definitions";
    try {
      Map<?, ?> document = Json.object(Json.parse(json), "the document");
      RuleParser rules = new RuleParser(Json.optionalObject(document, "$evaluators"));
      Map<?, ?> sharedMetadata = Json.optionalObject(document, "metadata");
      for (Map.Entry<?, ?> entry : Json.object(document.get("flags"), "flags").entrySet()) {
        subject = "flag " + entry.getKey();
        definitions.flags.put(
            entry.getKey().toString(),
            flag(Json.object(entry.getValue(), "it"), rules, sharedMetadata));
      }
    } catch (IllegalArgumentException invalid) {
      throw new IllegalArgumentException(
          "invalid " + subject + ": " + invalid.getMessage(), invalid);
    }
    return definitions;
  }

  Optional<Flag> find(String key) {
    return Optional.ofNullable(flags.get(key));
  }

  private static Flag flag(Map<?, ?> fields, RuleParser rules, Map<?, ?> sharedMetadata) {
    for (Object name : fields.keySet()) {
      check(
          FIELDS.contains(name.toString()) || name.toString().startsWith("$"),
          "unknown field " + name + "; expected one of " + FIELDS);
    }
    boolean enabled = "ENABLED".equals(fields.get("state"));
    check(enabled || "DISABLED".equals(fields.get("state")), "state must be ENABLED or DISABLED");
    Map<?, ?> variants = Json.object(fields.get("variants"), "variants");
    check(
        !variants.containsValue(null)
            && variants.values().stream()
                    .map(value -> value instanceof Number ? Number.class : value.getClass())
                    .distinct()
                    .count()
                == 1,
        "variants must have at least one value, and all of the same type");
    Optional<String> defaultVariant =
        Optional.ofNullable(fields.get("defaultVariant")).map(Object::toString);
    check(
        defaultVariant.map(variants::containsKey).orElse(true),
        "defaultVariant must be one of " + variants.keySet());
    Optional<JsonLogicNode> targeting =
        Optional.of(Json.optionalObject(fields, "targeting"))
            .filter(rule -> !rule.isEmpty())
            .map(rules::parse);
    check(
        targeting.stream().flatMap(RuleParser::literalResults).allMatch(variants::containsKey),
        "targeting must return one of " + variants.keySet());
    Map<Object, Object> metadata = new HashMap<>(sharedMetadata);
    metadata.putAll(Json.optionalObject(fields, "metadata"));
    return new Flag(enabled, variants, defaultVariant, targeting, metadata(metadata));
  }

  private static ImmutableMetadata metadata(Map<?, ?> entries) {
    ImmutableMetadata.ImmutableMetadataBuilder builder = ImmutableMetadata.builder();
    entries.forEach(
        (name, value) -> {
          if (value instanceof String text) {
            builder.addString(name.toString(), text);
          } else if (value instanceof Boolean truth) {
            builder.addBoolean(name.toString(), truth);
          } else if (value instanceof Integer number) {
            builder.addInteger(name.toString(), number);
          } else if (value instanceof Double number) {
            builder.addDouble(name.toString(), number);
          } else {
            throw new IllegalArgumentException(
                "metadata must contain only strings, numbers and booleans");
          }
        });
    return builder.build();
  }

  private static void check(boolean valid, String problem) {
    if (!valid) {
      throw new IllegalArgumentException(problem);
    }
  }
}
