package io.holdfast.server.cli.content;

import io.holdfast.formats.importing.ImportOptions;
import io.holdfast.formats.importing.ImportOptions.Format;
import io.holdfast.formats.importing.ImportOptions.Names;
import io.holdfast.formats.keys.Dialect;
import io.holdfast.formats.text.Remedy;
import io.holdfast.server.cli.access.CommandFailure;
import io.holdfast.server.cli.plan.DialectOption;
import java.util.Optional;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The options that say how {@code import} and {@code diff} read a file. */
public final class FileOptions {
  @Option(
      names = {"-o", "--format"},
      paramLabel = "format",
      description =
          "File format: ${COMPLETION-CANDIDATES}. Default: detected from the file's"
              + " name and content.")
  private Format format;

  @Option(
      names = "--names",
      paramLabel = "kind",
      description =
          "How names map to keys: properties maps them as an application reads them;"
              + " keys keeps them as written and joins nested names with slashes. Default:"
              + " keys for a flat export, otherwise properties.")
  private Names names;

  @Option(
      names = "--encoding",
      paramLabel = "name",
      description =
          "Character encoding, such as windows-1252. Default: UTF-8, UTF-16, or Latin-1"
              + " for properties.")
  private String encoding;

  @Option(
      names = "--profile",
      paramLabel = "name",
      description =
          "Profile of the file; '' for none. Default: from the name, such as dev for"
              + " application-dev.yaml. With this option, the files beside it are not read.")
  private String profile;

  @Option(
      names = "--layer",
      paramLabel = "folder",
      description = "The application's folder, if FOLDER is a subfolder of it.")
  private String layer;

  @Option(
      names = "--config-map",
      paramLabel = "name",
      description = "The ConfigMap to read, if the file contains several.")
  private String configMap;

  @Option(
      names = "--strip-prefix",
      paramLabel = "prefix",
      description =
          "Prefix to remove from the keys of a Consul export. Default: the part that"
              + " repeats FOLDER.")
  private String stripPrefix;

  @Option(names = "--document", description = "Validate the file and store it whole under one key.")
  private boolean document;

  @Option(
      names = "--inline-profiles",
      description =
          "Store profile sections in FOLDER as %%profile keys instead of in the profile layers.")
  private boolean inlineProfiles;

  @Option(
      names = "--as-written",
      description = "Accept a file that looks encrypted, unrendered or in a merge conflict.")
  private boolean asWritten;

  @Spec(Spec.Target.MIXEE)
  private CommandSpec command;

  @Mixin private DialectOption dialect = new DialectOption();

  Optional<Dialect> dialect() {
    return dialect.given();
  }

  Optional<String> profile() {
    return Optional.ofNullable(profile).filter(name -> !name.isEmpty());
  }

  /**
   * Returns the flag that an import's error message should suggest, if this command has it. Not
   * every command has all flags of {@code import}.
   */
  private Optional<String> flag(Remedy remedy) {
    return Remedy.FLAGS
        .of(remedy)
        .filter(
            any ->
                remedy.option() == Remedy.Option.LITERAL
                    || command.findOption(remedy.option().flag()) != null);
  }

  ImportOptions forFile(String file) {
    try {
      return new ImportOptions(file)
          .withFormat(format)
          .withNames(names)
          .withDialect(dialect().orElse(null))
          .withEncoding(encoding)
          .withProfile(profile)
          .withLayer(layer)
          .withConfigMap(configMap)
          .withStripPrefix(stripPrefix)
          .withInlineProfiles(inlineProfiles)
          .withDocument(document)
          .withAsWritten(asWritten)
          .withWording(this::flag);
    } catch (IllegalArgumentException invalid) {
      throw CommandFailure.usage(invalid.getMessage(), "");
    }
  }
}
