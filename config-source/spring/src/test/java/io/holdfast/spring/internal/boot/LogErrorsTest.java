package io.holdfast.spring.internal.boot;

import static org.junit.jupiter.api.Assertions.assertEquals;

import ch.qos.logback.classic.LoggerContext;
import io.holdfast.config.core.status.LogErrors;
import java.util.function.Consumer;
import org.apache.logging.log4j.core.config.NullConfiguration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.Logger;

@Tag("unit")
class LogErrorsTest {
  private static final String APPLICATION = "com.example.orders";

  @Test
  void logback() {
    LoggerContext context = new LoggerContext();
    LogbackErrors errors = new LogbackErrors(context.getLogger(Logger.ROOT_LOGGER_NAME));
    Consumer<String> log =
        name -> {
          context.getLogger(name).warn("slow");
          context.getLogger(name).error("failed");
        };
    check(errors, errors::attach, errors::detach, context::reset, log);
  }

  @Test
  void log4j() {
    try (var context = new org.apache.logging.log4j.core.LoggerContext("test")) {
      Runnable reset =
          () -> {
            NullConfiguration empty = new NullConfiguration();
            empty.getRootLogger().setLevel(org.apache.logging.log4j.Level.INFO);
            context.start(empty);
          };
      reset.run();
      Log4jErrors errors = new Log4jErrors(context);
      Consumer<String> log =
          name -> {
            context.getLogger(name).warn("slow");
            context.getLogger(name).error("failed");
          };
      check(errors, errors::attach, errors::detach, reset, log);
    }
  }

  private static void check(
      LogErrors errors, Runnable attach, Runnable detach, Runnable reset, Consumer<String> log) {
    attach.run();
    attach.run();
    log.accept(APPLICATION);
    log.accept("io.holdfast.spring.internal.core.LiveStore");
    assertEquals(1, errors.total());

    reset.run();
    attach.run();
    log.accept(APPLICATION);
    assertEquals(2, errors.total(), "after a new configuration");

    detach.run();
    log.accept(APPLICATION);
    assertEquals(2, errors.total());
  }
}
