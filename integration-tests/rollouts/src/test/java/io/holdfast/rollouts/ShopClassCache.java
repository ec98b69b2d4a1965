package io.holdfast.rollouts;

import io.holdfast.harness.JavaProcess;
import io.holdfast.harness.Programs;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * A CDS archive for the shops of this JVM, which halves the CPU time of a start. Shops list the
 * classes that they load until one has started, and the archive is created from its list.
 */
final class ShopClassCache {
  private static final String CLASS_LIST = "classes.txt";
  private static final List<String> JARS = classPath(true);
  private static final Path ARCHIVE =
      Path.of("target", "shop-" + ProcessHandle.current().pid() + ".jsa").toAbsolutePath();

  private static Optional<CompletableFuture<Void>> creation = Optional.empty();

  private ShopClassCache() {}

  /** The JVM options of a shop that runs in the folder, including the class path. */
  static synchronized List<String> options(Path folder) {
    // An archive covers only jars, which have to come first.
    List<String> path = new ArrayList<>(JARS);
    path.addAll(classPath(false));
    path.add(folder.toString());
    Optional<CompletableFuture<Void>> ended = creation.filter(CompletableFuture::isDone);
    // Throws if the creation has failed.
    ended.ifPresent(CompletableFuture::join);
    return List.of(
        ended.isPresent()
            ? "-XX:SharedArchiveFile=" + ARCHIVE
            : "-XX:DumpLoadedClassList=" + folder.resolve(CLASS_LIST),
        "-cp",
        String.join(File.pathSeparator, path));
  }

  /** The first call creates the archive in the background, from the list of a started shop. */
  static synchronized void learnFrom(Path folder) {
    if (creation.isPresent()) {
      return;
    }
    Path list = Path.of(ARCHIVE + "." + CLASS_LIST);
    try {
      // The shop may be writing a line.
      String lines = Files.readString(folder.resolve(CLASS_LIST));
      Files.writeString(list, lines.substring(0, lines.lastIndexOf('\n') + 1));
    } catch (IOException unreadable) {
      throw new UncheckedIOException(unreadable);
    }
    list.toFile().deleteOnExit();
    ARCHIVE.toFile().deleteOnExit();
    creation = Optional.of(CompletableFuture.runAsync(() -> dump(list)));
  }

  private static void dump(Path list) {
    Programs.Outcome dump =
        Programs.run(
            List.of(
                JavaProcess.OWN_JAVA.resolve("bin/java").toString(),
                "-Xshare:dump",
                "-XX:+UseSerialGC",
                "-XX:SharedClassListFile=" + list,
                "-XX:SharedArchiveFile=" + ARCHIVE,
                "-cp",
                String.join(File.pathSeparator, JARS)),
            Map.of(),
            Duration.ofMinutes(5));
    if (dump.exitCode() != 0) {
      throw new IllegalStateException("cannot create the CDS archive: " + dump.out() + dump.err());
    }
  }

  private static List<String> classPath(boolean jars) {
    return Stream.of(System.getProperty("java.class.path").split(File.pathSeparator, -1))
        .filter(entry -> !entry.isEmpty() && entry.endsWith(".jar") == jars)
        .toList();
  }
}
