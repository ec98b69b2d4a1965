package io.holdfast.clients;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.holdfast.harness.Cluster;
import io.holdfast.harness.Flavor;
import io.holdfast.harness.Programs;
import io.holdfast.harness.Programs.Outcome;
import io.holdfast.harness.fault.Needs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The console in a real browser; screenshots are left in {@code target/clients/console}. */
@Tag("client")
class ConsoleIT {
  private static final Duration PATIENCE = Duration.ofMinutes(5);

  @TempDir Path directory;

  @Test
  void somebodyWhoHasNeverSeenItUndoesAChange() throws IOException {
    Optional<Path> browser =
        Stream.of("chromium", "chromium-browser", "google-chrome")
            .flatMap(name -> Programs.find(name).stream())
            .findFirst();
    assumeTrue(browser.isPresent() || Needs.lacking("a browser: chromium"));
    assumeTrue(Needs.programs("node", "npm"));
    Path module = Path.of(System.getProperty("holdfast.clients", ".")).toAbsolutePath();
    Path visitor = module.resolve("target/clients/console");
    Files.createDirectories(visitor);
    for (String file : List.of("package.json", "package-lock.json", "visit.mjs")) {
      Files.write(visitor.resolve(file), Files.readAllBytes(module.resolve("console/" + file)));
    }
    run("npm", "--prefix", visitor, "ci", "--ignore-scripts", "--no-audit", "--no-fund");
    Path audit = directory.resolve("audit.log");
    try (Cluster cluster = Cluster.start(Flavor.HOLDFAST, 1, directory, "--audit-log=" + audit)) {
      run(
          "node",
          visitor.resolve("visit.mjs"),
          "http://" + cluster.endpointList().get(0).replaceFirst("^.*//", ""),
          browser.get(),
          visitor);
    }
  }

  private static void run(Object... command) {
    List<String> words = Stream.of(command).map(Object::toString).toList();
    Outcome outcome = Programs.run(words, Map.of(), PATIENCE);
    assertEquals(0, outcome.exitCode(), outcome.out() + outcome.err());
  }
}
