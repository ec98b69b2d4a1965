package io.holdfast.server.disk;

import io.holdfast.api.internal.PlatformFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** The operating system's file system through {@link FileChannel}. Stateless and thread-safe. */
public final class RealDisk implements Disk {

  @Override
  public boolean exists(Path path) {
    return Files.exists(path);
  }

  @Override
  public boolean isLink(Path path) {
    return Files.isSymbolicLink(path);
  }

  @Override
  public List<String> list(Path directory) throws IOException {
    try (Stream<Path> paths = Files.list(directory)) {
      return paths.map(path -> path.getFileName().toString()).sorted().toList();
    }
  }

  @Override
  public void createDirectory(Path directory) throws IOException {
    PlatformFiles.createPrivateDirectory(directory);
  }

  @Override
  public DiskFile open(Path file, Mode mode) throws IOException {
    Set<OpenOption> options =
        switch (mode) {
          case READ -> Set.of(StandardOpenOption.READ);
          case WRITE -> Set.of(StandardOpenOption.READ, StandardOpenOption.WRITE);
          case CREATE ->
              Set.of(
                  StandardOpenOption.READ, StandardOpenOption.WRITE, StandardOpenOption.CREATE_NEW);
        };
    try {
      return new ChannelFile(
          mode == Mode.CREATE
              ? PlatformFiles.openPrivate(file, options)
              : FileChannel.open(file, options));
    } catch (IOException e) {
      throw NoSpaceException.of(e);
    }
  }

  @Override
  public void restrictToOwner(Path file) throws IOException {
    PlatformFiles.restrictToOwner(file);
  }

  @Override
  public void rename(Path from, Path to) throws IOException {
    PlatformFiles.move(from, to);
  }

  @Override
  public void delete(Path file) throws IOException {
    Files.delete(file);
  }

  @Override
  public void syncDirectory(Path directory) throws IOException {
    PlatformFiles.syncDirectory(directory);
  }

  @Override
  public AutoCloseable lock(Path file) throws IOException {
    FileChannel channel =
        PlatformFiles.openPrivate(
            file, Set.of(StandardOpenOption.WRITE, StandardOpenOption.CREATE));
    try {
      if (!PlatformFiles.tryLock(channel)) {
        throw new LockedException(file);
      }
      return channel;
    } catch (OverlappingFileLockException e) {
      channel.close();
      throw new LockedException(file);
    } catch (IOException e) {
      channel.close();
      throw e;
    }
  }

  @Override
  public long usableBytes(Path directory) {
    return directory.toFile().getUsableSpace();
  }

  @Override
  public long totalBytes(Path directory) {
    return directory.toFile().getTotalSpace();
  }

  private record ChannelFile(FileChannel channel) implements DiskFile {

    @Override
    public int read(ByteBuffer target, long position) throws IOException {
      int start = target.position();
      while (target.hasRemaining()) {
        if (channel.read(target, position + target.position() - start) < 0) {
          break;
        }
      }
      return target.position() - start;
    }

    @Override
    public void write(ByteBuffer source, long position) throws IOException {
      int start = source.position();
      try {
        while (source.hasRemaining()) {
          channel.write(source, position + source.position() - start);
        }
      } catch (IOException e) {
        throw NoSpaceException.of(e);
      }
    }

    @Override
    public void sync() throws IOException {
      channel.force(false);
    }

    @Override
    public long size() throws IOException {
      return channel.size();
    }

    @Override
    public void truncate(long sizeBytes) throws IOException {
      channel.truncate(sizeBytes);
    }

    @Override
    public void close() throws IOException {
      channel.close();
    }
  }
}
