package io.holdfast.server.configuration.check;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.formats.text.WorkMeter;
import io.holdfast.server.apply.Command;
import io.holdfast.server.apply.Operation;
import io.holdfast.server.auth.AuthStore;
import io.holdfast.server.auth.Caller;
import io.holdfast.server.backend.Backend;
import io.holdfast.server.backend.BackendOptions;
import io.holdfast.server.configuration.check.application.SecretRule;
import io.holdfast.server.configuration.model.LayerRecord;
import io.holdfast.server.configuration.model.NamedLayers;
import io.holdfast.server.member.replica.PinnedView;
import io.holdfast.server.member.replica.StoreView;
import io.holdfast.server.mvcc.Key;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.mvcc.KeyValue;
import io.holdfast.server.mvcc.MvccOptions;
import io.holdfast.server.mvcc.MvccStore;
import io.holdfast.server.mvcc.WriteTxn;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A write to a shared layer whose readers have more schemas than the cache can hold parsed. */
@Tag("unit")
class SharedWriteTest {
  private static final int APPLICATIONS = 20;

  private final SchemaCache cache = new SchemaCache(1 << 20, key -> false);
  @TempDir Path directory;
  private Backend backend;
  private MvccStore store;
  private int schemasRead;
  private int keysVisited;

  @BeforeEach
  void fill() {
    backend = Backend.open(directory.resolve("store"), new BackendOptions(1 << 20, 0));
    store = MvccStore.open(backend, new MvccOptions(1 << 20));
    for (int number = 0; number < APPLICATIONS; number++) {
      ApplicationKeys keys = new ApplicationKeys("config/", "app" + (char) ('a' + number));
      String[] properties =
          IntStream.range(0, 100)
              .mapToObj(one -> "'name':'" + keys.application() + ".p" + one + "','type':'int'")
              .toArray(String[]::new);
      String schema = SchemaStore.shop("", properties).replace("shop", keys.application());
      apply(put("holdfast/schemas/" + keys.target() + "@application/one", schema));
      apply(put(keys.layer("prod") + keys.application() + ".p1", "1"));
      new NamedLayers(view())
          .replacing(keys, LayerRecord.NONE.using(List.of("kafka")))
          .forEach(this::apply);
    }
    cache.index().reload(view());
  }

  @AfterEach
  void close() {
    backend.close();
  }

  @ParameterizedTest
  @ValueSource(strings = {"config/kafka/", "config/kafka,prod/", "config/application/"})
  void onlyTheSchemasThatMayDeclareAPropertyAreParsed(String layer) {
    assertEquals(List.of(), refused(layer + "other", "text"));
    schemasRead = 0;
    assertEquals(List.of(), refused(layer + "other", "text"));
    assertEquals(0, schemasRead);
    assertEquals(List.of("appa.p2"), refused(layer + "appa/p2", "text"));
    assertEquals(1, schemasRead);
  }

  @ParameterizedTest
  @ValueSource(strings = {"config/appb,prod/", "config/appb/", "config/kafka,prod/"})
  void aNewReferenceToAnUndeclaredPropertyCounts(String referring) {
    assertEquals(List.of(), refused("config/kafka/other", "text"));
    apply(put(referring + "appb.p2", "${other:1}"));
    assertEquals(List.of("appb.p2"), refused("config/kafka/other", "text"));
    assertEquals(List.of(), refused("config/kafka/other", "2"));
  }

  @Test
  void theProfilesOfAReaderAreFoundWithoutListingTheirKeys() {
    int before = keysVisitedByAWrite();
    for (int number = 2; number < 100; number++) {
      apply(put("config/appa,prod/appa.p" + number, "1"));
    }
    assertEquals(before, keysVisitedByAWrite());
  }

  private int keysVisitedByAWrite() {
    refused("config/kafka/other", "text");
    keysVisited = 0;
    assertEquals(List.of(), refused("config/kafka/other", "text"));
    return keysVisited;
  }

  @Test
  void onlyTheSchemasWithSecretsAreParsedToFindThoseOfASharedLayer() {
    String key = "holdfast/schemas/config/shop/@application/one";
    apply(put(key, SchemaStore.shop("", "'name':'pin','type':'int'")));
    cache.index().reload(view());
    assertEquals(List.of(), refused("config/application/other", "text"));
    apply(put(key, SchemaStore.shop("", "'name':'pin','type':'int','secret':true")));
    cache.index().reload(view());

    schemasRead = 0;
    assertTrue(isSecret("pin"));
    assertEquals(1, schemasRead);
    cache.catalog(view(), "config/shop/");
    apply(put("other", ""));
    cache.index().reload(view());
    assertTrue(isSecret("pin"));
    assertFalse(isSecret("other"));
  }

  private boolean isSecret(String name) {
    return cache
        .markedSecrets(view(), new ApplicationKeys("config/", "appa"))
        .test(SecretRule.claim("config/application/" + name, name, "1", false));
  }

  private List<String> refused(String key, String value) {
    FullCheck check =
        new FullCheck(view(), cache, new Viewer(AuthStore.read(List.of()), Caller.CLUSTER));
    List<Write> writes = Write.outcomesOf(put(key, value), keys -> true);
    return WorkMeter.run(Long.MAX_VALUE, (bytes, steps) -> {}, () -> check.forWriter(writes))
        .stream()
        .filter(FullCheck.Result::refuses)
        .map(one -> one.finding().property())
        .distinct()
        .toList();
  }

  private static Operation put(String key, String value) {
    return Command.Put.of(Key.of(key), value.getBytes(StandardCharsets.UTF_8));
  }

  private void apply(Operation write) {
    Command.Put put = (Command.Put) write;
    WriteTxn txn = store.beginWrite();
    txn.put(put.key(), put.value(), 0);
    txn.end();
  }

  private StoreView view() {
    StoreView stored = PinnedView.of(store);
    return new StoreView() {
      @Override
      public long revision() {
        return stored.revision();
      }

      @Override
      public void forEach(KeyRange range, boolean withValues, Consumer<KeyValue> visitor) {
        if (withValues && Key.of(range.start()).toString().contains("@application/")) {
          schemasRead++;
        }
        Consumer<KeyValue> counter = pair -> keysVisited++;
        stored.forEach(range, withValues, counter.andThen(visitor));
      }

      @Override
      public void forEachChanged(KeyRange range, long afterRevision, Consumer<byte[]> visitor) {
        stored.forEachChanged(range, afterRevision, visitor);
      }
    };
  }
}
