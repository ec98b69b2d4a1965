package io.holdfast.server.transport;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import io.grpc.internal.ReadableBuffers;
import java.io.InputStream;
import java.lang.management.ManagementFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Frames as gRPC's transport hands them over. */
@Tag("unit")
class FrameMarshallerTest {
  private static final int FRAMES = 1000;

  @Test
  void aSmallFrameAllocatesLittle() {
    byte[] frame = {1, 2, 3};
    assertArrayEquals(frame, parse(frame));
    ThreadMXBean threads = ManagementFactory.getPlatformMXBean(ThreadMXBean.class);
    long before = threads.getCurrentThreadAllocatedBytes();
    for (int i = 0; i < FRAMES; i++) {
      parse(frame);
    }
    long bytesEach = (threads.getCurrentThreadAllocatedBytes() - before) / FRAMES;
    assertTrue(bytesEach < 1024, bytesEach + " bytes for each frame");
  }

  @Test
  void anEmptyFrameStaysEmpty() {
    assertArrayEquals(PeerMethods.EMPTY, parse(PeerMethods.EMPTY));
  }

  private static byte[] parse(byte[] frame) {
    InputStream stream = ReadableBuffers.openStream(ReadableBuffers.wrap(frame), true);
    return FrameMarshaller.MARSHALLER.parse(stream);
  }
}
