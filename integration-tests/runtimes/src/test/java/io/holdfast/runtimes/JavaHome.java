package io.holdfast.runtimes;

import static org.junit.jupiter.api.Assertions.fail;
import static org.junit.jupiter.api.Assumptions.abort;

import io.holdfast.harness.JavaHomes;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** The precondition of tests that need a newer Java than the one that runs them. */
final class JavaHome {

  private static final List<Path> USUAL_FOLDERS =
      List.of(
          Path.of("/usr/lib/jvm"),
          Path.of("/opt"),
          Path.of("/opt/java"),
          Path.of(System.getProperty("user.home"), ".sdkman/candidates/java"));

  private JavaHome() {}

  /** Skips the test aloud if none is found; fails in CI if one is installed all the same. */
  static void require(int version, String user) {
    if (JavaHomes.ofAtLeast(version).isPresent()) {
      return;
    }
    String missing =
        "%s needs a Java %d or later beside %s"
            .formatted(user, version, System.getProperty("java.home"));
    Optional<Path> elsewhere =
        USUAL_FOLDERS.stream()
            .flatMap(folder -> JavaHomes.newestIn(folder, version).stream())
            .findFirst();
    if (elsewhere.isPresent() && System.getenv("CI") != null) {
      fail(missing + "; " + elsewhere.get() + " is one, but lies elsewhere");
    }
    System.err.println("SKIPPED: " + missing);
    abort(missing);
  }
}
