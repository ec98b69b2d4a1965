package io.holdfast.driver.internal.wire;

import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;

/**
 * Reads the fields of a protobuf message from a stream through a small buffer, the window. An
 * opened top-level field is always buffered whole, however large, so that its content can be copied
 * in one step. Not thread-safe.
 */
final class FieldReader {
  /** The protobuf wire types, which are the lowest three bits of a field's tag. */
  static final int NUMBER = 0;

  static final int WITH_LENGTH = 2;

  private static final int EIGHT_BYTES = 1;
  private static final int FOUR_BYTES = 5;
  private static final int TYPE_BITS = 3;

  private static final int WINDOW_BYTES = 16 * 1024;

  /** The maximum size of a field's tag plus its length or varint value. */
  private static final int HEAD_BYTES = 20;

  private final InputStream stream;
  private byte[] window;
  private int position;

  /**
   * The end of the innermost message being read; at the top level, the end of the buffered data.
   */
  private int limit;

  private int filled;

  /** Whether the stream has ended, so that the window holds all remaining data. */
  private boolean ended;

  /** Creates a reader of a message that is already in memory. */
  FieldReader(byte[] message) {
    stream = InputStream.nullInputStream();
    window = message;
    filled = message.length;
    ended = true;
  }

  FieldReader(InputStream stream) throws IOException {
    int known = stream.available();
    this.stream = stream;
    this.window = new byte[known == 0 ? WINDOW_BYTES : Math.min(known, WINDOW_BYTES)];
  }

  /** Returns whether a field is length-delimited, as messages, strings and bytes are. */
  static boolean hasLength(int field) {
    return type(field) == WITH_LENGTH;
  }

  private static int type(int field) {
    return field & (1 << TYPE_BITS) - 1;
  }

  /**
   * Returns the buffer that {@link #position} indexes. {@link #nextField} and {@link #open} may
   * replace it.
   */
  byte[] window() {
    return window;
  }

  int position() {
    return position;
  }

  /** Returns the tag of the next top-level field, or 0 at the end of the message. */
  int nextField() throws IOException {
    if (filled - position < HEAD_BYTES) {
      fill(HEAD_BYTES);
    }
    limit = filled;
    return next();
  }

  /** Enters a length-delimited top-level field, and buffers all of it. */
  void open() throws IOException {
    long length = number();
    if (length < 0 || length > Integer.MAX_VALUE) {
      throw cut();
    }
    if (length > filled - position) {
      fill((int) length);
    }
    if (length > filled - position) {
      throw cut();
    }
    limit = position + (int) length;
  }

  /**
   * Skips the unread bytes of the length-delimited field that is being read, such as a nested
   * message, and returns their number.
   */
  int rest() {
    int rest = limit - position;
    position = limit;
    return rest;
  }

  /** Returns the tag of the next field in the entered message, or 0 at its end. */
  int next() throws IOException {
    if (position == limit) {
      return 0;
    }
    int field = (int) number();
    if (field >>> TYPE_BITS == 0) {
      throw new IOException("invalid field number");
    }
    return field;
  }

  long number() throws IOException {
    long number = 0;
    for (int shift = 0; shift < Long.SIZE; shift += 7) {
      if (position == limit) {
        throw cut();
      }
      byte part = window[position++];
      number |= (part & 0x7fL) << shift;
      if (part >= 0) {
        return number;
      }
    }
    throw new IOException("malformed varint");
  }

  /** Enters a nested message, and returns the outer limit to pass to {@link #leave}. */
  int enter() throws IOException {
    int outer = limit;
    int length = length();
    limit = position + length;
    return outer;
  }

  void leave(int outer) {
    position = limit;
    limit = outer;
  }

  /** Skips a length-delimited value and returns its length. The value ends at {@link #position}. */
  int bytes() throws IOException {
    int length = length();
    position += length;
    return length;
  }

  private int length() throws IOException {
    long length = number();
    if (length < 0 || length > limit - position) {
      throw cut();
    }
    return (int) length;
  }

  /** Skips an unknown or unused field. */
  void skip(int field) throws IOException {
    switch (type(field)) {
      case NUMBER -> number();
      case EIGHT_BYTES -> skipBytes(Long.BYTES);
      case FOUR_BYTES -> skipBytes(Integer.BYTES);
      case WITH_LENGTH -> bytes();
      default -> throw new IOException("unknown wire type");
    }
  }

  private void skipBytes(int count) throws IOException {
    if (count > limit - position) {
      throw cut();
    }
    position += count;
  }

  /** Reads until the window holds {@code wanted} bytes, or the stream ends. */
  private void fill(int wanted) throws IOException {
    if (ended) {
      return;
    }
    System.arraycopy(window, position, window, 0, filled - position);
    filled -= position;
    position = 0;
    while (filled < wanted) {
      if (filled == window.length) {
        // Grow as data arrives, so that a corrupt length cannot cause a huge allocation.
        window = Arrays.copyOf(window, (int) Math.min(wanted, 2L * window.length));
      }
      int count = stream.read(window, filled, window.length - filled);
      if (count < 0) {
        ended = true;
        return;
      }
      filled += count;
    }
  }

  private static IOException cut() {
    return new IOException("truncated message");
  }
}
