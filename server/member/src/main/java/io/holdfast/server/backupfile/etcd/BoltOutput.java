package io.holdfast.server.backupfile.etcd;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Writes a bbolt file sequentially, bucket by bucket. The two meta pages come first, but their
 * content is known only at the end. So a file is written twice: to a null stream to compute the
 * meta pages, and then to its destination. Not thread-safe.
 */
final class BoltOutput {
  private static final long FREELIST_PAGE = 2;
  private static final int BUCKET_BYTES = 16;

  private final OutputStream out;
  private final SortedMap<String, byte[]> buckets = new TreeMap<>();
  private final BoltTree.Pages pages = new PageOutput();
  private long written;
  private String name;
  private BoltTree bucket;

  /**
   * Starts a file.
   *
   * @param meta the result of {@link #finish} for the same records, or {@link #unknown} in the
   *     first pass
   */
  BoltOutput(OutputStream out, BoltMeta meta) throws IOException {
    this.out = out;
    pages.write(meta.toPage(0));
    pages.write(meta.toPage(1));
    pages.write(withoutElements(BoltTree.PAGE_BYTES, FREELIST_PAGE, BoltPage.FREELIST));
  }

  /** Returns a placeholder meta page for the first pass, whose output is discarded. */
  static BoltMeta unknown() {
    return new BoltMeta(BoltTree.PAGE_BYTES, 0, FREELIST_PAGE, 0, 1);
  }

  /**
   * Begins a bucket, and ends the one before.
   *
   * @throws IllegalStateException if a bucket with this name was already written
   */
  void begin(String next) throws IOException {
    endBucket();
    if (buckets.containsKey(next)) {
      throw new IllegalStateException("the bucket " + next + " comes in two parts");
    }
    name = next;
    bucket = new BoltTree(pages);
  }

  /** Returns whether the bbolt bucket with this name is already written or is being written. */
  boolean has(String asked) {
    return buckets.containsKey(asked) || bucket != null && asked.equals(name);
  }

  /** Adds a record to the current bucket. Keys must be added in ascending order. */
  void put(byte[] key, byte[] value) throws IOException {
    bucket.add(0, key, value);
  }

  /** Ends the file, and returns the content of its meta pages. */
  BoltMeta finish() throws IOException {
    endBucket();
    BoltTree root = new BoltTree(pages);
    for (Map.Entry<String, byte[]> entry : buckets.entrySet()) {
      root.add(BoltPage.BUCKET, entry.getKey().getBytes(StandardCharsets.UTF_8), entry.getValue());
    }
    long rootPage = root.finish();
    return new BoltMeta(BoltTree.PAGE_BYTES, rootPage, FREELIST_PAGE, written, 1);
  }

  /**
   * Ends the current bucket, and records the value that describes it in the tree of buckets. That
   * value is the ID of the bucket's root page, followed by a sequence number that etcd does not
   * use. An empty bucket has no root page; an empty page is appended to the value instead.
   */
  private void endBucket() throws IOException {
    if (bucket == null) {
      return;
    }
    boolean empty = bucket.isEmpty();
    ByteBuffer value =
        ByteBuffer.allocate(BUCKET_BYTES + (empty ? BoltPage.HEADER_BYTES : 0))
            .order(ByteOrder.LITTLE_ENDIAN)
            .putLong(empty ? 0 : bucket.finish())
            .putLong(0);
    if (empty) {
      value.put(withoutElements(BoltPage.HEADER_BYTES, 0, BoltPage.LEAF));
    }
    buckets.put(name, value.array());
    bucket = null;
  }

  private static byte[] withoutElements(int length, long id, int kind) {
    ByteBuffer page = ByteBuffer.allocate(length).order(ByteOrder.LITTLE_ENDIAN);
    BoltPage.putHeader(page, id, kind, 0, 0);
    return page.array();
  }

  private final class PageOutput implements BoltTree.Pages {
    @Override
    public long next() {
      return written;
    }

    @Override
    public void write(byte[] page) throws IOException {
      out.write(page);
      written += page.length / BoltTree.PAGE_BYTES;
    }
  }
}
