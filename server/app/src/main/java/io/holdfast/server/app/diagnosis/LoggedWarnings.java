package io.holdfast.server.app.diagnosis;

import java.util.ArrayList;
import java.util.List;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;

/**
 * Collects the warnings that the current thread logs, so that {@code holdfast doctor} can report
 * those of a startup dry run.
 */
public final class LoggedWarnings extends Handler implements AutoCloseable {
  private final Logger logger = Logger.getLogger("io.holdfast.server");
  private final Thread thread = Thread.currentThread();
  private final List<String> messages = new ArrayList<>();
  private final boolean usedParent = logger.getUseParentHandlers();
  private final Level levelBefore = logger.getLevel();

  /** Starts collecting. Until {@link #close}, the server's log messages go to no other handler. */
  public LoggedWarnings() {
    logger.addHandler(this);
    logger.setLevel(Level.WARNING);
    logger.setUseParentHandlers(false);
  }

  public List<String> messages() {
    return List.copyOf(messages);
  }

  @Override
  public void publish(LogRecord record) {
    if (thread.equals(Thread.currentThread())
        && record.getLevel().intValue() >= Level.WARNING.intValue()) {
      messages.add(record.getMessage());
    }
  }

  @Override
  public void flush() {}

  @Override
  public void close() {
    logger.setUseParentHandlers(usedParent);
    logger.setLevel(levelBefore);
    logger.removeHandler(this);
  }
}
