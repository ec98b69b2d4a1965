package io.holdfast.config.core.status;

import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;

/**
 * Counts the errors in {@code java.util.logging}. Quarkus and WildFly send all logging APIs there,
 * and the other MicroProfile runtimes write their own logs with it.
 */
public final class JdkLogErrors extends LogErrors {
  private final Logger root = Logger.getLogger("");
  private volatile boolean attached;

  private final Handler handler =
      new Handler() {
        @Override
        public void publish(LogRecord entry) {
          if (entry.getLevel().intValue() >= Level.SEVERE.intValue()) {
            count(entry.getLoggerName());
          }
        }

        @Override
        public void flush() {
          // Nothing is buffered.
        }

        /** The log manager closes the handlers that it removes for a new configuration. */
        @Override
        public void close() {
          attached = false;
        }
      };

  @Override
  protected void attach() {
    if (!attached) {
      root.removeHandler(handler);
      root.addHandler(handler);
      attached = true;
    }
  }

  @Override
  protected void detach() {
    if (attached) {
      root.removeHandler(handler);
      attached = false;
    }
  }
}
