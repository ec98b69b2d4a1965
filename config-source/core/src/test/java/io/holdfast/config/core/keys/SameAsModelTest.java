package io.holdfast.config.core.keys;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.holdfast.driver.Bytes;
import io.holdfast.driver.KeyValue;
import io.holdfast.driver.WatchEvent;
import io.holdfast.formats.keys.Dialect;
import io.holdfast.formats.keys.StoredProperty;
import io.holdfast.formats.keys.StoredValue;
import io.holdfast.formats.layers.Application;
import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.formats.layers.EffectiveConfig;
import io.holdfast.formats.text.Octets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * After each revision, an instance has the properties that the model resolves from all keys. The
 * documents are valid, because only an instance keeps the entries of one that breaks.
 *
 * <p>{@code -Dholdfast.seed=N} runs one seed, and {@code -Dholdfast.model.seeds=N} that many.
 */
@Tag("unit")
class SameAsModelTest {
  private static final int SEEDS = Integer.getInteger("holdfast.model.seeds", 30);
  private static final int REVISIONS = 30;
  private static final List<List<String>> PROFILES =
      List.of(List.of(), List.of("prod"), List.of("eu", "prod"), List.of("prod", "eu"));
  private static final List<String> LAYERS =
      List.of(
          "shop",
          "shop",
          "shop,prod",
          "shop,eu",
          "shop,default",
          "kafka",
          "kafka,prod",
          "db",
          "application",
          "application,prod");
  private static final List<List<String>> USES =
      List.of(List.of(), List.of("kafka"), List.of("kafka", "db"), List.of("db", "kafka"));
  private static final List<String> MARKS = List.of("", "", "", "%prod.", "%eu,prod.", "%dev.");
  private static final List<String> NAMES =
      List.of(
          "pool.max-size",
          "pool.maxSize",
          "hosts",
          "hosts[0]",
          "hosts[1]",
          "Hosts[0]",
          "nodes[0].port",
          "nodes[1].port",
          "nodes[0].tags[0]",
          "log.\"a.b\"",
          "log.a.b");
  private static final List<String> DOCUMENTS =
      List.of("application.yaml", "application-prod.yaml", "more.yml", "application.properties");
  private static final List<String> YAML =
      List.of(
          "pool: {max-size: #}",
          "pool: {maxSize: #}",
          "hosts: [#, b, c]",
          "hosts: []",
          "nodes: [{port: #, tags: [x, y]}, {port: 2}]",
          "log: {a.b: #}",
          "'%prod': {hosts: [#]}");
  private static final List<String> CONDITIONS = List.of("prod", "!prod", "eu & prod", "default");

  private SplittableRandom random;

  @ParameterizedTest
  @EnumSource(Dialect.class)
  void afterEachRevision(Dialect dialect) {
    Long only = Long.getLong("holdfast.seed");
    (only == null ? LongStream.range(0, SEEDS) : LongStream.of(only))
        .forEach(seed -> compare(dialect, seed));
  }

  private void compare(Dialect dialect, long seed) {
    random = new SplittableRandom(seed);
    List<String> profiles = dialect.inEffect(pick(PROFILES));
    boolean documents = random.nextInt(8) > 0;
    ApplicationKeys shop = ApplicationKeys.of("config/shop/").using(pick(USES));
    Layers layers = Layers.of(shop, profiles, profiles).readAs(dialect);
    StoredKeys instance = new StoredKeys(layers, documents);
    ConfigSnapshot snapshot = ConfigSnapshot.EMPTY;
    Application model = new Application(shop, new TreeMap<>()).readAs(dialect, documents);
    for (long revision = 1; revision <= REVISIONS; revision++) {
      Map<Octets, Optional<StoredValue>> changes = changes(model, revision);
      model = model.with(changes);
      instance.apply(events(changes, revision, layers));
      snapshot = snapshot.with(revision, instance.takeUpdates());

      EffectiveConfig resolved = model.resolve(profiles);
      Map<String, StoredProperty> expected = new TreeMap<>();
      for (String name : resolved.allNames()) {
        StoredProperty winner = resolved.winner(name).orElseThrow().property();
        // Only an instance orders the entries of documents.
        expected.put(name, snapshot.orderOf(name).map(winner::inOrder).orElse(winner));
      }
      Map<String, StoredProperty> actual = new TreeMap<>(snapshot.properties());
      actual
          .values()
          .removeIf(property -> property.visibility() == StoredProperty.Visibility.EVENTS_ONLY);
      assertEquals(Map.of(), instance.problems());
      assertEquals(expected, actual, "seed " + seed + ", revision " + revision);
    }
  }

  private Map<Octets, Optional<StoredValue>> changes(Application model, long revision) {
    Map<Octets, Optional<StoredValue>> changes = new TreeMap<>();
    List<Octets> present = List.copyOf(model.values().keySet());
    for (int left = random.nextInt(1, 4); left > 0; left--) {
      boolean existing = !present.isEmpty() && random.nextBoolean();
      Octets key = existing ? pick(present) : Octets.utf8("config/" + pick(LAYERS) + "/" + path());
      StoredValue value =
          new StoredValue(Octets.utf8(valueOf(key.toString())), Optional.empty(), revision);
      changes.put(key, existing && random.nextBoolean() ? Optional.empty() : Optional.of(value));
    }
    return changes;
  }

  private String path() {
    String name = pick(MARKS) + pick(NAMES);
    return pick(List.of(name, name.replace('.', '/'), pick(DOCUMENTS)));
  }

  private String valueOf(String key) {
    String value = Integer.toString(random.nextInt(1000));
    if (key.endsWith(".properties")) {
      return pick(MARKS) + pick(NAMES) + "=" + value + "\n" + pick(NAMES) + "=a,b\n";
    }
    if (key.endsWith("ml")) {
      String section = "\n---\nspring.config.activate.on-profile: '" + pick(CONDITIONS) + "'\n";
      return pick(YAML).replace("#", value)
          + (random.nextBoolean() ? "" : section + pick(YAML).replace("#", "s" + value));
    }
    return pick(List.of(value, value + ",b", ""));
  }

  private static List<WatchEvent> events(
      Map<Octets, Optional<StoredValue>> changes, long revision, Layers watched) {
    List<WatchEvent> events = new ArrayList<>();
    changes.forEach(
        (key, value) -> {
          Bytes text = Bytes.utf8(value.map(stored -> stored.value().toString()).orElse(""));
          KeyValue pair = new KeyValue(Bytes.utf8(key.toString()), text, 1, revision, 1, 0);
          WatchEvent.Type type = value.isPresent() ? WatchEvent.Type.PUT : WatchEvent.Type.DELETE;
          if (watched.contains(pair.key())) {
            events.add(new WatchEvent(type, pair, Optional.empty()));
          }
        });
    return events;
  }

  private <T> T pick(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }
}
