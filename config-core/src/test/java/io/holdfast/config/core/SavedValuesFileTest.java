package io.holdfast.config.core;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import io.holdfast.config.core.keys.ConfigSnapshot;
import io.holdfast.formats.keys.StoredProperty;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The file that holds the last good values. */
@Tag("unit")
@Tag("slow")
class SavedValuesFileTest {
  private static final ConfigSnapshot SNAPSHOT =
      ConfigSnapshot.EMPTY.with(
          7,
          Map.of(
              "greeting",
              Optional.of(new StoredProperty("grün", "config/demo/greeting", 5)),
              "db.password",
              Optional.of(new StoredProperty("canary", "config/demo/db/password", 7))));

  @TempDir private Path directory;

  private SavedValues file(String owner, String key) {
    return new SavedValues(
        directory.resolve("new/config.saved"),
        owner,
        new SavedValuesEnvelope(Optional.of(key).filter(text -> !text.isEmpty())));
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "a passphrase"})
  void whatIsReadIsWhatWasWritten(String key) throws Exception {
    assertEquals(Optional.empty(), file("demo", key).read());
    file("demo", key).write(ConfigSnapshot.EMPTY);
    file("demo", key).write(SNAPSHOT);
    assertEquals(SNAPSHOT, file("demo", key).read().orElseThrow().snapshot());
    Path written = directory.resolve("new/config.saved");
    // WindowsExtensionIT checks the ACL.
    if (!OS.WINDOWS.isCurrentOs()) {
      assertEquals(
          "rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(written)));
    }
    String bytes = new String(Files.readAllBytes(written), StandardCharsets.ISO_8859_1);
    assertEquals(key.isEmpty(), bytes.contains("canary"));
    try (var files = Files.list(written.getParent())) {
      assertEquals(1, files.count());
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "a passphrase"})
  void everyDamageIsNoticed(String key) throws Exception {
    file("demo", key).write(SNAPSHOT);
    Path written = directory.resolve("new/config.saved");
    byte[] whole = Files.readAllBytes(written);
    // With a key each try derives it again, which takes its time on purpose.
    int step = key.isEmpty() ? 1 : 97;
    for (int position = 0; position < whole.length; position += step) {
      byte[] damaged = whole.clone();
      damaged[position] ^= 0x20;
      Files.write(written, damaged);
      assertThrows(
          SavedValues.UnusableException.class, () -> file("demo", key).read(), "at " + position);
      Files.write(written, Arrays.copyOf(whole, position));
      assertThrows(
          SavedValues.UnusableException.class, () -> file("demo", key).read(), "to " + position);
    }
  }

  /** The bytes are those that release 7829aab4 wrote for {@link #SNAPSHOT}. */
  @Test
  void formatOneStillOpens() throws Exception {
    Files.write(
        Files.createDirectory(directory.resolve("new")).resolve("config.saved"),
        Base64.getDecoder()
            .decode(
                "aG9sZGZhc3QtY29uZmlnAQDwiEyP68HAUnQiuHG5Nl9cKupuEjTqDdH0N+xyeXGfRgAAAARkZW1vAAAB"
                    + "orS2L0gAAAAAAAAABwAAAAIAAAALZGIucGFzc3dvcmQAAAAGY2FuYXJ5AAAAF2NvbmZpZy9kZW1vL2Ri"
                    + "L3Bhc3N3b3JkAAAAAAAAAAcAAAAIZ3JlZXRpbmcAAAAFZ3LDvG4AAAAUY29uZmlnL2RlbW8vZ3JlZXRp"
                    + "bmcAAAAAAAAABQ=="));
    assertEquals(SNAPSHOT, file("demo", "").read().orElseThrow().snapshot());
  }

  @Test
  void onlyALiteralValueNeedsFormatThree() throws Exception {
    StoredProperty literal = new StoredProperty("\\$\\$", "config/demo/a", 8).asLiteral("$$");
    for (ConfigSnapshot snapshot :
        List.of(SNAPSHOT, SNAPSHOT.with(8, Map.of("a", Optional.of(literal))))) {
      file("demo", "").write(snapshot);
      assertEquals(snapshot, file("demo", "").read().orElseThrow().snapshot());
      assertEquals(
          snapshot.equals(SNAPSHOT) ? 2 : 3,
          Files.readAllBytes(directory.resolve("new/config.saved"))["holdfast-config".length()]);
    }
  }

  @Test
  void anotherKeyOrOwnerIsToldInWords() throws IOException {
    file("demo", "one").write(SNAPSHOT);
    assertEquals("it is encrypted, and no key is set", refusal("demo", ""));
    assertEquals("the file is corrupt, or encrypted with a different key", refusal("demo", "two"));
    file("demo", "").write(SNAPSHOT);
    assertEquals("it is not encrypted, but a key is set", refusal("demo", "one"));
    assertEquals("the file belongs to demo", refusal("shop", ""));
  }

  private String refusal(String owner, String key) {
    return assertThrows(SavedValues.UnusableException.class, () -> file(owner, key).read())
        .getMessage();
  }

  /** The file is kept waiting by its seal, whose key is derived under a lock. */
  @Test
  void whoeverHasValuesSavedDoesNotWaitForTheFile() throws Exception {
    SavedValuesEnvelope seal = new SavedValuesEnvelope(Optional.of("a passphrase"));
    SavedValues file = new SavedValues(directory.resolve("config.saved"), "demo", seal);
    try (ValueSaver saver = new ValueSaver(file)) {
      synchronized (seal) {
        saver.save(ConfigSnapshot.EMPTY);
        assertTimeoutPreemptively(
            Duration.ofSeconds(60),
            () -> {
              while (!isWaitingForSeal()) {
                Thread.sleep(10);
              }
            });
        assertTimeoutPreemptively(Duration.ofSeconds(5), () -> saver.save(SNAPSHOT));
      }
    }
    assertEquals(SNAPSHOT, file.read().orElseThrow().snapshot());
  }

  private static boolean isWaitingForSeal() {
    return Thread.getAllStackTraces().values().stream()
        .flatMap(Arrays::stream)
        .anyMatch(frame -> frame.getClassName().equals(SavedValuesEnvelope.class.getName()));
  }
}
