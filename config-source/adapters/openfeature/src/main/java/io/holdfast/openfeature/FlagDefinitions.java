package io.holdfast.openfeature;

import dev.openfeature.sdk.ImmutableMetadata;
import io.holdfast.formats.flags.FlagDocument;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A validated document in flagd's flag definition format. Immutable. */
public final class FlagDefinitions {
  private final Map<String, Flag> flags = new HashMap<>();
  private final Map<String, String> invalidFlags;
  private final List<String> problems;

  record Flag(FlagDocument.Flag definition, ImmutableMetadata metadata) {}

  private FlagDefinitions(String json) {
    FlagDocument document = FlagDocument.read(json);
    document
        .flags()
        .forEach((name, flag) -> flags.put(name, new Flag(flag, metadata(flag.metadata()))));
    invalidFlags = document.invalidFlags();
    problems = document.problems();
  }

  /**
   * Parses a JSON document. Blank text defines no flags.
   *
   * @throws IllegalArgumentException if any flag is invalid; the message names it and the reason
   */
  public static FlagDefinitions valueOf(String json) {
    FlagDefinitions definitions = new FlagDefinitions(json);
    if (!definitions.problems.isEmpty()) {
      throw new IllegalArgumentException(definitions.problems.get(0));
    }
    return definitions;
  }

  /**
   * Parses a JSON document, and keeps its valid flags. Evaluating an invalid one gives the error
   * {@code PARSE_ERROR}. Malformed JSON defines no flags.
   */
  public static FlagDefinitions lenient(String json) {
    return new FlagDefinitions(json);
  }

  /**
   * Returns an error message for each invalid part of the document that {@link #lenient} has
   * skipped.
   */
  public List<String> problems() {
    return problems;
  }

  /**
   * Returns a flag by its key. Throws an {@link IllegalArgumentException} if the flag is invalid.
   */
  Optional<Flag> find(String key) {
    if (invalidFlags.containsKey(key)) {
      throw new IllegalArgumentException(invalidFlags.get(key));
    }
    return Optional.ofNullable(flags.get(key));
  }

  private static ImmutableMetadata metadata(Map<?, ?> entries) {
    ImmutableMetadata.ImmutableMetadataBuilder builder = ImmutableMetadata.builder();
    entries.forEach(
        (name, value) -> {
          if (value instanceof Boolean truth) {
            builder.addBoolean(name.toString(), truth);
          } else if (value instanceof Integer number) {
            builder.addInteger(name.toString(), number);
          } else if (value instanceof Number number) {
            builder.addDouble(name.toString(), number.doubleValue());
          } else {
            builder.addString(name.toString(), value.toString());
          }
        });
    return builder.build();
  }
}
