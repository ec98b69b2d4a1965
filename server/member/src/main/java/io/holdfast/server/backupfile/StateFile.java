package io.holdfast.server.backupfile;

import java.io.IOException;
import java.io.OutputStream;

/**
 * Writes a consistent snapshot of the store as a backup file. Each call reads the snapshot again.
 * Not thread-safe.
 */
public interface StateFile {
  /** Returns how many bytes {@link #writeTo} writes. */
  long sizeBytes() throws IOException;

  /**
   * Writes the whole file.
   *
   * @param out the destination, which is not closed
   */
  void writeTo(OutputStream out) throws IOException;
}
