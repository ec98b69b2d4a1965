package io.holdfast.driver.internal.channel;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.concurrent.atomic.AtomicBoolean;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** ApplicationLogsIT covers the gRPC version that the driver is built with. */
@Tag("unit")
class FrameLoggingTest {
  private final Logger parent = Logger.getLogger("unknown");

  @Test
  void anUnknownTransportStillRunsAndLogsNoFrames() {
    parent.setLevel(Level.ALL);
    AtomicBoolean ran = new AtomicBoolean();

    FrameLogging.disabledOn(Runnable::run, "unknown.Transport").execute(() -> ran.set(true));

    assertTrue(ran.get());
    assertFalse(Logger.getLogger("unknown.Transport").isLoggable(Level.FINE));
  }
}
