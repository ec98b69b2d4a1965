package io.holdfast.config.internal.schema;

import io.holdfast.config.internal.schema.PropertyPath.Flag;
import io.holdfast.formats.schema.ValueType;
import java.lang.annotation.Annotation;
import java.lang.reflect.Method;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.eclipse.microprofile.config.Config;

/** Finds the properties in Quarkus's {@code @Scheduled}, and how its scheduler parses them. */
final class Schedules {
  private static final String SCHEDULED = "io.quarkus.scheduler.Scheduled";

  /**
   * Matches an annotation element that consists of one property reference, with or without a
   * default.
   */
  private static final Pattern PROPERTY = Pattern.compile("\\$?\\{([^:{}$@]+)(?::([^{}$]*))?}");

  private final Config config;
  private final Map<Declaration, Conversion> found = new LinkedHashMap<>();

  private Schedules(Config config) {
    this.config = config;
  }

  /**
   * Returns the properties in an application's schedules; none if the scheduler is disabled,
   * because it then parses nothing.
   */
  static Map<Declaration, Conversion> of(Application application) {
    Schedules all = new Schedules(application.config());
    for (Usage usage : application.usages()) {
      if (usage instanceof Usage.Bean bean) {
        for (Method method : bean.type().getDeclaredMethods()) {
          Stream.of(method.getDeclaredAnnotations()).forEach(one -> all.add(one, bean));
        }
      }
    }
    return all.found.isEmpty() || all.isEnabled() ? all.found : Map.of();
  }

  private boolean isEnabled() {
    return config.getOptionalValue("quarkus.scheduler.enabled", Boolean.class).orElse(true);
  }

  private void add(Annotation annotation, Usage bean) {
    String type = annotation.annotationType().getName();
    if (type.equals(SCHEDULED + "$Schedules")) {
      element(annotation, "value").stream()
          .flatMap(repeated -> Stream.of((Annotation[]) repeated))
          .forEach(one -> add(one, bean));
    } else if (type.equals(SCHEDULED)) {
      // With a cron expression, the scheduler ignores the interval.
      boolean cron = !text(annotation, "cron").isEmpty();
      ValueType schedule = cron ? cronType() : ValueType.INTERVAL;
      add(text(annotation, cron ? "cron" : "every"), schedule, true, bean);
      if (text(annotation, "delay").equals("0")) {
        add(text(annotation, "delayed"), ValueType.QUARKUS_DURATION, true, bean);
      }
      for (String duration : List.of("overdueGracePeriod", "executionMaxDelay")) {
        add(text(annotation, duration), ValueType.QUARKUS_DURATION, false, bean);
      }
    }
  }

  private void add(String element, ValueType type, boolean needed, Usage bean) {
    Matcher property = PROPERTY.matcher(element);
    if (!property.matches() || type == ValueType.UNCHECKED) {
      return;
    }
    Optional<String> fallback = Optional.ofNullable(property.group(2));
    boolean optional = fallback.isPresent() || !needed;
    found.put(
        new Declaration(
            PropertyPath.of(property.group(1), bean).with(Flag.OPTIONAL, optional),
            String.class,
            String.class,
            Optional.empty(),
            fallback,
            Optional.empty()),
        new Conversion(type, false, optional, List.of(), Optional.empty()));
  }

  private ValueType cronType() {
    String type =
        config.getOptionalValue("quarkus.scheduler.cron-type", String.class).orElse("quartz");
    return switch (type.strip().toLowerCase(Locale.ROOT)) {
      case "quartz" -> ValueType.QUARTZ_CRON;
      case "unix", "cron4j" -> ValueType.UNIX_CRON;
      case "spring", "spring53" -> ValueType.SPRING_CRON;
      default -> ValueType.UNCHECKED;
    };
  }

  private static String text(Annotation annotation, String name) {
    return element(annotation, name).map(Object::toString).orElse("").stripLeading();
  }

  /**
   * Returns an annotation element's value; empty if this release of Quarkus does not have the
   * element.
   */
  private static Optional<Object> element(Annotation annotation, String name) {
    try {
      return Optional.of(annotation.annotationType().getMethod(name).invoke(annotation));
    } catch (ReflectiveOperationException earlierRelease) {
      return Optional.empty();
    }
  }
}
