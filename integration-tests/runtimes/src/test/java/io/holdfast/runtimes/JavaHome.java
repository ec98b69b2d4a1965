package io.holdfast.runtimes;

import static org.junit.jupiter.api.Assertions.fail;
import static org.junit.jupiter.api.Assumptions.abort;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Finds a Java that is newer than the one that runs the tests, among those installed beside it. */
final class JavaHome {
  private static final Pattern VERSION = Pattern.compile("JAVA_VERSION=\"(\\d+)");

  private static final List<Path> USUAL_FOLDERS =
      List.of(
          Path.of("/usr/lib/jvm"),
          Path.of("/opt"),
          Path.of("/opt/java"),
          Path.of(System.getProperty("user.home"), ".sdkman/candidates/java"));

  private JavaHome() {}

  /** The newest one of this version or a later one. */
  static Optional<Path> ofAtLeast(int version) {
    return newestIn(Path.of(System.getProperty("java.home")).getParent(), version);
  }

  /** Skips the test aloud if none is found; fails in CI if one is installed all the same. */
  static void require(int version, String user) {
    if (ofAtLeast(version).isPresent()) {
      return;
    }
    String missing =
        "%s needs a Java %d or later beside %s"
            .formatted(user, version, System.getProperty("java.home"));
    Optional<Path> elsewhere =
        USUAL_FOLDERS.stream().flatMap(folder -> newestIn(folder, version).stream()).findFirst();
    if (elsewhere.isPresent() && System.getenv("CI") != null) {
      fail(missing + "; " + elsewhere.get() + " is one, but lies elsewhere");
    }
    System.err.println("SKIPPED: " + missing);
    abort(missing);
  }

  private static Optional<Path> newestIn(Path folder, int version) {
    if (!Files.isDirectory(folder)) {
      return Optional.empty();
    }
    try (Stream<Path> siblings = Files.list(folder)) {
      return siblings
          .filter(home -> version(home) >= version)
          .max(Comparator.comparingInt(JavaHome::version));
    } catch (IOException unreadable) {
      throw new UncheckedIOException(unreadable);
    }
  }

  private static int version(Path home) {
    Path release = home.resolve("release");
    if (!Files.isReadable(release)) {
      return 0;
    }
    try {
      Matcher found = VERSION.matcher(Files.readString(release));
      return found.find() ? Integer.parseInt(found.group(1)) : 0;
    } catch (IOException unreadable) {
      throw new UncheckedIOException(unreadable);
    }
  }
}
