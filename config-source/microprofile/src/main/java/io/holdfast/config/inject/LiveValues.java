package io.holdfast.config.inject;

import io.holdfast.config.PropertyLookups;
import io.holdfast.config.RefreshScoped;
import io.holdfast.config.internal.Dependents;
import io.holdfast.config.internal.StoreView;
import io.holdfast.config.internal.evidence.RawValues;
import io.holdfast.config.internal.mapping.LiveMapping;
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
 * Tracks the configuration values that are injected into an application's beans, and reads each
 * again, once, when a change affects it. Nothing is read before the first change, so that an
 * application starts just as it would without this library. Thread-safe. No lock is held while a
 * value is read, because that may run application code.
 */
final class LiveValues {
  private final Set<ValuePoint> points = ConcurrentHashMap.newKeySet();
  private final Set<ValuePoint> declared = ConcurrentHashMap.newKeySet();
  private final Set<ValuePoint.Group> groups = ConcurrentHashMap.newKeySet();

  /**
   * The injection points that have not been read yet, so that it is not known which properties they
   * depend on.
   */
  private final Set<ValuePoint> pending = ConcurrentHashMap.newKeySet();

  /** The properties that each value depends on. Guarded by its own monitor. */
  private final Dependents<ValuePoint> dependents = new Dependents<>();

  /**
   * The latest value of each injection point that a change has affected. The inner map has a value
   * for each Config, because each module of an EAR may have its own; an empty Optional stands for
   * null. Injection points that are not in this map still have their value from startup.
   */
  private final Map<ValuePoint, Map<Config, Optional<Object>>> renewed = new ConcurrentHashMap<>();

  /**
   * The configuration values that are read on demand, through a {@code Provider} or similar type. A
   * change to one is validated, but deleting it is allowed unless it is also injected directly.
   */
  private final Set<ValuePoint> onDemand = ConcurrentHashMap.newKeySet();

  /**
   * Reads values from the application's Config. If the modules of an EAR have several, it is the
   * one whose changes are applied to the beans. Until the application has started, it is whichever
   * Config was current at the last use.
   */
  private volatile Optional<ValueReader> reader = Optional.empty();

  /**
   * The reader for each module of an EAR, which has its own files and so may have its own values.
   */
  private volatile Map<ClassLoader, ValueReader> moduleReaders = Map.of();

  /** The class loaders of the beans that each value is injected into. */
  private final Map<ValuePoint, Set<ClassLoader>> owners = new ConcurrentHashMap<>();

  /** The values of which some bean has a copy, so that its calls of a mapping are not seen. */
  private final Set<ValuePoint> copied = ConcurrentHashMap.newKeySet();

  private volatile boolean started;

  /**
   * The result of reading an injected value again after a change: the new value for each module's
   * Config, or the failure.
   */
  record Renewal(
      Map<Config, Optional<Object>> values,
      Set<String> madeFrom,
      Optional<Throwable> failure,
      List<Runnable> publications) {}

  /**
   * Reads injected values from these Configs from now on. Returns true if values were read from a
   * Config other than {@code configs.main()} before, in which case they may be outdated.
   */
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

  /**
   * Starts tracking a configuration value that the application injects or declares as a mapping. A
   * change that makes it missing or invalid is rejected.
   */
  void add(ValuePoint point) {
    declared.add(point);
    trace(point);
  }

  /** Starts tracking a value that is injected into the beans of a class. */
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

  /**
   * Starts tracking a configuration value that the beans of a class read through a {@code Provider}
   * or similar type, so that its changes are validated.
   */
  void addOnDemand(ValuePoint point, Class<?> owner) {
    onDemand.add(point);
    trace(point);
    addOwner(point, owner);
  }

  ValueReader readerOf(ClassLoader module) {
    return Optional.ofNullable(module).map(moduleReaders::get).orElseGet(this::reader);
  }

  /**
   * Tracks an injection point only to find out which properties it depends on. Unlike {@link
   * #add(ValuePoint)}, this does not record that the application needs the value.
   */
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

  /** Reads the values added since the last call, to find out which properties they depend on. */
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
   * Returns the application's injection points and config mappings that depend on a property.
   *
   * @param removed whether the property was deleted. An injected map or list no longer reads a
   *     deleted entry, so it is then matched by name instead: {@code hosts} matches {@code
   *     hosts[1]}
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

  /**
   * Returns whether reading any injected value looks up exactly this property name. A match by
   * prefix does not count.
   */
  boolean isInput(String name) {
    synchronized (dependents) {
      return dependents.isKnown(name);
    }
  }

  boolean isRenewedTo(ValuePoint point, Object value) {
    return renewed.getOrDefault(point, Map.of()).containsValue(Optional.ofNullable(value));
  }

  /** Returns whether a new bean may need another value than the container has injected. */
  boolean needsInjection(ValuePoint point, Class<?> owner) {
    return renewed.containsKey(point)
        || (owner.isAnnotationPresent(RefreshScoped.class)
            && readerOf(owner.getClassLoader()).live(point).isPresent());
  }

  /**
   * Returns the current value for an injection point.
   *
   * @throws RuntimeException if the value is missing or cannot be converted
   */
  Object present(ValuePoint point, Class<?> owner) {
    ValueReader own = readerOf(owner.getClassLoader());
    Optional<Object> ofChange = renewed.getOrDefault(point, Map.of()).get(own.config());
    if (ofChange != null) {
      return ofChange.orElse(null);
    }
    return own.read(point instanceof ValuePoint.Property property ? property.orZero() : point);
  }

  /**
   * Returns the value for a field or setter, which is the facade if it is a live mapping. A
   * refresh-scoped bean gets a copy, which matches what it has built until it is replaced.
   */
  Object toInject(ValuePoint point, Class<?> owner) {
    if (owner.isAnnotationPresent(RefreshScoped.class)) {
      copied.add(point);
    }
    return readerOf(owner.getClassLoader())
        .live(point)
        .map(
            live -> owner.isAnnotationPresent(RefreshScoped.class) ? live.visible() : live.facade())
        .orElseGet(() -> present(point, owner));
  }

  /**
   * Returns the object that keeps a mapping current wherever it is injected; empty for any other
   * value, and if the modules of an EAR have separate ones.
   */
  Optional<LiveMapping> live(ValuePoint point) {
    Optional<LiveMapping> live = reader().live(point);
    return live.filter(
        one -> moduleReaders.values().stream().allMatch(module -> module.live(point).equals(live)));
  }

  /** Starts tracking a value that a {@code Live} of a class holds. */
  void addHeld(ValuePoint point, Class<?> owner) {
    add(point, owner);
    copied.add(point);
  }

  /** Returns whether the value is a mapping whose member for this property nothing has called. */
  boolean isUncalled(ValuePoint point, String name) {
    return !copied.contains(point) && live(point).filter(one -> one.isUncalled(name)).isPresent();
  }

  /** Tells the live mappings that they now have these values. */
  void confirm(StoreView view) {
    groups.forEach(group -> reader().live(group).ifPresent(live -> live.confirm(view)));
  }

  /** Re-reads the values that depend on the changed properties, without applying them. */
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
          // An injected map could not be read, so reject all changed properties under its name. The
          // properties that were looked up are not enough, because conversion stops at the first
          // invalid entry.
          inputs.addAll(TargetFailures.among(changed, Set.of(one.name())));
        }
        failures.report(point.title(), inputs, renewal.failure().get());
      }
    }
    return renewals;
  }

  /**
   * Returns whether a configuration change must be rejected because an injection point cannot be
   * read with its values. Normally it must. The exception is a value that is only read on demand,
   * as through a {@code Provider}. It may be deleted, and causes a rejection only if this change is
   * what makes it invalid.
   */
  private boolean rejects(ValuePoint point, Renewal renewal, StoreView before) {
    return declared.contains(point)
        || !onDemand.contains(point)
        || (isInvalid(point, renewal) && !before.read(() -> isInvalid(point, read(point, false))));
  }

  private boolean isInvalid(ValuePoint point, Renewal renewal) {
    return renewal
        .failure()
        .filter(failure -> !(failure instanceof NoSuchElementException) || isSet(point, renewal))
        .isPresent();
  }

  /** The runtime reports an empty value, or one with an undefined reference, as a missing one. */
  private boolean isSet(ValuePoint point, Renewal renewal) {
    return renewal.madeFrom().stream()
        .filter(name -> name.equals(point.root()) || ListNames.root(name).equals(point.root()))
        .anyMatch(name -> RawValues.isSet(reader().config(), name));
  }

  /**
   * Makes the runtime inject the new values of a validated change into the beans that it creates
   * from now on. Called when Config lookups already return those values.
   *
   * @param renewals the newly read value of each affected injection point. Injection points that
   *     were first seen during the validation are read now, and added if the change affects them
   * @param inputs is filled with the properties that each of those injection points depends on,
   *     before and after the change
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

  /**
   * Stores the values that were read for a configuration change, so that {@link #present} returns
   * them from now on. Returns the injection points whose value was read without an error.
   */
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
    // Besides the properties that were looked up, depend on the injection point's own property name
    // or mapping prefix. A map entry or list element that is added under it later then counts as a
    // change of this value.
    madeFrom.add(point.root());
    return new Renewal(
        lookups.result().values(), madeFrom, lookups.result().failure(), publications);
  }
}
