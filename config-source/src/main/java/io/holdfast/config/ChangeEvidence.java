package io.holdfast.config;

import io.holdfast.config.core.apply.RecentChanges;
import io.holdfast.config.core.keys.ConfigSnapshot;
import io.holdfast.config.core.settings.ListedProperties;
import io.holdfast.config.internal.evidence.Observation;
import io.holdfast.config.internal.evidence.RawValues;
import io.holdfast.config.internal.evidence.Readers;
import io.holdfast.config.internal.evidence.Reads;
import io.holdfast.formats.keys.ProfileNames;
import io.holdfast.formats.keys.SpecifiedNames;
import io.holdfast.formats.keys.StoredProperty;
import io.holdfast.formats.rollout.Evidence;
import io.holdfast.formats.rollout.Evidence.State;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.eclipse.microprofile.config.Config;

/**
 * Works out what the application has done with the changed properties of one store, from its
 * lookups and from what it declares. Thread-safe.
 */
final class ChangeEvidence {
  private static final System.Logger LOG = System.getLogger(ChangeEvidence.class.getName());

  /**
   * A property that a change concerns, with what stays the same until the next change.
   *
   * @param since the number of the change that gave it its value; 0 for the value at the start
   * @param optional whether it is of interest only if something reads it
   * @param override the stronger source or key that has it
   */
  private record Subject(
      String name,
      long since,
      boolean derived,
      boolean removed,
      boolean optional,
      Optional<String> override) {}

  /** A change outside a rollout. It is examined when it is first asked for. */
  private static final class Recent {
    private final Optional<StoredProperty> former;
    private volatile Optional<Subject> subject = Optional.empty();

    private volatile long publishedAt;

    Recent(Optional<StoredProperty> former) {
      this.former = former;
    }
  }

  /**
   * @param readers weak, or this store would keep an application alive that is gone
   */
  private record Examined(
      ConfigSnapshot snapshot, WeakReference<Readers> readers, List<Subject> subjects) {}

  private final MicroProfileStore store;
  private final Reads reads;
  private final Map<String, Examined> runs = new ConcurrentHashMap<>();

  /** The latest changes that are not known to be applied. */
  private final RecentChanges<Recent> recent = new RecentChanges<>();

  /**
   * The values before the first change; kept only if properties are listed as needing a restart.
   */
  private volatile Optional<ConfigSnapshot> first = Optional.empty();

  ChangeEvidence(MicroProfileStore store, Reads reads) {
    this.store = store;
    this.reads = reads;
  }

  /** Notes a change that the application can notice, before lookups see it. */
  void changed(ConfigSnapshot former, List<String> names, boolean ofRollout) {
    if (first.isEmpty() && !store.listed.restart().isEmpty()) {
      first = Optional.of(former);
    }

    if (ofRollout) {
      runs.clear();
      return;
    }
    for (String name : names.subList(0, Math.min(names.size(), RecentChanges.MAX))) {
      recent.add(name, new Recent(former.property(name)));
    }
  }

  /** The evidence for the latest changes outside rollouts, without those that were applied. */
  List<Evidence> ofRecentChanges() {
    Map<String, Recent> changes = recent.all();
    List<Evidence> found = new ArrayList<>();
    try {
      source().ifPresent(source -> changes.forEach((name, one) -> add(source, name, one, found)));
    } catch (IllegalStateException containerStopped) {
      LOG.log(System.Logger.Level.DEBUG, "cannot examine the latest changes", containerStopped);
    }
    return List.copyOf(found);
  }

  private void add(HoldfastConfigSource source, String name, Recent change, List<Evidence> found) {
    boolean quiet = source.hasTold();
    ConfigSnapshot present = store.snapshot();
    // A value is published after it has arrived, and much later if it was held back.
    long publishedAt = reads.changedAt(name);
    if (change.subject.isEmpty() || change.publishedAt != publishedAt) {
      ConfigSnapshot before = present.with(present.revision(), Map.of(name, change.former));
      change.subject = Optional.of(subject(source, name, before, present));
      change.publishedAt = publishedAt;
    }
    Subject subject = change.subject.orElseThrow();
    Optional<Evidence> open =
        evidence(source, subject)
            .filter(one -> one.state() != State.APPLIED)
            .filter(one -> present.isListed(name) || one.state() == State.STARTUP);
    open.ifPresent(found::add);
    if (open.isEmpty() && quiet) {
      recent.remove(name, change);
    }
  }

  /**
   * The evidence for the overlay of a run.
   *
   * @param concerned gives its properties in a snapshot, each with the key that overrides it
   */
  @SuppressWarnings("ReferenceEquality") // Comparing the contents would take long.
  List<Evidence> ofRun(
      String run, Function<ConfigSnapshot, Map<String, Optional<String>>> concerned) {
    Optional<HoldfastConfigSource> source = source();
    if (source.isEmpty()) {
      return List.of();
    }
    ConfigSnapshot present = store.snapshot();
    Readers readers = source.get().readers();
    ConfigSnapshot visible = store.visible();
    Examined known = runs.get(run);
    if (known == null || known.snapshot != visible || !known.readers.refersTo(readers)) {
      known =
          new Examined(
              visible,
              new WeakReference<>(readers),
              subjects(source.get(), concerned.apply(present), present));
      runs.put(run, known);
    }
    return known.subjects.stream().flatMap(one -> evidence(source.get(), one).stream()).toList();
  }

  /** A runtime may build several Configs; the container's or the watch's is the application's. */
  private Optional<HoldfastConfigSource> source() {
    return store.readers().max(Comparator.comparing(HoldfastConfigSource::hasReaders));
  }

  private List<Subject> subjects(
      HoldfastConfigSource source,
      Map<String, Optional<String>> concerned,
      ConfigSnapshot present) {
    Map<String, Subject> subjects = new TreeMap<>();
    Set<String> dottedTwins = new HashSet<>();
    concerned.keySet().stream()
        .filter(SpecifiedNames::isOne)
        .forEach(name -> dottedTwins.add(name.replace('/', '.')));
    concerned.forEach(
        (name, layer) -> {
          Subject one = subject(source, name, present.stored(), present);
          boolean alias =
              dottedTwins.contains(name) || (one.optional && (layer.isEmpty() || !one.removed));
          subjects.put(
              name,
              new Subject(
                  name, one.since, false, one.removed, alias, one.override.or(() -> layer)));
        });
    Config config = source.readers().config();
    Set<String> names = present.listedNames();
    RawValues.unnoticed(config::getPropertyNames).forEach(names::add);
    for (String name : names) {
      if (!ProfileNames.isMarked(name) && !subjects.containsKey(name)) {
        derived(source, name, concerned.keySet(), present)
            .ifPresent(one -> subjects.put(name, one));
      }
    }
    return List.copyOf(subjects.values());
  }

  private Subject subject(
      HoldfastConfigSource source, String name, ConfigSnapshot before, ConfigSnapshot present) {
    boolean same = text(source, name, before).equals(text(source, name, present));
    return new Subject(
        name,
        same ? 0 : reads.changedAt(name),
        false,
        present.property(name).isEmpty(),
        ProfileNames.isMarked(name) || !(present.isListed(name) || before.isListed(name)),
        override(source, name));
  }

  /** Present if the value of a property has changed because it refers to a changed one. */
  private Optional<Subject> derived(
      HoldfastConfigSource source, String name, Set<String> changed, ConfigSnapshot present) {
    Config config = source.readers().config();
    if (!RawValues.hasExpression(config, name)) {
      return Optional.empty();
    }
    PropertyLookups<Optional<String>> lookup =
        PropertyLookups.during(() -> text(source, name, present));
    OptionalLong since =
        lookup.names().stream().filter(changed::contains).mapToLong(reads::changedAt).max();
    if (since.isEmpty() || lookup.result().equals(text(source, name, present.stored()))) {
      return Optional.empty();
    }
    // Lookups of a name in a stronger source do not reach the store.
    boolean hidden = override(source, name).isPresent();
    return Optional.of(new Subject(name, since.getAsLong(), true, false, hidden, Optional.empty()));
  }

  private Optional<String> text(HoldfastConfigSource source, String name, ConfigSnapshot snapshot) {
    try (ConfigPin pin = ConfigPin.at(Map.of(store, snapshot))) {
      return source.textAtStart(name);
    }
  }

  private static Optional<String> override(HoldfastConfigSource source, String name) {
    if (source.isMaskedSinceStart(name)) {
      return Optional.empty();
    }
    // The weakest: a source above it may only repeat what the runtime has read there.
    Optional<String> weakest = source.strongerSourcesOf(name).stream().reduce((one, next) -> next);
    return RawValues.find(source.readers().config(), name)
        .filter(value -> value.getSourceName() != null)
        .filter(
            value ->
                value.getSourceOrdinal() > source.getOrdinal()
                    || (value.getSourceOrdinal() == source.getOrdinal()
                        && source.snapshot().isListed(name)
                        && !value.getSourceName().startsWith(source.getName())))
        .map(value -> weakest.orElse(value.getSourceName()));
  }

  private Optional<Evidence> evidence(HoldfastConfigSource source, Subject subject) {
    Optional<Evidence> ofBuild = source.readers().ofBuild(subject.name);
    if (ofBuild.isPresent()) {
      return ofBuild.filter(one -> !subject.derived);
    }
    Evidence evidence = atRuntime(source, subject);
    boolean idle = evidence.state() == State.UNREAD || evidence.state() == State.OVERRIDDEN;
    return Optional.of(evidence)
        .filter(one -> !(idle && subject.optional))
        .map(one -> overruled(source, one));
  }

  /** The application's lists win over the analysis, but not over a rejection or an override. */
  private Evidence overruled(HoldfastConfigSource source, Evidence found) {
    String name = found.property();
    if (found.state() == State.REJECTED || found.state() == State.OVERRIDDEN) {
      return found;
    }
    if (store.listed.needsRestart(name)
        && first.isPresent()
        && !text(source, name, first.get()).equals(text(source, name, store.snapshot()))) {
      return new Evidence(name, State.STARTUP, ListedProperties.READER);
    }
    return store.listed.isLive(name) && !store.outcome().restartRequired().contains(name)
        ? ListedProperties.applied(name)
        : found;
  }

  private Evidence atRuntime(HoldfastConfigSource source, Subject subject) {
    String name = subject.name;
    Readers readers = source.readers();
    if (store.outcome().published().containsKey(name) || source.logLevels().rejects(name)) {
      return new Evidence(name, State.REJECTED, "");
    }
    if (subject.override.isPresent()) {
      return new Evidence(name, State.OVERRIDDEN, subject.override.get());
    }
    Optional<String> failing = reads.failingLookup(readers.config(), name, subject.since);
    if (failing.isPresent()) {
      return new Evidence(name, State.REJECTED, failing.get());
    }
    boolean changed = subject.since > 0;
    Observation seen =
        new Observation(
            name,
            changed,
            subject.derived,
            subject.removed,
            reads.isLookedUp(name, subject.since),
            changed ? source.onceReaders(name, subject.since, subject.derived) : List.of());
    boolean applied = seen.lookedUp() || source.logLevels().reads(name);
    return readers
        .of(seen)
        .orElseGet(() -> applied ? seen.is(State.APPLIED, List.of()) : ofUnread(seen));
  }

  private Evidence ofUnread(Observation seen) {
    List<String> trees = seen.changed() ? reads.readersOfParents(seen.name()) : List.of();
    return seen.is(trees.isEmpty() ? State.UNREAD : State.STARTUP, trees);
  }
}
