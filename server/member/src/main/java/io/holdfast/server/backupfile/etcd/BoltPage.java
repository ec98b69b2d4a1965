package io.holdfast.server.backupfile.etcd;

import io.holdfast.server.disk.DiskFile;
import io.holdfast.server.snapshot.SnapshotDamagedException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * One page of a bbolt file: a header, a table of elements, and then their keys and values without
 * gaps. A page may overflow into the following pages; only the beginning of a long one is held in
 * memory.
 *
 * <p>Pages have no checksums, so corruption is detected from the layout: each element's data must
 * start exactly where that of the previous one ends.
 */
final class BoltPage {
  static final int HEADER_BYTES = 16;
  static final int BRANCH = 0x01;
  static final int LEAF = 0x02;
  static final int META = 0x04;
  static final int FREELIST = 0x10;

  static final int ELEMENT_BYTES = 16;

  /** The flag of an element whose value describes a bucket. */
  static final int BUCKET = 1;

  private static final int HELD_BYTES_MAX = 1 << 20;
  private static final long UNSIGNED = 0xFFFF_FFFFL;
  private static final int SHORT = 0xFFFF;
  private static final int KEY_BYTES_MAX = 1 << 15;

  /** The maximum size of a record, which is the most that a Holdfast snapshot can hold. */
  private static final int VALUE_BYTES_MAX = 256 << 20;

  private final DiskFile file;
  private final long position;
  private final long bytes;
  private final String name;
  private final ByteBuffer held;
  private final int flags;
  private final int count;

  /** The offset at which the data of the next element must begin. */
  private long expected;

  private int index = -1;
  private long keyAt;
  private int keyBytes;
  private long valueBytes;
  private long child;
  private int elementFlags;

  private BoltPage(DiskFile file, long position, long bytes, String name, ByteBuffer held) {
    this.file = file;
    this.position = position;
    this.bytes = bytes;
    this.name = name;
    this.held = held;
    this.flags = held.getShort(8) & SHORT;
    this.count = held.getShort(10) & SHORT;
    this.expected = HEADER_BYTES + (long) count * ELEMENT_BYTES;
  }

  /**
   * Reads a page.
   *
   * @param pages the number of pages in the file
   * @throws SnapshotDamagedException if its header has another ID, or it extends beyond the file
   */
  static BoltPage read(DiskFile file, long id, int pageBytes, long pages) throws IOException {
    String name = "page " + id;
    if (id < 2 || id >= pages) {
      throw new SnapshotDamagedException(name, "the file has pages 2 to " + (pages - 1));
    }
    long position = id * pageBytes;
    ByteBuffer first = buffer(file, position, pageBytes, name);
    long found = first.getLong(0);
    long overflow = first.getInt(12) & UNSIGNED;
    if (found != id) {
      throw new SnapshotDamagedException(name, "its header identifies it as page " + found);
    }
    if (overflow >= pages - id) {
      throw new SnapshotDamagedException(name, "it extends past the end of the file");
    }
    long bytes = (overflow + 1) * pageBytes;
    int table = HEADER_BYTES + (first.getShort(10) & SHORT) * ELEMENT_BYTES;
    long wanted = Math.min(bytes, Math.max(HELD_BYTES_MAX, table));
    ByteBuffer held =
        wanted <= pageBytes ? first : buffer(file, position, Math.toIntExact(wanted), name);
    return new BoltPage(file, position, bytes, name, held);
  }

  /**
   * Writes a page header.
   *
   * @param more the number of overflow pages
   */
  static void putHeader(ByteBuffer page, long id, int kind, int elements, int more) {
    page.putLong(id).putShort((short) kind).putShort((short) elements).putInt(more);
  }

  /**
   * Parses an inline page. bbolt gives a small bucket no page of its own, but embeds the page in
   * the value that describes the bucket.
   *
   * @param from the offset in {@code value} at which the page starts
   * @param name describes the page in error messages
   */
  static BoltPage inside(byte[] value, int from, String name) throws IOException {
    ByteBuffer held =
        ByteBuffer.wrap(value, from, value.length - from).slice().order(ByteOrder.LITTLE_ENDIAN);
    if (held.limit() < HEADER_BYTES) {
      throw new SnapshotDamagedException(name, "it has " + value.length + " bytes");
    }
    return new BoltPage(null, 0, held.limit(), name, held);
  }

  private static ByteBuffer buffer(DiskFile file, long position, int length, String name)
      throws IOException {
    ByteBuffer buffer = ByteBuffer.allocate(length).order(ByteOrder.LITTLE_ENDIAN);
    if (file.read(buffer, position) != length) {
      throw new SnapshotDamagedException(name, "the file ends before it");
    }
    return buffer.clear();
  }

  String name() {
    return name;
  }

  boolean isLeaf() {
    return flags == LEAF;
  }

  boolean isBranch() {
    return flags == BRANCH;
  }

  boolean isFreelist() {
    return flags == FREELIST;
  }

  int count() {
    return count;
  }

  /** Returns the length of the page, including its overflow pages. */
  long bytes() {
    return bytes;
  }

  /**
   * Advances to the next element.
   *
   * @return false if there is none
   */
  boolean next() throws IOException {
    if (index + 1 >= count) {
      return false;
    }
    index++;
    int at = HEADER_BYTES + index * ELEMENT_BYTES;
    if (at + ELEMENT_BYTES > held.limit()) {
      throw new SnapshotDamagedException(name, "it is too short for " + count + " elements");
    }
    long offset;
    long key;
    if (isBranch()) {
      offset = held.getInt(at) & UNSIGNED;
      key = held.getInt(at + 4) & UNSIGNED;
      child = held.getLong(at + 8);
      valueBytes = 0;
    } else {
      elementFlags = held.getInt(at);
      offset = held.getInt(at + 4) & UNSIGNED;
      key = held.getInt(at + 8) & UNSIGNED;
      valueBytes = held.getInt(at + 12) & UNSIGNED;
    }
    keyAt = at + offset;
    if (keyAt != expected
        || key > KEY_BYTES_MAX
        || valueBytes > VALUE_BYTES_MAX
        || keyAt + key + valueBytes > bytes) {
      throw new SnapshotDamagedException(
          name,
          "element "
              + index
              + " is at offset "
              + keyAt
              + " with "
              + key
              + " and "
              + valueBytes
              + " bytes, expected offset "
              + expected
              + " of "
              + bytes);
    }
    keyBytes = (int) key;
    expected = keyAt + key + valueBytes;
    return true;
  }

  byte[] key() throws IOException {
    return copy(keyAt, keyBytes);
  }

  byte[] value() throws IOException {
    return copy(keyAt + keyBytes, (int) valueBytes);
  }

  /** Whether the current element is a bucket. Only for leaf pages. */
  boolean isBucket() throws IOException {
    if ((elementFlags & ~BUCKET) != 0) {
      throw new SnapshotDamagedException(name, "element " + index + " is of an unknown kind");
    }
    return elementFlags == BUCKET;
  }

  /** Returns the child page of the current element. Only for branch pages. */
  long child() {
    return child;
  }

  /** Reads a little-endian 64-bit number at an offset in the page. */
  long longAt(long offset) throws IOException {
    return ByteBuffer.wrap(copy(offset, Long.BYTES)).order(ByteOrder.LITTLE_ENDIAN).getLong();
  }

  private byte[] copy(long offset, int length) throws IOException {
    if (offset + length > bytes) {
      throw new SnapshotDamagedException(name, "it ends before " + (offset + length));
    }
    byte[] copy = new byte[length];
    if (offset + length <= held.limit()) {
      held.get((int) offset, copy);
    } else if (file.read(ByteBuffer.wrap(copy), position + offset) != length) {
      throw new SnapshotDamagedException(name, "the file ends within it");
    }
    return copy;
  }
}
