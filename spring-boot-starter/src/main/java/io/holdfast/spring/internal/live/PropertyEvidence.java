package io.holdfast.spring.internal.live;

import io.holdfast.config.core.keys.ConfigSnapshot;
import io.holdfast.config.core.settings.ListedProperties;
import io.holdfast.formats.keys.ProfileNames;
import io.holdfast.formats.keys.SpringNames;
import io.holdfast.formats.rollout.Evidence;
import io.holdfast.formats.rollout.Evidence.State;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** What the application has done with each changed property. Thread-safe. */
public final class PropertyEvidence {
  private static final int RECENT_MAX = 100;

  private final StorePropertySource source;
  private final Supplier<Sources> sources;

  /** By stored property, the code that runs with another value than the present one. */
  private final Map<String, Set<String>> stale = new HashMap<>();

  /** The same for code of which that is not known. */
  private final Map<String, Set<String>> unknown = new HashMap<>();

  private ListedProperties listed = new ListedProperties(List.of(), List.of(), true);
  private Values initial;

  private final Map<String, String> rejectedBy = new HashMap<>();

  /** The properties that have changed last, the oldest first. */
  private final Set<String> recent = new LinkedHashSet<>();

  /** Deleted properties, which are forgotten once no rollout can ask for them. */
  private final Set<String> deleted = new HashSet<>();

  PropertyEvidence(StorePropertySource source, Supplier<Sources> sources) {
    this.source = source;
    this.sources = sources;
    this.initial = source.current();
  }

  /** Sets the application's own lists, which win over the analysis. */
  public synchronized void overrideWith(ListedProperties properties) {
    listed = properties;
  }

  synchronized void startWith(ConfigSnapshot first) {
    initial = source.current();
    Stream.of(first, first.stored())
        .flatMap(one -> one.properties().keySet().stream())
        .map(SpringNames::uniform)
        .forEach(source.lookups.unread::add);
    sources.get().ignoredIn(first).limit(RECENT_MAX).forEach(recent::add);
  }

  synchronized void changing(Change change) {
    for (String name : change.names) {
      stale.remove(name);
      unknown.remove(name);
      source.lookups.unread.add(SpringNames.uniform(name));
      recent.remove(name);
      if (!change.after.snapshot.isListed(name)) {
        deleted.add(name);
      } else if (change.before.snapshot.stored().differsIn(name, change.after.snapshot.stored())) {
        recent.add(name);
      }
      if (recent.size() > RECENT_MAX) {
        recent.remove(recent.iterator().next());
      }
    }
    for (Change.Effect effect : change.effects) {
      for (String name : effect.causes()) {
        compare(name, source.lookups.atStartup(effect.uniform()), change.after);
        if (sources.get().isCached(effect.name(), name, change.after)) {
          compare(
              name,
              List.of(new StartupRead("a property source that caches " + effect.name(), initial)),
              change.after);
        }
        if (listed.needsRestart(effect.name()) && initial.differsIn(name, change.after)) {
          stale.computeIfAbsent(name, first -> new TreeSet<>()).add(ListedProperties.READER);
        }
      }
    }
  }

  synchronized void add(List<Update> applied) {
    for (Update update : applied) {
      update.read.forEach(source.lookups.unread::remove);
      update.kept.forEach((name, reads) -> compare(name, reads, update.change.after));
    }
  }

  synchronized void compare(String name, List<StartupRead> reads, Values present) {
    for (StartupRead read : reads) {
      source.lookups.unread.remove(SpringNames.uniform(name));
      if (read.values().differsIn(name, present) && !listed.isLive(name)) {
        (read.certain() ? stale : unknown)
            .computeIfAbsent(name, first -> new TreeSet<>())
            .add(read.title());
      }
    }
  }

  synchronized void conclude(List<Rejection> rejections, ConfigSnapshot offered) {
    rejectedBy.clear();
    rejections.forEach(
        one -> one.names().forEach(name -> rejectedBy.put(name, one.target().title())));
    if (offered.beneath().isEmpty()) {
      deleted.stream()
          .filter(name -> source.current().valueOf(name).isEmpty())
          .map(SpringNames::uniform)
          .forEach(source.lookups.unread::remove);
      deleted.clear();
    }
  }

  synchronized Set<String> restartRequired() {
    return new TreeSet<>(stale.keySet());
  }

  synchronized Evidence of(String name) {
    if (rejectedBy.containsKey(name)) {
      return new Evidence(name, State.REJECTED, rejectedBy.get(name));
    }
    if (stale.containsKey(name)) {
      return new Evidence(name, State.STARTUP, String.join(", ", stale.get(name)));
    }
    if (Values.isReserved(name)) {
      return new Evidence(
          name, State.UNREAD, "it is needed before the store is read, and is ignored there");
    }
    Optional<String> overriding = sources.get().overriding(name, source);
    if (overriding.isPresent()) {
      return new Evidence(name, State.OVERRIDDEN, overriding.get());
    } else if (listed.isLive(name)) {
      return ListedProperties.applied(name);
    } else if (unknown.containsKey(name)) {
      return ListedProperties.unknown(name, unknown.get(name));
    }
    boolean unread = source.lookups.unread.contains(SpringNames.uniform(name));
    return new Evidence(name, unread ? State.UNREAD : State.APPLIED, "");
  }

  /** The latest changes that were not applied. */
  public synchronized List<Evidence> ofRecentChanges() {
    return recent.stream()
        .sorted()
        .map(this::of)
        .filter(one -> one.state() != State.APPLIED)
        .toList();
  }

  /**
   * The evidence for the properties of a rollout. The text of a document counts only if something
   * reads it.
   *
   * @param concerned each with the key that overrides it
   */
  public List<Evidence> ofRollout(Map<String, Optional<String>> concerned, ConfigSnapshot present) {
    List<Evidence> all = new ArrayList<>();
    new TreeMap<>(concerned)
        .forEach(
            (name, key) -> {
              Evidence evidence =
                  key.map(stronger -> new Evidence(name, State.OVERRIDDEN, stronger))
                      .orElseGet(() -> of(name));
              if (!ProfileNames.isMarked(name)
                  && (present.isListed(name)
                      || present.stored().isListed(name)
                      || evidence.state() != State.UNREAD)) {
                all.add(evidence);
              }
            });
    return all;
  }
}
