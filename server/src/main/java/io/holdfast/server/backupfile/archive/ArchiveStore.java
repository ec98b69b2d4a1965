package io.holdfast.server.backupfile.archive;

import java.io.IOException;
import java.util.List;
import java.util.Optional;

/**
 * Named objects in folders of one level. {@code toString} says where, without secrets. Thread-safe.
 */
public interface ArchiveStore {
  /** Verifies the local files with credentials and CAs; sends nothing. */
  default void checkFiles() throws IOException {}

  /**
   * Stores an object whole and durably or not at all; replaces one of the same name.
   *
   * @throws io.holdfast.server.disk.NoSpaceException if the volume is full, or a quota is used up
   */
  void put(String folder, String name, byte[] content) throws IOException;

  /** Empty when there is no such object. */
  Optional<byte[]> get(String folder, String name) throws IOException;

  /** Sorted; may name things that others have put there. */
  List<String> folders() throws IOException;

  /** The objects of a folder, sorted; none when it does not exist. */
  List<String> list(String folder) throws IOException;

  /** The size of a folder's objects; 0 when it does not exist. */
  long sizeBytes(String folder) throws IOException;

  /** Does nothing when there is no such object. */
  void delete(String folder, String name) throws IOException;

  /** Removes what is left of a folder without objects. */
  void deleteFolder(String folder) throws IOException;
}
