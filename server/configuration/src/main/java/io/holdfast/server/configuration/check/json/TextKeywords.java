package io.holdfast.server.configuration.check.json;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.networknt.schema.AbstractJsonValidator;
import com.networknt.schema.ExecutionContext;
import com.networknt.schema.Format;
import com.networknt.schema.FormatKeyword;
import com.networknt.schema.JsonMetaSchema;
import com.networknt.schema.JsonNodePath;
import com.networknt.schema.JsonSchema;
import com.networknt.schema.JsonValidator;
import com.networknt.schema.Keyword;
import com.networknt.schema.SchemaLocation;
import com.networknt.schema.ValidationContext;
import com.networknt.schema.ValidationMessage;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Teaches the validator's keywords about {@link UntypedText}. Each keyword decides by itself, so a
 * condition sees the same value as an assertion, and no combinations of types are tried.
 */
final class TextKeywords {
  private static final Map<String, Rule> RULES = rules();

  /** The standard dialects, with these keywords. */
  static final List<JsonMetaSchema> DIALECTS =
      Stream.of(
              JsonMetaSchema.getV4(),
              JsonMetaSchema.getV6(),
              JsonMetaSchema.getV7(),
              JsonMetaSchema.getV201909(),
              JsonMetaSchema.getV202012())
          .map(TextKeywords::adapted)
          .toList();

  /** How a keyword reads text. */
  private enum Rule {
    TYPE,
    EQUALITY,
    NUMBER,
    STRING,
    ITEMS,
    CONDITION,
    CHOICE
  }

  private TextKeywords() {}

  private static Map<String, Rule> rules() {
    Map<String, Rule> rules =
        new HashMap<>(Map.of("type", Rule.TYPE, "items", Rule.ITEMS, "oneOf", Rule.CHOICE));
    List.of("const", "enum").forEach(name -> rules.put(name, Rule.EQUALITY));
    List.of("minimum", "maximum", "exclusiveMinimum", "exclusiveMaximum", "multipleOf")
        .forEach(name -> rules.put(name, Rule.NUMBER));
    List.of("minLength", "maxLength", "pattern").forEach(name -> rules.put(name, Rule.STRING));
    List.of("if", "not").forEach(name -> rules.put(name, Rule.CONDITION));
    return Map.copyOf(rules);
  }

  private static JsonMetaSchema adapted(JsonMetaSchema standard) {
    // The vocabularies would bring the standard keywords back.
    JsonMetaSchema.Builder dialect =
        JsonMetaSchema.builder(standard)
            .vocabularies(Map::clear)
            .formatKeywordFactory(TextFormat::new);
    standard
        .getKeywords()
        .forEach(
            (name, keyword) ->
                dialect.keyword(RULES.containsKey(name) ? new TextKeyword(keyword) : keyword));
    return dialect.build();
  }

  private record TextKeyword(Keyword standard) implements Keyword {
    @Override
    public String getValue() {
      return standard.getValue();
    }

    @Override
    public JsonValidator newValidator(
        SchemaLocation location,
        JsonNodePath path,
        JsonNode argument,
        JsonSchema parent,
        ValidationContext context)
        throws Exception {
      return new Validator(
          this,
          standard.newValidator(location, path, argument, parent, context),
          RULES.get(getValue()),
          parent.getSchemaNode());
    }
  }

  private static final class TextFormat extends FormatKeyword {
    TextFormat(Map<String, Format> formats) {
      super(formats);
    }

    @Override
    public JsonValidator newValidator(
        SchemaLocation location,
        JsonNodePath path,
        JsonNode argument,
        JsonSchema parent,
        ValidationContext context) {
      return new Validator(
          this,
          super.newValidator(location, path, argument, parent, context),
          Rule.STRING,
          parent.getSchemaNode());
    }
  }

  private static final class Validator extends AbstractJsonValidator {
    private final JsonValidator standard;
    private final Rule rule;

    /** The {@code type} beside this keyword. */
    private final JsonNode types;

    Validator(Keyword keyword, JsonValidator standard, Rule rule, JsonNode parent) {
      super(
          standard.getSchemaLocation(),
          standard.getEvaluationPath(),
          keyword,
          parent.path(keyword.getValue()));
      this.standard = standard;
      this.rule = rule;
      this.types = parent.path("type");
    }

    /** Passes if one reading does; the errors are those of the first. */
    @Override
    public Set<ValidationMessage> validate(
        ExecutionContext context, JsonNode value, JsonNode root, JsonNodePath at) {
      List<JsonNode> readings =
          value instanceof UntypedText text ? readingsOf(text) : List.of(value);
      Set<ValidationMessage> errors = standard.validate(context, readings.get(0), root, at);
      if (errors.isEmpty()) {
        return errors;
      }
      // Text that fits several branches belongs to the one for the type that it spells.
      List<JsonNode> others =
          rule == Rule.CHOICE && isAmbiguous(errors)
              ? typed(value).stream().toList()
              : readings.subList(1, readings.size());
      return others.stream()
              .anyMatch(other -> standard.validate(context, other, root, at).isEmpty())
          ? Set.of()
          : errors;
    }

    private List<JsonNode> readingsOf(UntypedText text) {
      JsonNode spelled = text.spelled();
      return switch (rule) {
        case TYPE -> List.of(spelled, text, text.asList());
        case EQUALITY -> List.of(spelled, text);
        case NUMBER -> List.of(declares("string") && !declaresTypeOf(spelled) ? text : spelled);
        case STRING -> List.of(declaresTypeOf(spelled) ? spelled : text);
        case ITEMS -> List.of(text.asList());
        // A question about the type alone would otherwise always find a string.
        case CONDITION ->
            List.of(getSchemaNode().size() == 1 && getSchemaNode().has("type") ? spelled : text);
        case CHOICE -> List.of(text);
      };
    }

    private boolean declaresTypeOf(JsonNode value) {
      return declares(value.getNodeType().name().toLowerCase(Locale.ROOT))
          || (value.canConvertToExactIntegral() && declares("integer"));
    }

    private boolean declares(String type) {
      for (JsonNode one : types) {
        if (type.equals(one.textValue())) {
          return true;
        }
      }
      return type.equals(types.textValue());
    }

    /** The first error of {@code oneOf} lists the matching branches, if there are several. */
    private static boolean isAmbiguous(Set<ValidationMessage> errors) {
      return "oneOf.indexes".equals(errors.iterator().next().getMessageKey());
    }

    /** A text or a properties document with the types that it spells; empty for other values. */
    private static Optional<JsonNode> typed(JsonNode value) {
      if (value instanceof UntypedText text) {
        return Optional.of(text.spelled());
      }
      ObjectNode document = JsonNodeFactory.instance.objectNode();
      for (Map.Entry<String, JsonNode> property : value.properties()) {
        if (!(property.getValue() instanceof UntypedText text)) {
          return Optional.empty();
        }
        Budget.step();
        document.set(property.getKey(), text.spelled());
      }
      return document.isEmpty() ? Optional.empty() : Optional.of(document);
    }
  }
}
