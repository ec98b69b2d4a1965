package io.holdfast.server.logfile;

import java.io.Closeable;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.zip.GZIPInputStream;

/**
 * The files of a log at one moment. They can be read while the log is rotated and its files are
 * compressed or deleted. Not thread-safe, and only one file may be read at a time.
 */
public final class LogSnapshot implements Closeable {
  private final List<Part> parts = new ArrayList<>();

  /**
   * The current log file, held open because a rotation gives its name to a new file. Empty for a
   * pipe or device.
   */
  private final Optional<FileChannel> current;

  /** One file of the log. */
  public record Part(long modifiedMillis, Content content) {}

  /** Opens the uncompressed text of a file at its beginning. */
  public interface Content {
    InputStream open() throws IOException;
  }

  /**
   * Takes the snapshot. The caller must keep the files from being renamed or deleted during this
   * call.
   */
  LogSnapshot(List<Path> rotated, Path file) throws IOException {
    for (Path path : rotated) {
      parts.add(new Part(Files.getLastModifiedTime(path).toMillis(), () -> openRotated(path)));
    }
    long modifiedMillis = Files.getLastModifiedTime(file).toMillis();
    current = Files.isRegularFile(file) ? Optional.of(FileChannel.open(file)) : Optional.empty();
    current.ifPresent(channel -> parts.add(new Part(modifiedMillis, () -> rewind(channel))));
  }

  /** Returns the files, oldest first. */
  public List<Part> parts() {
    return List.copyOf(parts);
  }

  private static InputStream rewind(FileChannel channel) throws IOException {
    return new FilterInputStream(Channels.newInputStream(channel.position(0))) {
      @Override
      public void close() {
        // Leave the file channel open. The LogSnapshot owns it, and closes it.
      }
    };
  }

  private static InputStream openRotated(Path path) throws IOException {
    boolean compressed = path.toString().endsWith(RotatingFile.COMPRESSED);
    InputStream in;
    try {
      in = Files.newInputStream(path);
    } catch (NoSuchFileException gone) {
      // The file has disappeared since the snapshot was taken. An uncompressed file was compressed,
      // so open that version. A compressed file was deleted after its retention time, so treat it
      // as empty.
      return compressed
          ? InputStream.nullInputStream()
          : openRotated(path.resolveSibling(path.getFileName() + RotatingFile.COMPRESSED));
    }
    try {
      return compressed ? new GZIPInputStream(in) : in;
    } catch (IOException corrupt) {
      in.close();
      throw corrupt;
    }
  }

  @Override
  public void close() throws IOException {
    if (current.isPresent()) {
      current.get().close();
    }
  }
}
