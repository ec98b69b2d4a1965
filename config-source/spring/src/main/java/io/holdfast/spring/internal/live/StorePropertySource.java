package io.holdfast.spring.internal.live;

import io.holdfast.config.core.keys.ConfigSnapshot;
import io.holdfast.formats.keys.SpringNames;
import io.holdfast.formats.keys.StoredProperty;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.springframework.boot.origin.Origin;
import org.springframework.boot.origin.OriginLookup;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.PropertySource;

/**
 * The property source with the stored values that the application has accepted. A thread can
 * validate other values without affecting other threads. Thread-safe.
 */
public final class StorePropertySource extends EnumerablePropertySource<Object>
    implements OriginLookup<String> {
  private static final ThreadLocal<Attempt> ATTEMPT = new ThreadLocal<>();

  private record Attempt(Lookups owner, Values values, Set<String> names) {}

  /**
   * The source's underlying object. Wrappers expose it as their own, which lets the store be found
   * behind them.
   */
  private static final class Handle {
    StorePropertySource store;
  }

  private record KeyOrigin(String key, long revision) implements Origin {
    @Override
    public String toString() {
      return "Holdfast key " + key + (revision == 0 ? ", in a rollout" : ", revision " + revision);
    }
  }

  final Lookups lookups = new Lookups();
  private volatile Values values = new Values(ConfigSnapshot.EMPTY);

  private final Provenance provenance;

  StorePropertySource(ConfigurableEnvironment environment) {
    super("holdfast", new Handle());
    ((Handle) source).store = this;
    provenance = new Provenance(this, environment);
  }

  /** Returns the store if a property source wraps it, and otherwise the argument. */
  public static Object unwrapped(Object candidate) {
    Object inner = candidate;
    while (inner instanceof PropertySource<?> wrapper) {
      inner = wrapper.getSource();
    }
    return inner instanceof Handle handle ? handle.store : candidate;
  }

  public Provenance provenance() {
    return provenance;
  }

  /**
   * Treats this thread's property lookups as those of startup code for as long as {@code condition}
   * returns true. Startup code is assumed to keep the values that it reads, so changing one of
   * those properties may need a restart.
   */
  public void startingWhile(BooleanSupplier condition) {
    lookups.creating(condition);
  }

  Values current() {
    return values;
  }

  void publish(Values accepted) {
    values = accepted;
  }

  /**
   * Runs code while this source shows the given values to this thread. The normalized names that it
   * looks up are added to {@code lookedUp}.
   */
  <T> T with(Values other, Set<String> lookedUp, Supplier<T> code) {
    Attempt outer = ATTEMPT.get();
    ATTEMPT.set(new Attempt(lookups, other, lookedUp));
    try {
      return code.get();
    } finally {
      ATTEMPT.set(outer);
    }
  }

  /** Runs code without recording its property lookups as reads by the application. */
  public <T> T unrecorded(Supplier<T> code) {
    return with(values, new HashSet<>(), code);
  }

  /**
   * Runs code whose property lookups must not be recorded as reads by the application. If this
   * thread is validating a change, the code sees the new values under validation, and otherwise the
   * current ones.
   */
  <T> T inAttempt(Supplier<T> code) {
    return attempt().isPresent() ? code.get() : unrecorded(code);
  }

  private Optional<Attempt> attempt() {
    return Optional.ofNullable(ATTEMPT.get()).filter(one -> one.owner.equals(lookups));
  }

  Values visible() {
    return attempt().map(Attempt::values).orElse(values);
  }

  /**
   * Returns the internal array of property names, not a copy. Boot calls this method at each
   * property lookup to see whether the names have changed, so it must be cheap.
   */
  @Override
  public String[] getPropertyNames() {
    return visible().names;
  }

  @Override
  public boolean containsProperty(String name) {
    return getProperty(name) != null;
  }

  @Override
  public Object getProperty(String name) {
    provenance.guardChildren();
    Values visible = visible();
    attempt()
        .ifPresentOrElse(
            one -> one.names.add(SpringNames.uniform(name)), () -> lookups.record(name, visible));
    Optional<StoredProperty> found = visible.find(name);
    found.ifPresent(property -> provenance.read(name, property, attempt().isEmpty()));
    return found.map(StoredProperty::value).orElse(null);
  }

  @Override
  public Origin getOrigin(String name) {
    return visible()
        .find(name)
        .map(one -> new KeyOrigin(one.key(), one.modRevision()))
        .orElse(null);
  }
}
