package io.holdfast.config.core;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.holdfast.config.core.keys.ConfigSnapshot;
import io.holdfast.formats.keys.StoredProperty;
import io.holdfast.formats.saved.SavedValuesEnvelope;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What is saved while the changes of a rollout are in effect. */
@Tag("unit")
class ValueSaverTest {
  @Test
  void storedValuesAreSavedUnderAnOverlayUnlessItHidesOneThatWasNeverGood(@TempDir Path folder) {
    SavedValues file =
        new SavedValues(folder.resolve("saved"), "shop", new SavedValuesEnvelope(Optional.empty()));
    try (ValueSaver saver = new ValueSaver(file)) {
      ConfigSnapshot good = with(ConfigSnapshot.EMPTY, "size", "1");
      saver.save(good);

      ConfigSnapshot rotated = with(good, "password", "new");
      saver.save(with(rotated, "size", "2").above(rotated));
      saver.write();
      assertEquals(rotated, saver.read().orElseThrow().snapshot());

      ConfigSnapshot rejected = with(rotated, "size", "many");
      saver.save(with(rejected, "size", "2").above(rejected));
      saver.write();
      assertEquals(rotated, saver.read().orElseThrow().snapshot());
    }
  }

  private static ConfigSnapshot with(ConfigSnapshot before, String name, String value) {
    long revision = before.revision() + 1;
    StoredProperty property = new StoredProperty(value, "config/shop/" + name, revision);
    return before.with(revision, Map.of(name, Optional.of(property)));
  }
}
