package io.holdfast.config.internal.schema;

import io.holdfast.formats.schema.SchemaJson;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.eclipse.microprofile.config.Config;
import org.eclipse.microprofile.config.spi.ConfigSource;

/**
 * The request to write the schema to a file. It is an empty config source, because that is how it
 * gets from the settings to the container of an application that has no store.
 *
 * @param named empty without an application name, as in the Config that starts a Quarkus test
 * @param variant selects stored names like a profile, but no layer
 */
public record SchemaFile(Path file, Optional<SchemaTarget> named, Optional<String> variant)
    implements ConfigSource {
  private static final System.Logger LOG = System.getLogger(SchemaFile.class.getName());
  private static final String SETTING = "holdfast.config.schema-file";

  /** Empty unless the settings of this Config ask for a file. */
  public static Optional<SchemaFile> of(Config config) {
    return StreamSupport.stream(config.getConfigSources().spliterator(), false)
        .filter(SchemaFile.class::isInstance)
        .map(SchemaFile.class::cast)
        .findFirst();
  }

  /** Writes the file, and creates its directory if necessary. */
  public void write(Application application) {
    SchemaTarget target =
        named.orElseThrow(() -> new IllegalArgumentException(SchemaTarget.needsName(SETTING)));
    List<String> selecting =
        Stream.concat(variant.stream(), target.layers().profiles().stream()).distinct().toList();
    NeighborSources files =
        NeighborSources.ofFiles(application.config(), selecting, target.layers().runtimeProfiles());
    String json = SchemaJson.write(SchemaBuilder.build(application, target, files));
    Path absolute = file.toAbsolutePath();
    try {
      Files.createDirectories(Objects.requireNonNullElse(absolute.getParent(), absolute));
      Files.writeString(absolute, json);
    } catch (IOException unwritable) {
      throw new UncheckedIOException(
          "cannot write the schema to " + absolute + "; correct " + SETTING, unwritable);
    }
    LOG.log(
        System.Logger.Level.INFO,
        "wrote the schema; register it with: holdfast schema set {0} {1} --next",
        target.prefix(),
        absolute);
  }

  @Override
  public String getName() {
    return "HoldfastSchemaFile";
  }

  @Override
  public int getOrdinal() {
    return Integer.MIN_VALUE;
  }

  @Override
  public Set<String> getPropertyNames() {
    return Set.of();
  }

  @Override
  public String getValue(String name) {
    return null;
  }
}
