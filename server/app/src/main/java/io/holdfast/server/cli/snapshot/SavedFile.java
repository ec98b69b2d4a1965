package io.holdfast.server.cli.snapshot;

import io.holdfast.server.disk.Disk;
import io.holdfast.server.disk.EtcdFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Resolves a path argument, which may be an etcd data directory, to a file. */
final class SavedFile {
  private static final Path STORE = Path.of("member", "snap", "db");

  private SavedFile() {}

  /**
   * Returns the database file of an etcd data directory, or the path itself if it is not a
   * directory.
   *
   * @throws IOException if it is any other directory
   */
  static Path meantBy(Disk disk, Path named) throws IOException {
    if (!Files.isDirectory(named)) {
      return named;
    }
    Path store = named.resolve(STORE);
    if (EtcdFiles.isStore(disk, store)) {
      return store;
    }
    throw new IOException(
        "it is a directory, but not an etcd data directory: specify a file written by"
            + " `holdfast snapshot save` or `etcdctl snapshot save`");
  }
}
