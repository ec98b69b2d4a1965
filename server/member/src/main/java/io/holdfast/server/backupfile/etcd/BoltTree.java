package io.holdfast.server.backupfile.etcd;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;

/**
 * Builds the tree of one bbolt bucket bottom-up, from elements in key order. A page is written as
 * soon as the next element does not fit, and becomes an element of its parent page. So only one
 * page per level is held in memory. Not thread-safe.
 */
final class BoltTree {
  static final int PAGE_BYTES = 1 << 12;

  private static final int LEAVES = 0;

  private final Pages pages;
  private final List<Page> levels = new ArrayList<>();

  /** The destination of finished pages. */
  interface Pages {
    /** Returns the number that the next page will have. */
    long next();

    /**
     * Writes a page.
     *
     * @param page its length must be a multiple of {@link #PAGE_BYTES}
     */
    void write(byte[] page) throws IOException;
  }

  /**
   * An element of a page.
   *
   * @param flags a record's flags; {@link BoltPage#BUCKET} if the value describes a bucket
   * @param value a record's value; empty in a branch page
   * @param child the child page; 0 for a record
   */
  private record Element(int flags, byte[] key, byte[] value, long child) {
    int bytes() {
      return BoltPage.ELEMENT_BYTES + key.length + value.length;
    }
  }

  BoltTree(Pages pages) {
    this.pages = pages;
  }

  boolean isEmpty() {
    return levels.isEmpty();
  }

  void add(int flags, byte[] key, byte[] value) throws IOException {
    add(LEAVES, new Element(flags, key, value, 0));
  }

  private void add(int level, Element element) throws IOException {
    if (level == levels.size()) {
      levels.add(new Page(level == LEAVES ? BoltPage.LEAF : BoltPage.BRANCH));
    }
    Page page = levels.get(level);
    if (!page.hasPlaceFor(element)) {
      add(level + 1, written(page));
    }
    page.add(element);
  }

  /**
   * Writes the remaining pages. The tree must not be empty.
   *
   * @return the root page
   */
  long finish() throws IOException {
    int level = LEAVES;
    Element top = written(levels.get(level));
    while (++level < levels.size()) {
      add(level, top);
      top = written(levels.get(level));
    }
    return top.child;
  }

  private Element written(Page page) throws IOException {
    long id = pages.next();
    byte[] first = page.elements.get(0).key;
    pages.write(page.take(id));
    return new Element(0, first, new byte[0], id);
  }

  /** A page that is being filled. It overflows only if a single element is larger than a page. */
  private static final class Page {
    private final int kind;
    private final List<Element> elements = new ArrayList<>();
    private int bytes = BoltPage.HEADER_BYTES;

    Page(int kind) {
      this.kind = kind;
    }

    boolean hasPlaceFor(Element element) {
      return elements.isEmpty() || bytes + element.bytes() <= PAGE_BYTES;
    }

    void add(Element element) {
      elements.add(element);
      bytes = Math.addExact(bytes, element.bytes());
    }

    /** Returns the encoded page, and clears it. */
    byte[] take(long id) {
      int more = (bytes - 1) / PAGE_BYTES;
      ByteBuffer page = ByteBuffer.allocate((more + 1) * PAGE_BYTES).order(ByteOrder.LITTLE_ENDIAN);
      BoltPage.putHeader(page, id, kind, elements.size(), more);
      int data = BoltPage.HEADER_BYTES + elements.size() * BoltPage.ELEMENT_BYTES;
      for (Element element : elements) {
        // A data offset is relative to the position of its element.
        int position = data - page.position();
        if (kind == BoltPage.BRANCH) {
          page.putInt(position).putInt(element.key.length).putLong(element.child);
        } else {
          page.putInt(element.flags).putInt(position);
          page.putInt(element.key.length).putInt(element.value.length);
        }
        page.put(data, element.key).put(data + element.key.length, element.value);
        data += element.key.length + element.value.length;
      }
      elements.clear();
      bytes = BoltPage.HEADER_BYTES;
      return page.array();
    }
  }
}
