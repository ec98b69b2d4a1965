package io.holdfast.server.cli.content;

import io.holdfast.driver.Connection;
import io.holdfast.server.cli.Output;
import picocli.CommandLine.Option;

/** How a command goes about its changes: it shows them, and makes them unless told otherwise. */
final class Undertaking {
  @Option(names = "--dry-run", description = "Only show what would change.")
  private boolean dryRun;

  int run(Connection store, Changes changes) {
    changes.show();
    if (changes.isEmpty()) {
      Output.print("nothing to change\n");
    } else if (!dryRun) {
      long revision = changes.make(store);
      int count = changes.all().size();
      Output.print(
          "changed " + count + (count == 1 ? " key" : " keys") + " at revision " + revision + "\n");
    }
    return 0;
  }
}
