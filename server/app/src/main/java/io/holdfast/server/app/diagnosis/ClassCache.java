package io.holdfast.server.app.diagnosis;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** The CDS archive or AOT cache that the launcher expects this JVM to use. */
public final class ClassCache {
  private ClassCache() {}

  /** Returns the cause and the remedy if this JVM runs without its cache. */
  public static Optional<String> notice() {
    return Optional.ofNullable(System.getProperty("holdfast.class-cache"))
        .filter(file -> !isInUse(Path.of(file)))
        .map(
            file ->
                "the class cache does not match this build, Java runtime or JVM options, so startup"
                    + " is slower; run \"holdfast prepare\" as the installation's owner, or rebuild"
                    + " the image, to recreate "
                    + file);
  }

  private static boolean isInUse(Path file) {
    try {
      return Files.readString(Path.of("/proc/self/maps"), StandardCharsets.ISO_8859_1)
          .contains("/" + file.getFileName());
    } catch (IOException notLinux) {
      // Without /proc, rely on java.vm.info. That is less exact: before Java 25, it says "sharing"
      // for the JDK's default CDS archive even if the JVM has rejected this cache.
      return Files.exists(file) && System.getProperty("java.vm.info", "").contains("sharing");
    }
  }
}
