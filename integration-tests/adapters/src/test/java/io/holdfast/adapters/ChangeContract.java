package io.holdfast.adapters;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.IntFunction;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a change does to an application, whatever its framework. */
abstract class ChangeContract<S extends Shop> extends WithStore {
  private static final int LENGTH_MAX = 6;

  S shop;

  abstract S start();

  @BeforeEach
  void startShop() {
    shop = start();
  }

  @AfterEach
  void stopShop() {
    shop.state().gate.complete(true);
    shop.close();
  }

  void change(String... properties) {
    long revision = write(properties);
    await(() -> shop.hasApplied(revision));
  }

  private void assertSize(int expected) {
    assertEquals(Integer.toString(expected), shop.lookUp("size"));
    assertEquals(expected, shop.sizeOfSingleton());
    assertEquals(expected, shop.sizeOfNewBean());
  }

  void assertHealth(String part) {
    assertTrue(shop.health().contains(part), shop.health());
  }

  @ParameterizedTest
  @ValueSource(strings = {"size=many", "size", "size=${undefined}"})
  void aRejectedValueIsVisibleNowhereAndTheRestIsApplied(String mistake) {
    change(mistake, "mode=busy");
    assertSize(1);
    assertEquals("busy", shop.state().mode);
    assertEquals(List.of("mode"), shop.state().events);
    assertHealth(" rejected");
    change("size=2");
    assertSize(2);
    assertHealth("current");
  }

  @Test
  void aProviderGetsThePreviousValue() {
    change("limit=none");
    assertEquals(1, shop.limitFromProvider());
    assertHealth("1 rejected");
  }

  @Test
  void aValueIsAcceptedWhenWhatItRefersToAppears() {
    change("size=${base}");
    assertSize(1);
    change("base=7");
    assertSize(7);
    assertTrue(shop.state().events.contains("size"));
    change("base=seven");
    assertSize(7);
    assertEquals("7", shop.lookUp("base"));
  }

  @Test
  void aValueThatASetterRefusesIsUndone() {
    change("mode=wild", "size=2");
    assertEquals("calm", shop.lookUp("mode"));
    assertEquals("calm", shop.state().mode);
    assertSize(2);
    assertEquals(List.of("size"), shop.state().events);
    assertHealth("1 rejected");
  }

  @Test
  void lookupsDoNotWaitForASetterAndItsRefusalDoesNotHoldBackTheCorrection() {
    write("mode=slow and wild", "size=2");
    await(() -> shop.state().offered.startsWith("slow"));
    assertEquals("2", shop.lookUp("size"));
    long corrected = write("mode=busy");
    shop.state().gate.complete(true);
    await(() -> shop.hasApplied(corrected));
    assertEquals("busy", shop.state().mode);
    assertHealth("current");
  }

  @Test
  void oneInvalidElementHoldsBackItsWholeList() {
    change("net.ports[0]=3", "net.ports[1]=three", "net.ports[2]=3");
    shop.ports().forEach(ports -> assertEquals(List.of(2, 2), ports));
    assertNull(shop.lookUp("net.ports[2]"));
    change("net.ports[1]=3");
    shop.ports().forEach(ports -> assertEquals(List.of(3, 3, 3), ports));
  }

  @Test
  void onlyAnAcceptedValueRequiresARestartAndOnlyUntilItIsReverted() {
    change("workers=many");
    assertFalse(shop.health().contains("restart"), shop.health());
    change("workers=2");
    assertHealth("restart-required=workers");
    change("workers=1");
    assertHealth("current");
  }

  @ParameterizedTest(name = "seed {0}")
  @ValueSource(longs = {1, 2})
  void concurrentReadersNeverSeeARejectedValueOrHalfAList(long seed) throws Exception {
    Random random = new Random(Long.getLong("holdfast.seed", seed));
    AtomicBoolean done = new AtomicBoolean();
    ExecutorService threads = Executors.newCachedThreadPool();
    try {
      List<Future<?>> readers =
          List.of(threads.submit(() -> readLists(done)), threads.submit(() -> readValues(done)));
      for (int step = 1; step <= 120; step++) {
        int length = 1 + random.nextInt(LENGTH_MAX);
        if (step % 20 == 0) {
          change(transaction(step, length, () -> false));
          assertSize(step);
          List<Integer> expected = Collections.nCopies(length, 10 * step + length);
          shop.ports().forEach(ports -> assertEquals(expected, ports));
          assertHealth("current");
        } else {
          write(transaction(step, length, () -> random.nextInt(6) == 0));
        }
      }
      done.set(true);
      for (Future<?> reader : readers) {
        reader.get();
      }
    } finally {
      done.set(true);
      threads.shutdown();
    }
  }

  /** The elements of a valid list are equal, and their last digit is its length. */
  private static String[] transaction(int step, int length, BooleanSupplier invalid) {
    IntFunction<String> text =
        number -> "=" + (invalid.getAsBoolean() ? "typo" : Integer.toString(number));
    List<String> writes =
        new ArrayList<>(List.of("size" + text.apply(step), "limit" + text.apply(step)));
    for (int index = 0; index < LENGTH_MAX; index++) {
      writes.add(
          "net.ports[" + index + "]" + (index < length ? text.apply(10 * step + length) : ""));
    }
    return writes.toArray(String[]::new);
  }

  private void readLists(AtomicBoolean done) {
    do {
      shop.ports()
          .forEach(
              ports -> assertEquals(Collections.nCopies(ports.get(0) % 10, ports.get(0)), ports));
    } while (!done.get());
  }

  private void readValues(AtomicBoolean done) {
    int last = 1;
    do {
      int size = Integer.parseInt(shop.lookUp("size"));
      assertTrue(size >= last, "a lookup has returned an older value");
      last = size;
      assertTrue(shop.sizeOfNewBean() > 0 && shop.limitFromProvider() > 0);
      LockSupport.parkNanos(2_000_000);
    } while (!done.get());
  }
}
