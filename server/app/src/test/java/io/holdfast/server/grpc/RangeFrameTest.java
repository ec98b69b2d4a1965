package io.holdfast.server.grpc;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.grpc.Drainable;
import io.holdfast.api.etcdserverpb.ResponseHeader;
import io.holdfast.server.mvcc.KeyValue;
import io.holdfast.server.mvcc.RangeResult;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A frame has the bytes that protobuf writes for the same response. */
@Tag("unit")
class RangeFrameTest {
  private final Random random = new Random(1);

  @Test
  void drainingAndReadingGiveTheBytesOfTheMessage() throws IOException {
    for (int round = 0; round < 300; round++) {
      List<KeyValue> pairs =
          Stream.generate(
                  () -> new KeyValue(bytes(), number(), number(), number(), bytes(), number()))
              .limit(random.nextInt(1 << random.nextInt(7)))
              .toList();
      RangeResult result = new RangeResult(pairs, random.nextBoolean(), number(), 1);
      ResponseHeader header = ResponseHeader.newBuilder().setRevision(number()).build();
      byte[] expected = Responses.range(header, result).toByteArray();
      RangeFrame frame = new RangeFrame(header, result, false);

      InputStream stream = new RangeFrame.FrameMarshaller().stream(frame);
      assertEquals(expected.length, stream.available());
      ByteArrayOutputStream written = new ByteArrayOutputStream();
      int read = round % 4 == 0 ? 1 : 0;
      written.write(stream.readNBytes(read));
      assertEquals(expected.length - read, ((Drainable) stream).drainTo(written));
      assertArrayEquals(expected, written.toByteArray());
      assertEquals(-1, stream.read());
    }
  }

  /** Of every length as a varint, and often zero. */
  private long number() {
    return random.nextInt(4) == 0 ? 0 : random.nextLong() >>> random.nextInt(Long.SIZE);
  }

  /** From empty to larger than the buffer. */
  private byte[] bytes() {
    byte[] bytes = new byte[random.nextInt(1 << random.nextInt(16))];
    random.nextBytes(bytes);
    return bytes;
  }
}
