package io.holdfast.driver.data;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.driver.Connection;
import io.holdfast.driver.DeleteRequest;
import io.holdfast.driver.Drivers;
import io.holdfast.driver.ErrorState;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.testing.data.Threads;
import io.holdfast.harness.RealStore;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A typed map over a real store. */
@Tag("process")
@Tag("driver-features")
class RealStoreMapTest {
  private static RealStore store;
  private Connection connection;
  private StoreMap<String, Long> stock;

  @BeforeAll
  static void startStore() {
    store = RealStore.borrow();
  }

  @AfterAll
  static void stopStore() {
    if (store != null) {
      store.close();
    }
  }

  @BeforeEach
  void connect() {
    connection = Drivers.connect(store.url() + "?pageSize=3");
    connection.delete(DeleteRequest.of(KeyRange.all()));
    stock = StoreMap.of(connection, "stock/", Codecs.text(), Codecs.number());
  }

  @AfterEach
  void disconnect() {
    connection.close();
  }

  @Test
  void keysLieBehindThePrefix() {
    long revision = stock.put("pens/blue", 7L);
    assertEquals("7", connection.get("stock/pens/blue").orElseThrow().value().asUtf8());
    assertEquals(Optional.of(new StoreEntry<>("pens/blue", 7L, revision)), stock.get("pens/blue"));
    connection.put("stock0", "not a number");
    connection.put("stoc", "not a number");
    assertEquals(List.of("pens/blue"), keys(stock));
    assertEquals(Optional.empty(), stock.get("../stock0"));
  }

  @Test
  void writesAnswerTheirRevisionOrNothing() {
    assertEquals(OptionalLong.empty(), stock.remove("a"));
    long created = stock.putIfAbsent("a", 1L).orElseThrow();
    assertEquals(created, stock.get("a").orElseThrow().revision());
    assertEquals(OptionalLong.empty(), stock.putIfAbsent("a", 2L));
    long changed = stock.replace("a", created, 3L).orElseThrow();
    assertEquals(created + 1, changed);
    assertEquals(OptionalLong.empty(), stock.replace("a", created, 4L));
    assertEquals(OptionalLong.empty(), stock.remove("a", created));
    assertEquals(3L, stock.get("a").orElseThrow().value());
    assertEquals(OptionalLong.of(changed + 1), stock.remove("a", changed));
    assertEquals(OptionalLong.empty(), stock.remove("a", 0));
    assertEquals(OptionalLong.empty(), stock.replace("a", changed, 5L));
    long again = stock.put("a", 1L);
    assertEquals(OptionalLong.of(again + 1), stock.remove("a"));
    assertEquals(Optional.empty(), stock.get("a"));
  }

  @Test
  void computeCreatesChangesAndRemoves() {
    assertEquals(Optional.empty(), stock.compute("a", now -> now));
    StoreEntry<String, Long> created =
        stock.compute("a", now -> Optional.of(now.orElse(10L) + 1)).orElseThrow();
    assertEquals(Optional.of(created), stock.get("a"));
    assertEquals(11L, created.value());
    assertEquals(Optional.empty(), stock.compute("a", now -> Optional.empty()));
    assertEquals(Optional.empty(), stock.get("a"));
  }

  @Test
  void computeSeesWhatCameInBetween() {
    stock.put("a", 1L);
    int[] runs = {0};
    StoreEntry<String, Long> entry =
        stock
            .compute(
                "a",
                now -> {
                  if (runs[0]++ < 3) {
                    stock.put("a", 100L * runs[0]);
                  }
                  return now.map(value -> value + 1);
                })
            .orElseThrow();
    assertEquals(301L, entry.value());
    assertEquals(4, runs[0]);
    assertEquals(Optional.of(entry), stock.get("a"));
  }

  @Test
  void computeLosesNothingAmongThreads() {
    Threads.run(4, () -> IntStream.range(0, 25).forEach(round -> increment("shared")));
    assertEquals(100L, stock.get("shared").orElseThrow().value());
  }

  private void increment(String key) {
    stock.compute(key, now -> Optional.of(now.orElse(0L) + 1));
  }

  @Test
  void entriesComePageByPageAtOneRevision() {
    for (long number = 0; number < 10; number++) {
      stock.put("k" + number, number);
    }
    try (Stream<StoreEntry<String, Long>> entries = stock.entries()) {
      List<Long> values =
          entries.peek(entry -> stock.put("k9", 1000L)).map(StoreEntry::value).toList();
      assertEquals(List.of(0L, 1L, 2L, 3L, 4L, 5L, 6L, 7L, 8L, 9L), values);
    }
  }

  @Test
  void whatCannotBeReadIsToldByItsKey() {
    connection.put("stock/a", "secret");
    for (HoldfastException unreadable :
        List.of(
            assertThrows(HoldfastException.class, () -> stock.get("a")),
            assertThrows(HoldfastException.class, () -> keys(stock)),
            assertThrows(HoldfastException.class, () -> increment("a")))) {
      assertEquals(ErrorState.DATA_CORRUPTED, unreadable.errorState());
      assertTrue(unreadable.getMessage().contains("stock/a"), unreadable.getMessage());
      assertFalse(unreadable.getMessage().contains("secret"), unreadable.getMessage());
      assertTrue(unreadable.revision().isPresent());
    }
  }

  @Test
  void keysThatReadAlikeAreNotMixedUp() {
    StoreMap<Long, Long> squares =
        StoreMap.of(connection, "squares/", Codecs.number(), Codecs.number());
    squares.put(7L, 49L);
    connection.put("squares/07", "0");
    HoldfastException foreign = assertThrows(HoldfastException.class, () -> keys(squares));
    assertTrue(foreign.getMessage().contains("squares/07"), foreign.getMessage());
    assertEquals(49L, squares.get(7L).orElseThrow().value());
  }

  private static <K> List<K> keys(StoreMap<K, Long> map) {
    try (Stream<StoreEntry<K, Long>> entries = map.entries()) {
      return entries.map(StoreEntry::key).toList();
    }
  }
}
