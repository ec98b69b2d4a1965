package io.holdfast.server.backend;

import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.BiPredicate;

/**
 * A small ordered map of bytes to bytes inside the store file, for state beside the key space
 * (leases, members, markers). Writes by the one writing thread only, reads on any thread; durable
 * with the backend's next commit and sync.
 */
public interface Bucket {

  /**
   * @throws CorruptRecordException when the record fails its checksum
   */
  Optional<byte[]> get(byte[] key);

  void put(byte[] key, byte[] value);

  /** Removing what is not there is no error. */
  void remove(byte[] key);

  void clear();

  long size();

  /** Every record in unsigned key order, as of the call. */
  void forEach(BiConsumer<byte[], byte[]> consumer);

  /** The same for the records whose keys have a prefix, until the visitor returns false. */
  void scanPrefix(byte[] prefix, BiPredicate<byte[], byte[]> visitor);

  /** The same in descending order, from one key down to another; both are included. */
  void scanBackward(byte[] highest, byte[] lowest, BiPredicate<byte[], byte[]> visitor);
}
