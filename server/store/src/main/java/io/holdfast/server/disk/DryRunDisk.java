package io.holdfast.server.disk;

import io.holdfast.api.internal.PlatformFiles;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.AccessMode;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * A copy-on-write view of the real file system: reads see the real files, and changes stay in
 * memory. A change that the operating system would not permit fails as it would there. Takes no
 * locks, and does not rename real directories. Thread-safe.
 */
public final class DryRunDisk implements Disk, AutoCloseable {
  private final Disk real = new RealDisk();
  private final Map<Path, DryRunFile> files = new HashMap<>();
  private final Set<Path> newDirectories = new HashSet<>();

  /** Real names that were deleted or renamed. */
  private final Set<Path> hidden = new HashSet<>();

  private final List<DryRunFile> opened = new ArrayList<>();

  @Override
  public synchronized boolean exists(Path path) throws IOException {
    Path key = key(path);
    return files.containsKey(key)
        || newDirectories.contains(key)
        || (!hidden.contains(key) && real.exists(path));
  }

  @Override
  public boolean isLink(Path path) {
    return real.isLink(path);
  }

  @Override
  public synchronized List<String> list(Path directory) throws IOException {
    Path key = key(directory);
    SortedSet<String> names =
        new TreeSet<>(newDirectories.contains(key) ? List.of() : real.list(directory));
    names.removeIf(name -> hidden.contains(key.resolve(name)));
    Stream.concat(files.keySet().stream(), newDirectories.stream())
        .filter(path -> key.equals(path.getParent()))
        .forEach(path -> names.add(path.getFileName().toString()));
    return List.copyOf(names);
  }

  @Override
  public synchronized void createDirectory(Path directory) throws IOException {
    requireCreatable(directory);
    newDirectories.add(key(directory));
  }

  /** Creates a directory with its missing parents, and fails unless files can be created in it. */
  public synchronized void requireWritableDirectory(Path directory) throws IOException {
    createDirectories(key(directory));
    requireWritableParent(directory.resolve("file"), directory);
  }

  private void createDirectories(Path directory) throws IOException {
    if (!exists(directory)) {
      createDirectories(directory.getParent());
      createDirectory(directory);
    }
  }

  /** Fails unless a file can be created or appended to. Opens nothing, since it may be a pipe. */
  public synchronized void requireAppendable(Path file) throws IOException {
    if (Files.isDirectory(file)) {
      throw new FileSystemException(file.toString(), null, "Is a directory");
    } else if (Files.exists(file)) {
      file.getFileSystem().provider().checkAccess(file, AccessMode.WRITE);
    } else if (isLink(file)) {
      requireWritableParent(key(file).resolveSibling(Files.readSymbolicLink(file)), file);
    } else {
      requireWritableParent(file, file);
    }
  }

  @Override
  public synchronized DiskFile open(Path file, Mode mode) throws IOException {
    if (mode == Mode.CREATE) {
      requireCreatable(file);
      files.put(key(file), new DryRunFile());
    } else if (mode == Mode.WRITE && Files.exists(file) && !hidden.contains(key(file))) {
      requireAppendable(file);
    }
    return content(file);
  }

  private DryRunFile content(Path file) throws IOException {
    Path key = key(file);
    if (!files.containsKey(key)) {
      if (hidden.contains(key)) {
        throw new NoSuchFileException(file.toString());
      }
      DryRunFile found = new DryRunFile(real, file);
      opened.add(found);
      files.put(key, found);
    }
    return files.get(key);
  }

  @Override
  public void restrictToOwner(Path file) {}

  @Override
  public synchronized void rename(Path from, Path to) throws IOException {
    DryRunFile content = content(from);
    delete(from);
    hidden.add(key(to));
    files.put(key(to), content);
  }

  @Override
  public synchronized void delete(Path file) throws IOException {
    if (!exists(file)) {
      throw new NoSuchFileException(file.toString());
    }
    requireWritableParent(file, file);
    files.remove(key(file));
    newDirectories.remove(key(file));
    hidden.add(key(file));
  }

  /** A real sync opens the directory for reading. */
  @Override
  public synchronized void syncDirectory(Path directory) throws IOException {
    if (PlatformFiles.canSyncDirectories() && !newDirectories.contains(key(directory))) {
      real.open(directory, Mode.READ).close();
    }
  }

  @Override
  public synchronized AutoCloseable lock(Path file) throws IOException {
    requireAppendable(file);
    if (!exists(file)) {
      files.put(key(file), new DryRunFile());
    }
    return () -> {};
  }

  @Override
  public long usableBytes(Path directory) {
    return real.usableBytes(nearestReal(directory));
  }

  @Override
  public long totalBytes(Path directory) {
    return real.totalBytes(nearestReal(directory));
  }

  private static Path nearestReal(Path directory) {
    Path path = key(directory);
    return Files.exists(path) ? path : nearestReal(path.getParent());
  }

  private void requireCreatable(Path path) throws IOException {
    if (exists(path) || (isLink(path) && !hidden.contains(key(path)))) {
      throw new FileAlreadyExistsException(path.toString());
    }
    requireWritableParent(path, path);
  }

  /** Names {@code reported} in the exception, as the operating system would. */
  private void requireWritableParent(Path path, Path reported) throws IOException {
    Path parent = key(path).getParent();
    if (newDirectories.contains(parent)) {
      return;
    }
    if (Files.exists(parent) && !Files.isDirectory(parent)) {
      throw new FileSystemException(reported.toString(), null, "Not a directory");
    }
    try {
      parent.getFileSystem().provider().checkAccess(parent, AccessMode.WRITE, AccessMode.EXECUTE);
    } catch (FileSystemException refused) {
      throw renamed(refused, reported.toString());
    }
  }

  private static FileSystemException renamed(FileSystemException failure, String file) {
    if (failure instanceof NoSuchFileException) {
      return new NoSuchFileException(file);
    }
    return failure instanceof AccessDeniedException
        ? new AccessDeniedException(file)
        : new FileSystemException(file, null, failure.getReason());
  }

  private static Path key(Path path) {
    return path.toAbsolutePath().normalize();
  }

  @Override
  public synchronized void close() throws IOException {
    for (DryRunFile file : opened) {
      file.release();
    }
  }
}
