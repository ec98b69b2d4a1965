package io.holdfast.config.core.keys;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;

import io.holdfast.driver.Bytes;
import io.holdfast.driver.KeyValue;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What a listing of all keys makes of the properties there were. */
@Tag("unit")
class StoredKeysTest {
  private long revision = 1;

  /** As after a compaction, and at a start with saved values. */
  @Test
  void aBrokenDocumentKeepsItsEntriesWhenAllKeysAreListedAgain() {
    Layers layers = Layers.of("config/", Optional.of("demo"), List.of(), List.of());
    StoredKeys keys = new StoredKeys(layers, true);
    ConfigSnapshot good = listed(keys, "greeting: hello", ConfigSnapshot.EMPTY);
    for (ConfigSnapshot after :
        List.of(
            listed(keys, "greeting: [", ConfigSnapshot.EMPTY),
            listed(new StoredKeys(layers, true), "greeting: [", good))) {
      assertEquals("hello", after.property("greeting").orElseThrow().value());
    }
    keys.forget();
    assertEquals(
        Optional.empty(), listed(keys, "greeting: [", ConfigSnapshot.EMPTY).property("greeting"));
  }

  @Test
  void aKeyBelongsToTheLayerOfItsPrefix() {
    Layers layers = Layers.of("config/", Optional.of("shop"), List.of("prod"), List.of("prod"));
    assertEquals(
        Optional.of(new Layers.Place(1, Bytes.utf8("a/b"))),
        layers.place(Bytes.utf8("config/shop/a/b")));
    assertEquals(Optional.empty(), layers.place(Bytes.utf8("config/shop/")));
    assertEquals(Optional.empty(), layers.place(Bytes.utf8("config/other/a")));
  }

  @Test
  void layersFollowTheStoredListAndParseItOnlyWhenItChanges() {
    Layers own = Layers.of("config/", Optional.of("shop"), List.of(), List.of());
    AtomicReference<SourceKeys> source = new AtomicReference<>(SourceKeys.NONE);
    Supplier<Layers> following = own.following(source::get);
    assertSame(own, following.get());
    for (String list : List.of("db", "db,mail", "db,db", "")) {
      source.set(SourceKeys.of(List.of(new KeyValue(own.listKey(), Bytes.utf8(list), 1, 1, 1, 0))));
      assertEquals(own.listedIn(source.get()), following.get());
      assertSame(following.get(), following.get());
    }
    source.set(SourceKeys.NONE);
    assertSame(own, following.get());
  }

  private ConfigSnapshot listed(StoredKeys keys, String document, ConfigSnapshot saved) {
    revision++;
    Bytes key = Bytes.utf8("config/demo/application.yaml");
    KeyValue stored = new KeyValue(key, Bytes.utf8(document), 2, revision, revision - 1, 0);
    keys.replaceAll(List.of(stored), Set.of("greeting"), saved);
    return ConfigSnapshot.EMPTY.with(revision, keys.takeUpdates());
  }
}
