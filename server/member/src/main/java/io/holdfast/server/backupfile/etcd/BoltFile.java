package io.holdfast.server.backupfile.etcd;

import io.holdfast.server.disk.DiskFile;
import io.holdfast.server.snapshot.SnapshotDamagedException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collections;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Reads a bbolt file: named buckets, each a tree of pages. Pages are read on demand in key order,
 * so memory use is one page per tree level plus one bit per page of the file.
 *
 * <p>A page is rejected if it was already visited, is free, or has keys outside its parent's range.
 * So corruption ends the read, and cannot cause wrong results or a cycle. Not thread-safe.
 */
final class BoltFile {
  private static final int DEPTH_MAX = 64;
  private static final int BUCKET_HEAD_BYTES = 16;
  private static final int LONG_COUNT = 0xFFFF;

  private final DiskFile file;
  private final BoltMeta meta;
  private final BitSet taken = new BitSet();
  private final SortedMap<String, byte[]> buckets = new TreeMap<>();

  /** Receives the records of a bucket. */
  @FunctionalInterface
  interface Visitor {
    void visit(byte[] key, byte[] value) throws IOException;
  }

  private interface ElementVisitor {
    void visit(BoltPage page, byte[] key) throws IOException;
  }

  /**
   * Reads the meta pages, the freelist and the list of buckets.
   *
   * @param fileBytes how many bytes of the file belong to bbolt
   * @throws SnapshotDamagedException if one of them is corrupt
   */
  BoltFile(DiskFile file, long fileBytes) throws IOException {
    this.file = file;
    this.meta = BoltMeta.read(file);
    if (meta.pages() > fileBytes / meta.pageBytes()) {
      throw new SnapshotDamagedException(
          "length",
          "it declares "
              + meta.pages()
              + " pages of "
              + meta.pageBytes()
              + " bytes, but the file has only "
              + fileBytes
              + " bytes: it is truncated");
    }
    if (meta.freelistPage() != BoltMeta.NO_FREELIST) {
      readFreelist();
    }
    walk(
        meta.rootPage(),
        new Bounds(null, null),
        0,
        (page, key) -> {
          if (!page.isBucket()) {
            throw new SnapshotDamagedException(page.name(), "unexpected record outside a bucket");
          }
          buckets.put(new String(key, StandardCharsets.UTF_8), page.value());
        });
  }

  /** Returns the names of all buckets. */
  Set<String> buckets() {
    return Collections.unmodifiableSet(buckets.keySet());
  }

  /** Whether a transaction was written since the file was opened. */
  boolean hasChanged() throws IOException {
    return !BoltMeta.read(file).equals(meta);
  }

  /**
   * Passes a bucket's records to the visitor in key order. Call it only once per bucket. A missing
   * bucket has no records.
   */
  void forEach(String bucket, Visitor visitor) throws IOException {
    byte[] value = buckets.get(bucket);
    if (value == null) {
      return;
    }
    String name = "bucket " + bucket;
    if (value.length < BUCKET_HEAD_BYTES) {
      throw new SnapshotDamagedException(name, "it has " + value.length + " bytes");
    }
    ElementVisitor records =
        (page, key) -> {
          if (page.isBucket()) {
            throw new SnapshotDamagedException(page.name(), "unexpected bucket among records");
          }
          visitor.visit(key, page.value());
        };
    long root = ByteBuffer.wrap(value).order(ByteOrder.LITTLE_ENDIAN).getLong();
    Bounds all = new Bounds(null, null);
    if (root == 0) {
      walkLeaf(BoltPage.inside(value, BUCKET_HEAD_BYTES, name), all, 0, records);
    } else {
      walk(root, all, 0, records);
    }
  }

  /**
   * The range of keys allowed below a branch element: {@code from} inclusive, {@code until}
   * exclusive; null for no bound.
   */
  private record Bounds(byte[] from, byte[] until) {
    boolean hold(byte[] key) {
      return (from == null || Arrays.compareUnsigned(key, from) >= 0)
          && (until == null || Arrays.compareUnsigned(key, until) < 0);
    }
  }

  private void walk(long id, Bounds bounds, int depth, ElementVisitor visitor) throws IOException {
    BoltPage page = take(id);
    if (!page.isBranch()) {
      walkLeaf(page, bounds, depth, visitor);
      return;
    }
    if (depth == DEPTH_MAX || page.count() == 0) {
      throw new SnapshotDamagedException(page.name(), "unexpected page in the tree");
    }
    page.next();
    byte[] key = checked(page, bounds, null);
    long child = page.child();
    while (page.next()) {
      byte[] following = checked(page, bounds, key);
      walk(child, new Bounds(key, following), depth + 1, visitor);
      key = following;
      child = page.child();
    }
    walk(child, new Bounds(key, bounds.until), depth + 1, visitor);
  }

  private static void walkLeaf(BoltPage page, Bounds bounds, int depth, ElementVisitor visitor)
      throws IOException {
    if (!page.isLeaf() || page.count() == 0 && depth > 0) {
      throw new SnapshotDamagedException(page.name(), "expected a page of records");
    }
    byte[] before = null;
    while (page.next()) {
      before = checked(page, bounds, before);
      visitor.visit(page, before);
    }
  }

  private static byte[] checked(BoltPage page, Bounds bounds, byte[] before) throws IOException {
    byte[] key = page.key();
    if (!bounds.hold(key) || before != null && Arrays.compareUnsigned(key, before) <= 0) {
      throw new SnapshotDamagedException(page.name(), "its keys are out of order or out of range");
    }
    return key;
  }

  private BoltPage take(long id) throws IOException {
    BoltPage page = BoltPage.read(file, id, meta.pageBytes(), meta.pages());
    int first = Math.toIntExact(id);
    int end = Math.toIntExact(id + page.bytes() / meta.pageBytes());
    int used = taken.nextSetBit(first);
    if (used >= 0 && used < end) {
      throw new SnapshotDamagedException(
          page.name(), "it is in use, but also free or referenced elsewhere");
    }
    taken.set(first, end);
    return page;
  }

  private void readFreelist() throws IOException {
    BoltPage page = take(meta.freelistPage());
    if (!page.isFreelist()) {
      throw new SnapshotDamagedException(page.name(), "expected a freelist page");
    }
    boolean longCount = page.count() == LONG_COUNT;
    long count = longCount ? page.longAt(BoltPage.HEADER_BYTES) : page.count();
    long at = longCount ? BoltPage.HEADER_BYTES + 8L : BoltPage.HEADER_BYTES;
    if (count < 0 || count > (page.bytes() - at) / Long.BYTES) {
      throw new SnapshotDamagedException(page.name(), "it is too short for " + count + " pages");
    }
    for (long i = 0; i < count; i++) {
      long free = page.longAt(at + i * Long.BYTES);
      if (free < 2 || free >= meta.pages() || taken.get((int) free)) {
        throw new SnapshotDamagedException(
            page.name(), "it wrongly lists page " + free + " as free");
      }
      taken.set((int) free);
    }
  }
}
