package io.holdfast.server.backupfile.archive;

import java.io.IOException;
import java.util.List;
import java.util.Optional;

/**
 * Stores named objects in one level of folders. {@code toString} returns the location, without
 * secrets. Thread-safe.
 */
public interface ArchiveStore {
  /** Verifies the local files with credentials and CAs; sends nothing. */
  default void checkFiles() throws IOException {}

  /**
   * Stores an object atomically and durably; replaces one of the same name.
   *
   * @throws io.holdfast.server.disk.NoSpaceException if the volume is full, or a quota is used up
   */
  void put(String folder, String name, byte[] content) throws IOException;

  /** Returns an object's content, or empty if it does not exist. */
  Optional<byte[]> get(String folder, String name) throws IOException;

  /** Returns the sorted folder names, which may include those that other programs created. */
  List<String> folders() throws IOException;

  /** Returns the sorted names of a folder's objects, or an empty list if it does not exist. */
  List<String> list(String folder) throws IOException;

  /** Returns the size of a folder's objects; 0 when it does not exist. */
  long sizeBytes(String folder) throws IOException;

  /** Deletes an object, if it exists. */
  void delete(String folder, String name) throws IOException;

  /** Removes a folder after its objects have been deleted. */
  void deleteFolder(String folder) throws IOException;
}
