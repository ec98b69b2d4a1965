package io.holdfast.server.app.cluster;

import io.holdfast.api.internal.PlatformFiles;
import io.holdfast.api.internal.TextFile;
import io.holdfast.server.cli.access.CommandFailure;
import io.holdfast.server.cli.access.ExitCodes;
import java.io.CharConversionException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Comparator;
import java.util.List;
import java.util.Properties;
import java.util.Set;
import java.util.stream.Stream;

/**
 * One atomic change of a folder. Files are staged, one rename commits them, and then they are moved
 * into place. After a crash, the next command completes a committed change and discards an
 * uncommitted one. Paths are relative to the folder.
 */
final class FolderChange implements AutoCloseable {
  private static final String FILES = "files";
  private static final String REMOVALS = "removals";
  private static final String RETIRED = ".removed";

  private final Path root;
  private final Path staging;
  private final Path committed;
  private final FileChannel lock;

  /** Maps each removed path to where it is moved, or to an empty string if it is deleted. */
  private final Properties removals = new Properties();

  FolderChange(Path root) throws IOException {
    this.root = root;
    this.staging = root.resolve(".staging");
    this.committed = root.resolve(".committed");
    this.lock =
        PlatformFiles.openPrivate(
            root.resolve(".lock"), Set.of(StandardOpenOption.CREATE, StandardOpenOption.WRITE));
    try {
      if (!PlatformFiles.tryLock(lock)) {
        throw new CommandFailure(
            ExitCodes.FAILED, "another command is changing " + root, "Wait until it has finished.");
      }
      complete();
      deleteTree(staging);
      PlatformFiles.createPrivateDirectories(staging.resolve(FILES));
    } catch (IOException | RuntimeException e) {
      lock.close();
      throw e;
    }
  }

  /** Returns where to write the new version of a file. */
  Path stage(Path file) throws IOException {
    Path staged = staging.resolve(FILES).resolve(file);
    PlatformFiles.createPrivateDirectories(staged.getParent());
    Files.deleteIfExists(staged);
    return staged;
  }

  /**
   * Returns the path from which to read a file with the staged changes applied: the staged version
   * if there is one. The path does not exist if the file is to be removed.
   */
  Path current(Path file) {
    Path staged = staging.resolve(FILES).resolve(file);
    return Files.exists(staged)
            || removals.stringPropertyNames().stream().anyMatch(file::startsWith)
        ? staged
        : root.resolve(file);
  }

  boolean exists(Path file) {
    return Files.exists(current(file));
  }

  String read(Path file) throws IOException {
    try {
      return TextFile.decode(Files.readAllBytes(current(file)));
    } catch (CharConversionException otherEncoding) {
      throw new IOException(file + ": " + otherEncoding.getMessage(), otherEncoding);
    }
  }

  /** Stages new content for a file, unless the file already has this content. */
  void write(Path file, String text) throws IOException {
    if (!exists(file) || !read(file).equals(text)) {
      Path staged = stage(file);
      PlatformFiles.createPrivateFile(staged);
      Files.writeString(staged, text);
    }
  }

  void copy(Path source, Path file) throws IOException {
    Path staged = stage(file);
    PlatformFiles.createPrivateFile(staged);
    try (OutputStream out = Files.newOutputStream(staged)) {
      Files.copy(source, out);
    }
  }

  /**
   * Deletes the staged new version of a file, if there is one, so that committing does not install
   * it.
   */
  void discard(Path file) throws IOException {
    Files.deleteIfExists(staging.resolve(FILES).resolve(file));
  }

  void delete(Path path) {
    removals.setProperty(path.toString(), "");
  }

  /**
   * Stages the removal of a member's folder, and returns the path under {@link #RETIRED} to which
   * it will be moved. It is moved instead of deleted because a member may have run in it.
   */
  Path retire(Path folder) throws IOException {
    Path target = Path.of(RETIRED).resolve(folder);
    for (int number = 2; Files.exists(root.resolve(target)); number++) {
      target = target.resolveSibling(folder + "." + number);
    }
    deleteTree(staging.resolve(FILES).resolve(folder));
    removals.setProperty(folder.toString(), target.toString());
    return target;
  }

  boolean wasRetired(Path folder) {
    return Files.exists(root.resolve(RETIRED).resolve(folder));
  }

  /** Whether nothing is staged, and nothing that exists is to be removed. */
  boolean isEmpty() throws IOException {
    return childrenFirst(staging).stream().noneMatch(Files::isRegularFile)
        && removals.stringPropertyNames().stream().map(root::resolve).noneMatch(Files::exists);
  }

  void commit() throws IOException {
    try (OutputStream out = Files.newOutputStream(staging.resolve(REMOVALS))) {
      removals.store(out, null);
    }
    for (Path path : childrenFirst(staging)) {
      if (Files.isDirectory(path)) {
        PlatformFiles.syncDirectory(path);
      } else {
        try (FileChannel file = FileChannel.open(path, StandardOpenOption.WRITE)) {
          file.force(true);
        }
      }
    }
    move(staging, committed);
    complete();
  }

  private void complete() throws IOException {
    Path list = committed.resolve(REMOVALS);
    if (Files.exists(list)) {
      Properties pending = new Properties();
      try (InputStream in = Files.newInputStream(list)) {
        pending.load(in);
      }
      for (String path : pending.stringPropertyNames()) {
        if (pending.getProperty(path).isEmpty()) {
          deleteTree(root.resolve(path));
        } else if (Files.exists(root.resolve(path))) {
          move(root.resolve(path), root.resolve(pending.getProperty(path)));
        }
      }
      // list is the file that names the paths to remove, and they are now gone. Delete it before
      // installing new files at the same paths, so that a retry after a crash does not remove the
      // new files.
      Files.delete(list);
      PlatformFiles.syncDirectory(committed);
    }
    Path files = committed.resolve(FILES);
    for (Path file : childrenFirst(files)) {
      if (Files.isRegularFile(file)) {
        move(file, root.resolve(files.relativize(file)));
      }
    }
    deleteTree(committed);
  }

  private void move(Path from, Path to) throws IOException {
    PlatformFiles.createPrivateDirectories(to.getParent());
    PlatformFiles.move(from, to);
    for (Path parent = to.getParent();
        parent != null && parent.startsWith(root);
        parent = parent.getParent()) {
      PlatformFiles.syncDirectory(parent);
    }
  }

  private static List<Path> childrenFirst(Path top) throws IOException {
    if (!Files.exists(top)) {
      return List.of();
    }
    try (Stream<Path> tree = Files.walk(top)) {
      return tree.sorted(Comparator.reverseOrder()).toList();
    }
  }

  private static void deleteTree(Path top) throws IOException {
    for (Path path : childrenFirst(top)) {
      Files.delete(path);
    }
  }

  /** Discards the change, unless it was committed. */
  @Override
  public void close() throws IOException {
    try (lock) {
      deleteTree(staging);
    }
  }
}
