package io.holdfast.server.cli.admin;

import io.holdfast.driver.admin.ApplicationProperties;
import io.holdfast.driver.admin.Schemas;
import io.holdfast.formats.exporting.ValuesFile;
import io.holdfast.formats.keys.Dialect;
import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.server.cli.access.CommandFailure;
import io.holdfast.server.cli.access.ExitCodes;
import io.holdfast.server.cli.access.Output;
import io.holdfast.server.cli.plan.PrintedSecrets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options of {@code config show} that say how values are read and printed. */
public final class ValueOptions {
  @Mixin private PrintedSecrets secrets = new PrintedSecrets();

  @Option(names = "--expand", description = "Expand references to other properties.")
  private boolean expand;

  @Option(
      names = {"-o", "--format"},
      paramLabel = "format",
      description =
          "Print only the expanded values: ${COMPLETION-CANDIDATES}. Secrets need --reveal or --no-secrets.")
  private ValuesFile.Format format;

  @Option(
      names = "--env-prefix",
      paramLabel = "text",
      description = "What the variables of the env format start with.")
  private String envPrefix = "";

  public ApplicationProperties read(
      Schemas schemas, ApplicationKeys keys, List<String> profiles, Dialect dialect) {
    boolean reveal = secrets.areRevealed();
    return expand || isFile()
        ? schemas.expandedProperties(
            keys.root(), keys.application(), profiles, reveal, dialect.toString(), true)
        : schemas.propertiesToShow(
            keys.root(), keys.application(), profiles, reveal, dialect.toString());
  }

  public boolean isFile() {
    return format != null;
  }

  public boolean masksAny(ApplicationProperties found) {
    return !secrets.areRevealed()
        && found.properties().stream().anyMatch(one -> one.secret() && one.source().isPresent());
  }

  public void printFile(ApplicationProperties found, StoreOptions store) {
    if (!found.unreadableLayers().isEmpty()) {
      throw new CommandFailure(
          ExitCodes.REFUSED,
          "the values would be incomplete",
          "Use a role that may read these layers; see holdfast role grant-application.");
    }
    Map<String, Optional<String>> values = new HashMap<>();
    found
        .properties()
        .forEach(one -> one.source().ifPresent(source -> values.put(one.name(), source.value())));
    ValuesFile file = ValuesFile.of(values, format, envPrefix);
    secrets.requireOmissionOf(file.secrets());
    if (!file.unfit().isEmpty()) {
      file.unfit().forEach(note -> store.complain("error: " + note));
      throw CommandFailure.failed(
          "the env format cannot hold all values",
          "Add --env-prefix for a name that shells interpret, or use --format json.");
    }
    Output.print(file.text());
    file.notes().forEach(note -> store.complain("warning: " + note));
  }
}
