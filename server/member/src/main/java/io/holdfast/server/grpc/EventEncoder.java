package io.holdfast.server.grpc;

import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.MessageLite;
import io.holdfast.api.etcdserverpb.WatchResponse;
import io.holdfast.server.mvcc.Event;
import io.holdfast.server.watch.WatchBatch;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * Encodes events, each at most about once: an event without its previous pair keeps its encoded
 * form, unless it is large, and so does a batch that several watchers get alike.
 */
final class EventEncoder {
  private static final int LENGTH_DELIMITED = 2;
  private static final int TAG = WatchResponse.EVENTS_FIELD_NUMBER << 3 | LENGTH_DELIMITED;

  private static final int KEPT_EVENT_BYTES_MAX = 32 << 10;

  private EventEncoder() {}

  /** All events of the batch, ready to be appended to a response. */
  static byte[] encode(WatchBatch batch, boolean withPrevious) {
    Optional<byte[]> kept = batch.encoded(withPrevious);
    if (kept.isPresent()) {
      return kept.get();
    }
    byte[] encoded = join(encodeEach(batch.events(), withPrevious));
    batch.keepEncoded(withPrevious, encoded);
    return encoded;
  }

  /**
   * The batch in several parts of at most about a size; an event that is larger than that gets a
   * part of its own.
   */
  static List<byte[]> encodeInParts(WatchBatch batch, boolean withPrevious, int partBytesMax) {
    List<byte[]> parts = new ArrayList<>();
    List<byte[]> part = new ArrayList<>();
    int partBytes = 0;
    for (byte[] event : encodeEach(batch.events(), withPrevious)) {
      int bytes = sizeInResponse(event);
      if (!part.isEmpty() && partBytes + bytes > partBytesMax) {
        parts.add(join(part));
        part.clear();
        partBytes = 0;
      }
      part.add(event);
      partBytes += bytes;
    }
    parts.add(join(part));
    return parts;
  }

  private static List<byte[]> encodeEach(List<Event> events, boolean withPrevious) {
    List<byte[]> encoded = new ArrayList<>(events.size());
    for (Event event : events) {
      encoded.add(encode(event, withPrevious));
    }
    return encoded;
  }

  private static byte[] encode(Event event, boolean withPrevious) {
    if (withPrevious && !event.isCreate()) {
      return Responses.event(event, true).toByteArray();
    }
    Optional<byte[]> kept = event.encoded();
    if (kept.isPresent()) {
      return kept.get();
    }
    byte[] encoded = Responses.event(event, false).toByteArray();
    if (encoded.length <= KEPT_EVENT_BYTES_MAX) {
      event.keepEncoded(encoded);
    }
    return encoded;
  }

  static int sizeInResponse(MessageLite event) {
    return CodedOutputStream.computeMessageSize(WatchResponse.EVENTS_FIELD_NUMBER, event);
  }

  /** Encodes events straight into one array, whose size was measured before. */
  static final class Writer {
    private final byte[] bytes;
    private final CodedOutputStream output;

    Writer(int sizeBytes) {
      bytes = new byte[sizeBytes];
      output = CodedOutputStream.newInstance(bytes);
    }

    void write(MessageLite event) {
      try {
        output.writeMessage(WatchResponse.EVENTS_FIELD_NUMBER, event);
      } catch (IOException e) {
        throw new UncheckedIOException("events are larger than they were measured", e);
      }
    }

    /** Shorter than measured where a compaction has removed previous values since. */
    byte[] toByteArray() {
      return output.spaceLeft() == 0 ? bytes : Arrays.copyOf(bytes, output.getTotalBytesWritten());
    }
  }

  private static int sizeInResponse(byte[] event) {
    return CodedOutputStream.computeUInt32SizeNoTag(TAG)
        + CodedOutputStream.computeUInt32SizeNoTag(event.length)
        + event.length;
  }

  private static byte[] join(List<byte[]> events) {
    int size = 0;
    for (byte[] event : events) {
      size += sizeInResponse(event);
    }
    byte[] joined = new byte[size];
    int at = 0;
    for (byte[] event : events) {
      at = putVarint(joined, at, TAG);
      at = putVarint(joined, at, event.length);
      System.arraycopy(event, 0, joined, at, event.length);
      at += event.length;
    }
    return joined;
  }

  /** Returns the position after it. */
  static int putVarint(byte[] target, int at, long value) {
    int position = at;
    long rest = value;
    while ((rest & ~0x7FL) != 0) {
      target[position++] = (byte) (rest & 0x7F | 0x80);
      rest >>>= 7;
    }
    target[position++] = (byte) rest;
    return position;
  }
}
