package io.holdfast.spring.internal.boot;

import io.holdfast.config.core.status.LogErrors;
import java.util.Optional;
import org.apache.logging.log4j.Level;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.core.LogEvent;
import org.apache.logging.log4j.core.LoggerContext;
import org.apache.logging.log4j.core.appender.AbstractAppender;
import org.apache.logging.log4j.core.config.LoggerConfig;
import org.apache.logging.log4j.core.config.Property;

/** Counts the errors in Log4j 2. Loaded only if its implementation is present. */
final class Log4jErrors extends LogErrors {
  private final LoggerContext context;

  /** Log4j tells appenders apart by name, and applications can share a logger context. */
  private final String name = "holdfast-errors-" + System.identityHashCode(this);

  private final AbstractAppender appender =
      new AbstractAppender(name, null, null, true, Property.EMPTY_ARRAY) {
        @Override
        public void append(LogEvent event) {
          count(event.getLoggerName());
        }
      };

  Log4jErrors(LoggerContext context) {
    this.context = context;
  }

  /** Returns empty if Log4j's API uses another implementation. */
  static Optional<LogErrors> ifActive() {
    return LogManager.getContext(false) instanceof LoggerContext context
        ? Optional.of(new Log4jErrors(context))
        : Optional.empty();
  }

  @Override
  protected void attach() {
    if (!root().getAppenders().containsKey(name)) {
      appender.start();
      root().addAppender(appender, Level.ERROR, null);
    }
  }

  @Override
  protected void detach() {
    root().removeAppender(name);
  }

  private LoggerConfig root() {
    return context.getConfiguration().getRootLogger();
  }
}
