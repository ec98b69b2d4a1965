package io.holdfast.server.undo;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.formats.layers.Layer;
import io.holdfast.server.backend.Backend;
import io.holdfast.server.backend.BackendOptions;
import io.holdfast.server.crypto.EncryptionBook;
import io.holdfast.server.crypto.KeyRing;
import io.holdfast.server.crypto.SealedValues;
import io.holdfast.server.mvcc.Key;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.mvcc.MvccOptions;
import io.holdfast.server.mvcc.MvccStore;
import io.holdfast.server.mvcc.RangeQuery;
import io.holdfast.server.mvcc.WriteTxn;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.zip.CRC32;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("unit")
class UndoLogTest {
  private static final UndoBounds SMALL = new UndoBounds(6, 2_000, 5, 5_000);
  private static final String PROD = "config/shop,prod/";
  private static final String FIRST_KEY = "ab".repeat(32);
  private static final String SECOND_KEY = "cd".repeat(32);

  @TempDir Path directory;

  private record Version(String value, long modRevision) {}

  /** A store with its undo log. A write without a value deletes a prefix. */
  private final class Fixture implements AutoCloseable {
    final SealedValues seal = new SealedValues(ring(FIRST_KEY + "\n" + SECOND_KEY));
    final Backend backend;
    final MvccStore store;
    UndoLog log;

    Fixture(String name) {
      backend = Backend.open(directory.resolve(name), new BackendOptions(1 << 20, 0));
      store = MvccStore.open(backend, new MvccOptions(1 << 20));
      reload();
      log.begin(store.currentRevision());
    }

    void reload() {
      log =
          new UndoLog(
              backend.bucket(Backend.UNDO_BUCKET),
              seal,
              SMALL,
              () -> {},
              at -> new UndoEntry(at, at, "ann", new Annotation(at, "the reason", "")));
    }

    long write(String... writes) {
      WriteTxn txn = store.beginWrite();
      for (String write : writes) {
        String[] parts = write.split("=", 2);
        if (parts.length == 1) {
          txn.deleteRange(KeyRange.prefix(write), key -> log.written(txn, key, null));
        } else {
          txn.put(Key.of(parts[0]), parts[1].getBytes(UTF_8), 0);
          log.written(txn, Key.of(parts[0]), parts[1].getBytes(UTF_8));
        }
      }
      log.ending(txn);
      return txn.end();
    }

    Map<String, Version> stored(String layer, long revision) {
      Map<String, Version> keys = new TreeMap<>();
      store
          .range(RangeQuery.builder(KeyRange.prefix(layer)).revision(revision).build(), bytes -> {})
          .keyValues()
          .forEach(
              pair ->
                  keys.put(text(pair.key()), new Version(text(pair.value()), pair.modRevision())));
      return keys;
    }

    /** The newest first. */
    List<UndoEntry> entries(String layer) {
      List<UndoEntry> entries = new ArrayList<>();
      log.table().forEachEntry(Key.of(layer), entries::add);
      Collections.reverse(entries);
      return entries;
    }

    /** Compares each state that the log claims to have with the store's own versions. */
    void verify(String layer) {
      Map<String, Version> state = stored(layer, 0);
      for (UndoEntry entry : entries(layer)) {
        assertEquals(stored(layer, entry.lastRevision()), state, layer + " " + entry);
        log.table()
            .forEachUndo(
                Key.of(layer),
                entry.firstRevision(),
                (name, undo) -> {
                  Version after = state.remove(layer + text(name));
                  if (undo.modRevision() != 0) {
                    String value = undo.value().map(UndoLogTest::text).orElseGet(() -> after.value);
                    state.put(layer + text(name), new Version(value, undo.modRevision()));
                  }
                });
      }
      assertEquals(stored(layer, floor(layer)), state, layer + " at its floor");
    }

    long floor(String layer) {
      return log.table().floor(Key.of(layer));
    }

    String records() {
      StringBuilder all = new StringBuilder();
      backend
          .bucket(Backend.UNDO_BUCKET)
          .forEach((key, value) -> all.append(text(key)).append(text(value)));
      return all.toString();
    }

    @Override
    public void close() {
      backend.close();
    }
  }

  private static KeyRing ring(String keys) {
    return KeyRing.open(() -> keys.getBytes(UTF_8));
  }

  private static String text(byte[] bytes) {
    return new String(bytes, StandardCharsets.ISO_8859_1);
  }

  private static List<String> layers() {
    List<String> layers = new ArrayList<>();
    for (String application : List.of("config/a", "config/b", "team/config/a")) {
      List.of("/", ",dev/", ",prod/").forEach(end -> layers.add(application + end));
    }
    return layers;
  }

  private static String[] writes(Random random, List<String> layers, int round) {
    String[] writes = new String[1 + random.nextInt(4)];
    for (int i = 0; i < writes.length; i++) {
      String layer = layers.get(random.nextInt(1 + random.nextInt(layers.size())));
      String key = layer + random.nextInt(3);
      writes[i] =
          switch (random.nextInt(20)) {
            case 0 -> random.nextInt(4) == 0 ? "config/" : layer;
            case 1, 2 -> key;
            case 3 -> key + "=" + "x".repeat(random.nextInt(2_500));
            case 4, 5, 6 -> key + "=" + round;
            default -> key + "=same";
          };
    }
    return writes;
  }

  /** The digest was computed by the code of the last release at feature level 6. */
  @Test
  void belowFeatureLevel7TheRecordsAreThoseOfLevel6() {
    Random random = new Random(6);
    CRC32 digest = new CRC32();
    try (Fixture state = new Fixture("store")) {
      for (int round = 0; round < 1_000; round++) {
        state.write(writes(random, layers(), round));
        digest.update(state.records().getBytes(StandardCharsets.ISO_8859_1));
      }
    }
    assertEquals(700_055_559L, digest.getValue());
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void everyRetainedStateIsExactAndARestartChangesNothing(long seed) {
    List<String> layers = layers();
    Random random = new Random(seed);
    try (Fixture steady = new Fixture("steady");
        Fixture restarted = new Fixture("restarted")) {
      for (int round = 0; round < 300; round++) {
        String[] writes = writes(random, layers, round);
        steady.write(writes);
        restarted.reload();
        restarted.write(writes);
        layers.forEach(steady::verify);
        assertEquals(steady.records(), restarted.records());
        assertTrue(steady.log.totalBytes() <= SMALL.totalBytes());
        assertTrue(layers.stream().allMatch(one -> steady.entries(one).size() <= 6));
      }
      steady.log.purge(Key.of(""));
      assertEquals(0, steady.log.totalBytes());
      layers.forEach(steady::verify);
    }
  }

  @Test
  void churnRewritesAndManyNamesDoNotEvictAnotherLayer() {
    try (Fixture state = new Fixture("store")) {
      state.write(PROD + "size=1");
      state.write(PROD + "size=2");
      for (int i = 0; i < 50; i++) {
        state.write("config/shop,dev/size=" + "9".repeat(400) + i);
        state.write("config/job-" + i + "/state=" + "9".repeat(400));
        state.write("config/job-" + i + "/state=" + i);
        state.write(i % 2 == 0 ? "config/job-" + i + "/" : "plain=" + i);
      }
      for (int i = 0; i < 50; i++) {
        state.write(PROD + "size=2");
      }
      assertEquals(1, state.floor(PROD));
      assertEquals(1, state.floor("config/shop/"), "a layer that never changed");
      assertEquals(3, state.entries(PROD).size());
      assertTrue(state.records().length() < 2 * SMALL.totalBytes());
    }
  }

  @Test
  void anOversizedChangeEndsTheHistoryOfItsLayer() {
    try (Fixture state = new Fixture("store")) {
      state.write(PROD + "big=" + "x".repeat(3_000), "config/shop/size=1");
      long revision = state.write(PROD + "big", "config/shop/size=2");
      assertEquals(revision, state.floor(PROD));
      assertEquals(List.of(), state.entries(PROD));
      assertEquals(2, state.entries("config/shop/").size());
    }
  }

  @Test
  void theLogTakesNoQuotaAndPlainKeysLeaveNoRecord() {
    try (Fixture state = new Fixture("store")) {
      String empty = state.records();
      long start = state.backend.logicalBytes();
      state.write("konfig/shop/a=1");
      assertEquals(empty, state.records());
      long plain = state.backend.logicalBytes() - start;
      state.write("config/shop/a=1");
      assertEquals(start + 2 * plain, state.backend.logicalBytes());
    }
  }

  @Test
  void enablingEncryptionAndChangingTheKeyEncryptWhatIsRecorded() {
    try (Fixture state = new Fixture("store")) {
      state.write(PROD + "password=first-secret");
      state.write(PROD + "password=second-secret");
      assertTrue(state.records().contains("first-secret"));
      EncryptionBook rules =
          new EncryptionBook(state.backend.bucket(EncryptionBook.BUCKET), state.seal::follow);
      String firstId = ring(FIRST_KEY).first().orElseThrow();
      rules.change(List.of(Key.of(PROD)), List.of(), firstId);
      state.log.reseal();
      state.write(PROD + "password=third-secret");
      assertFalse(state.records().contains("-secret") || state.records().contains("the reason"));

      String firstMark = text(HexFormat.of().parseHex(firstId));
      assertTrue(state.records().contains(firstMark));
      rules.change(List.of(), List.of(), ring(SECOND_KEY).first().orElseThrow());
      state.log.reseal();
      assertFalse(state.records().contains(firstMark));
      state.verify(PROD);
      state.log.purge(Key.of(PROD));
      assertEquals(0, state.log.totalBytes());
    }
  }

  @Test
  void anAddedRootIsKnownOnlyFromWhenItWasLastAdded() {
    try (Fixture state = new Fixture("store")) {
      state.log.addRoot(Key.of("settings/"), state.write("settings/shop/a=1"));
      state.write("settings/shop/a=2");
      state.log.removeRoot(Key.of("settings/"));
      long missed = state.write("settings/shop/a=3");
      state.log.addRoot(Key.of("settings/"), missed);
      state.write("settings/shop/a=4");
      assertEquals(missed, state.floor("settings/shop/"));
      state.verify("settings/shop/");
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "config/a/b",
        "config/a,dev/b/c",
        "team/config/a/config/b/c",
        "/config/a/",
        "myconfig/a/b",
        "config/a",
        "config//b",
        "config/,dev/b",
        "config"
      })
  void theRecordedLayerIsTheOneThatToolsFind(String key) {
    assertEquals(
        Layer.of(key).map(layer -> Key.of(layer.prefix())).stream().toList(),
        new RecordedLayers(List.of()).of(key.getBytes(UTF_8)));
  }
}
