package io.holdfast.server.configuration.check;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.formats.schema.SchemaKey;
import io.holdfast.formats.text.WorkMeter;
import io.holdfast.server.member.replica.StoreView;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.mvcc.KeyValue;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Equal runtime settings are cached once, and different ones count against the cache's size. */
@Tag("unit")
@Tag("slow")
class SchemaCacheTest {
  private static final int SCHEMAS = 50;
  private static final String TREE = "{port=int}" + " ".repeat(40_000);

  private final SchemaCache cache = new SchemaCache(1 << 20, key -> false);

  @Test
  void equalSettingsAreSharedUntilTheirSchemasLeave() {
    assertEquals(SCHEMAS, cachedOf(number -> TREE));
    cache.clear();
    assertEquals(SCHEMAS, cachedOf(number -> TREE + "of a later release"));
    cache.clear();
    long bytes = cachedOf(number -> TREE + number) * TREE.length();
    assertTrue(bytes <= 1 << 20, () -> bytes + " bytes are cached");
  }

  @Test
  void aCatalogIsReusedUntilOneOfItsKeysChanges() {
    KeyValue instance =
        pair(new SchemaKey("config/shop/", SchemaKey.Kind.RUNNING, "v1").key() + "a", 3, "");
    String mode = new SchemaKey("config/shop/", SchemaKey.Kind.MODE, "").key();
    KeyValue warn = pair(mode, 2, "warn");
    Catalog first = catalogOf(warn, instance);
    assertSame(first, catalogOf(warn, instance));
    assertEquals(Mode.OFF, catalogOf(pair(mode, 4, "off"), instance).mode(), "after a put");
    assertEquals(Mode.WARN, catalogOf(warn, instance).mode(), "at an older revision");
    assertEquals(Mode.ENFORCE, catalogOf(instance).mode(), "after a delete");
  }

  private Catalog catalogOf(KeyValue... pairs) {
    return WorkMeter.run(
        Long.MAX_VALUE, (bytes, steps) -> {}, () -> cache.catalog(storeOf(pairs), "config/shop/"));
  }

  private static KeyValue pair(String key, long revision, String value) {
    return new KeyValue(
        key.getBytes(StandardCharsets.UTF_8),
        revision,
        revision,
        1,
        value.getBytes(StandardCharsets.UTF_8),
        0);
  }

  private long cachedOf(IntFunction<String> tree) {
    for (int number = 0; number < SCHEMAS; number++) {
      String schema =
          SchemaStore.shop(
              "'runtimeV1':{'quarkus.http':'" + tree.apply(number) + "'}", "'name':'size'");
      StoredSchema stored =
          new StoredSchema(name(number), 1, 0, Optional.empty(), Optional.empty(), true);
      WorkMeter.run(
          Long.MAX_VALUE,
          (bytes, steps) -> {},
          () -> cache.parsed(storeOf(pair(stored.name().key(), 1, schema)), stored));
    }
    return IntStream.range(0, SCHEMAS)
        .filter(number -> cache.ifParsed(name(number), 1).isPresent())
        .count();
  }

  private static SchemaKey name(int number) {
    return new SchemaKey("config/shop/", SchemaKey.Kind.APPLICATION, "v" + number);
  }

  private static StoreView storeOf(KeyValue... pairs) {
    return new StoreView() {
      @Override
      public long revision() {
        return 1;
      }

      @Override
      public void forEach(KeyRange range, boolean withValues, Consumer<KeyValue> visitor) {
        Stream.of(pairs).filter(pair -> range.contains(pair.key())).forEach(visitor);
      }
    };
  }
}
