package io.holdfast.server.grpc;

import static com.google.protobuf.CodedOutputStream.computeUInt64SizeNoTag;

import io.grpc.Drainable;
import io.grpc.KnownLength;
import io.grpc.MethodDescriptor.Marshaller;
import io.holdfast.api.etcdserverpb.KVGrpc;
import io.holdfast.api.etcdserverpb.RangeResponse;
import io.holdfast.api.etcdserverpb.ResponseHeader;
import io.holdfast.server.grpc.memory.MemoryGate;
import io.holdfast.server.mvcc.KeyValue;
import io.holdfast.server.mvcc.RangeResult;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;

/**
 * A range response that is encoded directly into the network buffers. It gives the same bytes as
 * serializing the result of {@link Responses#range}, but avoids creating four objects for each key.
 */
final class RangeFrame implements MemoryGate.Sized {
  private static final int BUFFER_BYTES = 16 << 10;

  /** The maximum size of a tag and a varint. */
  private static final int FIELD_BYTES_MAX = 11;

  private static final int LENGTH_DELIMITED = 2;

  private final ResponseHeader header;
  private final RangeResult result;
  private final boolean inProcess;
  private final int sizeBytes;

  /**
   * Creates a range response, and computes its encoded size.
   *
   * @param inProcess whether the caller is in this JVM, and gets a protobuf message that shares the
   *     store's arrays instead of bytes
   */
  RangeFrame(ResponseHeader header, RangeResult result, boolean inProcess) {
    this.header = header;
    this.result = result;
    this.inProcess = inProcess;
    int size = sizeOfMessage(header.getSerializedSize());
    for (KeyValue pair : result.keyValues()) {
      size += sizeOfMessage(sizeOf(pair));
    }
    this.sizeBytes = size + sizeOf(result.more() ? 1 : 0) + sizeOf(result.count());
  }

  @Override
  public int sizeBytes() {
    return sizeBytes;
  }

  private static int sizeOf(KeyValue pair) {
    return (sizeOf(pair.key().length) + pair.key().length)
        + sizeOf(pair.createRevision())
        + sizeOf(pair.modRevision())
        + sizeOf(pair.version())
        + (sizeOf(pair.value().length) + pair.value().length)
        + sizeOf(pair.leaseId());
  }

  /**
   * Returns the bytes that a protobuf field's one-byte tag and a varint take. The varint is the
   * field's value, or the length of its content. Returns 0 for 0, because protobuf omits a field
   * that is zero or empty.
   */
  private static int sizeOf(long number) {
    return number == 0 ? 0 : 1 + computeUInt64SizeNoTag(number);
  }

  private static int sizeOfMessage(int bytes) {
    return 1 + computeUInt64SizeNoTag(bytes) + bytes;
  }

  private InputStream asMessage() {
    return KVGrpc.getRangeMethod().streamResponse(Responses.range(header, result));
  }

  private void writeTo(OutputStream target) throws IOException {
    Encoder out = new Encoder(target, Math.min(sizeBytes + FIELD_BYTES_MAX, BUFFER_BYTES));
    out.length(RangeResponse.HEADER_FIELD_NUMBER, header.getSerializedSize());
    out.raw(header.toByteArray());
    for (KeyValue pair : result.keyValues()) {
      out.length(RangeResponse.KVS_FIELD_NUMBER, sizeOf(pair));
      out.bytes(io.holdfast.api.mvccpb.KeyValue.KEY_FIELD_NUMBER, pair.key());
      out.number(
          io.holdfast.api.mvccpb.KeyValue.CREATE_REVISION_FIELD_NUMBER, pair.createRevision());
      out.number(io.holdfast.api.mvccpb.KeyValue.MOD_REVISION_FIELD_NUMBER, pair.modRevision());
      out.number(io.holdfast.api.mvccpb.KeyValue.VERSION_FIELD_NUMBER, pair.version());
      out.bytes(io.holdfast.api.mvccpb.KeyValue.VALUE_FIELD_NUMBER, pair.value());
      out.number(io.holdfast.api.mvccpb.KeyValue.LEASE_FIELD_NUMBER, pair.leaseId());
    }
    out.number(RangeResponse.MORE_FIELD_NUMBER, result.more() ? 1 : 0);
    out.number(RangeResponse.COUNT_FIELD_NUMBER, result.count());
    out.flush();
  }

  /** Writes protobuf fields whose numbers are below 16, so that each tag is one byte. */
  private static final class Encoder {
    private final OutputStream target;
    private final byte[] buffer;
    private int used;

    Encoder(OutputStream target, int bufferBytes) {
      this.target = target;
      this.buffer = new byte[bufferBytes];
    }

    void number(int field, long value) throws IOException {
      if (value != 0) {
        tagged(field << 3, value);
      }
    }

    void bytes(int field, byte[] value) throws IOException {
      if (value.length > 0) {
        length(field, value.length);
        raw(value);
      }
    }

    void length(int field, int bytes) throws IOException {
      tagged(field << 3 | LENGTH_DELIMITED, bytes);
    }

    private void tagged(int tag, long value) throws IOException {
      if (buffer.length - used < FIELD_BYTES_MAX) {
        flush();
      }
      buffer[used] = (byte) tag;
      used = EventEncoder.putVarint(buffer, used + 1, value);
    }

    void raw(byte[] value) throws IOException {
      if (value.length <= buffer.length - used) {
        System.arraycopy(value, 0, buffer, used, value.length);
        used += value.length;
      } else {
        flush();
        target.write(value);
      }
    }

    void flush() throws IOException {
      target.write(buffer, 0, used);
      used = 0;
    }
  }

  /**
   * The gRPC marshaller for range responses. It only serializes, because a server never parses a
   * response.
   */
  static final class FrameMarshaller implements Marshaller<RangeFrame> {
    @Override
    public InputStream stream(RangeFrame frame) {
      return frame.inProcess ? frame.asMessage() : new FrameStream(frame);
    }

    @Override
    public RangeFrame parse(InputStream stream) {
      throw new UnsupportedOperationException("a server does not parse responses");
    }
  }

  /**
   * The stream of a response. The network transport drains it directly; any other reader gets the
   * encoded message.
   */
  private static final class FrameStream extends InputStream implements Drainable, KnownLength {
    private final RangeFrame frame;

    /** The unread bytes. Null until something is read or drained. */
    private InputStream rest;

    FrameStream(RangeFrame frame) {
      this.frame = frame;
    }

    @Override
    public int drainTo(OutputStream target) throws IOException {
      if (rest != null) {
        return (int) rest.transferTo(target);
      }
      rest = InputStream.nullInputStream();
      frame.writeTo(target);
      return frame.sizeBytes;
    }

    @Override
    public int available() throws IOException {
      return rest == null ? frame.sizeBytes : rest.available();
    }

    @Override
    public int read() throws IOException {
      return rest().read();
    }

    @Override
    public int read(byte[] target, int offset, int length) throws IOException {
      return rest().read(target, offset, length);
    }

    private InputStream rest() {
      if (rest == null) {
        rest = frame.asMessage();
      }
      return rest;
    }
  }
}
