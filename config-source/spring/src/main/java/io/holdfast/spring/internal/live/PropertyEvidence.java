package io.holdfast.spring.internal.live;

import io.holdfast.config.core.apply.Facts;
import io.holdfast.config.core.apply.Findings;
import io.holdfast.config.core.apply.RecentChanges;
import io.holdfast.config.core.apply.Round;
import io.holdfast.config.core.keys.ConfigSnapshot;
import io.holdfast.config.core.settings.ListedProperties;
import io.holdfast.formats.keys.ProfileNames;
import io.holdfast.formats.keys.SpringNames;
import io.holdfast.formats.rollout.Evidence;
import io.holdfast.formats.rollout.Evidence.State;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Determines the state of each property in a Spring application, such as applied or overridden.
 * Thread-safe.
 */
public final class PropertyEvidence {

  private final StorePropertySource source;
  private final Supplier<Sources> sources;

  private final Findings findings;
  private final Listeners listeners;

  /**
   * For each stored property, the code that may still use an earlier value, though that is not
   * certain.
   */
  private final Map<String, Set<String>> unknown = new HashMap<>();

  /**
   * For each stored property, the code that was found to keep its value only while a change was
   * being applied. Later changes of the property are held back in advance.
   */
  private final Map<String, Set<StartupRead>> foundLate = new HashMap<>();

  private ListedProperties listed = ListedProperties.NONE;
  private Values initial;

  /**
   * The stored values that are in effect or, during a change, those that are about to take effect.
   */
  private Values present;

  private EffectiveValues effective;

  /** The stored properties whose effective value has changed since startup. */
  private final Set<String> changed = new HashSet<>();

  private final RecentChanges<Boolean> recent = new RecentChanges<>();

  /**
   * The names of the properties that were deleted from the store. They are remembered until no
   * rollout is in progress, so that the instance can report whether it has applied each deletion.
   */
  private final Set<String> deleted = new HashSet<>();

  PropertyEvidence(
      StorePropertySource source,
      Supplier<Sources> sources,
      Findings findings,
      Listeners listeners) {
    this.listeners = listeners;
    this.findings = findings;
    this.source = source;
    this.sources = sources;
    this.initial = source.current();
    this.present = initial;
    this.effective = new EffectiveValues(sources.get());
  }

  /**
   * Sets the application's own lists of live and restart-required properties, which override the
   * analysis.
   */
  public synchronized void overrideWith(ListedProperties properties) {
    listed = properties;
  }

  synchronized void startWith(ConfigSnapshot first) {
    initial = source.current();
    present = initial;
    Stream.of(first, first.stored())
        .flatMap(one -> one.properties().keySet().stream())
        .map(SpringNames::uniform)
        .forEach(source.lookups.unread::add);
    sources.get().ignoredIn(first).limit(RecentChanges.MAX).forEach(name -> recent.add(name, true));
  }

  /** Called when startup has ended, at which point the application's own sources are complete. */
  synchronized void startupEnded() {
    effective = new EffectiveValues(sources.get());
  }

  /** Adds the properties to {@code round} whose new value some code would not get. */
  synchronized void findRestarts(Change change, List<Update> updates, Round round) {
    EffectiveValues values = new EffectiveValues(sources.get());
    BiConsumer<String, StartupRead> check =
        (name, read) -> {
          if (read.certain()
              && !listed.isLive(name)
              && values.differ(name, read.values(), change.after)) {
            round.requireRestart(name, List.of(read.title()));
            source.lookups.unread.remove(SpringNames.uniform(name));
            if (change.before.snapshot.stored().differsIn(name, change.after.snapshot.stored())) {
              recent.add(name, true);
            }
          }
        };
    for (Change.Effect effect : change.effects) {
      for (String name : effect.causes()) {
        readsOf(effect, name, change.after).forEach(read -> check.accept(name, read));
      }
    }
    for (Update update : updates) {
      update.kept.forEach((name, reads) -> reads.forEach(read -> check.accept(name, read)));
    }
  }

  /** Returns the one-time reads of a property that no {@link Target} knows of. */
  private List<StartupRead> readsOf(Change.Effect effect, String cause, Values next) {
    List<StartupRead> reads = new ArrayList<>(source.lookups.atStartup(effect.uniform()));
    reads.addAll(foundLate.getOrDefault(cause, Set.of()));
    if (sources.get().isCached(effect.name(), cause, next)) {
      reads.add(new StartupRead("a property source that caches " + effect.name(), initial));
    }
    if (listed.needsRestart(effect.name())) {
      reads.add(new StartupRead(ListedProperties.READER, initial));
    }
    return reads;
  }

  /** Returns the code that has missed the value of a property that is now in effect. */
  synchronized List<String> missedBy(String name) {
    return foundLate.getOrDefault(name, Set.of()).stream()
        .filter(read -> isStale(name, read.values()))
        .map(StartupRead::title)
        .toList();
  }

  synchronized void changing(Change change) {
    present = change.after;
    effective = new EffectiveValues(sources.get());
    for (String name : change.names) {
      findings.forgetReaders(name);
      unknown.remove(name);
      source.lookups.unread.add(SpringNames.uniform(name));
      if (effective.differ(name, change.before, change.after)) {
        changed.add(name);
      }
      recent.remove(name, true);
      if (!change.after.snapshot.isListed(name)) {
        deleted.add(name);
      } else if (change.before.snapshot.stored().differsIn(name, change.after.snapshot.stored())) {
        recent.add(name, true);
      }
    }
    for (Change.Effect effect : change.effects) {
      for (String name : effect.causes()) {
        compare(name, source.lookups.atStartup(effect.uniform()));
      }
    }
  }

  synchronized void add(List<Update> applied) {
    for (Update update : applied) {
      update.read.forEach(source.lookups.unread::remove);
      update.kept.forEach(this::compare);
    }
  }

  synchronized void compare(String name, List<StartupRead> reads) {
    for (StartupRead read : reads) {
      source.lookups.unread.remove(SpringNames.uniform(name));
      if (listed.isLive(name)) {
        continue;
      }
      if (!isStale(name, read.values())) {
        continue;
      }
      if (read.certain()) {
        read.addTo(foundLate, name);
        findings.readOnce(name, read.title(), read.title(), () -> isStale(name, read.values()));
      } else {
        unknown.computeIfAbsent(name, first -> new TreeSet<>()).add(read.title());
      }
    }
  }

  private synchronized boolean isStale(String name, Values read) {
    return effective.differ(name, read, present);
  }

  synchronized void conclude(ConfigSnapshot offered) {
    if (offered.beneath().isEmpty()) {
      deleted.stream()
          .filter(name -> source.current().valueOf(name).isEmpty())
          .forEach(
              name -> {
                source.lookups.unread.remove(SpringNames.uniform(name));
                changed.remove(name);
              });
      deleted.clear();
    }
  }

  /** Returns the state of a stored or deleted property, with the reason for it. */
  public Evidence of(String name) {
    return of(name, Optional.empty());
  }

  private synchronized Evidence of(String name, Optional<String> strongerKey) {
    Facts facts = new Facts(name, changed.contains(name) || unknown.containsKey(name));
    strongerKey.ifPresent(facts::overriddenBy);
    findings.addTo(facts, name);
    if (listeners.hasFailedOn(name)) {
      facts.rejectedBy(List.of("a listener"));
    }
    if (Values.isReserved(name)) {
      facts.ignored("it is needed before the store is read, and is ignored there");
    } else {
      sources.get().overriding(name, source).ifPresent(facts::overriddenBy);
    }
    facts.possiblyKeptBy(unknown.getOrDefault(name, Set.of()));
    if (!source.lookups.unread.contains(SpringNames.uniform(name))) {
      facts.used(List.of());
    }
    facts.compareWith(() -> isStale(name, initial), () -> effective.repeatsOwnValue(name, present));
    return facts.decide(listed);
  }

  synchronized Set<String> readOnce(Set<String> ofBeans) {
    return RestartForecast.names(sources.get(), listed, ofBeans);
  }

  /** Returns the states of the recently changed properties that were not applied. */
  public synchronized List<Evidence> ofRecentChanges() {
    return recent.all().keySet().stream()
        .map(this::of)
        .filter(one -> one.state() != State.APPLIED)
        .toList();
  }

  /**
   * Returns the state, such as applied or rejected, of each property that a rollout changes. A key
   * that holds a whole document, such as a YAML file, is included only if the application reads
   * that key's text as one property.
   *
   * @param concerned the names of the properties that the rollout changes. If a key of higher
   *     priority overrides a change, the name maps to that key, and otherwise to empty
   * @param values the current snapshot of the stored values
   */
  public List<Evidence> ofRollout(Map<String, Optional<String>> concerned, ConfigSnapshot values) {
    List<Evidence> all = new ArrayList<>();
    new TreeMap<>(concerned)
        .forEach(
            (name, key) -> {
              Evidence evidence = of(name, key);
              if (!ProfileNames.isMarked(name)
                  && (values.isListed(name)
                      || values.stored().isListed(name)
                      || evidence.state() != State.UNREAD)) {
                all.add(evidence);
              }
            });
    return all;
  }
}
