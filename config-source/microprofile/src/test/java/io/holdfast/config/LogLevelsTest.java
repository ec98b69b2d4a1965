package io.holdfast.config;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.smallrye.config.SmallRyeConfigBuilder;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A deleted level gives way to the one that the logger had before. */
@Tag("unit")
class LogLevelsTest {
  private static final String PROPERTY = "holdfast.log.category.restored.level";
  private final Logger logger = Logger.getLogger("restored");
  private final LogLevels levels = new LogLevels();

  private void apply(Map<String, String> values) {
    assertEquals(
        Map.of(),
        levels.apply(
            new SmallRyeConfigBuilder().withDefaultValues(values).build(), Set.of(PROPERTY)));
  }

  @Test
  void eachDeletionRestoresTheLevelThatThePropertyReplaced() {
    for (Level ofTheServer : List.of(Level.WARNING, Level.SEVERE)) {
      logger.setLevel(ofTheServer);
      apply(Map.of(PROPERTY, "INFO"));
      apply(Map.of(PROPERTY, "FINE"));
      assertEquals(Level.FINE, logger.getLevel());
      apply(Map.of());
      assertEquals(ofTheServer, logger.getLevel());
    }
  }
}
