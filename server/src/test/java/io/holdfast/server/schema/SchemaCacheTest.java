package io.holdfast.server.schema;

import static org.junit.jupiter.api.Assertions.assertEquals;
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
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Equal runtime settings are cached once, and different ones count against the cache's size. */
@Tag("unit")
class SchemaCacheTest {
  private static final int SCHEMAS = 50;
  private static final String TREE = "{port=int}" + " ".repeat(40_000);

  private final SchemaCache cache = new SchemaCache(1 << 20);

  @Test
  void equalSettingsAreSharedUntilTheirSchemasLeave() {
    assertEquals(SCHEMAS, cachedOf(number -> TREE));
    cache.clear();
    assertEquals(SCHEMAS, cachedOf(number -> TREE + "of a later release"));
    cache.clear();
    long bytes = cachedOf(number -> TREE + number) * TREE.length();
    assertTrue(bytes <= 1 << 20, () -> bytes + " bytes are cached");
  }

  private long cachedOf(IntFunction<String> tree) {
    for (int number = 0; number < SCHEMAS; number++) {
      String schema =
          SchemaStore.shop(
              "'runtimeV1':{'quarkus.http':'" + tree.apply(number) + "'}", "'name':'size'");
      StoredSchema stored =
          new StoredSchema(name(number), 1, 0, Optional.empty(), Optional.empty(), true);
      WorkMeter.run(
          Long.MAX_VALUE, (bytes, steps) -> {}, () -> cache.parsed(storeOf(schema), stored));
    }
    return IntStream.range(0, SCHEMAS)
        .filter(number -> cache.ifParsed(name(number), 1).isPresent())
        .count();
  }

  private static SchemaKey name(int number) {
    return new SchemaKey("config/shop/", SchemaKey.Kind.APPLICATION, "v" + number);
  }

  private static StoreView storeOf(String value) {
    return new StoreView() {
      @Override
      public long revision() {
        return 1;
      }

      @Override
      public void forEach(KeyRange range, boolean withValues, Consumer<KeyValue> visitor) {
        visitor.accept(
            new KeyValue(range.start(), 1, 1, 1, value.getBytes(StandardCharsets.UTF_8), 0));
      }
    };
  }
}
