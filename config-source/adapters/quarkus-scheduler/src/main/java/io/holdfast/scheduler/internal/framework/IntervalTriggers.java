package io.holdfast.scheduler.internal.framework;

import io.quarkus.scheduler.Trigger;
import java.lang.reflect.Field;
import java.time.Duration;
import java.time.Instant;
import java.time.ZonedDateTime;
import java.util.Optional;

/**
 * Reads the interval of a {@code @Scheduled(every = ...)} job, and changes when it fires next. It
 * uses reflection, because the Quarkus scheduler has no API for that. Such a job's trigger fires
 * when its interval has passed since the time in its field {@code lastFireTime}.
 */
public final class IntervalTriggers {
  private IntervalTriggers() {}

  /** Returns a trigger's interval, or empty for a cron trigger or one of an unknown class. */
  public static Optional<Duration> interval(Trigger trigger) {
    try {
      long millis = field(trigger.getClass(), "interval").getLong(trigger);
      return Optional.of(Duration.ofMillis(millis));
    } catch (ReflectiveOperationException otherTrigger) {
      return Optional.empty();
    }
  }

  /** Lets the trigger fire next at this time. Returns false if its class does not allow that. */
  public static boolean fireAt(Trigger trigger, Instant time) {
    Optional<Duration> interval = interval(trigger);
    try {
      Field last = field(trigger.getClass().getSuperclass(), "lastFireTime");
      if (interval.isPresent() && last.get(trigger) instanceof ZonedDateTime before) {
        last.set(trigger, time.minus(interval.get()).atZone(before.getZone()));
        return true;
      }
      return false;
    } catch (ReflectiveOperationException otherTrigger) {
      return false;
    }
  }

  private static Field field(Class<?> type, String name) throws NoSuchFieldException {
    Field field = type.getDeclaredField(name);
    field.setAccessible(true);
    return field;
  }
}
