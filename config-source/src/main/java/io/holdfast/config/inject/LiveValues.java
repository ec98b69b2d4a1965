package io.holdfast.config.inject;

import io.holdfast.config.PropertyLookups;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * What an application is injected with, each value read once for each change that concerns it.
 * Thread-safe; no lock is held while a value is read, which may run the application's code.
 */
final class LiveValues {
  private final ValueReader reader;
  private final Set<ValuePoint> points = ConcurrentHashMap.newKeySet();

  /** Guarded by itself. */
  private final Dependents<ValuePoint> dependents = new Dependents<>();

  /**
   * Those that a change has renewed, an empty one for null; others are as they were when they were
   * injected.
   */
  private final Map<ValuePoint, Optional<Object>> renewed = new ConcurrentHashMap<>();

  /**
   * Values as they were at the start. In place of one that was refused since, a runtime may inject
   * a zero or an object that breaks a rule; beans that are made later get this one instead.
   */
  private final Map<ValuePoint, Optional<Object>> firstValues = new ConcurrentHashMap<>();

  LiveValues(ValueReader reader) {
    this.reader = reader;
  }

  /** Follows a value from now on. */
  void add(ValuePoint point) {
    if (points.add(point)) {
      Attempt first = read(point);
      if (first.failure().isEmpty()) {
        firstValues.put(point, Optional.ofNullable(first.value()));
      }
    }
  }

  Set<String> madeFrom(ValuePoint point) {
    synchronized (dependents) {
      return dependents.madeFrom(point);
    }
  }

  boolean isRenewed(ValuePoint point) {
    return renewed.containsKey(point);
  }

  /**
   * The present value.
   *
   * @throws RuntimeException if there is none, or none that fits
   */
  Object present(ValuePoint point) {
    Optional<Object> ofChange = renewed.get(point);
    if (ofChange != null) {
      return ofChange.orElse(null);
    }
    return reader.read(point instanceof ValuePoint.Property property ? property.orZero() : point);
  }

  /** Reads anew what was made from these properties, and says what that was. */
  Set<ValuePoint> refresh(Set<String> changed, Rejections rejections) {
    Set<ValuePoint> concerned;
    synchronized (dependents) {
      concerned = dependents.concernedBy(changed);
    }
    Set<ValuePoint> successful = new HashSet<>();
    for (ValuePoint point : concerned) {
      Attempt attempt = read(point);
      if (attempt.failure().isEmpty()) {
        renewed.put(point, Optional.ofNullable(attempt.value()));
        successful.add(point);
      } else if (firstValues.containsKey(point)) {
        renewed.putIfAbsent(point, firstValues.get(point));
      }
      rejections.report(point.title(), madeFrom(point), attempt.failure());
    }
    return successful;
  }

  private record Attempt(Object value, Optional<RuntimeException> failure) {}

  private Attempt read(ValuePoint point) {
    PropertyLookups<Attempt> lookups =
        PropertyLookups.during(
            () -> {
              try {
                return new Attempt(reader.read(point), Optional.empty());
              } catch (RuntimeException unusable) {
                return new Attempt(null, Optional.of(unusable));
              }
            });
    Set<String> madeFrom = new HashSet<>(lookups.names());
    if (point instanceof ValuePoint.Group group) {
      // Also from what is not there yet: new entries of its maps and lists.
      madeFrom.add(group.prefix());
    }
    synchronized (dependents) {
      dependents.put(point, madeFrom);
    }
    return lookups.result();
  }
}
