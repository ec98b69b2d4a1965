package io.holdfast.formats.keys;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.formats.schema.BoundNames;
import io.holdfast.formats.text.Octets;
import io.smallrye.config.PropertiesConfigSource;
import io.smallrye.config.SmallRyeConfig;
import io.smallrye.config.SmallRyeConfigBuilder;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.MapConfigurationPropertySource;

/**
 * Spring Boot and SmallRye Config decide which generated names are one property. {@code
 * -Dholdfast.seed=N} generates other names.
 */
@Tag("unit")
@Tag("slow")
class SameNamesTest {
  private static final long SEED = Long.getLong("holdfast.seed", 1);
  private static final List<String> NAMES =
      List.of("mail.host", "mail.max-kb", "mail.to[0]", "mail.to[10].id", "mail[a.b]", "mailhost");
  private static final List<String> INSERTS =
      List.of(
          ".", ".", "-", "--", "_", "._.", ".*.", "[", "]", "[]", "[0]", ".0", "\"", "\\", "/", " ",
          "\t", "%", "x", "1", "\u200b", "\u00a0", "\ufeff", "\u0301", "é", "ß", "ı", "ａ", "日本.",
          "😀");

  private final Random random = new Random(SEED);

  private <T> T anyOf(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  private String respelled(String name) {
    StringBuilder text = new StringBuilder(name);
    for (int edits = random.nextInt(4); edits > 0; edits--) {
      int at = random.nextInt(text.length());
      char old = text.charAt(at);
      switch (random.nextInt(8)) {
        case 0 -> text.setCharAt(at, Character.toUpperCase(old));
        // The lowercase forms of these two letters are in ASCII.
        case 1 -> text.setCharAt(at, old == 'i' ? '\u0130' : old == 'k' ? '\u212a' : old);
        case 2 -> text.insert(at, (char) random.nextInt(Character.MAX_VALUE + 1));
        case 3 -> {
          List<String> marks = anyOf(List.of(List.of("[", "]"), List.of("\"", "\"")));
          int end = text.indexOf(".", at);
          text.insert(end < 0 ? text.length() : end, marks.get(1));
          text.insert(text.lastIndexOf(".", at - 1) + 1, marks.get(0));
        }
        default -> text.insert(at + random.nextInt(2), anyOf(INSERTS));
      }
    }
    return text.toString();
  }

  /** The names that a Spring application is given: without quotes, and of no inactive profile. */
  private Stream<String> springNames(String name, int count) {
    return Stream.generate(() -> SpringNames.unquoted(respelled(name)))
        .filter(one -> !one.startsWith("%"))
        .limit(count);
  }

  /** The binder builds its names with {@code append}, and such names are compared by element. */
  private static ConfigurationPropertyName adapted(String name) {
    return ConfigurationPropertyName.EMPTY.append(ConfigurationPropertyName.adapt(name, '.'));
  }

  /**
   * After a stray bracket, Spring's equality is not transitive, so no form can match it exactly.
   */
  private static boolean hasStrayBracket(String name) {
    int open = 0;
    for (int index = 0; index < name.length() && open >= 0; index++) {
      open += name.charAt(index) == '[' ? 1 : name.charAt(index) == ']' ? -1 : 0;
    }
    return open < 0;
  }

  private static Binder binder(List<Map<String, String>> strongestFirst) {
    return new Binder(
        strongestFirst.stream()
            .map(MapConfigurationPropertySource::new)
            .toArray(MapConfigurationPropertySource[]::new));
  }

  private static Optional<String> bound(Binder binder, String name) {
    return Optional.ofNullable(binder.bind(adapted(name), Bindable.of(String.class)).orElse(null));
  }

  @Test
  void uniformFormsAreEqualIfAndOnlyIfSpringsNamesAre() {
    int equal = 0;
    for (String name : NAMES) {
      List<String> spellings = springNames(name, 8_000).toList();
      for (int index = 1; index < spellings.size(); index++) {
        String one = spellings.get(index - 1);
        String other = spellings.get(index);
        String where = "seed " + SEED + ": " + one + " and " + other;
        boolean same = adapted(one).equals(adapted(other));
        if (same || !(hasStrayBracket(one) || hasStrayBracket(other))) {
          assertEquals(same, SpringNames.uniform(one).equals(SpringNames.uniform(other)), where);
          assertEquals(same, BoundNames.elements(one).equals(BoundNames.elements(other)), where);
        }
        assertEquals(adapted(one).getNumberOfElements(), BoundNames.elements(one).size(), where);
        equal += same && !one.equals(other) ? 1 : 0;
      }
    }
    assertTrue(equal > 10_000, equal + " pairs were equal");
  }

  @Test
  void aScopeContainsWhateverSpringBindsInIt() {
    for (String name : NAMES.subList(0, 4)) {
      NameScope scope = new NameScope(ListNames.root(name));
      long bound =
          springNames(name, 2_000)
              .filter(one -> bound(binder(List.of(Map.of(one, "x"))), name).isPresent())
              .peek(one -> assertInScope(scope, one))
              .count();
      assertTrue(bound > 500, bound + " spellings of " + name + " were bound");
    }
    Map<String, String> stored = Map.of("level[a.b]", "x");
    assertEquals(
        Map.of("a.b", "x"),
        binder(List.of(stored)).bind("level", Bindable.mapOf(String.class, String.class)).get());
    assertInScope(new NameScope("level.a"), "level[a.b]");
  }

  /** Also if a document stands at any dot of the name. */
  private static void assertInScope(NameScope scope, String name) {
    assertTrue(scope.contains(name), "seed " + SEED + ": " + name);
    for (int dot = name.indexOf('.'); dot >= 0; dot = name.indexOf('.', dot + 1)) {
      assertTrue(scope.overlaps(name.substring(0, dot + 1)), "seed " + SEED + ": " + name);
    }
  }

  @Test
  void smallRyeTellsAllSpellingsApartButThoseOfProfilesAndMapKeys() {
    NameScope scope = new NameScope("mail.to.ann");
    int read = 0;
    for (int round = 0; round < 600; round++) {
      String name =
          anyOf(List.of("", "", "%prod.", "%dev,prod.", "%dev.", "%Prod."))
              + (round % 10 == 0 ? "mail.to.\"ann\"" : respelled("mail.to.ann"));
      String where = "seed " + SEED + ": " + name;
      SmallRyeConfig config =
          new SmallRyeConfigBuilder()
              .addDefaultInterceptors()
              .withProfile("prod")
              .withSources(new PropertiesConfigSource(Map.of(name, "x"), "test", 100))
              .build();
      Set<String> named = ProfileNames.named(name);
      boolean active = named.isEmpty() || named.contains("prod");
      assertEquals(
          config.getOptionalValue("mail.to.ann", String.class).isPresent(),
          active && Dialect.SMALLRYE.uniform(ProfileNames.plain(name)).equals("mail.to.ann"),
          where);
      if (config.getMapKeys("mail.to").containsKey("ann")) {
        assertTrue(active && scope.contains(ProfileNames.plain(name)), where);
        read++;
      }
    }
    assertTrue(read > 100, read + " spellings were read");
  }

  /** The properties of a Spring application whose layers have these names, the strongest first. */
  private static Map<String, String> merged(List<Map<String, String>> layers) {
    List<StoredClaim> claims = new ArrayList<>();
    for (int layer = 0; layer < layers.size(); layer++) {
      for (Map.Entry<String, String> one : layers.get(layer).entrySet()) {
        StoredValue value = StoredValue.of(Octets.utf8(one.getValue()), Optional.empty());
        claims.addAll(
            new StoredKey(Octets.utf8(one.getKey()), 0, value, false, Dialect.SPRING)
                .read(layer, StoredKey.Profiles.NONE, List::of)
                .claims());
      }
    }
    Map<String, String> values = new TreeMap<>();
    claims.stream()
        .collect(Collectors.groupingBy(claim -> Dialect.SPRING.root(claim.name())))
        .values()
        .forEach(
            rivals ->
                Precedence.winners(rivals, Dialect.SPRING)
                    .forEach((name, claim) -> values.put(name, claim.property().value())));
    return values;
  }

  @Test
  void aStrongerSpellingWinsAsItDoesAmongSpringsSources() {
    Predicate<String> isKey =
        name -> Octets.utf8(name).toString().equals(name) && !name.contains("/");
    for (String name : NAMES.subList(0, 4)) {
      springNames(name, 1_000)
          .filter(isKey.and(one -> !hasStrayBracket(one)))
          .forEach(
              one -> {
                List<Map<String, String>> layers =
                    List.of(Map.of(one, "strong"), Map.of(name, "weak"));
                Optional<String> expected = bound(binder(layers), name);
                Map<String, String> values = merged(layers);
                // A stronger list replaces a weaker one, which the lookup of an element cannot
                // show.
                if (values.containsKey(name) || !name.contains("[")) {
                  assertEquals(
                      expected, bound(binder(List.of(values)), name), "seed " + SEED + ": " + one);
                }
              });
    }
  }

  @Test
  void namesThatDifferVisiblyStayApart() {
    List<String> names =
        List.of("t.größe", "t.grüße", "t.日本", "t.中国", "t.+", "t.*", "t[A]", "t[a]", "t.é[0]");
    Map<String, String> all = new HashMap<>();
    names.forEach(name -> all.put(name, name));
    assertEquals(all, merged(List.of(all)));
    assertEquals(all, merged(names.stream().map(name -> Map.of(name, name)).toList()));
    for (String name : names) {
      for (String other : names) {
        for (Dialect dialect : Dialect.values()) {
          boolean sameList = dialect == Dialect.SMALLRYE && name.startsWith("t[");
          if (!sameList) {
            assertEquals(
                name.equals(other), dialect.isIn(Set.of(dialect.unit(name)), other), other);
          }
        }
      }
    }
    assertFalse(new NameScope("t.日本").contains("t.中国"));
    assertFalse(new NameScope("日本").contains("limit"));
  }
}
