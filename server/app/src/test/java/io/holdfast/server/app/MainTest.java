package io.holdfast.server.app;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.util.logging.Level;
import java.util.logging.Logger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

@Tag("unit")
@Isolated("it changes log levels")
class MainTest {
  @Test
  void aCommandLogsNoFramesOfItsCalls() throws Exception {
    Logger root = Logger.getLogger("");
    Level before = root.getLevel();
    root.setLevel(Level.ALL);
    try {
      assertEquals(FailureLine.EXIT_USAGE, Main.ask("get"));
      assertFalse(root.isLoggable(Level.FINE));
    } finally {
      root.setLevel(before);
    }
  }
}
