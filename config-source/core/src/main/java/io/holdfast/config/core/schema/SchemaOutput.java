package io.holdfast.config.core.schema;

import io.holdfast.config.core.log.Loggers;
import io.holdfast.formats.schema.ApplicationSchema;
import io.holdfast.formats.schema.SchemaJson;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;

/**
 * The file that {@code holdfast.config.schema-file} names, to which the application writes its
 * schema.
 *
 * @param named the application that the schema is for; empty if no application name is set, as in
 *     the Config that starts a Quarkus test
 * @param variant the value of {@code holdfast.config.variant}; with {@code v2}, a stored {@code
 *     %v2.greeting} overrides {@code greeting}
 */
public record SchemaOutput(Path file, Optional<SchemaTarget> named, Optional<String> variant) {
  private static final System.Logger LOG = Loggers.named("internal.schema.SchemaOutput");
  private static final String SETTING = "holdfast.config.schema-file";

  /**
   * Returns the application, and the keys, that the schema is for.
   *
   * @throws IllegalArgumentException if the application has no name
   */
  public SchemaTarget target() {
    return named.orElseThrow(() -> new IllegalArgumentException(SchemaTarget.needsName(SETTING)));
  }

  /** Writes the file, and creates its directory if necessary. */
  public void write(ApplicationSchema schema) {
    Path absolute = file.toAbsolutePath();
    try {
      Files.createDirectories(Objects.requireNonNullElse(absolute.getParent(), absolute));
      Files.writeString(absolute, SchemaJson.write(schema));
    } catch (IOException unwritable) {
      throw new UncheckedIOException(
          "cannot write the schema to " + absolute + "; correct " + SETTING, unwritable);
    }
    LOG.log(
        System.Logger.Level.INFO,
        "wrote the schema; register it with: holdfast schema set {0} {1} --next",
        target().prefix(),
        absolute);
  }
}
