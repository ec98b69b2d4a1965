package io.holdfast.config.inject;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The queue of notifications, of new {@code Live} values and of rejected changes, that the
 * application's observers have not received yet. While the observers are busy, a later notification
 * on the same subject replaces an earlier one. Thread-safe.
 */
final class PendingNotifications {
  private static final System.Logger LOG = System.getLogger(PendingNotifications.class.getName());

  private final Map<Object, Runnable> untold = new LinkedHashMap<>();

  synchronized void add(Object subject, Runnable telling) {
    untold.put(subject, telling);
  }

  /**
   * Delivers all pending notifications. An observer's exception is logged, and does not stop the
   * rest.
   */
  void tellAll() {
    for (Runnable telling : takeAll()) {
      try {
        telling.run();
      } catch (RuntimeException | Error ofObserver) {
        LOG.log(
            System.Logger.Level.WARNING, "a configuration observer threw an exception", ofObserver);
      }
    }
  }

  private synchronized List<Runnable> takeAll() {
    List<Runnable> all = List.copyOf(untold.values());
    untold.clear();
    return all;
  }
}
