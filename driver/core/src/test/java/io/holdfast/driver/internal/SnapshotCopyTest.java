package io.holdfast.driver.internal;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.driver.ErrorState;
import io.holdfast.driver.HoldfastException;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.security.MessageDigest;
import java.util.Arrays;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Snapshots that arrive whole, and others. */
@Tag("unit")
class SnapshotCopyTest {
  private static final int BODY_BYTES = 1000;

  /** Members may cut anywhere, in the checksum too. */
  @ParameterizedTest
  @ValueSource(ints = {1, 7, 31, 32, 33, 999, 1000, 1001, 1032})
  void acceptsAWholeSnapshotHoweverItIsCut(int partBytes) throws Exception {
    byte[] whole = snapshot();
    ByteArrayOutputStream target = new ByteArrayOutputStream();
    assertEquals(whole.length, copy(whole, partBytes, target));
    assertArrayEquals(whole, target.toByteArray());
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 500, 999, 1000, 1031})
  void refusesAChangedByte(int index) throws Exception {
    byte[] damaged = snapshot();
    damaged[index] ^= 1;
    refused(damaged);
  }

  @Test
  void refusesWhatBreaksOff() throws Exception {
    byte[] whole = snapshot();
    refused(Arrays.copyOf(whole, whole.length - 1));
    refused(Arrays.copyOf(whole, BODY_BYTES));
    refused(new byte[0]);
    // The checksum of nothing is no snapshot either.
    refused(MessageDigest.getInstance("SHA-256").digest());
  }

  private static void refused(byte[] sent) {
    HoldfastException refused =
        assertThrows(HoldfastException.class, () -> copy(sent, 100, new ByteArrayOutputStream()));
    assertEquals(ErrorState.DATA_CORRUPTED, refused.errorState());
    assertTrue(refused.getMessage().contains("member:1"), refused::getMessage);
  }

  private static long copy(byte[] sent, int partBytes, ByteArrayOutputStream target)
      throws IOException {
    SnapshotCopy copy = new SnapshotCopy(target);
    for (int start = 0; start < sent.length; start += partBytes) {
      copy.write(Arrays.copyOfRange(sent, start, Math.min(sent.length, start + partBytes)));
    }
    return copy.finish("member:1");
  }

  private static byte[] snapshot() throws Exception {
    byte[] body = new byte[BODY_BYTES];
    for (int index = 0; index < BODY_BYTES; index++) {
      body[index] = (byte) (index * 31);
    }
    byte[] whole = Arrays.copyOf(body, BODY_BYTES + 32);
    System.arraycopy(MessageDigest.getInstance("SHA-256").digest(body), 0, whole, BODY_BYTES, 32);
    return whole;
  }
}
