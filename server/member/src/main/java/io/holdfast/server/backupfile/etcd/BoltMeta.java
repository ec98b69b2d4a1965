package io.holdfast.server.backupfile.etcd;

import io.holdfast.server.disk.DiskFile;
import io.holdfast.server.snapshot.SnapshotDamagedException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * One of bbolt's two meta pages; the one with the later transaction is valid.
 *
 * @param rootPage the root of the tree of buckets
 * @param freelistPage the page that lists unused pages, or {@link #NO_FREELIST}
 * @param pages how many pages of the file may be in use
 * @param transaction the transaction ID, which increases
 */
record BoltMeta(int pageBytes, long rootPage, long freelistPage, long pages, long transaction) {
  static final long NO_FREELIST = -1;

  private static final int MAGIC = 0xED0CDAED;
  private static final int VERSION = 2;
  private static final int CHECKED_BYTES = 56;
  private static final int BYTES = CHECKED_BYTES + Long.BYTES;
  private static final int PAGE_BYTES_MIN = 1 << 10;
  private static final int PAGE_BYTES_MAX = 1 << 16;
  private static final long FNV_OFFSET = 0xCBF2_9CE4_8422_2325L;
  private static final long FNV_PRIME = 0x0000_0100_0000_01B3L;

  /**
   * Reads both meta pages and returns the later one.
   *
   * @throws SnapshotDamagedException if either is corrupt, because using the other could silently
   *     lose the last transaction
   * @throws IOException if the file has an unknown version
   */
  static BoltMeta read(DiskFile file) throws IOException {
    BoltMeta first = readAt(file, 0, "page 0");
    BoltMeta second = readAt(file, first.pageBytes, "page 1");
    if (second.pageBytes != first.pageBytes) {
      throw new SnapshotDamagedException("page 1", "its page size differs from that of page 0");
    }
    return second.transaction > first.transaction ? second : first;
  }

  /** Whether a file whose first meta page is corrupt has a valid second one, at any page size. */
  static boolean isSecondThere(DiskFile file) throws IOException {
    ByteBuffer firstId = ByteBuffer.allocate(Long.BYTES);
    if (file.read(firstId, 0) != Long.BYTES || firstId.getLong(0) != 0) {
      return false;
    }
    for (int pageBytes = PAGE_BYTES_MIN; pageBytes <= PAGE_BYTES_MAX; pageBytes *= 2) {
      ByteBuffer buffer = ByteBuffer.allocate(BYTES).order(ByteOrder.LITTLE_ENDIAN);
      if (file.read(buffer, pageBytes + BoltPage.HEADER_BYTES) == BYTES
          && buffer.getInt(0) == MAGIC
          && buffer.getLong(CHECKED_BYTES) == checksum(buffer)) {
        return true;
      }
    }
    return false;
  }

  /**
   * Encodes meta page 0 or 1. bbolt uses the page with the higher transaction ID, so page 0 gets an
   * ID that is lower by one.
   */
  byte[] toPage(int which) {
    ByteBuffer page = ByteBuffer.allocate(pageBytes).order(ByteOrder.LITTLE_ENDIAN);
    BoltPage.putHeader(page, which, BoltPage.META, 0, 0);
    ByteBuffer meta = page.slice().order(ByteOrder.LITTLE_ENDIAN);
    meta.putInt(MAGIC).putInt(VERSION).putInt(pageBytes).putInt(0);
    meta.putLong(rootPage).putLong(0).putLong(freelistPage).putLong(pages);
    meta.putLong(transaction - 1 + which);
    meta.putLong(checksum(meta));
    return page.array();
  }

  private static BoltMeta readAt(DiskFile file, int position, String name) throws IOException {
    ByteBuffer buffer = ByteBuffer.allocate(BYTES).order(ByteOrder.LITTLE_ENDIAN);
    if (file.read(buffer, position + BoltPage.HEADER_BYTES) != BYTES) {
      throw new SnapshotDamagedException(name, "the file ends before it");
    }
    if (buffer.getInt(0) != MAGIC || buffer.getLong(CHECKED_BYTES) != checksum(buffer)) {
      throw new SnapshotDamagedException(name, "it fails its checksum");
    }
    int version = buffer.getInt(4);
    if (version != VERSION) {
      throw new IOException(
          "unsupported bbolt format version " + version + ", expected " + VERSION);
    }
    BoltMeta meta =
        new BoltMeta(
            buffer.getInt(8),
            buffer.getLong(16),
            buffer.getLong(32),
            buffer.getLong(40),
            buffer.getLong(48));
    if (meta.pageBytes < PAGE_BYTES_MIN
        || meta.pageBytes > PAGE_BYTES_MAX
        || Integer.bitCount(meta.pageBytes) != 1
        || meta.pages < 2
        || meta.pages > Integer.MAX_VALUE) {
      throw new SnapshotDamagedException(
          name, "it declares " + meta.pages + " pages of " + meta.pageBytes + " bytes");
    }
    return meta;
  }

  private static long checksum(ByteBuffer buffer) {
    long hash = FNV_OFFSET;
    for (int i = 0; i < CHECKED_BYTES; i++) {
      hash = (hash ^ (buffer.get(i) & 0xFF)) * FNV_PRIME;
    }
    return hash;
  }
}
