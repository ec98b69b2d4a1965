package io.holdfast.server.cli.plan;

import io.holdfast.formats.keys.Dialect;
import java.util.Optional;
import picocli.CommandLine.Option;

/**
 * The option {@code --dialect}: whether an application reads its configuration by the rules of
 * Spring Boot or of SmallRye Config.
 */
public final class DialectOption {
  @Option(
      names = "--dialect",
      paramLabel = "dialect",
      description =
          "Rules for names, lists and profiles: spring (Spring Boot) or smallrye (MicroProfile, Quarkus)."
              + " Default: what the store knows of the application, or what its files show.")
  private Dialect dialect;

  public Optional<Dialect> given() {
    return Optional.ofNullable(dialect);
  }
}
