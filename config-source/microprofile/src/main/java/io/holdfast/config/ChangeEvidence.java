package io.holdfast.config;

import io.holdfast.config.core.apply.Facts;
import io.holdfast.config.core.apply.RecentChanges;
import io.holdfast.config.core.keys.ConfigSnapshot;
import io.holdfast.config.core.settings.ListedProperties;
import io.holdfast.config.core.status.EvidenceSource;
import io.holdfast.config.internal.evidence.Observation;
import io.holdfast.config.internal.evidence.RawValues;
import io.holdfast.config.internal.evidence.Readers;
import io.holdfast.config.internal.evidence.Reads;
import io.holdfast.formats.keys.ListNames;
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
import java.util.stream.Stream;
import org.eclipse.microprofile.config.Config;

/**
 * Determines the state of each property of one store, such as applied or overridden, from the
 * application's lookups and declarations. Thread-safe.
 */
final class ChangeEvidence implements EvidenceSource {
  private static final System.Logger LOG = System.getLogger(ChangeEvidence.class.getName());

  /**
   * A property affected by a change, with the facts that stay the same until its next change.
   *
   * @param since the sequence number of the change that set its value; 0 for the value at startup
   * @param causes the changed properties that its expression refers to, if only they change it
   * @param optional whether the property is left out of the status report unless something reads it
   * @param override the higher-priority source or key that overrides the property
   */
  private record Subject(
      String name,
      long since,
      Set<String> causes,
      boolean removed,
      boolean optional,
      Optional<String> override) {
    boolean derived() {
      return !causes.isEmpty();
    }
  }

  /** A change made outside a rollout. It is examined lazily, when its state is first requested. */
  private static final class Recent {
    private final Optional<StoredProperty> former;
    private volatile Optional<Subject> subject = Optional.empty();

    private volatile long publishedAt;

    Recent(Optional<StoredProperty> former) {
      this.former = former;
    }
  }

  /**
   * A cache entry: the properties that a rollout affects, as computed for one snapshot.
   *
   * @param readers describes how the application reads its configuration. Held weakly, so that this
   *     cache does not keep a stopped application in memory
   * @param subjects the affected properties
   */
  private record Examined(
      ConfigSnapshot snapshot, WeakReference<Readers> readers, List<Subject> subjects) {}

  private final MicroProfileStore store;
  private final Reads reads;
  private final Map<String, Examined> runs = new ConcurrentHashMap<>();

  /** The last change of each stored property that has changed outside a rollout. */
  private final Map<String, Recent> lastChanges = new ConcurrentHashMap<>();

  /** The most recently changed properties whose new value the application may not be using yet. */
  private final RecentChanges<Recent> recent = new RecentChanges<>();

  /** The values that the application started with; empty until the first change. */
  private volatile Optional<ConfigSnapshot> first = Optional.empty();

  ChangeEvidence(MicroProfileStore store, Reads reads) {
    this.store = store;
    this.reads = reads;
  }

  /**
   * Records which properties a configuration change affects, so that their state can be reported
   * later. Called just before Config lookups return the new values.
   *
   * @param ofRollout whether the change comes from a staged rollout
   */
  void changed(ConfigSnapshot former, ConfigSnapshot next, List<String> names, boolean ofRollout) {
    if (first.isEmpty()) {
      first = Optional.of(former);
    }

    names.forEach(lastChanges::remove);
    if (ofRollout) {
      runs.clear();
      return;
    }
    for (int index = 0; index < names.size(); index++) {
      String name = names.get(index);
      Recent change = new Recent(former.property(name));
      if (next.isListed(name)) {
        lastChanges.put(name, change);
      }
      if (index < RecentChanges.MAX) {
        recent.add(name, change);
      }
    }
  }

  /**
   * Returns a function from the name of a stored property to its state, such as applied or
   * overridden. Empty during startup. If CDI is on the class path, it is also empty until the CDI
   * container or a {@code ConfigWatch} has told this library which Config the application uses.
   */
  @Override
  public Optional<Function<String, Evidence>> ofStored() {
    return source()
        .filter(source -> source.hasReaders() || !RuntimeKind.hasCdi())
        .filter(source -> !reads.isStarting() && store.hasStarted())
        .map(source -> name -> factsOf(source, storedSubject(source, name)).decide(store.listed));
  }

  @Override
  public Set<String> readOnce() {
    return source()
        .map(one -> new RestartForecast(one).names(name -> override(one, name).isPresent()))
        .orElse(Set.of());
  }

  private Subject storedSubject(HoldfastConfigSource source, String name) {
    Recent change = lastChanges.get(name);
    long since = change == null ? reads.changedAt(name) : subjectOf(source, name, change).since;
    return new Subject(name, since, Set.of(), false, false, override(source, name));
  }

  @Override
  public List<Evidence> ofRecentChanges() {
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
    Optional<Evidence> open =
        evidence(source, subjectOf(source, name, change))
            .filter(one -> one.state() != State.APPLIED)
            .filter(one -> present.isListed(name) || one.state() == State.STARTUP);
    open.ifPresent(found::add);
    if (open.isEmpty() && quiet) {
      recent.remove(name, change);
    }
  }

  private Subject subjectOf(HoldfastConfigSource source, String name, Recent change) {
    // The facts about this property are cached in change.subject. Recompute them if the value that
    // Config lookups return has changed since the last call. That can happen well after the value
    // arrived from the store, especially if the application rejected it at first.
    long publishedAt = reads.changedAt(name);
    if (change.subject.isEmpty() || change.publishedAt != publishedAt) {
      ConfigSnapshot present = store.snapshot();
      ConfigSnapshot before = present.with(present.revision(), Map.of(name, change.former));
      // The property counts as unchanged only if its effective value equals both the previous value
      // and the value at startup. If only the previous value were compared, the writes A -> B -> B
      // would look like no change, although the application started with A.
      boolean same = !differs(source, name, before) && !differs(source, name, first.orElse(before));
      change.subject = Optional.of(subject(source, name, same, before, present));
      change.publishedAt = publishedAt;
    }
    return change.subject.orElseThrow();
  }

  @Override
  @SuppressWarnings("ReferenceEquality") // Snapshots are compared by identity, because comparing
  // their contents would be slow.
  public List<Evidence> ofRun(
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

  /**
   * Returns the Holdfast config source in the Config that the application uses. A runtime may build
   * several Configs, each with its own source for this store. The one that the CDI container or a
   * {@code ConfigWatch} uses is preferred.
   */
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
          boolean same = text(source, name, present.stored()).equals(text(source, name, present));
          Subject one = subject(source, name, same, present.stored(), present);
          boolean alias =
              dottedTwins.contains(name) || (one.optional && (layer.isEmpty() || !one.removed));
          subjects.put(
              name,
              new Subject(
                  name, one.since, Set.of(), one.removed, alias, one.override.or(() -> layer)));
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
      HoldfastConfigSource source,
      String name,
      boolean same,
      ConfigSnapshot before,
      ConfigSnapshot present) {
    return new Subject(
        name,
        same ? 0 : reads.changedAt(name),
        Set.of(),
        present.property(name).isEmpty(),
        ProfileNames.isMarked(name) || !(present.isListed(name) || before.isListed(name)),
        override(source, name));
  }

  /**
   * Describes a property that a rollout changes indirectly, because its {@code ${...}} expression
   * refers to one of the {@code changed} properties. Returns empty if it refers to none of them, or
   * if its expanded value stays the same.
   */
  private Optional<Subject> derived(
      HoldfastConfigSource source, String name, Set<String> changed, ConfigSnapshot present) {
    Config config = source.readers().config();
    if (!RawValues.hasExpression(config, name)) {
      return Optional.empty();
    }
    PropertyLookups<Optional<String>> lookup =
        PropertyLookups.during(() -> text(source, name, present));
    Set<String> causes = new HashSet<>(lookup.names());
    causes.retainAll(changed);
    OptionalLong since = causes.stream().mapToLong(reads::changedAt).max();
    if (since.isEmpty() || lookup.result().equals(text(source, name, present.stored()))) {
      return Optional.empty();
    }
    // Lookups of a property that a higher-priority source defines never reach the Holdfast source,
    // so they are not recorded, and the property would wrongly be reported as unread. This flag
    // prevents that: the property is then reported only if something is known to read it.
    boolean hidden = override(source, name).isPresent();
    return Optional.of(
        new Subject(name, since.getAsLong(), causes, false, hidden, Optional.empty()));
  }

  private Optional<String> text(HoldfastConfigSource source, String name, ConfigSnapshot snapshot) {
    try (ConfigPin pin = ConfigPin.at(Map.of(store, snapshot))) {
      return source.textAtStart(name);
    }
  }

  /**
   * Returns the higher-priority source that overrides a property. For a list element, that source
   * may define the whole list as one comma-separated value.
   */
  private static Optional<String> override(HoldfastConfigSource source, String name) {
    return Stream.of(name, ListNames.root(name))
        .distinct()
        .flatMap(one -> strongerSource(source, one).stream())
        .findFirst();
  }

  private static Optional<String> strongerSource(HoldfastConfigSource source, String name) {
    if (source.isMaskedSinceStart(name)) {
      return Optional.empty();
    }
    // If several sources override the store's value, report the one with the lowest ordinal (the
    // last in this list). A source with a higher ordinal may only hold a copy that the runtime has
    // made of that value.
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

  /** Returns the state of a property, or empty if the property need not be reported. */
  private Optional<Evidence> evidence(HoldfastConfigSource source, Subject subject) {
    if (subject.derived() && source.readers().isFixedAtBuildTime(subject.name)) {
      return Optional.empty();
    }
    Facts facts = factsOf(source, subject);
    State found = facts.decide(ListedProperties.NONE).state();
    return subject.optional && (found == State.UNREAD || found == State.OVERRIDDEN)
        ? Optional.empty()
        : Optional.of(facts.decide(store.listed));
  }

  private Facts factsOf(HoldfastConfigSource source, Subject subject) {
    String name = subject.name;
    boolean changed = subject.since > 0;
    Facts facts = new Facts(name, changed);
    subject.override.ifPresent(facts::overriddenBy);
    if (store.outcome().published().containsKey(name) || source.logLevels().rejects(name)) {
      facts.rejected();
    }
    Readers readers = source.readers();
    facts.rejectedBy(reads.failingLookup(readers.config(), name, subject.since).stream().toList());
    boolean lookedUp = reads.isLookedUp(name, subject.since);
    if (lookedUp || source.logLevels().reads(name)) {
      facts.used(List.of());
    }
    facts.keptBy(
        subject.causes.stream()
            .filter(store.outcome().restartRequired()::contains)
            .map(cause -> "the code that reads " + cause)
            .toList());
    facts.sectionReadBy(changed ? reads.readersOfParents(name) : List.of());
    facts.compareWith(
        () -> first.filter(values -> differs(source, name, values)).isPresent(),
        () -> !subject.optional && repeatsOwnValue(source, name));
    readers.addFacts(
        new Observation(
            name,
            changed,
            subject.derived(),
            subject.removed,
            lookedUp,
            changed ? source.onceReaders(name, subject.since, subject.derived()) : List.of()),
        facts);
    return facts;
  }

  /**
   * Returns whether a property has a different effective value with the stored values in {@code
   * other} than with the store's current values.
   */
  private boolean differs(HoldfastConfigSource source, String name, ConfigSnapshot other) {
    return !text(source, name, other).equals(text(source, name, store.snapshot()));
  }

  /**
   * Returns whether the stored value equals that of a lower-priority source. Compares unexpanded
   * values, because a property that an expression refers to has its own state.
   */
  private boolean repeatsOwnValue(HoldfastConfigSource source, String name) {
    Optional<String> stored = store.snapshot().property(name).map(StoredProperty::value);
    return stored.isPresent() && stored.equals(source.ofWeakerSource(name));
  }
}
