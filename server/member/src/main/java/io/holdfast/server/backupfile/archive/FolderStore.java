package io.holdfast.server.backupfile.archive;

import io.holdfast.server.disk.Disk;
import io.holdfast.server.disk.DiskFile;
import io.holdfast.server.disk.NoSpaceException;
import io.holdfast.server.snapshot.FileInput;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** An archive in a directory, which is created when the first object is stored. */
record FolderStore(Disk disk, Path root) implements ArchiveStore {
  @Override
  public void put(String folder, String name, byte[] content) throws IOException {
    try {
      write(folder, name, content);
    } catch (IOException e) {
      // Turn a "disk full" error from any step into a NoSpaceException; other errors stay as they
      // are. Creating a directory can hit a full disk too, and NFS reports a full disk only at the
      // sync.
      throw NoSpaceException.of(e);
    }
  }

  private void write(String folder, String name, byte[] content) throws IOException {
    Path directory = root.resolve(folder);
    Path part = directory.resolve(name + ".part");
    create(directory);
    remove(part);
    try (DiskFile file = disk.open(part, Disk.Mode.CREATE)) {
      file.write(ByteBuffer.wrap(content), 0);
      file.sync();
    }
    disk.rename(part, directory.resolve(name));
    disk.syncDirectory(directory);
  }

  @Override
  public Optional<byte[]> get(String folder, String name) throws IOException {
    try (DiskFile file = disk.open(root.resolve(folder).resolve(name), Disk.Mode.READ)) {
      return Optional.of(new FileInput(file, file.size()).readAllBytes());
    } catch (NoSuchFileException absent) {
      return Optional.empty();
    }
  }

  @Override
  public List<String> folders() throws IOException {
    return namesIn(root);
  }

  @Override
  public List<String> list(String folder) throws IOException {
    return namesIn(root.resolve(folder));
  }

  @Override
  public long sizeBytes(String folder) throws IOException {
    long bytes = 0;
    for (String name : list(folder)) {
      bytes += sizeOf(root.resolve(folder).resolve(name));
    }
    return bytes;
  }

  /** Returns a file's size, or 0 if another member has just renamed or deleted it. */
  private long sizeOf(Path path) throws IOException {
    try (DiskFile file = disk.open(path, Disk.Mode.READ)) {
      return file.size();
    } catch (NoSuchFileException absent) {
      return 0;
    }
  }

  @Override
  public void delete(String folder, String name) throws IOException {
    remove(root.resolve(folder).resolve(name));
  }

  @Override
  public void deleteFolder(String folder) throws IOException {
    remove(root.resolve(folder));
  }

  private List<String> namesIn(Path directory) throws IOException {
    try {
      return disk.list(directory);
    } catch (NoSuchFileException absent) {
      return List.of();
    }
  }

  /** Deletes a path, tolerating that another member deletes it concurrently. */
  private void remove(Path path) throws IOException {
    try {
      disk.delete(path);
    } catch (IOException e) {
      if (disk.exists(path)) {
        throw e;
      }
    }
  }

  /**
   * Creates a directory and its parents, tolerating that another member creates them concurrently.
   */
  private void create(Path directory) throws IOException {
    if (disk.exists(directory)) {
      return;
    }
    create(directory.getParent());
    try {
      disk.createDirectory(directory);
    } catch (IOException e) {
      if (!disk.exists(directory)) {
        throw e;
      }
    }
    disk.syncDirectory(directory.getParent());
  }

  @Override
  public String toString() {
    return root.toString();
  }
}
