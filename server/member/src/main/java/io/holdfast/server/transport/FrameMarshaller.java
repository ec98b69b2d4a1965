package io.holdfast.server.transport;

import com.google.common.io.ByteStreams;
import io.grpc.Drainable;
import io.grpc.KnownLength;
import io.grpc.MethodDescriptor;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;

/** Passes byte arrays through gRPC as they are: frames and snapshot parts are encoded by hand. */
final class FrameMarshaller {
  static final MethodDescriptor.Marshaller<byte[]> MARSHALLER =
      new MethodDescriptor.Marshaller<>() {
        @Override
        public InputStream stream(byte[] value) {
          return new Encoded(value);
        }

        @Override
        public byte[] parse(InputStream stream) {
          try {
            // readAllBytes() would allocate a buffer of 16 KiB for every heartbeat.
            return stream instanceof KnownLength
                ? readExactly(stream, stream.available())
                : stream.readAllBytes();
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
        }
      };

  private FrameMarshaller() {}

  private static byte[] readExactly(InputStream stream, int length) throws IOException {
    byte[] bytes = new byte[length];
    ByteStreams.readFully(stream, bytes);
    return bytes;
  }

  /** Lets gRPC take the whole array in one copy. */
  private static final class Encoded extends ByteArrayInputStream
      implements KnownLength, Drainable {
    Encoded(byte[] bytes) {
      super(bytes);
    }

    @Override
    public int drainTo(OutputStream target) throws IOException {
      int length = available();
      target.write(buf, pos, length);
      pos += length;
      return length;
    }
  }
}
