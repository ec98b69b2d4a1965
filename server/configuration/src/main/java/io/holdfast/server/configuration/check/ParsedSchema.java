package io.holdfast.server.configuration.check;

import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.formats.schema.ApplicationSchema;
import io.holdfast.formats.schema.RuntimeSchema;
import io.holdfast.formats.schema.SchemaJson;
import io.holdfast.formats.schema.SchemaKey;
import io.holdfast.formats.text.FileText;
import io.holdfast.formats.text.WorkMeter;
import io.holdfast.server.configuration.check.application.Declarations;
import io.holdfast.server.configuration.check.application.NameStems;
import io.holdfast.server.configuration.check.application.SecretNames;
import io.holdfast.server.configuration.check.json.JsonSchemaRule;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * A schema, ready to check values. Thread-safe.
 *
 * @param heapBytes an estimate of its size, excluding {@link #runtime}, which schemas can share
 */
record ParsedSchema(
    StoredSchema stored,
    Optional<Declarations> declarations,
    Optional<JsonSchemaRule> json,
    long heapBytes) {
  private static final int PROFILES_MAX = 100;

  /**
   * The heap size of a validator as a multiple of its parsed JSON Schema, as it builds several
   * objects for each node.
   */
  private static final int VALIDATOR_FACTOR = 3;

  static ParsedSchema of(SchemaKey name, byte[] value, long modRevision) {
    return of(name, value, modRevision, UnaryOperator.identity());
  }

  static ParsedSchema of(
      SchemaKey name, byte[] value, long modRevision, UnaryOperator<RuntimeSchema> deduplicate) {
    return WorkMeter.part(() -> parse(name, value, modRevision, deduplicate));
  }

  RuntimeSchema runtime() {
    return declarations.map(one -> one.schema().runtime()).orElse(RuntimeSchema.NONE);
  }

  private static ParsedSchema parse(
      SchemaKey name, byte[] value, long modRevision, UnaryOperator<RuntimeSchema> deduplicate) {
    long before = WorkMeter.heldBytes();
    Optional<StoredSchema.About> about = Optional.empty();
    Optional<Declarations> declarations = Optional.empty();
    Optional<JsonSchemaRule> json = Optional.empty();
    Optional<String> problem = Optional.empty();
    try {
      if (value.length > ApplicationSchema.BYTES_MAX) {
        throw new IllegalArgumentException("it is larger than 512 KiB");
      }
      if (name.kind() == SchemaKey.Kind.JSON) {
        String text = FileText.detect(value, false).text();
        json = Optional.of(new JsonSchemaRule(name.target(), text));
        WorkMeter.hold((VALIDATOR_FACTOR - 1) * (WorkMeter.heldBytes() - before));
      } else {
        // WorkMeter.part stops counting the memory of the text and its JSON tree, which are garbage
        // after parsing.
        ApplicationSchema schema =
            WorkMeter.part(() -> SchemaJson.read(FileText.detect(value, false).text()))
                .map(one -> one.withRuntime(deduplicate.apply(one.runtime())))
                .orElseThrow(
                    () -> new IllegalArgumentException("it is not an application's schema"));
        ApplicationKeys place = placeOf(name, schema);
        declarations = Optional.of(Declarations.of(schema));
        about =
            Optional.of(
                new StoredSchema.About(
                    place,
                    schema.version(),
                    schema.profiles(),
                    schema.runtimeProfiles(),
                    schema.dialect(),
                    NameStems.of(declarations.get()),
                    SecretNames.hasAny(schema)));
      }
    } catch (IllegalArgumentException invalid) {
      problem = Optional.of(invalid.getMessage());
    }
    return new ParsedSchema(
        new StoredSchema(name, modRevision, value.length, about, problem, problem.isEmpty()),
        declarations,
        json,
        WorkMeter.heldBytes() - before);
  }

  private static ApplicationKeys placeOf(SchemaKey name, ApplicationSchema schema) {
    String application = schema.application();
    if (application.contains("/")) {
      throw new IllegalArgumentException("the name of an application cannot contain a slash");
    }
    if (Math.max(schema.profiles().size(), schema.runtimeProfiles().size()) > PROFILES_MAX) {
      throw new IllegalArgumentException("it has more than 100 active profiles");
    }
    return ApplicationKeys.ofTarget(name.target())
        .filter(one -> one.application().equals(application))
        .orElseThrow(
            () ->
                new IllegalArgumentException(
                    "it describes the application "
                        + application
                        + ", so set it for a folder such as config/"
                        + application
                        + "/"));
  }
}
