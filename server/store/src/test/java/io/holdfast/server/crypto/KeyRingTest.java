package io.holdfast.server.crypto;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.server.error.StartupException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("unit")
class KeyRingTest {
  private static final byte[] SECRET = new byte[32];
  private static final String BASE64 = Base64.getEncoder().encodeToString(SECRET);

  static {
    Arrays.fill(SECRET, (byte) 0xfb);
  }

  private static KeyRing ring(String text) {
    return KeyRing.open(() -> text.getBytes(StandardCharsets.UTF_8));
  }

  @Test
  void aKeyIsTheSameHoweverItIsWritten() {
    Optional<String> id = ring(Base64.getEncoder().encodeToString(SECRET)).first();
    assertEquals(id, ring(Base64.getUrlEncoder().withoutPadding().encodeToString(SECRET)).first());
    assertEquals(id, ring(HexFormat.of().withUpperCase().formatHex(SECRET)).first());
    String line = Base64.getEncoder().encodeToString(SECRET);
    assertEquals(id, ring("\uFEFF# of the vault\r\n\r\n  " + line + "  \r\n").first());
    byte[] windows = ("\uFEFF" + line).getBytes(StandardCharsets.UTF_16LE);
    assertEquals(id, KeyRing.open(() -> windows).first());
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "# nothing", "no key at all", "c2hvcnQ="})
  void whatIsNoKeyIsRefusedAndNotQuoted(String text) {
    StartupException refusal = assertThrows(StartupException.class, () -> ring(text));
    assertTrue(refusal.getMessage().contains("holdfast encryption new-key"), refusal::getMessage);
    assertFalse(text.length() > 2 && refusal.getMessage().contains(text), refusal::getMessage);
  }

  @Test
  void anotherEncodingIsRefusedWithItsLine() {
    byte[] file = (BASE64 + "\n# für 2027\n").getBytes(StandardCharsets.ISO_8859_1);
    String refusal =
        assertThrows(StartupException.class, () -> KeyRing.open(() -> file)).getMessage();
    assertTrue(refusal.endsWith(": not UTF-8 at line 2; save it as UTF-8"), refusal);
  }

  @Test
  void aCommandGivesKeysAndItsFailureIsNamed() {
    assertTrue(KeyRing.open(new KeySource.KeyCommand("echo " + BASE64)).first().isPresent());
    StartupException refusal =
        assertThrows(
            StartupException.class, () -> KeyRing.open(new KeySource.KeyCommand("exit 3")));
    assertTrue(refusal.getMessage().contains("exited with code 3"), refusal::getMessage);
  }

  @Test
  void anEncryptedValueDoesNotDependOnEarlierOnes() {
    ValueKey key = new ValueKey(SECRET);
    byte[] name = {1, 2};
    for (int length : new int[] {100, 3, 0, 100_000}) {
      key.seal(new byte[length], length, new byte[length]);
      assertEquals(
          "lLFMkCc0zgK/PRm5RFQMY5b/rMRlS0W3t9OIJG/pTvhLUvAcDiMHLwDVDkigUtwTIhVP",
          Base64.getEncoder().encodeToString(key.seal(name, 7, new byte[3])));
    }
  }

  @Test
  void onlyTheSameKeyOpensAValueAndOnlyForItsKey() {
    ValueKey key = new ValueKey(SECRET);
    byte[] name = {1, 2};
    byte[] value = "value".getBytes(StandardCharsets.UTF_8);
    byte[] sealed = key.seal(name, 7, value);
    assertArrayEquals(value, key.open(name, sealed));
    assertArrayEquals(sealed, key.seal(name, 7, value), "members must not differ");
    assertFalse(Arrays.equals(sealed, key.seal(name, 8, value)), "equal values are seen");
    assertThrows(IllegalArgumentException.class, () -> key.open(new byte[] {1}, sealed));
    assertThrows(
        IllegalArgumentException.class, () -> new ValueKey(new byte[32]).open(name, sealed));
    for (int i = 8; i < sealed.length; i++) {
      byte[] damaged = sealed.clone();
      damaged[i] ^= 1;
      assertThrows(IllegalArgumentException.class, () -> key.open(name, damaged), "byte " + i);
    }
    assertArrayEquals(new byte[0], key.open(name, key.seal(name, 0, new byte[0])));
  }
}
