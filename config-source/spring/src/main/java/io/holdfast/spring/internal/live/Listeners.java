package io.holdfast.spring.internal.live;

import io.holdfast.spring.ConfigChangedEvent;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.springframework.context.ApplicationEventPublisher;

/**
 * Notifies the application's listeners, and remembers the changes that one has failed to process.
 * Thread-safe.
 */
final class Listeners {
  private static final System.Logger LOG = System.getLogger(Listeners.class.getName());
  private static final int FAILURES_MAX = 100;

  // These fields are guarded by this.
  private final Set<LiveHolder<?>> changing = new LinkedHashSet<>();
  private final Set<LiveHolder<?>> holders = new LinkedHashSet<>();
  private final Set<String> unannounced = new TreeSet<>();
  private long revision;

  private final Map<String, String> failures = new ConcurrentHashMap<>();

  /**
   * Records that the current change has given a {@code Live} a new value, to notify its listeners.
   */
  synchronized void changed(LiveHolder<?> holder) {
    changing.add(holder);
  }

  synchronized void applied(Values before, Values after) {
    before.snapshot.differences(after.snapshot).stream()
        .filter(name -> before.differsIn(name, after))
        .forEach(unannounced::add);
    holders.addAll(changing);
    changing.clear();
    revision = after.snapshot.revision();
  }

  /**
   * Returns why listeners have failed to process changes. Each key names a changed property, as in
   * {@code pool.size (a listener)}, and maps to the reason. An entry stays until that property
   * changes again.
   */
  Map<String, String> failures() {
    return new HashMap<>(failures);
  }

  boolean hasFailedOn(String name) {
    return failures.containsKey(targetOf(name));
  }

  private static String targetOf(String name) {
    return name + " (a listener)";
  }

  void announce(
      ApplicationEventPublisher events, Set<String> written, Set<String> restartRequired) {
    List<Runnable> calls = new ArrayList<>();
    ConfigChangedEvent event;
    synchronized (this) {
      written.stream().filter(restartRequired::contains).forEach(unannounced::add);
      holders.forEach(holder -> calls.addAll(holder.notifications()));
      event =
          new ConfigChangedEvent(
              revision,
              unannounced,
              restartRequired.stream().filter(unannounced::contains).collect(Collectors.toSet()));
      holders.clear();
      unannounced.clear();
    }
    if (!event.names().isEmpty()) {
      calls.add(() -> events.publishEvent(event));
    }
    List<String> targets = event.names().stream().map(Listeners::targetOf).toList();
    targets.forEach(failures::remove);
    for (Runnable call : calls) {
      try {
        call.run();
      } catch (RuntimeException failure) {
        String reason = TargetFailure.reasonFor(failure);
        LOG.log(
            System.Logger.Level.WARNING,
            "a listener failed on the change of {0}: {1}",
            event.names(),
            reason);
        targets.stream()
            .limit(FAILURES_MAX - (long) failures.size())
            .forEach(target -> failures.put(target, reason));
      }
    }
  }
}
