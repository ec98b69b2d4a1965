package io.holdfast.server.auth;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("unit")
class ByNameTest {
  private int measured;

  @Test
  void aChangeKeepsTheOrderAndTheTotalAndMeasuresNoOtherItem() {
    Random random = new Random(1);
    SortedMap<String, Integer> expected = new TreeMap<>();
    ByName<Integer> actual = ByName.of(expected, this::sizeOf);
    for (int step = 0; step < 500; step++) {
      ByName<Integer> earlier = actual;
      SortedMap<String, Integer> copy = new TreeMap<>(expected);
      String name = "role" + random.nextInt(30);
      measured = 0;
      if (actual.containsKey(name) && random.nextBoolean()) {
        expected.remove(name);
        actual = actual.without(name);
      } else {
        expected.put(name, step);
        actual = actual.with(name, step);
      }
      assertEquals(expected.values().stream().mapToLong(one -> one).sum(), actual.bytes());
      assertTrue(measured <= 2);
      assertEquals(List.copyOf(expected.entrySet()), List.copyOf(actual.entrySet()));
      assertEquals(List.copyOf(expected.keySet()), List.copyOf(actual.keySet()));
      assertEquals(List.copyOf(expected.values()), actual.values());
      assertEquals(copy, earlier);
    }
  }

  private long sizeOf(int item) {
    measured++;
    return item;
  }
}
