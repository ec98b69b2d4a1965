package io.holdfast.harness;

import io.holdfast.harness.fault.Needs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Runs the scripts of {@code integration-tests/clients/console} in Chromium. */
public final class Browser {
  private static final Duration TIMEOUT = Duration.ofMinutes(5);

  private final Path folder;

  private Browser(Path folder) {
    this.folder = folder;
  }

  /** Whether Chromium and Node.js are installed. In CI, a missing one is an error. */
  public static boolean isAvailable() {
    return (chromium().isPresent() || Needs.lacking("a browser: chromium"))
        && Needs.programs("node", "npm");
  }

  /** Installs the scripts and their libraries in a folder, which also gets the screenshots. */
  public static Browser install(Path folder) throws IOException {
    Path target = Files.createDirectories(folder.toAbsolutePath());
    Path scripts = Flavor.launcher().resolveSibling("integration-tests/clients/console");
    try (Stream<Path> files = Files.list(scripts)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        Files.write(target.resolve(file.getFileName()), Files.readAllBytes(file));
      }
    }
    run(Stream.of("npm", "--prefix", target, "ci", "--ignore-scripts", "--no-audit", "--no-fund"));
    return new Browser(target);
  }

  /** Runs a script, named without its extension, against the member at a URL. */
  public void visit(String url, String script, String... arguments) {
    Stream<Object> command =
        Stream.of("node", folder.resolve(script + ".mjs"), url, chromium().orElseThrow(), folder);
    run(Stream.concat(command, Stream.of(arguments)));
  }

  private static Optional<Path> chromium() {
    return Stream.of("chromium-headless-shell", "chromium", "chromium-browser", "google-chrome")
        .flatMap(name -> Programs.find(name).stream())
        .findFirst();
  }

  private static void run(Stream<Object> command) {
    List<String> words = command.map(Object::toString).toList();
    Programs.Outcome outcome = Programs.run(words, Map.of(), TIMEOUT);
    if (outcome.exitCode() != 0) {
      throw new AssertionError(words + " failed:\n" + outcome.out() + outcome.err());
    }
    System.out.print(outcome.out());
  }
}
