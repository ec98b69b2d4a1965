package io.holdfast.config.inject;

import io.holdfast.config.PropertyLookups;
import io.holdfast.config.internal.Dependents;
import io.holdfast.config.internal.StoreView;
import io.holdfast.config.internal.evidence.RawValues;
import io.holdfast.formats.keys.ListNames;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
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
   * Those that only a {@code Provider} or the like reads. They are validated, and may be absent.
   */
  private final Set<ValuePoint> onDemand = ConcurrentHashMap.newKeySet();

  /** Of the Config that was current when it was last needed, until the application has started. */
  private volatile Optional<ValueReader> reader = Optional.empty();

  /** A module of an EAR has its own files, and so its own value where the store has none. */
  private volatile Map<ClassLoader, ValueReader> moduleReaders = Map.of();

  /** The class loaders of the beans that each value is injected into. */
  private final Map<ValuePoint, Set<ClassLoader>> owners = new ConcurrentHashMap<>();

  private volatile boolean started;

  /** A value that a change concerns, as it was read again for each module. */
  record Renewal(
      Map<Config, Optional<Object>> values,
      Set<String> madeFrom,
      Optional<Throwable> failure,
      List<Runnable> publications) {}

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
    addOwner(point, owner);
  }

  private void addOwner(ValuePoint point, Class<?> owner) {
    Set<ClassLoader> known = owners.computeIfAbsent(point, key -> ConcurrentHashMap.newKeySet());
    if (owner.getClassLoader() != null
        && known.add(owner.getClassLoader())
        && !moduleReaders.isEmpty()) {
      pending.add(point);
    }
  }

  /** Validates the changes of a value that the beans of a class read on demand. */
  void addOnDemand(ValuePoint point, Class<?> owner) {
    onDemand.add(point);
    trace(point);
    addOwner(point, owner);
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
      remember(point, read(point, false));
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

  /** Reads again what was made from these properties, and changes nothing. */
  Map<ValuePoint, Renewal> validate(
      Set<String> changed, StoreView before, TargetFailures failures) {
    Set<ValuePoint> concerned;
    synchronized (dependents) {
      concerned = dependents.concernedBy(changed);
    }
    Map<ValuePoint, Renewal> renewals = new HashMap<>();
    for (ValuePoint point : concerned) {
      Renewal renewal = read(point, true);
      renewals.put(point, renewal);
      if (renewal.failure().isPresent() && rejects(point, renewal, before)) {
        Set<String> inputs = new HashSet<>(madeFrom(point));
        inputs.addAll(renewal.madeFrom());
        if (point instanceof ValuePoint.Property one
            && one.type().getTypeName().contains("java.util.Map<")) {
          // The conversion stops at the first invalid entry.
          inputs.addAll(TargetFailures.among(changed, Set.of(one.name())));
        }
        failures.report(point.title(), inputs, renewal.failure().get());
      }
    }
    return renewals;
  }

  /**
   * What is read on demand may be deleted, and keeps its previous value only if that was usable.
   */
  private boolean rejects(ValuePoint point, Renewal renewal, StoreView before) {
    return declared.contains(point)
        || !onDemand.contains(point)
        || (isInvalid(point, renewal) && !before.read(() -> isInvalid(point, read(point, false))));
  }

  private boolean isInvalid(ValuePoint point, Renewal renewal) {
    return renewal
        .failure()
        .filter(
            failure ->
                !(failure instanceof NoSuchElementException)
                    || RawValues.hasExpression(reader().config(), point.root()))
        .isPresent();
  }

  /**
   * Lets the runtime hand out validated values, after lookups have got them. Adds the values that
   * were first injected during the validation, and so may be outdated.
   *
   * @param inputs gets for each value what it is made from, before and after the change
   */
  void publish(
      Map<ValuePoint, Renewal> renewals, Set<String> changed, Map<ValuePoint, Set<String>> inputs) {
    for (ValuePoint point : List.copyOf(pending)) {
      Renewal renewal = read(point, true);
      if (!TargetFailures.among(changed, renewal.madeFrom()).isEmpty()) {
        renewals.put(point, renewal);
      }
    }
    renewals.forEach(
        (point, renewal) -> {
          Set<String> all = inputs.computeIfAbsent(point, first -> new HashSet<>());
          all.addAll(madeFrom(point));
          all.addAll(renewal.madeFrom());
          remember(point, renewal);
          renewal.publications().forEach(Runnable::run);
        });
  }

  /** Makes these the {@link #present} values, and returns those that are usable. */
  Set<ValuePoint> commit(Map<ValuePoint, Renewal> renewals) {
    Set<ValuePoint> usable = new HashSet<>();
    renewals.forEach(
        (point, renewal) -> {
          if (renewal.failure().isEmpty()) {
            renewed.put(point, renewal.values());
            usable.add(point);
          } else if (!declared.contains(point)) {
            renewed.remove(point);
          }
        });
    return usable;
  }

  private void remember(ValuePoint point, Renewal renewal) {
    synchronized (dependents) {
      dependents.put(point, renewal.madeFrom());
    }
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

  private Renewal read(ValuePoint point, boolean forChange) {
    List<Runnable> publications = new ArrayList<>();
    BiFunction<ValueReader, ValuePoint, Object> reading =
        forChange ? (own, same) -> own.renew(same, publications::add) : ValueReader::read;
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
    return new Renewal(
        lookups.result().values(), madeFrom, lookups.result().failure(), publications);
  }
}
