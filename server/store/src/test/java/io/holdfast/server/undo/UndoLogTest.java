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
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.zip.CRC32;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("unit")
@Tag("slow")
class UndoLogTest {
  private static final UndoBounds SMALL = new UndoBounds(6, 2_000, 5, 5_000);
  private static final String PROD = "config/shop,prod/";
  private static final String FIRST_KEY = "ab".repeat(32);
  private static final String SECOND_KEY = "cd".repeat(32);

  /** What a change of one key takes besides the value that it replaces. */
  private static final int CHANGE_BYTES_MAX = 300;

  @TempDir Path directory;

  private record Version(String value, long modRevision) {}

  @Test
  void theChangedLayersAreKnownAlsoAfterARestart() {
    try (Fixture one = new Fixture("changed")) {
      one.write("config/mail/a=1", PROD + "a=1");
      long since = one.write("config/shop/a=1");
      one.write("config/mail/a=2");
      one.write(PROD + "a=1");
      List<Key> expected = List.of(Key.of("config/shop/"), Key.of("config/mail/"));
      assertEquals(expected, one.log.layersChangedSince(since));
      one.reload();
      assertEquals(expected, one.log.layersChangedSince(since));
      assertEquals(3, one.log.layersChangedSince(0).size());
    }
  }

  /** A store with its undo log. A write without a value deletes a prefix. */
  private final class Fixture implements AutoCloseable {
    final SealedValues seal = new SealedValues(ring(FIRST_KEY + "\n" + SECOND_KEY));
    final Backend backend;
    final MvccStore store;
    final UndoBounds bounds;
    UndoLog log;

    /** At the latest feature level. */
    Fixture(String name) {
      this(name, SMALL);
      log.evictByOwner();
    }

    /** At feature level 6. */
    Fixture(String name, UndoBounds bounds) {
      this.bounds = bounds;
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
              store,
              bounds,
              layer -> tenantOf(layer.toString()).map(Key::of),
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

    Map<String, Ledger> ledgers() {
      Map<String, Ledger> all = new TreeMap<>();
      log.table()
          .forEach(
              UndoTable.LEDGER,
              UndoTable.NO_NAME,
              (layer, record) -> all.put(layer.toString(), Ledger.decode(layer, record)));
      return all;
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

  /** Each first folder but config/ is a tenant. */
  private static Optional<String> tenantOf(String layer) {
    return Optional.of(layer.substring(0, layer.indexOf('/') + 1))
        .filter(folder -> !folder.equals("config/"));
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
    try (Fixture state = new Fixture("store", SMALL)) {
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
    try (Fixture steady = new Fixture("steady", SMALL);
        Fixture restarted = new Fixture("restarted", SMALL)) {
      for (int round = 0; round < 600; round++) {
        if (round == 200) {
          steady.log.evictByOwner();
          restarted.log.evictByOwner();
        }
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

  /** The owners of a layer from the tenant down, as the manual defines them. */
  private static List<String> ownersOf(String layer, Set<String> existing) {
    String application = applicationOf(layer);
    List<String> owners = new ArrayList<>(tenantOf(layer).stream().toList());
    if (!existing.contains(application)) {
      owners.add("deleted");
    }
    owners.addAll(List.of(application, "layer " + layer));
    return owners;
  }

  private static String applicationOf(String layer) {
    return RecordedLayers.applicationOf(Key.of(layer)).toString();
  }

  /** Asserts that each owner of a layer that has lost history had its equal share or more. */
  private static void assertAtShare(
      List<String> loser, Map<List<String>, Long> usage, long bound, int levels) {
    long share = bound;
    for (int level = 0; level < levels; level++) {
      List<String> above = loser.subList(0, level);
      Map<String, Long> siblings = new TreeMap<>();
      usage.forEach(
          (owners, used) -> {
            if (owners.size() > above.size() && owners.subList(0, above.size()).equals(above)) {
              siblings.merge(owners.get(above.size()), used, Long::sum);
            }
          });
      share /= siblings.size();
      assertTrue(siblings.get(loser.get(level)) >= share, loser + " in " + siblings);
    }
  }

  /** A few small applications, and one kind of flood after the other. */
  private static String randomLayer(Random random, int round) {
    return switch (random.nextInt(8)) {
      case 0 -> "config/steady" + random.nextInt(3) + (random.nextBoolean() ? "/" : ",prod/");
      case 1 -> "small/config/steady/";
      case 2 -> "lab/config/steady/";
      default ->
          switch (round / 120 % 4) {
            case 0 -> "lab/config/job" + random.nextInt(60) + "/";
            case 1 -> "config/branches,pr" + random.nextInt(60) + "/";
            case 2 -> "config/job" + random.nextInt(60) + "/";
            default -> "team" + random.nextInt(12) + "/config/app" + random.nextInt(4) + "/";
          };
    };
  }

  @ParameterizedTest
  @CsvSource({
    "1, 30, 1000000",
    "2, 60, 1000000",
    "3, 1000, 20000",
    "4, 1000, 20000",
    "5, 40, 30000"
  })
  void anOwnerBelowItsEqualShareLosesNothing(long seed, int layersMax, long bytesMax) {
    Random random = new Random(seed);
    UndoBounds bounds = new UndoBounds(10_000, 1 << 20, layersMax, bytesMax);
    try (Fixture state = new Fixture("store", bounds)) {
      state.write("config/unchanged/a=1");
      state.log.begin(state.store.currentRevision());
      state.log.evictByOwner();
      Set<String> existing = new TreeSet<>(Set.of("config/unchanged/"));
      Set<String> layers = new TreeSet<>(existing);
      int losses = 0;
      for (int round = 0; round < 600; round++) {
        String layer = randomLayer(random, round);
        String value = round + "x".repeat(layer.contains("steady") ? 5 : random.nextInt(900));
        boolean deletes = !state.stored(layer, 0).isEmpty() && random.nextInt(3) > 0;
        existing.add(applicationOf(layer));
        layers.add(layer);
        losses += writeFairly(state, layers, existing, layer, deletes ? "" : "a=" + value);
        String application = applicationOf(layer);
        if (layers.stream()
            .noneMatch(
                one -> applicationOf(one).equals(application) && !state.stored(one, 0).isEmpty())) {
          existing.remove(application);
        }
        if (round % 50 == 0) {
          state.reload();
          layers.forEach(state::verify);
        }
      }
      assertTrue(losses > 50, "the bounds were reached");
      assertTrue(state.log.totalBytes() <= bytesMax && state.ledgers().size() <= layersMax);
    }
  }

  /** Returns how many layers have lost history. */
  private static int writeFairly(
      Fixture state, Set<String> layers, Set<String> existing, String layer, String write) {
    Map<String, Long> floors = new TreeMap<>();
    layers.forEach(one -> floors.put(one, state.floor(one)));
    Map<String, Ledger> before = state.ledgers();
    Map<List<String>, Long> counts = new HashMap<>();
    Map<List<String>, Long> bytes = new HashMap<>();
    before.forEach((one, ledger) -> counts.put(ownersOf(one, existing), 1L));
    before.forEach((one, ledger) -> bytes.put(ownersOf(one, existing), ledger.bytes));
    long replaced =
        state.stored(layer, 0).values().stream().mapToInt(old -> old.value().length()).sum();
    bytes.merge(ownersOf(layer, existing), replaced + CHANGE_BYTES_MAX, Long::sum);

    state.write(layer + write);

    Map<String, Ledger> after = state.ledgers();
    Set<String> losers = new TreeSet<>();
    for (String one : before.keySet()) {
      List<String> owners = ownersOf(one, existing);
      if (!after.containsKey(one)) {
        int levels = owners.contains("deleted") ? owners.indexOf("deleted") + 1 : owners.size() - 1;
        assertAtShare(owners, counts, state.bounds.layers(), levels);
        losers.add(applicationOf(one));
      } else if (state.floor(one) > floors.get(one)) {
        assertAtShare(owners, bytes, state.bounds.totalBytes(), owners.size());
        losers.add(applicationOf(one));
      }
    }
    for (String one : layers) {
      String application = applicationOf(one);
      boolean isNew = !before.containsKey(one) && application.equals(applicationOf(layer));
      if (existing.contains(application) && !losers.contains(application) && !isNew) {
        assertEquals(floors.get(one), state.floor(one), one);
      }
    }
    return losers.size();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aFloodOfApplicationsWithoutATenantLeavesTheProfilesOfAnother(boolean deleted) {
    try (Fixture state = new Fixture("store", new UndoBounds(10, 2_000, 400, 150_000))) {
      state.log.evictByOwner();
      List<String> shop = List.of("config/shop/", "config/shop,dev/", PROD);
      for (int i = 0; i < 2; i++) {
        for (String layer : shop) {
          state.write(layer + "text=" + i + "x".repeat(1_000));
        }
      }
      for (int i = 0; i < 600; i++) {
        state.write("config/job-" + i + "/text=" + "x".repeat(500));
        state.write(deleted ? "config/job-" + i + "/" : "plain=" + i);
      }
      shop.forEach(layer -> assertEquals(1, state.floor(layer), layer));
    }
  }

  @Test
  void theOwnerWithTheMostLayersYieldsBeforeANewerOne() {
    try (Fixture state = new Fixture("store", new UndoBounds(10, 2_000, 80, 1 << 20))) {
      state.log.evictByOwner();
      for (int i = 0; i < 85; i++) {
        String root = i < 60 ? "lab/config/" : i < 75 ? "team/config/" : "config/";
        state.write(root + "app" + i + "/a=1");
      }
      assertEquals(
          25, state.ledgers().keySet().stream().filter(one -> !one.startsWith("lab/")).count());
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
