package io.holdfast.formats.layers;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.holdfast.formats.keys.StoredValue;
import io.holdfast.formats.text.Octets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("unit")
class KeyUpdateTest {
  @Test
  void onlyLayersLoseTheirHiddenKeys() {
    Map<Octets, StoredValue> source =
        keys("data/a.b", "1", "data/a/b", "2", "t/config/x/a.b", "1", "t/config/x/a/b", "2");
    KeyUpdate update = KeyUpdate.replacing(Map.of(), source, Layers.DEFAULT);
    assertEquals("[data/a.b, data/a/b, t/config/x/a/b]", update.changes().keySet().toString());
    assertEquals(
        List.of(
            "t/config/x/a.b is left out, as t/config/x/a/b sets the same property and hides it"),
        update.notes());
  }

  @Test
  void layersDoNotCompete() {
    Map<Octets, StoredValue> source =
        keys("c/x/a.yaml", "n: 1", "c/x,dev/b.yaml", "n: 2", "c/x/z.yaml", "n: 3");
    KeyUpdate update = KeyUpdate.replacing(Map.of(), source, Layers.under("c"));
    assertEquals(
        "c/x/z.yaml must stay newer than c/x/a.yaml, as both set n", update.describeConflicts());
    assertEquals("[c/x/z.yaml]", update.steps().get(1).keySet().toString());
  }

  @Test
  void mergingKeepsOtherKeysAndNamesTheRivals() {
    Map<Octets, StoredValue> stored =
        keys("config/x/l[1]", "b", "config/x/a.yaml", "n: 1", "config/x/b.yaml", "n: 2", "p", "1");
    Map<Octets, StoredValue> source = keys("config/x/a.yaml", "n: 1", "config/x/l[0]", "a");
    KeyUpdate update = KeyUpdate.merging(stored, source, Layers.DEFAULT);
    assertEquals(
        "[config/x/a.yaml, config/x/l[0], config/x/l[1]]", update.changes().keySet().toString());
    assertEquals("[config/x/a.yaml]", update.rewritten().toString());
    assertEquals("[config/x/b.yaml]", update.rivals().toString());
  }

  /** Keys and values in turn; each key is newer than those before it. */
  private static Map<Octets, StoredValue> keys(String... keysAndValues) {
    Map<Octets, StoredValue> keys = new TreeMap<>();
    for (int index = 0; index < keysAndValues.length; index += 2) {
      keys.put(
          Octets.utf8(keysAndValues[index]),
          new StoredValue(Octets.utf8(keysAndValues[index + 1]), Optional.empty(), index + 1));
    }
    return keys;
  }
}
