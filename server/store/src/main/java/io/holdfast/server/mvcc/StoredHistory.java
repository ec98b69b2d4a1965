package io.holdfast.server.mvcc;

import io.holdfast.server.backend.RevisionMap;
import io.holdfast.server.backend.StoredRecord;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * Encodes and decodes the stored records of the key history, for building a store without applying
 * commands. Records of versions must be written in ascending order of revision.
 */
public final class StoredHistory {
  private StoredHistory() {}

  /** Receives the record of a put. */
  @FunctionalInterface
  public interface PutConsumer {
    /**
     * Accepts a version of a key.
     *
     * @param sub its position within its revision, from 0
     */
    void accept(KeyValue version, int sub) throws IOException;
  }

  /** Receives the record of a deletion. */
  @FunctionalInterface
  public interface DeletionConsumer {
    void accept(byte[] key, long revision, int sub) throws IOException;
  }

  /** Decodes a history record, and passes it to the consumer of puts or of deletions. */
  public static void read(StoredRecord stored, PutConsumer puts, DeletionConsumer deletions)
      throws IOException {
    ByteBuffer revision = ByteBuffer.wrap(stored.key());
    long main = revision.getLong();
    int sub = revision.getInt();
    RecordCodec record = new RecordCodec().read(main, stored.value());
    if (record.isTombstone()) {
      deletions.accept(record.key(), main, sub);
    } else {
      puts.accept(record.toKeyValue(main), sub);
    }
  }

  /**
   * Returns the record of a put.
   *
   * @param sub its position within its revision, from 0
   */
  public static StoredRecord put(KeyValue version, int sub) {
    return record(
        version.modRevision(),
        sub,
        RecordCodec.encodePut(
            version.key(),
            version.modRevision(),
            version.createRevision(),
            version.version(),
            version.leaseId(),
            version.value()));
  }

  /** Returns the record of a deletion. */
  public static StoredRecord deletion(byte[] key, long revision, int sub) {
    return record(revision, sub, RecordCodec.encodeTombstone(key));
  }

  /**
   * Returns the record that marks the history before a revision as compacted. The store then
   * removes any older versions that remain.
   */
  public static StoredRecord compacted(long revision) {
    return new StoredRecord(
        MvccStore.BUCKET,
        MvccStore.COMPACT_REVISION.clone(),
        ByteBuffer.allocate(Long.BYTES).putLong(revision).array());
  }

  private static StoredRecord record(long revision, int sub, byte[] record) {
    byte[] key =
        ByteBuffer.allocate(Long.BYTES + Integer.BYTES).putLong(revision).putInt(sub).array();
    return new StoredRecord(RevisionMap.NAME, key, record);
  }
}
