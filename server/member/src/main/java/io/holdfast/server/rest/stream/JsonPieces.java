package io.holdfast.server.rest.stream;

import com.fasterxml.jackson.core.io.JsonStringEncoder;
import com.google.common.collect.Iterators;
import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import io.holdfast.api.etcdserverpb.SnapshotResponse;
import java.util.Base64;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.IntStream;

/**
 * JSON text in short pieces, each made when it is asked for. A whole response would take up to six
 * times its data, and twice that while it is built.
 */
public final class JsonPieces {
  /** A multiple of three, so that pieces of base64 have no padding between them. */
  private static final int PIECE_BYTES = 24 << 10;

  private static final JsonFormat.Printer PRINTER =
      JsonFormat.printer().preservingProtoFieldNames().omittingInsignificantWhitespace();

  /** Valid UTF-8 that is written as a string, without a copy of all of it. */
  public record Utf8Value(ByteString bytes) {}

  private JsonPieces() {}

  /** A message as etcd's gateway writes it. */
  public static Iterator<String> ofMessage(Message message) {
    if (message instanceof SnapshotResponse) {
      // etcd sends no header here, so scripts expect the data at the start of the line.
      return ofFields(
          message,
          message.getAllFields().keySet().stream()
              .sorted(Comparator.comparing(JsonPieces::isSnapshotHeader))
              .toList());
    }
    if (message.getSerializedSize() <= PIECE_BYTES) {
      return one(print(message));
    }
    return ofFields(message, message.getAllFields().keySet());
  }

  private static boolean isSnapshotHeader(FieldDescriptor field) {
    return field.getNumber() == SnapshotResponse.HEADER_FIELD_NUMBER;
  }

  private static Iterator<String> ofFields(Message message, Iterable<FieldDescriptor> fields) {
    return joined("{", fields, field -> field(message, field, message.getField(field)), "}");
  }

  private static Iterator<String> field(Message owner, FieldDescriptor field, Object value) {
    boolean mayBeLarge =
        field.getType() == FieldDescriptor.Type.BYTES
            || field.getType() == FieldDescriptor.Type.MESSAGE;
    if (!mayBeLarge || field.isMapField()) {
      String object = print(owner.newBuilderForType().setField(field, value).buildPartial());
      return one(object.substring(1, object.length() - 1));
    }
    return between(
        "\"" + field.getName() + "\":",
        value instanceof List<?> elements
            ? joined("[", elements, JsonPieces::element, "]")
            : element(value),
        "");
  }

  private static Iterator<String> element(Object value) {
    if (value instanceof ByteString bytes) {
      Iterator<String> base64 =
          slices(
              bytes.size(),
              (from, to) ->
                  Base64.getEncoder().encodeToString(bytes.substring(from, to).toByteArray()));
      return between("\"", base64, "\"");
    }
    return ofMessage((Message) value);
  }

  private static String print(Message message) {
    try {
      return PRINTER.print(message);
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalStateException("a message without Any fields cannot be printed", e);
    }
  }

  /** Bytes as a string in base64. */
  public static Iterator<String> ofBytes(ByteString bytes) {
    return element(bytes);
  }

  /** Valid UTF-8 as a string. */
  public static Iterator<String> ofUtf8(ByteString utf8) {
    return between(
        "\"",
        slices(
            utf8.size(),
            (from, to) ->
                escaped(utf8.substring(boundary(utf8, from), boundary(utf8, to)).toStringUtf8())),
        "\"");
  }

  private static String escaped(String text) {
    return new String(JsonStringEncoder.getInstance().quoteAsString(text));
  }

  /** Any text as it is; no piece ends inside a character. */
  public static Iterator<String> ofText(String text) {
    return slices(
        text.length(), (from, to) -> text.substring(boundary(text, from), boundary(text, to)));
  }

  private static int boundary(String text, int index) {
    boolean inside =
        index > 0 && index < text.length() && Character.isLowSurrogate(text.charAt(index));
    return inside ? index - 1 : index;
  }

  /** Bytes of the form 10xxxxxx continue a character. */
  private static int boundary(ByteString utf8, int index) {
    int start = index;
    while (start < utf8.size() && (utf8.byteAt(start) & 0xc0) == 0x80) {
      start--;
    }
    return start;
  }

  /** The pieces with a text before and after them. */
  public static Iterator<String> between(String before, Iterator<String> pieces, String after) {
    return Iterators.concat(one(before), pieces, one(after));
  }

  private static Iterator<String> slices(int length, BiFunction<Integer, Integer, String> slice) {
    return IntStream.range(0, (length + PIECE_BYTES - 1) / PIECE_BYTES)
        .mapToObj(
            number ->
                slice.apply(number * PIECE_BYTES, Math.min(length, (number + 1) * PIECE_BYTES)))
        .iterator();
  }

  private static <T> Iterator<String> joined(
      String open,
      Iterable<? extends T> items,
      Function<T, Iterator<String>> pieces,
      String close) {
    boolean[] first = {true};
    Iterator<Iterator<String>> each =
        Iterators.transform(
            items.iterator(),
            item -> {
              String comma = first[0] ? "" : ",";
              first[0] = false;
              return Iterators.concat(one(comma), pieces.apply(item));
            });
    return between(open, Iterators.concat(each), close);
  }

  private static Iterator<String> one(String piece) {
    return Iterators.singletonIterator(piece);
  }
}
