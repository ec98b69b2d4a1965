package io.holdfast.driver.internal.wire;

import static io.holdfast.driver.internal.wire.FieldReader.NUMBER;
import static io.holdfast.driver.internal.wire.FieldReader.WITH_LENGTH;

import io.grpc.MethodDescriptor;
import io.holdfast.api.etcdserverpb.KVGrpc;
import io.holdfast.api.etcdserverpb.RangeRequest;
import io.holdfast.api.etcdserverpb.RangeResponse;
import io.holdfast.api.etcdserverpb.ResponseHeader;
import io.holdfast.driver.Bytes;
import io.holdfast.driver.ErrorState;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.KeyValue;
import io.holdfast.driver.RangeResult;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * An undecoded {@link RangeResponse}. The caller decodes it on its own thread, because the
 * transport thread receives responses under a lock that every new request also needs.
 */
public final class RawRangeResponse implements ClusterIdentified {
  /** The gRPC range method, with a marshaller that leaves responses undecoded. */
  public static final MethodDescriptor<RangeRequest, RawRangeResponse> METHOD =
      KVGrpc.getRangeMethod().toBuilder(
              KVGrpc.getRangeMethod().getRequestMarshaller(), new Undecoded())
          .build();

  private static final int HEADER = RangeResponse.HEADER_FIELD_NUMBER << 3 | WITH_LENGTH;
  private static final int KEYS = RangeResponse.KVS_FIELD_NUMBER << 3 | WITH_LENGTH;
  private static final int MORE = RangeResponse.MORE_FIELD_NUMBER << 3 | NUMBER;
  private static final int COUNT = RangeResponse.COUNT_FIELD_NUMBER << 3 | NUMBER;

  private static final class Undecoded implements MethodDescriptor.Marshaller<RawRangeResponse> {
    @Override
    public InputStream stream(RawRangeResponse answer) {
      throw new UnsupportedOperationException("clients do not serialize responses");
    }

    @Override
    public RawRangeResponse parse(InputStream stream) {
      try {
        return new RawRangeResponse(bytes(stream));
      } catch (IOException broken) {
        throw new UncheckedIOException(broken);
      }
    }

    /**
     * Reads a whole message, with one copy if the stream reports its length, as the transport's
     * does.
     */
    private static byte[] bytes(InputStream stream) throws IOException {
      byte[] known = new byte[stream.available()];
      int length = stream.readNBytes(known, 0, known.length);
      int next = stream.read();
      if (next < 0) {
        return length == known.length ? known : Arrays.copyOf(known, length);
      }
      ByteArrayOutputStream all = new ByteArrayOutputStream();
      all.write(known, 0, length);
      all.write(next);
      stream.transferTo(all);
      return all.toByteArray();
    }
  }

  private final byte[] content;

  RawRangeResponse(byte[] content) {
    this.content = content;
  }

  /** The cluster ID in the header that servers send first; 0 if there is none. */
  @Override
  public long clusterId() {
    FieldReader in = new FieldReader(content);
    try {
      return in.nextField() == HEADER ? header(in).getClusterId() : 0;
    } catch (IOException reportedByPage) {
      return 0;
    }
  }

  private static ResponseHeader header(FieldReader in) throws IOException {
    in.open();
    int length = in.rest();
    return ResponseHeader.parser().parseFrom(in.window(), in.position() - length, length);
  }

  byte[] content() {
    return content;
  }

  /**
   * Decodes the response to a single-key read.
   *
   * @param namespace the prefix of every key, which is removed
   */
  Optional<KeyValue> first(Bytes namespace) {
    List<KeyValue> found = page(namespace).result().keyValues();
    return found.isEmpty() ? Optional.empty() : Optional.of(found.get(0));
  }

  /**
   * Decodes all keys of the response, and the identity of the store that sent them.
   *
   * @param namespace the prefix of every key, which is removed
   */
  Page page(Bytes namespace) {
    try {
      return read(new FieldReader(content), namespace.toByteArray());
    } catch (IOException unreadable) {
      throw new HoldfastException(
          ErrorState.PROTOCOL_VIOLATION,
          "cannot decode a range response: " + unreadable.getMessage());
    }
  }

  private static Page read(FieldReader in, byte[] namespace) throws IOException {
    KeyValueReader keys = new KeyValueReader(in, namespace);
    ResponseHeader header = ResponseHeader.getDefaultInstance();
    List<KeyValue> keyValues = new ArrayList<>();
    boolean more = false;
    long count = 0;
    for (int field = in.nextField(); field != 0; field = in.nextField()) {
      switch (field) {
        case HEADER -> header = header(in);
        case KEYS -> {
          in.open();
          keyValues.add(keys.read());
        }
        case MORE -> more = in.number() != 0;
        case COUNT -> count = in.number();
        default -> in.skip(field);
      }
    }
    return new Page(
        new RangeResult(header.getRevision(), keyValues, more, count), header.getClusterId());
  }
}
