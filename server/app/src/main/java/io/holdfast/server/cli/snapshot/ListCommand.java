package io.holdfast.server.cli.snapshot;

import io.holdfast.server.backupfile.archive.Chain;
import io.holdfast.server.cli.text.Table;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/**
 * {@code holdfast snapshot list}: lists the revisions and times in a WAL archive, from its object
 * names.
 */
@Command(
    name = "list",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    description = "List the revisions and times that a WAL archive can restore.",
    footer = {"", "Examples:", "  holdfast snapshot list --archive /archive"})
final class ListCommand implements Callable<Integer> {
  @Mixin private ArchiveLocation location;

  @Override
  public Integer call() {
    try {
      List<List<String>> rows = location.chains().stream().map(ListCommand::cells).toList();
      System.out.print(
          new Table(List.of("CHAIN", "REVISIONS", "FROM", "TO", "PIECES"), rows).draw());
    } catch (IOException e) {
      throw new UncheckedIOException("cannot list the archive: " + SaveCommand.reason(e), e);
    }
    return 0;
  }

  private static List<String> cells(Chain chain) {
    return List.of(
        chain.name().text(),
        chain.start().revision() + "-" + chain.end().revision(),
        chain.start().time().toString(),
        chain.end().time().toString(),
        chain.pieces().size() + (chain.isUnbroken() ? "" : ", some missing"));
  }
}
