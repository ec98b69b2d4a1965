package io.holdfast.driver.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.driver.Bytes;
import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Beside a map, which says what is right. */
@Tag("unit")
class KeyTracesTest {
  private record Trace(long revision, long digest) {}

  private static Map<Bytes, Trace> contents(KeyTraces traces) {
    Map<Bytes, Trace> contents = new HashMap<>();
    for (int number = 0; number < traces.size(); number++) {
      long revision = traces.revision(number);
      assertTrue(traces.is(number, revision, -revision));
      assertFalse(traces.is(number, revision, revision + 1));
      contents.put(traces.key(number), new Trace(revision, -revision));
    }
    assertEquals(traces.size(), contents.size(), "a key is there twice");
    return contents;
  }

  @Test
  void holdsWhatAMapWouldHold() {
    long seed = System.nanoTime();
    Random random = new Random(seed);
    for (int keys : new int[] {1, 3, 50, 3_000}) {
      KeyTraces traces = new KeyTraces(Integer.MAX_VALUE);
      Map<Bytes, Trace> expected = new HashMap<>();
      for (int step = 1; step < 20_000; step++) {
        int number = random.nextInt(keys);
        Bytes key = Bytes.utf8("k".repeat(number % 7) + number);
        if (random.nextInt(3) == 0) {
          traces.remove(key);
          expected.remove(key);
        } else {
          // What is taken for new need not be.
          assertTrue(
              random.nextBoolean()
                  ? traces.put(key, step, -step)
                  : traces.putNew(key, step, -step));
          expected.put(key, new Trace(step, -step));
        }
        if (random.nextInt(4) == 0) {
          assertEquals(expected.containsKey(key), traces.find(key) >= 0, "seed " + seed);
        }
        if (step % 4_999 == 0) {
          assertEquals(expected, contents(traces), "seed " + seed);
        }
      }
      traces.clear();
      assertEquals(Map.of(), contents(traces));
      assertEquals(-1, traces.find(Bytes.utf8("0")));
    }
  }

  @Test
  void fullItKeepsWhatItHas() {
    KeyTraces traces = new KeyTraces(10);
    IntStream.range(0, 10)
        .forEach(number -> assertTrue(traces.put(Bytes.utf8("" + number), number, -number)));
    assertFalse(traces.put(Bytes.utf8("more"), 11, -11));
    assertFalse(traces.putNew(Bytes.utf8("more"), 11, -11));
    assertTrue(traces.putNew(Bytes.utf8("3"), 12, -12));
    assertEquals(new Trace(12, -12), contents(traces).get(Bytes.utf8("3")));
    traces.remove(Bytes.utf8("3"));
    assertTrue(traces.put(Bytes.utf8("more"), 13, -13));
    assertEquals(10, traces.size());
  }
}
