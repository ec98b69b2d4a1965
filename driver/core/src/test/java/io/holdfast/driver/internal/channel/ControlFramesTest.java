package io.holdfast.driver.internal.channel;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Frames are counted however they are cut into writes. */
@Tag("unit")
class ControlFramesTest {
  private static final int DATA = 0;
  private static final int RST_STREAM = 3;
  private static final int PING = 6;

  private final ByteArrayOutputStream frames = new ByteArrayOutputStream();
  private final ByteArrayOutputStream written = new ByteArrayOutputStream();
  private final AtomicInteger renewals = new AtomicInteger();
  private final ControlFrames counted = new ControlFrames(written, renewals::incrementAndGet);

  @Test
  void theConnectionIsRenewedOnceBeforeTheTransportGivesUp() throws IOException {
    frames.writeBytes("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
    for (int i = 1; i < ControlFrames.RENEWED_AFTER; i++) {
      frame(i % 3 == 0 ? RST_STREAM : PING, i % 3 == 0 ? 0 : 1, 8);
      // Neither an own ping nor data that looks like a frame counts.
      frame(PING, 0, 8);
      frame(DATA, 1, i % 700);
    }
    write();
    assertEquals(0, renewals.get());
    frame(PING, 1, 8);
    write();
    assertEquals(1, renewals.get());
    for (int i = 0; i < 2 * ControlFrames.RENEWED_AFTER; i++) {
      frame(PING, 1, 8);
    }
    write();
    assertEquals(1, renewals.get());
  }

  private void frame(int type, int flags, int length) {
    frames.writeBytes(new byte[] {0, (byte) (length >> 8), (byte) length});
    frames.writeBytes(new byte[] {(byte) type, (byte) flags, 0, 0, 0, 1});
    byte[] payload = new byte[length];
    Arrays.fill(payload, (byte) PING);
    frames.writeBytes(payload);
  }

  /** In pieces of any length; what arrives is what was written. */
  private void write() throws IOException {
    long seed = System.nanoTime();
    Random random = new Random(seed);
    byte[] all = frames.toByteArray();
    written.reset();
    for (int at = 0; at < all.length; ) {
      int length = Math.min(all.length - at, 1 + random.nextInt(random.nextBoolean() ? 12 : 9_000));
      counted.write(all, at, length);
      at += length;
    }
    assertArrayEquals(all, written.toByteArray(), "seed " + seed);
    frames.reset();
  }
}
