package io.holdfast.config.core;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import io.holdfast.config.core.keys.ConfigSnapshot;
import io.holdfast.config.core.keys.Layers;
import io.holdfast.config.core.keys.Retention;
import io.holdfast.config.core.keys.SourceKeys;
import io.holdfast.config.core.keys.StoredKeys;
import io.holdfast.driver.Bytes;
import io.holdfast.driver.KeyValue;
import io.holdfast.driver.WatchResync;
import io.holdfast.formats.keys.StoredProperty;
import io.holdfast.formats.keys.StoredValue;
import io.holdfast.formats.saved.SavedFile.UnusableException;
import io.holdfast.formats.saved.SavedValuesEnvelope;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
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

  private static final Layers LAYERS =
      Layers.of("config/", Optional.of("demo"), List.of("prod"), List.of("prod"));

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
      assertThrows(UnusableException.class, () -> file("demo", key).read(), "at " + position);
      Files.write(written, Arrays.copyOf(whole, position));
      assertThrows(UnusableException.class, () -> file("demo", key).read(), "to " + position);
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

  /** The bytes are {@link #SNAPSHOT} in the format that has no mark for literal values. */
  @Test
  void formatTwoStillOpens() throws Exception {
    Files.write(
        Files.createDirectory(directory.resolve("new")).resolve("config.saved"),
        Base64.getDecoder()
            .decode(
                "aG9sZGZhc3QtY29uZmlnAgAfMR0j30D9zBPM5GsUCzZ8zJTp7gvdRbulT37IYbkxiAAAAARkZW1vAAAB"
                    + "orS2L0gAAAAAAAAABwAAAAIAAAALZGIucGFzc3dvcmQAAAAGY2FuYXJ5AAAAF2NvbmZpZy9kZW1vL2Ri"
                    + "L3Bhc3N3b3JkAAAAAAAAAAcAAAAACGdyZWV0aW5nAAAABWdyw7xuAAAAFGNvbmZpZy9kZW1vL2dyZWV0"
                    + "aW5nAAAAAAAAAAUAAQAAAAAAAAAAAAAAAAAAAAA="));
    assertEquals(SNAPSHOT, file("demo", "").read().orElseThrow().snapshot());
  }

  @Test
  void keysThatAreDerivedFromAnEarlierFileGiveTheSameValues() throws Exception {
    ConfigSnapshot original =
        snapshotOf(
            Map.of(
                "config/demo/application.yaml", "own: [1, 2]\ntext: |\n  line\n",
                "config/application/application.yaml", "shared: {hosts: [a, b], port: 1}",
                "config/demo/%prod.mode", "fast",
                "config/demo/list[0]", "x",
                "config/demo/mail", "{\"host\": \"post\"}",
                "config/demo/mail\0content-type", "application/json",
                "config/demo/password", "a$$b\n",
                "config/demo/password\0content-type", StoredValue.LITERAL));
    SavedValues file = file(LAYERS.toString(), "");
    file.write(original.from(SourceKeys.NONE));
    // Removes the empty section of the keys, and renews the checksum.
    Path path = directory.resolve("new/config.saved");
    byte[] whole = Files.readAllBytes(path);
    byte[] content = Arrays.copyOfRange(whole, 17 + 32, whole.length - 17);
    byte[] sum = MessageDigest.getInstance("SHA-256").digest(content);
    Files.write(
        path,
        ByteBuffer.allocate(whole.length - 17).put(whole, 0, 17).put(sum).put(content).array());

    ConfigSnapshot derived =
        snapshotOf(List.copyOf(file.read().orElseThrow().snapshot().source().keys().values()));
    assertEquals(original.listedNames(), derived.listedNames());
    original.listedNames().forEach(name -> assertFalse(original.differsIn(name, derived), name));
  }

  @Test
  void threePreviousFilesAreKeptAndProtectedLikeTheCache() throws Exception {
    SavedValues file = file("demo", "");
    for (int accident = 0; accident < 4; accident++) {
      file.keepPrevious(snapshotOf(Map.of("config/demo/a", "canary" + accident)), SNAPSHOT);
    }
    Map<String, String> kept = new HashMap<>();
    try (Stream<Path> files = Files.list(directory.resolve("new"))) {
      for (Path path : files.toList()) {
        SavedValues previous =
            new SavedValues(path, "demo", new SavedValuesEnvelope(Optional.empty()));
        kept.put(
            path.getFileName().toString(),
            previous.read().orElseThrow().snapshot().properties().get("a").value());
        if (!OS.WINDOWS.isCurrentOs()) {
          assertEquals(
              "rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(path)));
        }
      }
    }
    assertEquals(
        Map.of(
            "config.saved.previous",
            "canary3",
            "config.saved.previous-2",
            "canary2",
            "config.saved.previous-3",
            "canary1"),
        kept);
  }

  private static ConfigSnapshot snapshotOf(Map<String, String> keys) {
    return snapshotOf(
        keys.keySet().stream()
            .map(key -> new KeyValue(Bytes.utf8(key), Bytes.utf8(keys.get(key)), 2, 2, 1, 0))
            .toList());
  }

  private static ConfigSnapshot snapshotOf(List<KeyValue> listing) {
    Retention retention = new Retention(LAYERS, true, ConfigSnapshot.EMPTY);
    retention.listed(new WatchResync(2, true, listing, List.of(), true, false), 1, Map.of());
    StoredKeys keys = new StoredKeys(LAYERS, true);
    keys.replaceAll(listing, List.of(), ConfigSnapshot.EMPTY);
    return ConfigSnapshot.EMPTY.with(2, keys.takeUpdates()).from(retention.known());
  }

  @Test
  void aLiteralValueStaysLiteral() throws Exception {
    StoredProperty literal = new StoredProperty("\\$\\$", "config/demo/a", 8).asLiteral("$$");
    ConfigSnapshot snapshot = SNAPSHOT.with(8, Map.of("a", Optional.of(literal)));
    file("demo", "").write(snapshot);
    assertEquals(snapshot, file("demo", "").read().orElseThrow().snapshot());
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
    return assertThrows(UnusableException.class, () -> file(owner, key).read()).getMessage();
  }

  /** The file is kept waiting by its seal, which each writer locks. */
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
        .anyMatch(frame -> frame.getClassName().equals(SavedValues.class.getName()));
  }
}
