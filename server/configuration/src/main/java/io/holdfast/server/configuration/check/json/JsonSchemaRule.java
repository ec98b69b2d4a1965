package io.holdfast.server.configuration.check.json;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.networknt.schema.JsonSchema;
import com.networknt.schema.JsonSchemaException;
import com.networknt.schema.JsonSchemaFactory;
import com.networknt.schema.OutputFormat;
import com.networknt.schema.PathType;
import com.networknt.schema.SchemaId;
import com.networknt.schema.SchemaLocation;
import com.networknt.schema.SchemaValidatorsConfig;
import com.networknt.schema.SpecVersion;
import com.networknt.schema.ValidationMessage;
import com.networknt.schema.resource.AllowSchemaLoader;
import io.holdfast.api.internal.Spelling;
import io.holdfast.formats.keys.StoredDocument;
import io.holdfast.formats.keys.StoredValue;
import io.holdfast.formats.parse.Syntax;
import io.holdfast.formats.text.WorkMeter;
import io.holdfast.server.configuration.check.rule.Finding;
import io.holdfast.server.configuration.check.rule.LinearPattern;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** A compiled JSON Schema. Thread-safe. */
public final class JsonSchemaRule {
  private static final long STEPS_MAX = 2_000_000;
  private static final long QUICK_STEPS_MAX = 1_000;
  private static final int MESSAGES_MAX = 20;
  private static final int TYPO_DISTANCE_MAX = 2;

  /** What a relative {@code $id} is resolved against. Nothing is loaded from it. */
  private static final SchemaLocation BASE = SchemaLocation.of("holdfast://schemas/schema");

  private final String target;
  private final List<String> warnings;
  private final JsonSchema compiled;

  private final Spelling propertyNames;

  /**
   * Compiles a schema, written as JSON or YAML.
   *
   * @param target what it applies to, for messages
   * @throws IllegalArgumentException if it is invalid or unsupported
   */
  public JsonSchemaRule(String target, String text) {
    this.target = target;
    Syntax syntax = text.stripLeading().startsWith("{") ? Syntax.JSON : Syntax.YAML;
    List<JsonNode> documents = JsonValues.ofDocument(syntax, text);
    JsonNode schema = withStandardForm(documents.get(0));
    if (documents.size() > 1 || !schema.isObject()) {
      throw new IllegalArgumentException("expected one object");
    }
    String dialect = schema.path("$schema").asText(SchemaId.V202012);
    if (!SchemaInspection.META_SCHEMA.matcher(dialect).matches()) {
      throw new IllegalArgumentException(
          "unsupported $schema " + dialect + "; use draft 4, 6, 7, 2019-09 or 2020-12");
    }
    SchemaInspection inspection = new SchemaInspection(schema);
    propertyNames = new Spelling(new TreeSet<>(inspection.propertyNames()), WorkMeter::spend);
    warnings = inspection.warnings();
    JsonSchemaFactory factory = factory();
    try {
      JsonSchema standard =
          factory.getSchema(
              SchemaLocation.of(dialect), config(Map.of()).formatAssertionsEnabled(false).build());
      Set<ValidationMessage> errors = validate(standard, schema, STEPS_MAX);
      if (!errors.isEmpty()) {
        throw new IllegalArgumentException(errors.iterator().next().getMessage());
      }
      compiled = factory.getSchema(BASE, schema, config(inspection.patterns()).build());

    } catch (JsonSchemaException invalid) {
      throw new IllegalArgumentException(invalid.getMessage(), invalid);
    } catch (Budget.Exceeded tooLarge) {
      throw new IllegalArgumentException("it is too large; split it", tooLarge);
    }
  }

  /**
   * Rewrites {@code true}, {@code false}, and the dialect without a version that Helm charts use.
   */
  private static JsonNode withStandardForm(JsonNode schema) {
    if (schema.isBoolean()) {
      ObjectNode object = JsonNodeFactory.instance.objectNode();
      return schema.booleanValue() ? object : object.set("not", object.objectNode());
    }
    if (schema instanceof ObjectNode object
        && object.path("$schema").asText().matches("https?://json-schema\\.org/schema#?")) {
      object.put("$schema", SchemaId.V7);
    }
    return schema;
  }

  /** What is probably a mistake in the schema itself. */
  public List<Finding> warnings() {
    return warnings.stream().map(message -> new Finding(target, "", message, false)).toList();
  }

  private static JsonSchemaFactory factory() {
    AllowSchemaLoader onlyTheStandard =
        new AllowSchemaLoader(
            address ->
                address.toString().startsWith("classpath:")
                    && SchemaInspection.META_SCHEMA.matcher(address.toString()).matches());
    return JsonSchemaFactory.getInstance(
        SpecVersion.VersionFlag.V202012,
        builder ->
            builder
                .metaSchemas(TextKeywords.DIALECTS)
                .schemaLoaders(loaders -> loaders.add(onlyTheStandard)));
  }

  /** References are not cached: the validator would keep one copy for each path to them. */
  private static SchemaValidatorsConfig.Builder config(Map<String, LinearPattern> known) {
    return SchemaValidatorsConfig.builder()
        .cacheRefs(false)
        .preloadJsonSchema(false)
        .formatAssertionsEnabled(true)
        .locale(Locale.ENGLISH)
        .pathType(PathType.JSON_PATH)
        .regularExpressionFactory(
            expression -> {
              LinearPattern pattern =
                  known.containsKey(expression)
                      ? known.get(expression)
                      : LinearPattern.of(expression);
              return text -> Budget.find(pattern, text);
            });
  }

  private static Set<ValidationMessage> validate(JsonSchema schema, JsonNode value, long steps) {
    Budget budget = new Budget(schema.createExecutionContext().getExecutionConfig(), steps);
    return budget.run(() -> schema.validate(budget, value, OutputFormat.DEFAULT));
  }

  /** What is wrong with a key's value. */
  public List<Finding> check(String key, StoredValue value) {
    return problems(key, value, STEPS_MAX).stream()
        .limit(MESSAGES_MAX)
        .map(problem -> Finding.violation(key, "", problem + " [JSON Schema of " + target + "]"))
        .toList();
  }

  /** Whether a few steps show that the value is valid. */
  public boolean acceptsQuickly(String key, StoredValue value) {
    return problems(key, value, QUICK_STEPS_MAX).isEmpty();
  }

  private List<String> problems(String key, StoredValue value, long steps) {
    if (key.endsWith("/") && value.value().length() == 0) {
      // Tools create such keys as folders.
      return List.of();
    }
    Optional<StoredDocument> document = StoredDocument.of(key, value.contentType());
    if (document.isEmpty()) {
      Optional<String> text = value.plainText();
      return text.isPresent()
          ? problemsOfPlain(text.get(), steps)
          : List.of("the value is not valid UTF-8");
    }
    Syntax syntax = document.get().syntax();
    List<JsonNode> documents;
    try {
      documents = JsonValues.ofDocument(syntax, document.get().text(value.value()).text());
    } catch (IllegalArgumentException invalid) {
      return List.of("invalid " + syntax.label() + " document: " + invalid.getMessage());
    }
    List<String> problems = new ArrayList<>();
    for (JsonNode one : documents) {
      if (problems.size() < MESSAGES_MAX) {
        problems.addAll(problems(one, Math.max(1, steps / documents.size())));
      }
    }
    return problems;
  }

  /** Plain text has no type: {@code [1]} is an array as well as a string. */
  private List<String> problemsOfPlain(String text, long steps) {
    List<JsonNode> meanings = JsonValues.meaningsOf(text);
    List<String> first = problems(meanings.get(0), steps);
    if (!first.isEmpty() && meanings.size() == 1 && text.stripLeading().matches("(?s)[{\\[].*")) {
      return List.of("the value is not valid JSON; as a string, " + first.get(0));
    }
    boolean validAsString =
        !first.isEmpty()
            && meanings.size() > 1
            && isTypeError(meanings.get(0), steps)
            && problems(meanings.get(1), steps).isEmpty();
    return validAsString ? List.of() : first;
  }

  /** A schema without a type accepts every string, so that alone proves nothing. */
  private boolean isTypeError(JsonNode value, long steps) {
    try {
      return validate(compiled, value, steps).stream()
          .anyMatch(
              error ->
                  error.getInstanceLocation().getNameCount() == 0
                      && Set.of("type", "enum", "const").contains(error.getType()));
    } catch (Budget.Exceeded
        | JsonSchemaException
        | IllegalArgumentException
        | StackOverflowError undecided) {
      return false;
    }
  }

  private List<String> problems(JsonNode value, long steps) {
    try {
      Set<ValidationMessage> errors = validate(compiled, value, steps);
      return errors.isEmpty()
          ? List.of()
          : errors.stream().limit(MESSAGES_MAX).map(this::describe).toList();
    } catch (Budget.Exceeded | StackOverflowError tooMuch) {
      return List.of("the check takes too many steps; simplify the schema or split the value");
    } catch (JsonSchemaException | IllegalArgumentException unusable) {
      // Not its message, which may quote the value.
      return List.of("the schema cannot be applied; check its references and the value's numbers");
    }
  }

  private String describe(ValidationMessage error) {
    boolean unknown =
        Set.of("additionalProperties", "unevaluatedProperties").contains(error.getType());
    Optional<String> meant =
        Optional.ofNullable(error.getProperty())
            .filter(name -> unknown)
            .flatMap(name -> propertyNames.nearest(name, TYPO_DISTANCE_MAX))
            .filter(name -> !name.equals(error.getProperty()));
    String message =
        error.getType().equals("format")
            ? error.getInstanceLocation()
                + ": must have the format "
                + error.getSchemaNode().asText()
            : error.getMessage();
    return message.replaceFirst("^\\$(: |\\.)", "")
        + meant.map(name -> "; did you mean " + name + "?").orElse("");
  }
}
