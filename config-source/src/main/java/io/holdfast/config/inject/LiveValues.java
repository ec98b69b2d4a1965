package io.holdfast.config.inject;

import io.holdfast.config.PropertyLookups;
import io.holdfast.config.internal.Dependents;
import io.holdfast.config.internal.evidence.RawValues;
import io.holdfast.formats.keys.ListNames;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import org.eclipse.microprofile.config.Config;
import org.eclipse.microprofile.config.ConfigProvider;

/**
 * What an application is injected with, each value read once for each change that concerns it.
 * Nothing is read before the first change, so that an application starts as it does without this
 * library. Thread-safe; no lock is held while a value is read, which may run the application's
 * code.
 */
final class LiveValues {
  private final Set<ValuePoint> points = ConcurrentHashMap.newKeySet();
  private final Set<ValuePoint> declared = ConcurrentHashMap.newKeySet();
  private final Set<ValuePoint.Group> groups = ConcurrentHashMap.newKeySet();

  /** Those of which it is not known yet which properties they are made from. */
  private final Set<ValuePoint> pending = ConcurrentHashMap.newKeySet();

  /** Guarded by itself. */
  private final Dependents<ValuePoint> dependents = new Dependents<>();

  /**
   * Those that a change has renewed, an empty one for null; others are as they were when they were
   * injected.
   */
  private final Map<ValuePoint, Map<Config, Optional<Object>>> renewed = new ConcurrentHashMap<>();

  /**
   * Values as they were before their first change. In place of one that was refused since, a
   * runtime may inject a zero or an object that breaks a rule; beans that are made later get this
   * one.
   */
  private final Map<ValuePoint, Map<Config, Optional<Object>>> firstValues =
      new ConcurrentHashMap<>();

  /** Of the Config that was current when it was last needed, until the application has started. */
  private volatile Optional<ValueReader> reader = Optional.empty();

  /** A module of an EAR has its own files, and so its own value where the store has none. */
  private volatile Map<ClassLoader, ValueReader> moduleReaders = Map.of();

  /** The class loaders of the beans that each value is injected into. */
  private final Map<ValuePoint, Set<ClassLoader>> owners = new ConcurrentHashMap<>();

  private volatile boolean started;

  /**
   * The result of a change.
   *
   * @param renewed the values that were read again with success
   * @param changedInputs for each value that was read again, the changed properties it is made of
   */
  record Refresh(Set<ValuePoint> renewed, Map<ValuePoint, Set<String>> changedInputs) {}

  /** Reads from these Configs from now on, and returns whether another one was read before. */
  boolean readFrom(ModuleConfigs configs) {
    Config config = configs.main();
    moduleReaders =
        configs.ofModules().entrySet().stream()
            .collect(Collectors.toMap(Map.Entry::getKey, one -> ValueReader.of(one.getValue())));
    boolean other = reader.filter(earlier -> !earlier.config().equals(config)).isPresent();
    reader = Optional.of(ValueReader.of(config));
    started = true;
    return other;
  }

  ValueReader reader() {
    if (started) {
      return reader.orElseThrow();
    }
    ValueReader present = ValueReader.of(ConfigProvider.getConfig());
    synchronized (this) {
      if (reader.isEmpty()) {
        reader = Optional.of(present);
      }
    }
    return present;
  }

  /** Follows a value of the application from now on. */
  void add(ValuePoint point) {
    declared.add(point);
    trace(point);
  }

  /** The same for a value that is injected into the beans of a class. */
  void add(ValuePoint point, Class<?> owner) {
    add(point);
    Set<ClassLoader> known = owners.computeIfAbsent(point, key -> ConcurrentHashMap.newKeySet());
    if (owner.getClassLoader() != null
        && known.add(owner.getClassLoader())
        && !moduleReaders.isEmpty()) {
      pending.add(point);
    }
  }

  ValueReader readerOf(ClassLoader module) {
    return Optional.ofNullable(module).map(moduleReaders::get).orElseGet(this::reader);
  }

  /** Follows a value only to find out which properties it is made from. */
  void trace(ValuePoint point) {
    if (points.add(point)) {
      pending.add(point);
      if (point instanceof ValuePoint.Group group) {
        groups.add(group);
      }
    }
  }

  Set<ValuePoint.Group> groups() {
    return groups;
  }

  /** Finds out what the values that were added since the last call are made from. */
  void readPending() {
    for (Iterator<ValuePoint> rest = pending.iterator(); rest.hasNext(); ) {
      ValuePoint point = rest.next();
      rest.remove();
      Attempt first = read(point, ValueReader::read);
      if (first.failure().isEmpty()) {
        firstValues.put(point, first.values());
      }
    }
  }

  Set<String> madeFrom(ValuePoint point) {
    synchronized (dependents) {
      return dependents.madeFrom(point);
    }
  }

  /**
   * The application's values that are made from a property.
   *
   * @param removed whether it is gone, and so no longer an entry of a map or a list
   */
  Set<ValuePoint> declaredFrom(String name, boolean removed) {
    List<String> names = List.of(name, ListNames.root(name));
    Set<ValuePoint> found = new HashSet<>();
    pending.stream().filter(point -> names.contains(point.root())).forEach(found::add);
    synchronized (dependents) {
      for (ValuePoint point : dependents.concernedBy(Set.of(name))) {
        if (names.stream().anyMatch(dependents.madeFrom(point)::contains)
            || (removed && !point.root().isEmpty() && name.startsWith(point.root()))) {
          found.add(point);
        }
      }
    }
    found.removeIf(point -> !declared.contains(point));
    return found;
  }

  /** Whether any value is made from exactly this property. */
  boolean isInput(String name) {
    synchronized (dependents) {
      return dependents.isKnown(name);
    }
  }

  boolean isRenewedTo(ValuePoint point, Object value) {
    return renewed.getOrDefault(point, Map.of()).containsValue(Optional.ofNullable(value));
  }

  boolean isRenewed(ValuePoint point) {
    return renewed.containsKey(point);
  }

  /**
   * The present value.
   *
   * @throws RuntimeException if there is none, or none that fits
   */
  Object present(ValuePoint point, Class<?> owner) {
    ValueReader own = readerOf(owner.getClassLoader());
    Optional<Object> ofChange = renewed.getOrDefault(point, Map.of()).get(own.config());
    if (ofChange != null) {
      return ofChange.orElse(null);
    }
    return own.read(point instanceof ValuePoint.Property property ? property.orZero() : point);
  }

  /** Reads again what was made from these properties. */
  Refresh refresh(Set<String> changed, Rejections rejections) {
    Set<ValuePoint> concerned;
    synchronized (dependents) {
      concerned = dependents.concernedBy(changed);
    }
    Refresh refresh = new Refresh(new HashSet<>(), new HashMap<>());
    for (ValuePoint point : concerned) {
      Set<String> inputs = new HashSet<>(madeFrom(point));
      Attempt attempt = read(point, ValueReader::renew);
      if (attempt.failure().isEmpty()) {
        renewed.put(point, attempt.values());
        refresh.renewed().add(point);
      } else if (firstValues.containsKey(point)) {
        renewed.putIfAbsent(point, firstValues.get(point));
      }
      inputs.addAll(madeFrom(point));
      inputs.retainAll(changed);
      refresh.changedInputs().put(point, inputs);
      rejections.report(point, point.title(), madeFrom(point), attempt.failure());
    }
    return refresh;
  }

  private record Attempt(Map<Config, Optional<Object>> values, Optional<Throwable> failure) {}

  private Map<Config, Optional<Object>> inEachModule(
      ValuePoint point, BiFunction<ValueReader, ValuePoint, Object> reading) {
    List<ValueReader> readers =
        owners.getOrDefault(point, Set.of()).stream().map(this::readerOf).toList();
    Map<Config, Optional<Object>> values = new HashMap<>();
    for (ValueReader one : readers.isEmpty() ? List.of(reader()) : readers) {
      values.computeIfAbsent(one.config(), key -> Optional.ofNullable(reading.apply(one, point)));
    }
    return values;
  }

  private Attempt read(ValuePoint point, BiFunction<ValueReader, ValuePoint, Object> reading) {
    PropertyLookups<Attempt> lookups =
        PropertyLookups.during(
            () -> {
              try {
                return new Attempt(
                    RawValues.unnoticed(() -> inEachModule(point, reading)), Optional.empty());
              } catch (RuntimeException | LinkageError | AssertionError unusable) {
                return new Attempt(Map.of(), Optional.of(unusable));
              }
            });
    Set<String> madeFrom = new HashSet<>(lookups.names());
    // Also from what is not there yet: new entries of its maps and lists.
    madeFrom.add(point.root());
    synchronized (dependents) {
      dependents.put(point, madeFrom);
    }
    return lookups.result();
  }
}
