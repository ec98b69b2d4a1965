package io.holdfast.config.internal.schema;

import io.holdfast.config.core.schema.SchemaOutput;
import io.holdfast.config.core.schema.SchemaTarget;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.eclipse.microprofile.config.Config;
import org.eclipse.microprofile.config.spi.ConfigSource;

/**
 * A request to write the application's schema to a file. It takes the form of an empty config
 * source, so that the CDI integration can find it in the Config even if the application has no
 * store.
 */
public record SchemaFile(SchemaOutput request) implements ConfigSource {
  /** Returns the request to write a schema file; empty unless the Config's settings ask for one. */
  public static Optional<SchemaFile> of(Config config) {
    return StreamSupport.stream(config.getConfigSources().spliterator(), false)
        .filter(SchemaFile.class::isInstance)
        .map(SchemaFile.class::cast)
        .findFirst();
  }

  /** Writes the file, and creates its directory if necessary. */
  public void write(List<Application> modules) {
    SchemaTarget target = request.target();
    List<String> selecting =
        Stream.concat(request.variant().stream(), target.layers().profiles().stream())
            .distinct()
            .toList();
    request.write(
        SchemaBuilder.build(
            modules,
            target,
            config ->
                NeighborSources.ofFiles(config, selecting, target.layers().runtimeProfiles())));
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
