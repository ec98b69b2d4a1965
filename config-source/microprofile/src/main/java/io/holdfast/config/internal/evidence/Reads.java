package io.holdfast.config.internal.evidence;

import io.holdfast.config.core.ChangeTeller;
import io.holdfast.config.core.keys.ConfigSnapshot;
import io.holdfast.formats.keys.ListNames;
import io.holdfast.formats.keys.ProfileNames;
import io.holdfast.formats.keys.StoredProperty;
import java.lang.ref.WeakReference;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.eclipse.microprofile.config.Config;

/**
 * Records which code looks up which property in one Holdfast config source, including properties
 * that it does not have. The stack is examined only for the first lookups of a name after startup
 * and after a change; any other lookup costs a single map access. Thread-safe.
 */
public final class Reads {
  /**
   * The memory limit for recording names that the store does not have. Further ones are not
   * recorded.
   */
  private static final int ABSENT_BYTES_MAX = 2 << 20;

  private static final int NAME_BYTES = 250;
  private static final int WALKS = 32;
  private static final int READINGS_MAX = 8;
  private static final int SITES_MAX = 2000;
  private static final int PURGE_MIN = 20_000;

  private static final Site RUNTIME = new Site(List.of());

  private enum Phase {
    /**
     * It is not known whether the application is still starting, because no CDI container has
     * reported the beginning of its startup. A one-time lookup during startup then cannot be told
     * from a later lookup, which may be repeated.
     */
    UNKNOWN,
    STARTING,
    STARTED
  }

  private enum Time {
    ONCE,
    /** The lookup was made during startup, on the thread that starts the application. */
    START,
    /** The lookup was made on another thread during startup, possibly to serve a request. */
    BESIDE_START
  }

  /**
   * A lookup of a property that is not expected to be repeated.
   *
   * @param mapping whether the lookup was made to build a config mapping
   * @param version the sequence number of the configuration that the lookup saw
   * @param value the stored value that it got; empty if the store had none
   */
  private record Reading(
      Site site, Time time, boolean mapping, long version, Optional<String> value) {}

  /**
   * Code that has read a property only once, and so may miss its changes.
   *
   * @param title the name of the code in messages
   * @param framework whether the code belongs to a runtime or framework, and not to the application
   * @param mapping whether the code read the property to build a config mapping, which may be
   *     rebuilt when the configuration changes
   * @param assumed whether the lookup was attributed to the runtime without examining the stack
   */
  public record Reader(String title, boolean framework, boolean mapping, boolean assumed) {}

  /** The values in effect, and a sequence number that starts at 1 and grows with each change. */
  private record Version(long number, ConfigSnapshot snapshot) {}

  /**
   * A cached lookup result, with a weak reference to the property map of the snapshot that it came
   * from. It is valid only for snapshots that have that same map.
   */
  private static final class Found extends WeakReference<Object> {
    private final StoredProperty property;

    Found(ConfigSnapshot snapshot, String name) {
      super(snapshot.properties());
      property = snapshot.properties().get(name);
    }
  }

  private static final class Name {
    /**
     * Whether the store lacked this name when it was first recorded. The memory for such names is
     * limited by {@link #ABSENT_BYTES_MAX}.
     */
    private final boolean absent;

    /** How many more lookups of this name may walk the stack to find their caller. */
    private final AtomicInteger walks = new AtomicInteger(WALKS);

    private volatile boolean examined = true;
    private volatile Found found;
    private volatile long changedAt;
    private volatile long seenAt;
    private volatile Optional<Site> seenBy = Optional.empty();
    private volatile List<Reading> readings = List.of();

    Name(boolean absent) {
      this.absent = absent;
    }

    void examineAgain() {
      walks.set(WALKS);
      examined = true;
    }

    synchronized void add(Reading reading) {
      if (readings.size() < READINGS_MAX
          && readings.stream()
              .noneMatch(one -> one.site.equals(reading.site) && one.time == reading.time)) {
        readings = Stream.concat(readings.stream(), Stream.of(reading)).toList();
      }
    }

    synchronized boolean drop(Predicate<Reading> repeated) {
      int before = readings.size();
      readings = readings.stream().filter(repeated.negate()).toList();
      return readings.size() < before;
    }
  }

  private final Map<String, Name> names = new ConcurrentHashMap<>();
  private final Map<String, Site> sites = new ConcurrentHashMap<>();
  private final AtomicInteger absentBytes = new AtomicInteger();
  private final boolean quarkus;
  final Runnable onRepeated;
  private final AtomicInteger period = new AtomicInteger();

  private volatile Version version = new Version(1, ConfigSnapshot.EMPTY);
  private volatile Phase phase = Phase.UNKNOWN;
  private volatile WeakReference<Thread> starter = new WeakReference<>(Thread.currentThread());
  private int purgeAt = PURGE_MIN;

  /**
   * Creates an empty record of property lookups. Must be called on the thread that starts the
   * application.
   *
   * @param quarkus whether the application runs on Quarkus
   * @param onRepeated called when code that seemed to read a property only once reads it again
   */
  public Reads(boolean quarkus, Runnable onRepeated) {
    this.quarkus = quarkus;
    this.onRepeated = onRepeated;
  }

  /** Looks up a property and records the lookup. Returns null if the snapshot does not have it. */
  public StoredProperty lookUp(String name, ConfigSnapshot snapshot) {
    Name known = names.get(name);
    if (known != null && !known.examined && !mayReadAgain(known)) {
      Found found = known.found;
      if (found == null || !found.refersTo(snapshot.properties())) {
        found = new Found(snapshot, name);
        known.found = found;
      }
      return found.property;
    }
    StoredProperty property = snapshot.properties().get(name);
    if (known != null || isWanted(name, property)) {
      examine(name, property, snapshot);
    }
    return property;
  }

  /** Returns whether this may be an observer that repeats a one-time read, amid other lookups. */
  private static boolean mayReadAgain(Name known) {
    return ChangeTeller.isTelling() && !known.readings.isEmpty() && known.walks.get() > 0;
  }

  /**
   * Returns whether to record a lookup of this name. A name with a profile, such as {@code
   * %prod.greeting}, is not recorded, because the stored properties of active profiles are kept
   * under their plain names. A name that the store lacks ({@code property} is null) is recorded
   * only until the memory limit for such names is reached.
   */
  private boolean isWanted(String name, StoredProperty property) {
    return !ProfileNames.isMarked(name)
        && (property != null || absentBytes.get() + bytes(name) <= ABSENT_BYTES_MAX);
  }

  private static int bytes(String name) {
    return NAME_BYTES + 2 * Math.min(name.length(), ABSENT_BYTES_MAX);
  }

  private void examine(String name, StoredProperty property, ConfigSnapshot snapshot) {
    Version present = version;
    if (RawValues.isUnnoticed()) {
      return;
    }
    Name known = entry(name, property == null);
    // Each configuration change gets a sequence number. Find the number of the configuration that
    // this lookup saw: the current one, or 0 if the lookup got an outdated value. That can happen
    // on a thread that is pinned to an earlier revision.
    long number =
        present.number > 1 && snapshot.differsIn(name, present.snapshot) ? 0 : present.number;
    Optional<String> value = Optional.ofNullable(property).map(StoredProperty::value);
    if (quarkus && property == null && phase == Phase.UNKNOWN && name.startsWith("quarkus.")) {
      // Attribute this lookup to Quarkus without walking the stack. Quarkus looks up thousands of
      // its own settings at startup, and a stack walk for each would slow that down.
      known.add(new Reading(RUNTIME, Time.START, false, number, value));
      return;
    }
    Caller caller = Caller.find();
    if (number > 0 && known.walks.decrementAndGet() <= 0) {
      known.examined = false;
    }
    switch (caller.purpose()) {
      case CHECK -> {}
      case INJECTION, REFRESH -> seen(known, number, Optional.empty());
      case MAPPING -> known.add(new Reading(site(caller), Time.ONCE, true, number, value));
      case ONCE -> readOnce(name, known, caller, Time.ONCE, number, value);
      case RELOAD -> repeated(name, known, caller, number);
      case OTHER -> {
        if (phase != Phase.STARTED) {
          Time time = isStarter() ? Time.START : Time.BESIDE_START;
          readOnce(name, known, caller, time, number, value);
        }
        if (phase == Phase.STARTED || (phase == Phase.UNKNOWN && known.changedAt > 0)) {
          repeated(name, known, caller, number);
        }
      }
    }
    if (version.number != present.number) {
      // The configuration changed during this lookup, so the next lookup of this name must walk the
      // stack again to find its caller.
      known.examineAgain();
    }
  }

  private Name entry(String name, boolean absent) {
    return names.computeIfAbsent(
        name,
        key -> {
          absentBytes.addAndGet(absent ? bytes(name) : 0);
          return new Name(absent);
        });
  }

  Site site(Caller caller) {
    String key = caller.key();
    Site site = sites.get(key);
    if (site != null) {
      return site;
    }
    return sites.size() < SITES_MAX
        ? sites.computeIfAbsent(key, absent -> new Site(caller.frames()))
        : RUNTIME;
  }

  private void readOnce(
      String name, Name known, Caller caller, Time time, long number, Optional<String> value) {
    Site site = site(caller);
    if (!caller.nested() && (time == Time.ONCE || known.changedAt == 0)) {
      site.hasRead(name);
    }
    if (phase != Phase.STARTED) {
      // Startup code that waits for a value keeps the last one that it reads.
      known.drop(one -> one.site.equals(site) && one.time == time && one.version < number);
    }
    known.add(new Reading(site, time, false, number, value));
  }

  private static void seen(Name known, long number, Optional<Site> site) {
    if (number > 0) {
      known.seenBy = site;
      known.seenAt = number;
    }
  }

  /**
   * Records a lookup by code that is expected to read the property again after changes. Earlier
   * lookups that were taken for one-time reads are dropped if this lookup disproves that:
   *
   * <ul>
   *   <li>If the caller is an observer of configuration changes, all lookups from its class.
   *   <li>Otherwise, the lookups that the same call site made during startup, on a thread other
   *       than the one that starts the application.
   * </ul>
   */
  private void repeated(String name, Name known, Caller caller, long number) {
    Site site = site(caller);
    if (number == 0 || site.onlyLists(name)) {
      return;
    }
    seen(known, number, Optional.of(site));
    boolean reload = caller.purpose() == Caller.Purpose.RELOAD;
    boolean dropped =
        known.drop(
            earlier ->
                reload
                    ? earlier.site.sharesClassWith(site)
                    : earlier.time == Time.BESIDE_START && earlier.site.equals(site));
    if (phase == Phase.STARTED
        && !reload
        && known.readings.stream().noneMatch(one -> one.time == Time.BESIDE_START)) {
      // Stop finding the caller of each lookup of this name, which needs a stack walk. The caller
      // was needed only to see whether code that read the name on another thread during startup
      // reads it again. No such code is left to check.
      known.examined = false;
    }
    if (dropped && phase != Phase.UNKNOWN) {
      onRepeated.run();
    }
  }

  /**
   * Copies the lookups that an earlier Config has recorded. Quarkus creates more than one Config
   * during startup.
   */
  public void inherit(Reads earlier) {
    if (earlier.phase == Phase.UNKNOWN) {
      sites.putAll(earlier.sites);
      earlier.names.forEach(
          (name, known) -> {
            for (Reading one : known.readings) {
              entry(name, known.absent)
                  .add(new Reading(one.site, one.time, one.mapping, 1, one.value));
            }
          });
    }
  }

  /**
   * Records that a container starts the application on this thread, and will call {@link #started}.
   */
  public void starting() {
    starter = new WeakReference<>(Thread.currentThread());
    phase = Phase.STARTING;
    names.values().forEach(Name::examineAgain);
    period.incrementAndGet();
  }

  /**
   * Has the callers of the next lookups of these names determined, and those of the next calls of
   * all mappings. They may show that a property needs no restart after all.
   */
  public void examineAgain(Collection<String> properties) {
    properties.stream().flatMap(this::entries).forEach(Name::examineAgain);
    period.incrementAndGet();
  }

  /** Returns a number that changes whenever the calls of mappings must be examined again. */
  int period() {
    return period.get();
  }

  boolean hasStarted() {
    return phase == Phase.STARTED;
  }

  /** Returns whether this thread starts the application. */
  boolean isStarter() {
    return starter.refersTo(Thread.currentThread());
  }

  public boolean isStarting() {
    return phase == Phase.STARTING;
  }

  /**
   * Records that the application has registered for configuration changes itself. Without a CDI
   * container, this is taken as the end of its startup.
   */
  public void watched() {
    if (phase == Phase.UNKNOWN) {
      started();
    }
  }

  /**
   * Ends the startup phase. Later lookups are assumed to be repeated, unless their stack shows
   * otherwise.
   */
  public void started() {
    phase = Phase.STARTED;
    names.values().forEach(Name::examineAgain);
    period.incrementAndGet();
  }

  /**
   * Records a configuration change, before Config lookups return its values. The caller of the next
   * lookup of each changed property is then determined from the stack.
   *
   * @param next the values after the change
   * @param all whether to determine the caller for every known name, not only for the changed ones,
   *     because any value may refer to a changed property
   */
  public synchronized void changed(ConfigSnapshot next, Collection<String> changed, boolean all) {
    Version present = new Version(version.number + 1, next);
    version = present;
    if (names.size() > purgeAt) {
      names
          .entrySet()
          .removeIf(
              one ->
                  !one.getValue().absent
                      && one.getValue().readings.isEmpty()
                      && next.property(one.getKey()).isEmpty());
      purgeAt = Math.max(PURGE_MIN, 2 * names.size());
    }
    for (String name : changed) {
      if (!ProfileNames.isMarked(name)) {
        Name known = entry(name, false);
        known.changedAt = present.number;
        known.examineAgain();
      }
    }
    if (all) {
      names.values().forEach(Name::examineAgain);
    }
  }

  /**
   * Returns the sequence number of the last change of a property; 0 if it has not changed since
   * startup.
   */
  public long changedAt(String name) {
    Name known = names.get(name);
    return known == null ? 0 : known.changedAt;
  }

  /** Returns the names for which {@link #wasReadOnce} is true. */
  public List<String> namesReadOnce() {
    return names.keySet().stream().filter(this::wasReadOnce).toList();
  }

  /**
   * Returns whether some code has looked up the property once, and is not expected to repeat that.
   */
  public boolean wasReadOnce(String name) {
    Name known = names.get(name);
    return known != null && !known.readings.isEmpty();
  }

  /**
   * Returns whether the application has looked up the property, or the list that contains it, since
   * the change with the sequence number {@code since}.
   */
  public boolean isLookedUp(String name, long since) {
    return entries(name).anyMatch(known -> known.seenAt > 0 && known.seenAt >= since)
        || entries(name)
            .flatMap(known -> known.readings.stream())
            .anyMatch(reading -> reading.version >= since && !reading.site.onlyLists(name));
  }

  /**
   * Describes a lookup of the property that the application has made since the change numbered
   * {@code since}, and that throws with the current value. Empty if none is known.
   */
  public Optional<String> failingLookup(Config config, String name, long since) {
    String list = ListNames.root(name);
    return Optional.ofNullable(names.get(list))
        .filter(known -> known.seenAt >= since)
        .flatMap(known -> known.seenBy)
        .flatMap(site -> site.failingLookup(config, list));
  }

  /**
   * Returns the code that read a property only once, and did so before a given configuration
   * change. Includes code that read all properties under one of the name's prefixes, at a time when
   * this property did not exist yet.
   *
   * @param since the sequence number of that change, as returned by {@link #changedAt}
   * @param anyValue whether to include code that read the same value that {@code values} has
   */
  public List<Reader> readersOf(String name, long since, boolean anyValue, ConfigSnapshot values) {
    Optional<String> value = values.property(name).map(StoredProperty::value);
    List<Reading> own =
        Optional.ofNullable(names.get(name)).map(one -> one.readings).orElse(List.of());
    Stream<Reader> readers =
        entries(name)
            .flatMap(known -> known.readings.stream())
            .filter(reading -> reading.time == Time.ONCE || phase != Phase.UNKNOWN)
            .filter(reading -> reading.version < since && !reading.site.discards(name))
            .filter(reading -> anyValue || !own.contains(reading) || !reading.value.equals(value))
            .map(reading -> reader(reading.site, reading.mapping));
    Stream<Reader> listers =
        sites.values().stream()
            .filter(site -> phase != Phase.UNKNOWN && site.wouldHaveRead(name))
            .filter(site -> own.stream().noneMatch(reading -> reading.site.equals(site)))
            .map(site -> reader(site, false));
    return Stream.concat(readers, listers).distinct().toList();
  }

  /**
   * Returns the framework code that has looked up a prefix of this name once, such as {@code
   * server} for {@code server.port}. Helidon reads its settings as a tree, so it never looks up a
   * name whose parent is missing.
   */
  public List<String> readersOfParents(String name) {
    return Stream.iterate(name.indexOf('.'), dot -> dot > 0, dot -> name.indexOf('.', dot + 1))
        .flatMap(dot -> entries(name.substring(0, dot)))
        .flatMap(known -> known.readings.stream())
        .filter(reading -> phase != Phase.UNKNOWN && reading.site.isOfFramework())
        .map(reading -> reading.site.title())
        .toList();
  }

  private static Reader reader(Site site, boolean mapping) {
    boolean framework = site.isOfFramework();
    return new Reader(
        framework && mapping ? RUNTIME.title() : site.title(),
        framework,
        mapping,
        site.equals(RUNTIME));
  }

  private Stream<Name> entries(String name) {
    String list = ListNames.root(name);
    return list.equals(name)
        ? Stream.ofNullable(names.get(name))
        : Stream.of(names.get(name), names.get(list)).filter(Objects::nonNull);
  }
}
