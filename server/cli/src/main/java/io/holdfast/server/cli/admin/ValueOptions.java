package io.holdfast.server.cli.admin;

import io.holdfast.driver.admin.ApplicationProperties;
import io.holdfast.driver.admin.Schemas;
import io.holdfast.formats.exporting.ValuesFile;
import io.holdfast.formats.keys.Dialect;
import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.server.cli.Output;
import io.holdfast.server.cli.TerminalText;
import io.holdfast.server.cli.access.CommandFailure;
import io.holdfast.server.cli.access.ExitCodes;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Option;

/** The options of {@code config show} that say how values are read and printed. */
final class ValueOptions {
  @Option(names = "--reveal", description = "Print the values of secrets.")
  private boolean reveal;

  @Option(names = "--expand", description = "Expand references to other properties.")
  private boolean expand;

  @Option(
      names = {"-o", "--format"},
      paramLabel = "format",
      description =
          "Print only the expanded values: ${COMPLETION-CANDIDATES}. Secrets need --reveal.")
  private ValuesFile.Format format;

  @Option(
      names = "--env-prefix",
      paramLabel = "text",
      description = "What the variables of the env format start with.")
  private String envPrefix = "";

  ApplicationProperties read(
      Schemas schemas, ApplicationKeys keys, List<String> profiles, Dialect dialect, boolean json) {
    if (expand || isFile()) {
      return schemas.expandedProperties(
          keys.root(), keys.application(), profiles, reveal, dialect.toString(), !json || isFile());
    }
    return json
        ? schemas.properties(keys.root(), keys.application(), profiles, reveal, dialect.toString())
        : schemas.propertiesToShow(
            keys.root(), keys.application(), profiles, reveal, dialect.toString());
  }

  boolean isFile() {
    return format != null;
  }

  boolean masksAny(ApplicationProperties found) {
    return !reveal
        && found.properties().stream().anyMatch(one -> one.secret() && one.source().isPresent());
  }

  void printFile(ApplicationProperties found, ApplicationKeys keys, StoreOptions store) {
    if (found.unreadableLayers().stream().anyMatch(keys::isOwn)) {
      throw new CommandFailure(
          ExitCodes.REFUSED,
          "the values would be incomplete",
          "Use a role that may read these profiles.");
    }
    Map<String, Optional<String>> values = new HashMap<>();
    found
        .properties()
        .forEach(one -> one.source().ifPresent(source -> values.put(one.name(), source.value())));
    ValuesFile file = ValuesFile.of(values, format, envPrefix);
    Output.print(file.text());
    file.notes().forEach(note -> store.complain(TerminalText.line("warning: " + note)));
    if (masksAny(found)) {
      store.complain("add --reveal to include secrets");
    }
  }
}
