package io.holdfast.formats.layers;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.formats.keys.ListNames;
import io.holdfast.formats.keys.Precedence;
import io.holdfast.formats.keys.StoredClaim;
import io.holdfast.formats.keys.StoredKey;
import io.holdfast.formats.keys.StoredValue;
import io.holdfast.formats.parse.Section;
import io.holdfast.formats.text.Octets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("unit")
@Tag("slow")
class LayerUpdateTest {
  private static final List<List<String>> PROFILES =
      List.of(List.of(), List.of("dev"), List.of("prod"), List.of("dev", "prod"));
  private static final List<String> NAMES =
      List.of("a.b", "a.b", "c", "%dev.a.b", "%dev,prod.a.b", "%prod,dev.a.b", "l", "l[0]", "l[1]");
  private static final List<String> FILES =
      List.of("a", "m", "z", "application-dev", "microprofile-config-dev");

  @Test
  void aSecondSpellingReplacesTheFirst() {
    KeyUpdate update =
        KeyUpdate.merging(layer("mail.port", "25"), layer("mail/port", "587"), Layers.ONE);
    assertEquals(Map.of("mail/port", "587"), texts(applied(layer("mail.port", "25"), update)));
  }

  @Test
  void aHiddenSpellingIsNotCopied() {
    KeyUpdate update =
        KeyUpdate.replacing(Map.of(), layer("mail.port", "25", "mail/port", "587"), Layers.ONE);
    assertEquals(Map.of("mail/port", "587"), texts(applied(Map.of(), update)));
    assertEquals(Set.of(Octets.utf8("mail.port")), update.duplicates());
  }

  @Test
  void aNewerDocumentIsWrittenAgainSoThatItStillWins() {
    Map<Octets, StoredValue> stored = layer("base.yaml", "n: 1", "application.yaml", "n: 2");
    KeyUpdate update = KeyUpdate.rewriting(stored, Set.of(Octets.utf8("base.yaml")));
    assertEquals(Set.of(Octets.utf8("application.yaml")), update.rewritten());
    assertEquals(1, update.steps().size());
  }

  @Test
  void anOrderThatOneRevisionReversesIsAConflict() {
    KeyUpdate update =
        KeyUpdate.replacing(Map.of(), layer("a.yaml", "n: 1", "z.yaml", "n: 2"), Layers.ONE);
    assertEquals(
        "shop/z.yaml must stay newer than shop/a.yaml, as both set n",
        update.describeConflicts("shop/"));
  }

  @Test
  void documentsThatAgreeOrAreOverriddenNeedNoOrder() {
    Map<Octets, StoredValue> source =
        layer("a.yaml", "n: 1\nm: 1", "z.yaml", "n: 1\nm: 2", "m", "3");
    assertEquals(List.of(), Overlaps.of(source));
  }

  @Test
  void aDocumentThatAgreesWithTheSecondStaysOlderThanTheFirst() {
    Map<Octets, StoredValue> stored =
        layer(
            "d.properties",
            "l=7",
            "c.yaml",
            "l: [y]",
            "b.yaml",
            "l: [y]",
            "a.properties",
            "l[0]=3");
    KeyUpdate update = KeyUpdate.rewriting(stored, Set.of(Octets.utf8("c.yaml")));
    assertEquals(properties(stored), properties(applied(stored, update)));
  }

  @Test
  void generatedLayersKeepTheirProperties() {
    for (int seed = 0; seed < 500; seed++) {
      Random random = new Random(seed);
      Map<Octets, StoredValue> source = generate(random, Map.of());
      Map<Octets, StoredValue> stored = generate(random, source);
      String what = "seed " + seed;
      for (KeyUpdate update :
          List.of(
              KeyUpdate.replacing(stored, source, Layers.ONE),
              KeyUpdate.mirroring(stored, source, Layers.ONE))) {
        assertEquals(properties(source), properties(applied(stored, update)), what);
        assertEquals(update.steps().size() > 1, !update.conflicts().isEmpty(), what);
      }
      Map<Octets, StoredValue> copy =
          applied(stored, KeyUpdate.replacing(stored, source, Layers.ONE));
      assertEquals(Map.of(), KeyUpdate.replacing(copy, source, Layers.ONE).changes(), what);
      Map<Octets, StoredValue> merged =
          applied(stored, KeyUpdate.merging(stored, source, Layers.ONE));
      assertEquals(Map.of(), KeyUpdate.merging(merged, source, Layers.ONE).changes(), what);
      Set<Octets> some =
          stored.keySet().stream().filter(any -> random.nextBoolean()).collect(Collectors.toSet());
      KeyUpdate rewrite = KeyUpdate.rewriting(stored, some);
      assertEquals(properties(stored), properties(applied(stored, rewrite)), what);
      assertTrue(rewrite.changes().keySet().containsAll(some), what);
    }
  }

  private static Map<Octets, StoredValue> generate(
      Random random, Map<Octets, StoredValue> similar) {
    Map<Octets, StoredValue> keys = new TreeMap<>();
    similar.forEach(
        (key, held) -> {
          if (random.nextInt(4) > 0) {
            keys.put(key, value(held.value().toString(), 1 + random.nextInt(5)));
          }
        });
    for (int count = random.nextInt(7); count > 0; count--) {
      String key = pick(random, NAMES).replace(".b", random.nextBoolean() ? ".b" : "/b");
      StringBuilder text = new StringBuilder().append(random.nextInt(3));
      if (random.nextInt(3) > 0) {
        key = pick(random, FILES) + ".properties";
        text.setLength(0);
        for (int line = random.nextInt(4); line >= 0; line--) {
          if (random.nextInt(5) == 0) {
            text.append("#---\nspring.config.activate.on-profile=")
                .append(pick(random, List.of("dev", "prod", "!dev")))
                .append('\n');
          }
          text.append(pick(random, NAMES)).append('=').append(random.nextInt(3)).append('\n');
        }
      }
      keys.put(Octets.utf8(key), value(text.toString(), 1 + random.nextInt(5)));
    }
    return keys;
  }

  private static String pick(Random random, List<String> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  /** For each list of profiles. */
  private static List<Map<String, String>> properties(Map<Octets, StoredValue> keys) {
    List<Map<String, String>> all = new ArrayList<>();
    for (List<String> active : PROFILES) {
      Map<String, String> values = new TreeMap<>();
      keys.entrySet().stream()
          .map(key -> new StoredKey(key.getKey(), 0, key.getValue(), true))
          .flatMap(key -> key.read(0, StoredKey.Profiles.of(active), List::of).claims().stream())
          .filter(claim -> !claim.name().startsWith("%") && !Section.isCondition(claim.name()))
          .collect(Collectors.groupingBy((StoredClaim claim) -> ListNames.root(claim.name())))
          .values()
          .forEach(
              rivals ->
                  Precedence.winners(rivals)
                      .forEach((name, claim) -> values.put(name, claim.property().value())));
      all.add(values);
    }
    return all;
  }

  private static Map<Octets, StoredValue> applied(
      Map<Octets, StoredValue> stored, KeyUpdate update) {
    Map<Octets, StoredValue> keys = new TreeMap<>(stored);
    for (int step = 0; step < update.steps().size(); step++) {
      long revision = 100L + step;
      update
          .steps()
          .get(step)
          .forEach(
              (key, after) ->
                  after.ifPresentOrElse(
                      held -> keys.put(key, value(held.value().toString(), revision)),
                      () -> keys.remove(key)));
    }
    return keys;
  }

  /** Keys and values in turn; each key is newer than those before it. */
  private static Map<Octets, StoredValue> layer(String... keysAndValues) {
    Map<Octets, StoredValue> keys = new TreeMap<>();
    for (int index = 0; index < keysAndValues.length; index += 2) {
      keys.put(Octets.utf8(keysAndValues[index]), value(keysAndValues[index + 1], index + 1));
    }
    return keys;
  }

  private static StoredValue value(String text, long revision) {
    return new StoredValue(Octets.utf8(text), Optional.empty(), revision);
  }

  private static Map<String, String> texts(Map<Octets, StoredValue> keys) {
    return keys.entrySet().stream()
        .collect(
            Collectors.toMap(
                key -> key.getKey().toString(), key -> key.getValue().value().toString()));
  }
}
