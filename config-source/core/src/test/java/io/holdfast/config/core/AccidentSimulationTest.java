package io.holdfast.config.core;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.config.core.keys.ConfigSnapshot;
import io.holdfast.config.core.keys.Layers;
import io.holdfast.config.core.keys.Retention;
import io.holdfast.config.core.keys.Retention.Accident;
import io.holdfast.config.core.keys.Retention.Past;
import io.holdfast.config.core.keys.StoredKeys;
import io.holdfast.driver.Bytes;
import io.holdfast.driver.KeyValue;
import io.holdfast.driver.WatchBatch;
import io.holdfast.driver.WatchEvent;
import io.holdfast.driver.WatchResync;
import io.holdfast.formats.saved.SavedValuesEnvelope;
import io.holdfast.formats.saved.StartRecord;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Takes an instance and its cache file through outages, wipes, restores, compactions, deletions and
 * restarts. The store is a model that always has the same cluster ID, and the driver never reports
 * that it was replaced. New instances start in between, and meet bad values, crashes and unrelated
 * failures.
 */
@Tag("simulation")
class AccidentSimulationTest {
  private static final Layers LAYERS =
      Layers.of("config/", Optional.of("shop"), List.of(), List.of());
  private static final List<String> PREFIXES = List.of("config/shop/", "config/application/");

  /** What happens to a start apart from its values. */
  private enum Fate {
    KILLED_BEFORE_IT_BEGINS,
    KILLED_AFTER_THE_DECISION,
    DATABASE_DOWN,
    KILLED_BEFORE_IT_IS_RECORDED,
    UNDISTURBED
  }

  @TempDir private Path directory;

  /** The keys at each revision, from 1. */
  private List<Map<String, KeyValue>> history = new ArrayList<>(List.of(Map.of()));

  private List<Map<String, KeyValue>> backup = List.copyOf(history);
  private int compacted;
  private int written;

  /** Whether the store was wiped or restored since the instance has last seen it. */
  private boolean replaced;

  private boolean connected;
  private Retention retention;
  private StoredKeys keys;
  private ConfigSnapshot snapshot = ConfigSnapshot.EMPTY;

  /** The values of the last start that was recorded as good. */
  private Optional<Map<Bytes, Bytes>> lastGood = Optional.empty();

  /** How many starts in a row have failed because of their values. */
  private int stoppedByValues;

  private boolean mayFallBack;
  private long attempts;

  static LongStream seeds() {
    Long given = Long.getLong("holdfast.seed");
    return given == null ? LongStream.range(0, 20) : LongStream.of(given);
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void noLayerDisappearsWithoutADeletionAndNoValueStopsThreeStarts(long seed) throws Exception {
    Random random = new Random(seed);
    restart();
    for (int step = 0; step < 200; step++) {
      int layer = random.nextInt(PREFIXES.size());
      String key = PREFIXES.get(layer) + "p" + layer + random.nextInt(3);
      switch (random.nextInt(20)) {
        case 0, 1 -> connected = false;
        case 2 -> replace(List.of(Map.of()));
        case 3 -> backup = List.copyOf(history);
        case 4 -> replace(backup);
        case 5 -> compacted = history.size();
        case 6 -> restart();
        case 7 -> delete(key);
        case 8 -> delete(random.nextBoolean() ? "config/" : PREFIXES.get(layer));
        case 9, 10 -> IntStream.range(0, random.nextInt(30)).forEach(other -> history.add(now()));
        case 11, 12, 13, 14 -> connect();
        default -> put(key, random.nextInt(4) == 0 ? "bad" : "v");
      }
      if (random.nextInt(5) == 0) {
        List<Fate> fates = List.of(Fate.values());
        attemptToStart(fates.get(Math.min(random.nextInt(10), fates.size() - 1)));
      }
    }
  }

  private void attemptToStart(Fate fate) throws Exception {
    if (fate == Fate.KILLED_BEFORE_IT_BEGINS) {
      return;
    }
    StartJournal journal =
        new FileJournal(
            directory.resolve("saved"),
            new SavedValuesEnvelope(Optional.empty()),
            "1.0",
            attempts++,
            snapshot);
    StartJournal.Choice choice = journal.begin();
    boolean fallsBack = choice.verdict() == StartRecord.Verdict.FALL_BACK;
    Map<Bytes, Bytes> values = content(choice.keys());
    assertEquals(
        fallsBack ? lastGood.orElseThrow() : content(snapshot.source().keys().values()), values);
    assertTrue(mayFallBack || !fallsBack, "old values are pinned");
    mayFallBack = choice.verdict() == StartRecord.Verdict.TRY_CURRENT;
    if (values.values().stream().anyMatch(value -> value.asUtf8().startsWith("bad"))) {
      stoppedByValues++;
      assertTrue(lastGood.isEmpty() || stoppedByValues < 3, "values have stopped three starts");
      return;
    }
    stoppedByValues = 0;
    if (fate == Fate.UNDISTURBED && choice.verdict() == StartRecord.Verdict.TRY_CURRENT) {
      journal.started();
      lastGood = Optional.of(values);
      mayFallBack = false;
    }
  }

  private static Map<Bytes, Bytes> content(Collection<KeyValue> stored) {
    return stored.stream().collect(Collectors.toMap(KeyValue::key, KeyValue::value));
  }

  private Map<String, KeyValue> now() {
    return history.get(history.size() - 1);
  }

  private void replace(List<Map<String, KeyValue>> content) {
    history = new ArrayList<>(content);
    compacted = 0;
    connected = false;
    replaced = true;
  }

  private void restart() throws Exception {
    SavedValues file =
        new SavedValues(
            directory.resolve("saved"),
            LAYERS.toString(),
            new SavedValuesEnvelope(Optional.empty()));
    file.write(snapshot);
    snapshot = file.read().orElseThrow().snapshot();
    retention = new Retention(LAYERS, true, snapshot);
    keys = new StoredKeys(LAYERS, true);
    connected = false;
  }

  private void put(String key, String kind) {
    long revision = history.size() + 1L;
    long created = now().containsKey(key) ? now().get(key).createRevision() : revision;
    KeyValue value =
        new KeyValue(Bytes.utf8(key), Bytes.utf8(kind + written++), created, revision, 1, 0);
    commit(WatchEvent.Type.PUT, List.of(value));
  }

  private void delete(String prefix) {
    commit(
        WatchEvent.Type.DELETE,
        now().values().stream().filter(key -> key.key().asUtf8().startsWith(prefix)).toList());
  }

  private void commit(WatchEvent.Type type, List<KeyValue> changed) {
    Map<String, KeyValue> next = new TreeMap<>(now());
    changed.forEach(
        key ->
            next.compute(
                key.key().asUtf8(), (name, former) -> type == WatchEvent.Type.PUT ? key : null));
    history.add(next);
    if (!connected || changed.isEmpty()) {
      return;
    }
    List<WatchEvent> events =
        changed.stream().map(key -> new WatchEvent(type, key, Optional.empty())).toList();
    keys.apply(retention.changed(new WatchBatch(history.size(), events)).items());
    ConfigSnapshot before = takeOver();
    for (String layer : PREFIXES) {
      boolean touched = changed.stream().anyMatch(key -> key.key().asUtf8().startsWith(layer));
      Map<String, String> expected = values(before, layer);
      if (touched) {
        changed.stream()
            .map(key -> key.key().asUtf8())
            .filter(key -> key.startsWith(layer))
            .forEach(key -> expected.remove(key.substring(layer.length())));
        expected.putAll(stored(now(), layer));
      }
      assertEquals(
          touched && stored(now(), layer).isEmpty() ? Map.of() : expected, values(snapshot, layer));
    }
  }

  private void connect() {
    List<KeyValue> listing = List.copyOf(now().values());
    Map<String, Past> pasts = new HashMap<>();
    retention.vanishedIn(listing).forEach(layer -> pasts.put(layer, past(layer)));
    WatchResync resync = new WatchResync(history.size(), true, listing, List.of(), true, false);
    Retention.Step<KeyValue> step = retention.listed(resync, 1, pasts);
    keys.replaceAll(step.items(), snapshot.properties().keySet(), snapshot);
    ConfigSnapshot before = takeOver();
    PREFIXES.forEach(layer -> checkListed(layer, before));
    if (!replaced && compacted <= before.revision()) {
      assertFalse(step.accident().equals(Optional.of(Accident.REPLACED)), "a false alarm");
    }
    connected = true;
    replaced = false;
  }

  private void checkListed(String layer, ConfigSnapshot before) {
    Map<String, String> actual = values(snapshot, layer);
    boolean sameHistory = !replaced && compacted <= before.revision();
    Map<String, String> followed = new TreeMap<>(actual);
    snapshot.retainedNames().forEach(followed::remove);
    assertEquals(stored(now(), layer), followed, "the store is not followed");
    if (sameHistory && !before.source().retained().contains(layer)) {
      assertEquals(followed, actual, "values are retained without an accident");
      return;
    }
    if (!followed.isEmpty()) {
      actual.keySet().removeAll(followed.keySet());
      assertTrue(
          values(before, layer).entrySet().containsAll(actual.entrySet()), "old values return");
      return;
    }
    boolean deleted = history.stream().anyMatch(state -> !stored(state, layer).isEmpty());
    // A compacted backup with the application's own keys is followed as a whole.
    boolean restored = compacted > before.revision() && !stored(now(), PREFIXES.get(0)).isEmpty();
    if (!actual.isEmpty() || !(deleted || restored)) {
      assertEquals(values(before, layer), actual, "values are lost without a deletion");
      assertTrue(snapshot.retainedNames().containsAll(actual.keySet()), "retained silently");
    }
  }

  private Past past(String layer) {
    int revision = (int) retention.revision();
    if (revision < compacted) {
      return Past.COMPACTED;
    }
    return revision > history.size() || stored(history.get(revision - 1), layer).isEmpty()
        ? Past.HAD_NONE
        : Past.HAD_KEYS;
  }

  /** Returns the former snapshot. */
  private ConfigSnapshot takeOver() {
    ConfigSnapshot before = snapshot;
    snapshot = before.with(history.size(), keys.takeUpdates()).from(retention.known());
    for (String layer : PREFIXES) {
      if (values(snapshot, layer).isEmpty() && !values(before, layer).isEmpty()) {
        assertTrue(
            snapshot.source().accidents() > before.source().accidents(), "no previous cache");
      }
    }
    return before;
  }

  private static Map<String, String> stored(Map<String, KeyValue> state, String layer) {
    Map<String, String> values = new TreeMap<>();
    state.keySet().stream()
        .filter(key -> key.startsWith(layer))
        .forEach(key -> values.put(key.substring(layer.length()), state.get(key).value().asUtf8()));
    return values;
  }

  private static Map<String, String> values(ConfigSnapshot from, String layer) {
    Map<String, String> values = new TreeMap<>();
    from.properties().entrySet().stream()
        .filter(entry -> entry.getValue().key().startsWith(layer))
        .forEach(entry -> values.put(entry.getKey(), entry.getValue().value()));
    return values;
  }
}
