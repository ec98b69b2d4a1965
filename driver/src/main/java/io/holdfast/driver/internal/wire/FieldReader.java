package io.holdfast.driver.internal.wire;

import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;

/**
 * Reads the fields of a protobuf message out of a stream, by way of a small window. A field of the
 * message itself lies in the window as a whole, however large it is, so that what is in it can be
 * copied from there at once. Not thread-safe.
 */
final class FieldReader {
  /** How a field is written: the lowest three bits of what stands before it. */
  static final int NUMBER = 0;

  static final int WITH_LENGTH = 2;

  private static final int EIGHT_BYTES = 1;
  private static final int FOUR_BYTES = 5;
  private static final int TYPE_BITS = 3;

  private static final int WINDOW_BYTES = 16 * 1024;

  /** A field's number and type, and then its length or a number, take no more. */
  private static final int HEAD_BYTES = 20;

  private final InputStream stream;
  private byte[] window;
  private int position;

  /** Where the innermost message ends that is being read; outside of all, what is in the window. */
  private int limit;

  private int filled;

  /** Whether the window has all that there is. */
  private boolean ended;

  /** Reads a message that is at hand as a whole. */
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

  /** Whether a field has a length, as messages, texts and bytes have. */
  static boolean hasLength(int field) {
    return type(field) == WITH_LENGTH;
  }

  private static int type(int field) {
    return field & (1 << TYPE_BITS) - 1;
  }

  /**
   * Where {@link #position} points into. Another one after {@link #nextField} and {@link #open}.
   */
  byte[] window() {
    return window;
  }

  int position() {
    return position;
  }

  /** The number and type of the next field of the whole message; 0 at its end. */
  int nextField() throws IOException {
    if (filled - position < HEAD_BYTES) {
      fill(HEAD_BYTES);
    }
    limit = filled;
    return next();
  }

  /** Goes into a field of the whole message. */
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

  /** How much is left of the message that was gone into. Passes it. */
  int rest() {
    int rest = limit - position;
    position = limit;
    return rest;
  }

  /** The number and type of the next field in the message that was gone into; 0 at its end. */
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

  /** Goes into a field of the message that was gone into; {@link #leave} wants back the answer. */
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

  /** Passes bytes, and answers how many: they end at {@link #position}. */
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

  /** Passes a field that means nothing to us. */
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

  /** Puts so much into the window, or all that there is. */
  private void fill(int wanted) throws IOException {
    if (ended) {
      return;
    }
    System.arraycopy(window, position, window, 0, filled - position);
    filled -= position;
    position = 0;
    while (filled < wanted) {
      if (filled == window.length) {
        // With what comes, not at once with what a damaged length promises.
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
