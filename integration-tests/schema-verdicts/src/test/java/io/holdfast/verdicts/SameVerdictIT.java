package io.holdfast.verdicts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.driver.Connection;
import io.holdfast.driver.DeleteRequest;
import io.holdfast.driver.Drivers;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.Operation;
import io.holdfast.driver.PutRequest;
import io.holdfast.driver.TxnRequest;
import io.holdfast.formats.schema.Constraint;
import io.holdfast.formats.schema.PropertySchema;
import io.holdfast.formats.schema.PropertySchema.Trait;
import io.holdfast.formats.schema.SchemaJson;
import io.holdfast.formats.schema.SchemaKey;
import io.holdfast.formats.schema.ValueType;
import io.holdfast.harness.RealStore;
import java.io.IOException;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The store refuses a write exactly if the application rejects it. Each write goes to two prefixes:
 * one has the schema that the application has published, and the application reads the other.
 *
 * <p>{@code -Dholdfast.seed=N} runs one seed, and {@code -Dholdfast.verdict.seeds=N} that many.
 */
@Tag("process")
@Tag("library-features")
class SameVerdictIT {
  private static final int SEEDS = Integer.getInteger("holdfast.verdict.seeds", 15);
  private static final int WRITES = 30;
  private static final Map<String, String> FIRST_KEYS =
      Map.of("shop/required", "2", "shop/needed", "2");

  /** A folder in one of the layers, which gives no property. */
  private static final String MARK = "shop/mark/";

  private static final Pattern OUTSIDE =
      Pattern.compile("\\$\\{(only\\.in\\.|of\\.environment|mail\\.timeout|pool\\.pin)");

  /** Held, so that its level stays: each rejection is a warning. */
  private static final Logger LOGGER = Logger.getLogger("io.holdfast.config");

  private static RealStore store;
  private static Connection connection;

  private final Map<String, String> keys = new TreeMap<>();
  private final List<String> mismatches = new ArrayList<>();
  private String checked;
  private String unchecked;
  private RunningShop shop;
  private List<PropertySchema> properties;

  @BeforeAll
  static void startStore() {
    LOGGER.setLevel(Level.SEVERE);
    store = RealStore.borrow();
    connection = Drivers.connect(store.url() + "?requestTimeout=60s");
  }

  @AfterAll
  static void stopStore() {
    connection.close();
    store.close();
  }

  @AfterEach
  void stopShop() {
    if (shop != null) {
      shop.close();
    }
  }

  private void start(String name, boolean quarkusDurations) throws IOException {
    checked = name + "/checked/";
    unchecked = name + "/unchecked/";
    FIRST_KEYS.forEach(
        (key, value) -> {
          connection.put(checked + key, value);
          connection.put(unchecked + key, value);
          keys.put(key, value);
        });
    KeyRange schemas = KeyRange.prefix(SchemaKey.prefixOf(checked + "shop/") + "application/");
    shop = new RunningShop(store.url(), checked, true, quarkusDurations);
    RunningShop.await(() -> !connection.range(schemas).keyValues().isEmpty());
    shop.close();
    properties =
        SchemaJson.read(connection.range(schemas).keyValues().get(0).value().asUtf8())
            .orElseThrow()
            .properties()
            .stream()
            .filter(property -> property.type() != ValueType.UNCHECKED)
            .toList();
    shop = new RunningShop(store.url(), unchecked, false, quarkusDurations);
  }

  @Test
  void atTheBordersOfEveryTypeAndConstraint() throws IOException {
    start("borders", false);
    // The later types exist only on Quarkus, whose own application compares them.
    Set<ValueType> ofSmallRye = EnumSet.range(ValueType.STRING, ValueType.UUID);
    ofSmallRye.remove(ValueType.QUARKUS_DURATION);
    assertEquals(
        ofSmallRye, properties.stream().map(PropertySchema::type).collect(Collectors.toSet()));
    assertEquals(
        EnumSet.complementOf(EnumSet.of(Constraint.Rule.UNIT)),
        properties.stream()
            .flatMap(property -> property.constraints().stream())
            .map(Constraint::rule)
            .collect(Collectors.toSet()));
    // The members of a route have no types or constraints of their own.
    properties.stream()
        .filter(property -> !property.name().matches("pool\\.(sites|hops|regions|chains).*"))
        .forEach(this::tryBorders);
    compare("a typo", Map.of("shop/pool/capacty", Optional.of("2")));
    assertNoMismatch();
  }

  @Test
  void withTheDurationsOfQuarkus() throws IOException {
    start("quarkus", true);
    tryBorders(
        properties.stream()
            .filter(property -> property.type() == ValueType.QUARKUS_DURATION)
            .findAny()
            .orElseThrow());
    assertNoMismatch();
  }

  @Test
  void withIncompleteEntries() throws IOException {
    start("entries", false);
    String entries =
        "sites.a sites.b sites.e sites.\"e\" sites.\"b.c\" hops[0] hops[1] hops[2] regions.a.b chains.a[0]";
    for (String entry : entries.split(" ", -1)) {
      String start = "shop/pool." + entry;
      Optional<String> value = Optional.of("1");
      compare(entry, Map.of(start + ".tags[1]", value));
      compare(entry, Map.of(start + ".url", value));
      compare(entry, Map.of(start + ".url", value, start + ".weight", value));
      compare(entry, Map.of(start + ".weight", Optional.empty()));
      reset();
    }
    assertNoMismatch();
  }

  private void tryBorders(PropertySchema property) {
    String key = "shop/" + property.name().replace("[*]", "[0]").replace("*", "a");
    List<String> values = new ArrayList<>(Values.of(property.type()));
    if (property.is(Trait.LIST)) {
      values.addAll(
          Stream.of("#,#", "#,#,#", "#,#,#,#", "#,,#", ",", "#, #", "#,?????")
              .map(list -> list.replace("#", Values.of(property.type()).get(0)))
              .toList());
    }
    for (String value : values) {
      compare("borders", Map.of(key, Optional.of(value)));
    }
    compare("borders", Map.of(key, Optional.empty()));
    reset();
  }

  @Test
  void withLayersDocumentsListsAndExpressions() throws IOException {
    start("random", false);
    Long only = Long.getLong("holdfast.seed");
    Set<Boolean> verdicts = new HashSet<>();
    for (long seed : (only == null ? LongStream.range(0, SEEDS) : LongStream.of(only)).toArray()) {
      Writes writes = new Writes(seed, properties);
      for (int step = 0; step < WRITES; step++) {
        verdicts.add(compare("seed " + seed + ", write " + step, writes.next(keys.keySet())));
      }
      reset();
    }
    assertNoMismatch();
    assertEquals(Set.of(true, false), verdicts);
  }

  private void assertNoMismatch() {
    assertTrue(mismatches.isEmpty(), () -> String.join("\n", mismatches));
  }

  /** Returns whether both have accepted the write. If not, it is undone. */
  private boolean compare(String title, Map<String, Optional<String>> write) {
    Optional<String> refusal = refusal(write);
    Map<String, String> rejections = rejections(write);
    if (refusal.isEmpty() && rejections.isEmpty()) {
      write.forEach((key, value) -> keys.compute(key, (same, former) -> value.orElse(null)));
      return true;
    }
    boolean expected = refusal.map(SameVerdictIT::isForOtherProfile).orElse(refersOutside(write));
    // The store takes a Secret for optional, because it may be empty; it must be defined, though.
    expected |= rejections.toString().matches("(?s).*Could not expand [^\n]* pool\\.pin.*");
    if (refusal.isPresent() == rejections.isEmpty() && !expected) {
      String mismatch =
          "%s: %s on %s; the store: %s; the application: %s"
              .formatted(
                  title,
                  write,
                  keys,
                  refusal.orElse("accepted"),
                  rejections.isEmpty() ? "accepted" : rejections);
      mismatches.add(mismatch.replace("\n", "\\n"));
    }
    Map<String, Optional<String>> undo = new TreeMap<>();
    write.keySet().forEach(key -> undo.put(key, Optional.ofNullable(keys.get(key))));
    // Under both prefixes, because the more recent of two keys with the same rank wins.
    boolean refused = refusal(undo).isPresent();
    if (!rejections(undo).isEmpty() || refused) {
      reset();
    }
    return false;
  }

  /** The store also checks for a profile that no instance has; this one cannot judge that. */
  private static boolean isForOtherProfile(String refusal) {
    return refusal.contains("profile dev]");
  }

  /** The schema does not have such a value, so the store must let the write pass. */
  private boolean refersOutside(Map<String, Optional<String>> write) {
    return Stream.concat(keys.values().stream(), write.values().stream().flatMap(Optional::stream))
        .anyMatch(value -> OUTSIDE.matcher(value).find());
  }

  private void reset() {
    Map<String, Optional<String>> write = new TreeMap<>();
    for (String prefix : List.of(checked, unchecked)) {
      connection
          .range(KeyRange.prefix(prefix))
          .keyValues()
          .forEach(
              one -> write.put(one.key().asUtf8().substring(prefix.length()), Optional.empty()));
    }
    write.remove(MARK);
    FIRST_KEYS.forEach((key, value) -> write.put(key, Optional.of(value)));
    assertEquals(Optional.empty(), refusal(write));
    assertEquals(Map.of(), rejections(write));
    keys.clear();
    keys.putAll(FIRST_KEYS);
  }

  private Optional<String> refusal(Map<String, Optional<String>> write) {
    try {
      connection.txn(transaction(checked, write));
      return Optional.empty();
    } catch (HoldfastException refused) {
      assertTrue(refused.getMessage().contains("holdfast: schema violation"), refused::toString);
      return Optional.of(refused.getMessage());
    }
  }

  private Map<String, String> rejections(Map<String, Optional<String>> write) {
    // With this key, even a write that changes nothing has a revision to wait for.
    TxnRequest marked = transaction(unchecked, write).then(PutRequest.of(unchecked + MARK, ""));
    return shop.rejectionsAt(connection.txn(marked).revision());
  }

  private static TxnRequest transaction(String prefix, Map<String, Optional<String>> write) {
    List<Operation> operations = new ArrayList<>();
    write.forEach(
        (key, value) ->
            operations.add(
                value.isPresent()
                    ? PutRequest.of(prefix + key, value.get())
                    : DeleteRequest.of(KeyRange.single(prefix + key))));
    return TxnRequest.of(operations.toArray(Operation[]::new));
  }
}
