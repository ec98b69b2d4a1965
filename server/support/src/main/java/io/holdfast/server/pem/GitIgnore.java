package io.holdfast.server.pem;

import io.holdfast.api.internal.PlatformFiles;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Set;
import java.util.stream.Stream;

/** Keeps {@code git add} from staging private keys and passwords. */
public final class GitIgnore {
  public static final String FILE = ".gitignore";

  private GitIgnore() {}

  /**
   * Returns the text of a {@code .gitignore} that ignores itself and the files matching a pattern.
   */
  public static String text(String pattern) {
    return "# This folder holds secrets. To track them in Git anyway, empty this file.\n"
        + (FILE + "\n" + pattern + "\n");
  }

  /**
   * Returns whether a folder needs a {@code .gitignore}. It does not if it has one, or is a
   * repository of its own.
   */
  public static boolean isMissing(Path directory) {
    return !Files.exists(directory.resolve(FILE)) && !Files.exists(directory.resolve(".git"));
  }

  /**
   * Creates the directory if necessary, and makes Git ignore its secrets. Leaves a directory alone
   * in which the user also keeps other files.
   *
   * @param pattern matches the secrets
   * @param suffixes the endings of all files that the command writes
   */
  public static void protect(Path directory, String pattern, String... suffixes)
      throws IOException {
    PlatformFiles.createPrivateDirectories(directory);
    try (Stream<Path> entries = Files.list(directory)) {
      if (!entries.allMatch(entry -> Stream.of(suffixes).anyMatch(entry.toString()::endsWith))) {
        return;
      }
    }
    // Do not fail if the file exists: a concurrent command may be writing the same text.
    try (FileChannel file =
        PlatformFiles.openPrivate(
            directory.resolve(FILE), Set.of(StandardOpenOption.CREATE, StandardOpenOption.WRITE))) {
      Channels.newOutputStream(file).write(text(pattern).getBytes(StandardCharsets.UTF_8));
    }
  }
}
