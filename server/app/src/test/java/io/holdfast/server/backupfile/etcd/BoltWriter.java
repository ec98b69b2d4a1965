package io.holdfast.server.backupfile.etcd;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/** Writes small bbolt files: trees with few records on a page, so that there are many pages. */
public final class BoltWriter {
  /** Where a page says how many elements it has, and over how many more it goes on. */
  public static final int COUNT_AT = 10;

  public static final int OVERFLOW_AT = 12;

  private static final int HEADER_BYTES = 16;
  private static final int ELEMENT_BYTES = 16;
  private static final int META_BYTES = 64;
  private static final int BRANCH = 1;
  private static final int LEAF = 2;
  private static final int META = 4;
  private static final int FREELIST = 16;
  private static final int ELEMENTS_PER_PAGE = 4;
  private static final int FREE_PAGE = 3;

  private final int pageBytes;
  private final SortedMap<String, SortedMap<byte[], byte[]>> buckets = new TreeMap<>();
  private final ByteArrayOutputStream pages = new ByteArrayOutputStream();
  private int version = 2;

  private record Element(int flags, byte[] key, byte[] value, long page) {}

  public BoltWriter(int pageBytes) {
    this.pageBytes = pageBytes;
  }

  public BoltWriter version(int written) {
    version = written;
    return this;
  }

  /** Adds a record; the bucket is made when it is missing. */
  public BoltWriter put(String bucket, byte[] key, byte[] value) {
    buckets.computeIfAbsent(bucket, name -> new TreeMap<>(Arrays::compareUnsigned)).put(key, value);
    return this;
  }

  /** The file as it lies in a data directory. */
  public byte[] file() {
    pages.reset();
    pages.writeBytes(new byte[2 * pageBytes]);
    pages.writeBytes(freelist());
    pages.writeBytes(new byte[pageBytes]);
    List<Element> roots = new ArrayList<>();
    buckets.forEach((name, records) -> roots.add(bucket(name, records)));
    long root = tree(roots, LEAF);
    byte[] file = pages.toByteArray();
    for (int i = 0; i < 2; i++) {
      meta(file, i, root);
    }
    return file;
  }

  /** The file as a snapshot of it arrives: with its SHA-256 behind it. */
  public byte[] snapshot() {
    return withHash(file());
  }

  public static byte[] withHash(byte[] file) {
    try {
      byte[] hash = MessageDigest.getInstance("SHA-256").digest(file);
      byte[] snapshot = Arrays.copyOf(file, file.length + hash.length);
      System.arraycopy(hash, 0, snapshot, file.length, hash.length);
      return snapshot;
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException(e);
    }
  }

  /** Small buckets lie within their element, as bbolt writes them. */
  private Element bucket(String name, SortedMap<byte[], byte[]> records) {
    List<Element> elements = new ArrayList<>();
    for (Map.Entry<byte[], byte[]> record : records.entrySet()) {
      elements.add(new Element(0, record.getKey(), record.getValue(), 0));
    }
    byte[] inside = page(0, LEAF, elements, 1);
    boolean small = inside.length <= pageBytes / 4;
    ByteBuffer value =
        ByteBuffer.allocate(16 + (small ? inside.length : 0)).order(ByteOrder.LITTLE_ENDIAN);
    value.putLong(small ? 0 : tree(elements, LEAF)).putLong(0);
    if (small) {
      value.put(inside);
    }
    return new Element(1, name.getBytes(StandardCharsets.UTF_8), value.array(), 0);
  }

  /** Writes pages of these, and pages above them until there is one. */
  private long tree(List<Element> elements, int kind) {
    List<Element> above = new ArrayList<>();
    for (int i = 0; i == 0 || i < elements.size(); i += ELEMENTS_PER_PAGE) {
      List<Element> some = elements.subList(i, Math.min(elements.size(), i + ELEMENTS_PER_PAGE));
      long id = pages.size() / pageBytes;
      pages.writeBytes(page(id, kind, some, pageBytes));
      above.add(new Element(0, some.isEmpty() ? new byte[0] : some.get(0).key, new byte[0], id));
    }
    return above.size() == 1 ? above.get(0).page : tree(above, BRANCH);
  }

  private static byte[] page(long id, int kind, List<Element> elements, int unit) {
    int length = HEADER_BYTES + elements.size() * ELEMENT_BYTES;
    for (Element element : elements) {
      length += element.key.length + element.value.length;
    }
    int units = (length + unit - 1) / unit;
    ByteBuffer page = ByteBuffer.allocate(units * unit).order(ByteOrder.LITTLE_ENDIAN);
    page.putLong(id).putShort((short) kind).putShort((short) elements.size());
    page.putInt(unit == 1 ? 0 : units - 1);
    int data = HEADER_BYTES + elements.size() * ELEMENT_BYTES;
    for (Element element : elements) {
      int offset = data - page.position();
      if (kind == BRANCH) {
        page.putInt(offset).putInt(element.key.length).putLong(element.page);
      } else {
        page.putInt(element.flags).putInt(offset);
        page.putInt(element.key.length).putInt(element.value.length);
      }
      page.put(data, element.key);
      page.put(data + element.key.length, element.value);
      data += element.key.length + element.value.length;
    }
    return page.array();
  }

  private byte[] freelist() {
    ByteBuffer page = ByteBuffer.allocate(pageBytes).order(ByteOrder.LITTLE_ENDIAN);
    page.putLong(2).putShort((short) FREELIST).putShort((short) 1).putInt(0).putLong(FREE_PAGE);
    return page.array();
  }

  private void meta(byte[] bytes, int which, long root) {
    ByteBuffer file = ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
    file.position(which * pageBytes);
    file.putLong(which).putShort((short) META).putShort((short) 0).putInt(0);
    int start = file.position();
    file.putInt(0xED0CDAED).putInt(version).putInt(pageBytes).putInt(0);
    file.putLong(root).putLong(0).putLong(2).putLong(pages.size() / pageBytes).putLong(7 + which);
    seal(bytes, start);
  }

  /** Gives a meta page the checksum that it must have. */
  public static void seal(byte[] file, int start) {
    long hash = 0xCBF2_9CE4_8422_2325L;
    for (int i = start; i < start + META_BYTES - Long.BYTES; i++) {
      hash = (hash ^ (file[i] & 0xFF)) * 0x0000_0100_0000_01B3L;
    }
    ByteBuffer.wrap(file)
        .order(ByteOrder.LITTLE_ENDIAN)
        .putLong(start + META_BYTES - Long.BYTES, hash);
  }
}
