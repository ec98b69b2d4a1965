package io.holdfast.spring.internal.boot;

import io.holdfast.config.core.log.Loggers;
import io.holdfast.spring.HoldfastConfig;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.logging.StreamHandler;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.context.config.ConfigDataEnvironmentPostProcessor;
import org.springframework.boot.logging.DeferredLogFactory;
import org.springframework.context.ApplicationListener;
import org.springframework.core.Ordered;
import org.springframework.core.env.ConfigurableEnvironment;

/**
 * Opens the store right after Boot has loaded the configuration files. It has one subclass per
 * major version of Boot, because {@code EnvironmentPostProcessor} has moved.
 */
public abstract class StoreOpener implements Ordered {
  private final DeferredLogFactory logs;

  StoreOpener(DeferredLogFactory logs) {
    this.logs = logs;
  }

  /**
   * The post-processor for Boot 3. Boot 4.0 calls both subclasses; the second call does nothing.
   */
  @SuppressWarnings("removal") // Boot 4 deprecates this interface, but Boot 3 has no other.
  public static final class Boot3 extends StoreOpener
      implements org.springframework.boot.env.EnvironmentPostProcessor {
    public Boot3(DeferredLogFactory logs) {
      super(logs);
    }
  }

  /** The post-processor for Boot 4. */
  public static final class Boot4 extends StoreOpener
      implements org.springframework.boot.EnvironmentPostProcessor {
    public Boot4(DeferredLogFactory logs) {
      super(logs);
    }
  }

  @Override
  public int getOrder() {
    return ConfigDataEnvironmentPostProcessor.ORDER + 1;
  }

  /**
   * Opens the store with deferred logging, because Boot discards what is logged before its logging
   * system is set up.
   */
  public void postProcessEnvironment(
      ConfigurableEnvironment environment, SpringApplication application) {
    Logger core = Logger.getLogger(Loggers.ROOT);
    Handler deferring = new DeferringHandler(logs.getLog(HoldfastConfig.class));
    core.addHandler(deferring);
    core.setUseParentHandlers(false);
    try {
      for (ApplicationListener<?> listener : application.getListeners()) {
        if (listener instanceof StoreLifecycle lifecycle) {
          lifecycle.open(environment, application);
        }
      }
    } finally {
      core.setUseParentHandlers(true);
      core.removeHandler(deferring);
    }
  }

  private static final class DeferringHandler extends StreamHandler {
    private final org.apache.commons.logging.Log log;

    DeferringHandler(org.apache.commons.logging.Log log) {
      this.log = log;
    }

    @Override
    public synchronized void publish(LogRecord record) {
      String message = getFormatter().formatMessage(record);
      if (record.getLoggerName().endsWith(Loggers.STARTUP_WAIT)) {
        // This message says that startup is waiting for a busy store, so print it at once. Boot's
        // deferred log would show it only after the wait, or never if a probe kills the process.
        System.err.println("holdfast: " + message);
      }
      if (record.getLevel().intValue() >= Level.WARNING.intValue()) {
        log.warn(message, record.getThrown());
      } else if (record.getLevel().intValue() >= Level.INFO.intValue()) {
        log.info(message, record.getThrown());
      }
    }
  }
}
