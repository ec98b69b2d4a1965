package io.holdfast.server.rest.http;

import com.fasterxml.jackson.core.JsonGenerator;
import com.google.common.collect.Iterators;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.io.Writer;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.Function;

/**
 * The JSON of a response while it waits for its client. Large keys and values are not copied: they
 * are encoded piece by piece when they are sent, because their text can take six times their size.
 */
public final class JsonText extends Writer {
  private static final int COPIED_BYTES_MAX = 256;
  private static final int PART_CHARS = 8 << 10;
  private static final int PART_BYTES = 64;

  /**
   * The bytes for each character. Quarkus REST also keeps the record that the text was made from
   * until the request ends, and that takes about twice as much as the text.
   */
  private static final int CHAR_BYTES = 3;

  private final List<Iterable<String>> parts = new ArrayList<>();
  private final StringBuilder pending = new StringBuilder();
  private long heldBytes;

  JsonText() {}

  /**
   * Writes a key or value as the generator's next value.
   *
   * @param text converts a small value to the content of a JSON string
   * @param encoding converts a large one to a whole JSON string, in pieces
   */
  static void writeValue(
      JsonGenerator generator,
      ByteString bytes,
      Function<ByteString, String> text,
      Function<ByteString, Iterator<String>> encoding)
      throws IOException {
    if (bytes.size() > COPIED_BYTES_MAX && generator.getOutputTarget() instanceof JsonText json) {
      // The generator has to write the colon or comma before the value.
      generator.writeRawValue("");
      generator.flush();
      json.add(() -> encoding.apply(bytes), bytes.size());
    } else {
      generator.writeString(text.apply(bytes));
    }
  }

  /** Returns the text, in pieces of which none ends inside a character. */
  public Iterator<String> pieces() {
    return Iterators.concat(Iterators.transform(parts.iterator(), Iterable::iterator));
  }

  /** Returns the whole text in UTF-8. Unlike this object, that has a copy of each large value. */
  public ByteString toUtf8() {
    List<ByteString> encoded = new ArrayList<>();
    pieces().forEachRemaining(piece -> encoded.add(ByteString.copyFromUtf8(piece)));
    return ByteString.copyFrom(encoded);
  }

  long heldBytes() {
    return heldBytes;
  }

  private void add(Iterable<String> part, long bytes) {
    parts.add(part);
    heldBytes += PART_BYTES + bytes;
  }

  @Override
  public void write(char[] chars, int offset, int length) {
    pending.append(chars, offset, length);
    if (pending.length() >= PART_CHARS
        && !Character.isHighSurrogate(pending.charAt(pending.length() - 1))) {
      flush();
    }
  }

  @Override
  public void flush() {
    add(List.of(pending.toString()), (long) CHAR_BYTES * pending.length());
    pending.setLength(0);
  }

  @Override
  public void close() {
    flush();
    pending.trimToSize();
  }
}
