package io.holdfast.spring.internal.boot;

import io.holdfast.config.core.status.ErrorSources;
import io.holdfast.config.core.status.ErrorSources.Responses;
import io.holdfast.config.core.status.JdkLogErrors;
import io.holdfast.config.core.status.LogErrors;
import io.holdfast.config.core.status.MeteredResponses;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import org.springframework.context.ApplicationContext;
import org.springframework.util.ClassUtils;

/** Finds where a Spring Boot application's errors can be counted. */
final class SpringErrors {
  private SpringErrors() {}

  static ErrorSources sources(List<ApplicationContext> contexts) {
    return new ErrorSources(
        logs(), ErrorSources.hasMicrometer() ? Meters.responses(contexts) : () -> Responses.NONE);
  }

  /** Uses one framework, in Boot's order of preference. Boot sends the other APIs to it. */
  private static LogErrors logs() {
    Optional<LogErrors> logback =
        isPresent("ch.qos.logback.classic.LoggerContext")
            ? LogbackErrors.ifActive()
            : Optional.empty();
    return logback
        .or(
            () ->
                isPresent("org.apache.logging.log4j.core.LoggerContext")
                    ? Log4jErrors.ifActive()
                    : Optional.empty())
        .orElseGet(JdkLogErrors::new);
  }

  private static boolean isPresent(String className) {
    return ClassUtils.isPresent(className, SpringErrors.class.getClassLoader());
  }

  /** Loaded only if Micrometer is present. */
  private static final class Meters {
    static Supplier<Responses> responses(List<ApplicationContext> contexts) {
      return contexts.stream()
          .map(one -> one.getBeanProvider(MeterRegistry.class).getIfUnique())
          .filter(Objects::nonNull)
          .findFirst()
          .map(MeteredResponses::of)
          .orElse(() -> Responses.NONE);
    }
  }
}
