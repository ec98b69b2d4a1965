package io.holdfast.spring.internal.boot;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.UnsynchronizedAppenderBase;
import io.holdfast.config.core.status.LogErrors;
import java.util.Optional;
import org.slf4j.LoggerFactory;

/** Counts the errors in Logback. Loaded only if Logback is present. */
final class LogbackErrors extends LogErrors {
  private final Logger root;

  private final UnsynchronizedAppenderBase<ILoggingEvent> appender =
      new UnsynchronizedAppenderBase<>() {
        @Override
        protected void append(ILoggingEvent event) {
          if (event.getLevel().isGreaterOrEqual(Level.ERROR)) {
            count(event.getLoggerName());
          }
        }
      };

  LogbackErrors(Logger root) {
    this.root = root;
    appender.setName("holdfast-errors");
    appender.setContext(root.getLoggerContext());
  }

  /** Returns empty if SLF4J uses another provider. */
  static Optional<LogErrors> ifActive() {
    return LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME) instanceof Logger root
        ? Optional.of(new LogbackErrors(root))
        : Optional.empty();
  }

  @Override
  protected void attach() {
    if (!root.isAttached(appender)) {
      appender.start();
      root.addAppender(appender);
    }
  }

  @Override
  protected void detach() {
    root.detachAppender(appender);
  }
}
