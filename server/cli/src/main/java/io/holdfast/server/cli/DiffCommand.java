package io.holdfast.server.cli;

import io.holdfast.server.cli.access.ConnectionOptions;
import io.holdfast.server.cli.access.ExitCodes;
import io.holdfast.server.cli.content.Comparison;
import io.holdfast.server.cli.content.CopyCommand;
import io.holdfast.server.cli.content.FileOptions;
import io.holdfast.server.cli.content.ImportCommand;
import io.holdfast.server.cli.content.PreviewOptions;
import io.holdfast.server.cli.content.RollbackCommand;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code holdfast diff}: the preview of {@code copy}, {@code import} or {@code rollback}. */
@Command(
    name = "diff",
    description = "Compare a folder with another folder, a file or an earlier revision.",
    footer = {
      "",
      "Examples:",
      "  holdfast diff production/shop staging/shop",
      "  holdfast diff config/shop --file application.yaml",
      "  holdfast diff config/shop --rev 120000",
      "",
      "Lines marked - are in FOLDER now; lines marked + are in the other source."
          + " Nothing is changed."
    })
public final class DiffCommand implements Callable<Integer> {
  private static final String FILE_OPTIONS = "file";
  private static final String PREVIEW_OPTIONS = "preview";

  @Spec private CommandSpec spec;

  // These options are passed on unchanged to the command that is previewed.
  @SuppressWarnings("UnusedVariable")
  @Mixin
  private ConnectionOptions connection;

  // These options are passed on unchanged to the command that is previewed.
  @SuppressWarnings("UnusedVariable")
  @Mixin(name = FILE_OPTIONS)
  private FileOptions fileOptions;

  // These options are passed on unchanged to the command that is previewed.
  @SuppressWarnings("UnusedVariable")
  @Mixin(name = PREVIEW_OPTIONS)
  private PreviewOptions previewOptions;

  @Option(names = "--exit-code", description = "Exit with code 8 if there are differences.")
  private boolean exitCode;

  @Parameters(index = "0", paramLabel = "FOLDER", description = "The folder to compare.")
  private String folder;

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "OTHER",
      description = "The folder to compare it with.")
  private String other;

  @Option(
      names = "--file",
      paramLabel = "file",
      description = "Compare with this file, in any format that import reads.")
  private String file;

  @Option(
      names = "--rev",
      paramLabel = "revision",
      description = "Compare with the same folder at this revision.")
  private Long revision;

  @Override
  public Integer call() throws Exception {
    if (Stream.of(other, file, revision).filter(Objects::nonNull).count() != 1) {
      throw new ParameterException(
          spec.commandLine(), "specify exactly one of OTHER, --file and --rev");
    }
    if (other != null) {
      return preview(new CopyCommand(), "--replace", "--", other, folder);
    }
    if (file != null) {
      return preview(new ImportCommand(), "--replace", "--", folder, file);
    }
    String prefix = folder.isEmpty() || folder.endsWith("/") ? folder : folder + "/";
    return preview(new RollbackCommand(), "--", prefix, revision.toString());
  }

  private int preview(Comparison command, String... arguments) throws Exception {
    List<String> words = new ArrayList<>(List.of("--dry-run"));
    for (OptionSpec option : spec.commandLine().getParseResult().matchedOptionsSet()) {
      boolean isOfFile = spec.mixins().get(FILE_OPTIONS).findOption(option.longestName()) != null;
      if (isOfFile && file == null) {
        throw new ParameterException(spec.commandLine(), option.longestName() + " requires --file");
      }
      if (isOfFile
          || spec.mixins().get(PREVIEW_OPTIONS).findOption(option.longestName()) != null
          || ConnectionOptions.isOne(option.longestName())) {
        words.add(option.longestName() + "=" + option.getValue());
      }
    }
    words.addAll(List.of(arguments));
    new CommandLine(command)
        .setExpandAtFiles(false)
        .setErr(spec.commandLine().getErr())
        .parseArgs(words.toArray(String[]::new));
    command.undertaking().compareOnly();
    int code = command.call();
    return exitCode && command.undertaking().differs() ? ExitCodes.DRIFT : code;
  }
}
