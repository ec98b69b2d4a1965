package io.holdfast.driver.internal.wire;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import io.holdfast.driver.Bytes;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("unit")
class ReceivedTest {
  private static final ByteString PIECE = ByteString.copyFromUtf8("0123456789".repeat(30));

  @Test
  void takesWhatIsOnePiece() {
    assertTaken(PIECE);
    assertTaken(ByteString.EMPTY);
  }

  @Test
  void takesPartsAndSeveralPieces() {
    assertTaken(PIECE.substring(3));
    assertTaken(PIECE.substring(0, 7));
    assertTaken(PIECE.concat(PIECE));
    assertTaken(PIECE.concat(PIECE.substring(1)).concat(PIECE));
  }

  private static void assertTaken(ByteString content) {
    assertEquals(Bytes.of(content.toByteArray()), Received.bytes(content));
  }
}
