package io.holdfast.config.core.keys;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.driver.Bytes;
import io.holdfast.driver.KeyValue;
import io.holdfast.driver.WatchEvent;
import io.holdfast.driver.rollout.KeyChange;
import io.holdfast.driver.rollout.Value;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The changes of a rollout on top of the stored keys. */
@Tag("unit")
class OverlaysTest {
  private static final Layers LAYERS =
      Layers.of("config/", Optional.of("shop"), List.of("prod"), List.of("prod"));

  /** The stored keys of an instance, and the snapshot that they give. */
  private static final class Instance {
    final StoredKeys keys = new StoredKeys(LAYERS, true);
    final Overlays overlays = new Overlays(keys, LAYERS, true);
    ConfigSnapshot stored = ConfigSnapshot.EMPTY;

    void store(List<KeyChange> changes) {
      long revision = stored.revision() + 1;
      List<WatchEvent> events = new ArrayList<>();
      for (KeyChange change : changes) {
        events.add(event(change.key(), change.value().map(Value::bytes), revision));
        Bytes typeKey = change.key().concat(Bytes.utf8("\0content-type"));
        events.add(event(typeKey, change.value().flatMap(Value::contentType), revision));
      }
      keys.apply(events);
      stored = stored.with(revision, keys.takeUpdates());
    }

    private static WatchEvent event(Bytes key, Optional<Bytes> value, long revision) {
      return new WatchEvent(
          value.isPresent() ? WatchEvent.Type.PUT : WatchEvent.Type.DELETE,
          new KeyValue(key, value.orElse(Bytes.utf8("")), 1, revision, 1, 0),
          Optional.empty());
    }
  }

  @Test
  void anOverlayGivesWhatItsPromotionWillGive() {
    for (int seed = 0; seed < 500; seed++) {
      Random random = new Random(seed);
      Instance chosen = new Instance();
      Instance promoted = new Instance();
      List<KeyChange> draft = changes(random);
      for (int step = 0; step < 4; step++) {
        if (step == 2) {
          chosen.overlays.add("run", draft);
        }
        List<KeyChange> direct = changes(random);
        chosen.store(direct);
        promoted.store(direct);
      }
      Map<String, String> before = values(promoted.stored);
      promoted.store(draft);

      ConfigSnapshot overlaid = chosen.overlays.onTopOf(chosen.stored);
      assertEquals(values(promoted.stored), values(overlaid), "seed " + seed);
      assertEquals(promoted.stored.firstElements(), overlaid.firstElements(), "seed " + seed);
      assertEquals(promoted.keys.size(), chosen.overlays.size(), "seed " + seed);
      assertEquals(promoted.keys.problems(), chosen.overlays.problems(), "seed " + seed);
      assertEquals(before, values(overlaid.stored()), "seed " + seed);
    }
  }

  private static Map<String, String> values(ConfigSnapshot snapshot) {
    Map<String, String> values = new TreeMap<>();
    snapshot.properties().forEach((name, one) -> values.put(name, one.value() + one.visibility()));
    return values;
  }

  /** Keys that compete for the same properties, in every way. */
  private static List<KeyChange> changes(Random random) {
    List<KeyChange> all = new ArrayList<>();
    for (String layer : List.of("config/shop/", "config/shop,prod/", "config/application/")) {
      for (String name : List.of("a/b", "a.b", "%prod.a.b", "hosts", "hosts[0]", "hosts[1]")) {
        all.add(KeyChange.put(layer + name, "v" + random.nextInt(1000)));
      }
      all.add(KeyChange.put(layer + "application.yaml", "hosts: [x, y, z]\na: {b: yaml}"));
      all.add(KeyChange.put(layer + "other.json", "{\"hosts\":[" + random.nextInt(9) + "]}"));
      Optional<Bytes> type = Optional.of(Bytes.utf8("application/json"));
      Value typed = new Value(Bytes.utf8("{\"b\":1}"), type.filter(any -> random.nextBoolean()));
      all.add(new KeyChange(Bytes.utf8(layer + "a"), Optional.of(typed), OptionalLong.empty()));
    }
    Collections.shuffle(all, random);
    return all.stream()
        .limit(1 + random.nextInt(8))
        .map(put -> random.nextInt(3) == 0 ? KeyChange.delete(put.key().asUtf8()) : put)
        .toList();
  }

  @Test
  void anUnreadableKeyKeepsItsStoredPropertiesAndAFixedOneIsNoProblem() {
    Instance instance = new Instance();
    instance.store(
        List.of(
            KeyChange.put("config/shop/a.yaml", "a: 1"),
            KeyChange.put("config/shop/b.yaml", "b: [")));
    instance.overlays.add(
        "run",
        List.of(
            KeyChange.put("config/shop/a.yaml", "a: ["),
            KeyChange.put("config/shop/b.yaml", "b: 2")));
    ConfigSnapshot overlaid = instance.overlays.onTopOf(instance.stored);
    assertEquals("1", overlaid.property("a").orElseThrow().value());
    assertEquals("config/shop/b.yaml@0", overlaid.property("b").orElseThrow().provenance());
    assertEquals(Set.of("config/shop/a.yaml"), instance.overlays.problems().keySet());

    instance.overlays.endAt("run", 0);
    instance.overlays.reached(1);
    assertEquals(Set.of("config/shop/b.yaml"), instance.overlays.problems().keySet());
  }

  @Test
  void aPromotedOverlayStaysUntilItsRevisionOrUntilTheStoreIsReplaced() {
    Overlays overlays = new Instance().overlays;
    overlays.add("promoted", List.of(KeyChange.put("config/shop/a", "1")));
    overlays.endAt("promoted", 7);
    overlays.reached(6);
    assertFalse(overlays.isEmpty());
    overlays.reached(7);
    assertTrue(overlays.isEmpty());

    overlays.add("running", List.of(KeyChange.put("config/application/a", "1")));
    overlays.add("promoted", List.of(KeyChange.put("config/shop/a", "1")));
    overlays.endAt("promoted", 70);
    overlays.storeReplaced();
    assertEquals(1, overlays.size());
  }
}
