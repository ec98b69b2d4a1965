package io.holdfast.server.cli.snapshot;

import io.holdfast.server.cli.access.CommandFailure;
import io.holdfast.server.cli.access.ExitCodes;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code holdfast snapshot extract}: creates a backup file from a state in the WAL archive. */
@Command(
    name = "extract",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    description = "Create a backup file from the WAL archive at a revision or time.",
    footer = {
      "",
      "Examples:",
      "  holdfast snapshot extract then.db --archive /archive --to-revision 4711"
    })
final class ExtractCommand implements Callable<Integer> {
  @Parameters(
      index = "0",
      paramLabel = "FILE",
      description = "The output file. An existing file is replaced.")
  private Path file;

  @Mixin private ArchivedState state;

  @Override
  public Integer call() {
    Path target = file.toAbsolutePath().normalize();
    if (Files.isDirectory(target) || !Files.isDirectory(target.getParent())) {
      throw new CommandFailure(
          ExitCodes.USAGE, "cannot save to " + file, "Specify a file in an existing directory.");
    }
    try {
      state.extract(target);
    } catch (IOException e) {
      throw new UncheckedIOException("nothing was extracted: " + SaveCommand.reason(e), e);
    }
    System.out.println("Snapshot saved at " + file);
    return 0;
  }
}
