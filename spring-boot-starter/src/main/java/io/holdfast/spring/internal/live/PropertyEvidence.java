package io.holdfast.spring.internal.live;

import io.holdfast.config.core.apply.Findings;
import io.holdfast.config.core.apply.RecentChanges;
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
import java.util.function.Supplier;
import java.util.stream.Stream;

/** What the application has done with each changed property. Thread-safe. */
public final class PropertyEvidence {

  private final StorePropertySource source;
  private final Supplier<Sources> sources;

  private final Findings findings;

  /** By stored property, the code that may or may not run with an earlier value. */
  private final Map<String, Set<String>> unknown = new HashMap<>();

  private ListedProperties listed = new ListedProperties(List.of(), List.of(), true);
  private Values initial;

  private final RecentChanges<Boolean> recent = new RecentChanges<>();

  /** Deleted properties, which are forgotten once no rollout can ask for them. */
  private final Set<String> deleted = new HashSet<>();

  PropertyEvidence(StorePropertySource source, Supplier<Sources> sources, Findings findings) {
    this.findings = findings;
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
    sources.get().ignoredIn(first).limit(RecentChanges.MAX).forEach(name -> recent.add(name, true));
  }

  synchronized void changing(Change change) {
    for (String name : change.names) {
      findings.forgetReaders(name);
      unknown.remove(name);
      source.lookups.unread.add(SpringNames.uniform(name));
      recent.remove(name, true);
      if (!change.after.snapshot.isListed(name)) {
        deleted.add(name);
      } else if (change.before.snapshot.stored().differsIn(name, change.after.snapshot.stored())) {
        recent.add(name, true);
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
          keptBy(name, ListedProperties.READER);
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
        if (read.certain()) {
          keptBy(name, read.title());
        } else {
          unknown.computeIfAbsent(name, first -> new TreeSet<>()).add(read.title());
        }
      }
    }
  }

  /** The reader stays stale until the next change of the property, which examines it again. */
  private void keptBy(String name, String reader) {
    findings.readOnce(name, reader, reader, () -> true);
  }

  synchronized void conclude(ConfigSnapshot offered) {
    if (offered.beneath().isEmpty()) {
      deleted.stream()
          .filter(name -> source.current().valueOf(name).isEmpty())
          .map(SpringNames::uniform)
          .forEach(source.lookups.unread::remove);
      deleted.clear();
    }
  }

  synchronized Evidence of(String name) {
    Optional<Evidence> found = findings.evidenceOf(name);
    if (found.isPresent()) {
      return found.get();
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
    return recent.all().keySet().stream()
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
