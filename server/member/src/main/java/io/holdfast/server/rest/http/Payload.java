package io.holdfast.server.rest.http;

import com.google.protobuf.ByteString;
import io.holdfast.server.memory.MemoryBudget;
import io.holdfast.server.rest.stream.JsonPieces;
import io.holdfast.server.rest.stream.PacedWriter;
import io.vertx.core.buffer.Buffer;
import java.util.Iterator;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * A response body that is encoded piece by piece, no faster than the client reads.
 *
 * @param type the content type, which is sent unchanged
 * @param length in bytes; empty for a stream
 * @param heldBytes the memory that it takes until its last byte is sent
 * @param writer starts writing, and ends the response when it is done
 */
public record Payload(String type, OptionalLong length, long heldBytes, Consumer<Exchange> writer) {
  /** Returns a payload with a record as JSON. */
  public static Payload json(Object body) {
    JsonText text = JsonBodies.text(body);
    return of(ContentTypes.JSON, text.heldBytes(), () -> PacedWriter.chunks(text.pieces()));
  }

  public static Payload text(String type, String text) {
    return of(
        type,
        (long) Character.BYTES * text.length(),
        () -> PacedWriter.chunks(JsonPieces.ofText(text)));
  }

  public static Payload bytes(String type, ByteString bytes) {
    return new Payload(
        type,
        OptionalLong.of(bytes.size()),
        bytes.size(),
        bytes.size() <= MemoryBudget.SMALL_BYTES
            ? exchange -> exchange.response().end(Buffer.buffer(bytes.toByteArray()))
            : exchange -> exchange.write(PacedWriter.chunks(bytes), true));
  }

  /**
   * Returns a payload of known length. A body of several chunks is encoded twice, first to compute
   * that length.
   */
  private static Payload of(String type, long heldBytes, Supplier<Iterator<Buffer>> body) {
    Iterator<Buffer> chunks = body.get();
    Buffer first = chunks.next();
    long length = first.length();
    while (chunks.hasNext()) {
      length += chunks.next().length();
    }
    return new Payload(
        type,
        OptionalLong.of(length),
        heldBytes,
        length == first.length()
            ? exchange -> exchange.response().end(first)
            : exchange -> exchange.write(body.get(), true));
  }

  void write(Exchange exchange) {
    if (!exchange.isEnded()) {
      writer.accept(exchange);
    }
  }
}
