package io.holdfast.driver.internal;

import io.holdfast.api.internal.PlatformFiles;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/** Writes a file atomically: it is created or replaced only once all of its content is on disk. */
final class SnapshotFile {
  interface Content {
    long writeTo(OutputStream target) throws IOException;
  }

  private SnapshotFile() {}

  static long write(Path file, Content content) throws IOException {
    Path target = file.toAbsolutePath();
    Path folder = target.getParent();
    if (folder == null || Files.isDirectory(target)) {
      throw new IOException(file + " is a directory; expected a file");
    }
    Path part = PlatformFiles.createPrivateTempFile(folder, target.getFileName() + ".", ".part");
    try {
      long size;
      try (FileChannel channel = FileChannel.open(part, StandardOpenOption.WRITE)) {
        size = content.writeTo(Channels.newOutputStream(channel));
        channel.force(true);
      }
      PlatformFiles.move(part, target);
      PlatformFiles.syncDirectory(folder);
      return size;
    } finally {
      Files.deleteIfExists(part);
    }
  }
}
