package io.holdfast.config;

import io.holdfast.config.core.Change;
import io.holdfast.config.core.ChangeListener;
import io.holdfast.config.core.ValueSaver;
import io.holdfast.config.core.keys.ConfigSnapshot;
import io.holdfast.config.core.settings.SourceSettings;
import io.holdfast.config.core.status.StoreStatus;
import io.holdfast.config.internal.FollowedStores;
import io.holdfast.config.internal.RuntimeSettings;
import io.holdfast.config.internal.evidence.RawValues;
import io.holdfast.config.internal.evidence.Readers;
import io.holdfast.config.internal.evidence.Reads;
import io.holdfast.formats.keys.Literals;
import io.holdfast.formats.keys.ProfileNames;
import io.holdfast.formats.keys.StoredProperty;
import java.lang.ref.Cleaner;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.eclipse.microprofile.config.Config;
import org.eclipse.microprofile.config.spi.ConfigBuilder;
import org.eclipse.microprofile.config.spi.ConfigProviderResolver;
import org.eclipse.microprofile.config.spi.ConfigSource;

/**
 * Answers from the present snapshot: from memory, without a lock, null for what is not there. Never
 * waits for the network. Thread-safe.
 *
 * <p>Runtimes do not tell a source when they are done with it, so the connection is given back once
 * nothing refers to the source any more, or when it is closed.
 */
class HoldfastConfigSource
    implements ConfigSource,
        FollowedStores.Source,
        ChangeListener,
        Supplier<Map<String, String>>,
        Function<String, Optional<String>>,
        BiConsumer<String, String>,
        AutoCloseable {
  /** Asked of sources by Payara, which otherwise keeps values for a minute. 0: not at all. */
  private static final String CACHE_DURATION = "mp.config.cache.duration";

  private static final Cleaner CLEANER = Cleaner.create();

  private final MicroProfileStore store;
  private final String name;
  private final int ordinal;
  private final Cleaner.Cleanable release;
  private final List<ChangeListener> listeners = new CopyOnWriteArrayList<>();
  private final List<ChangeListener> containers = new CopyOnWriteArrayList<>();
  private final LogLevels logLevels = new LogLevels();
  private volatile boolean changedNames;

  /** Null unless Quarkus is about to register this source's Config. */
  private volatile QuarkusStart quarkusStart =
      RuntimeKind.isRuntimeInit() ? new QuarkusStart() : null;

  private volatile Optional<SourceSettings> shared = Optional.empty();

  // Guarded by this.
  private final Map<Config, PropertyNames> names = new HashMap<>();
  private Optional<Readers> readers = Optional.empty();
  private Optional<Readers> standIn = Optional.empty();

  HoldfastConfigSource(MicroProfileStore store, int ordinal) {
    this.store = store;
    this.name = "holdfast[" + store.endpoints() + "]";
    this.ordinal = ordinal;
    this.release = CLEANER.register(this, () -> LiveStores.release(store));
    store.addReader(this);
  }

  /** What the present thread is to see. */
  ConfigSnapshot snapshot() {
    ConfigSnapshot pinned = ConfigPin.snapshotOf(store);
    return pinned != null ? pinned : store.visible();
  }

  /** The same for a listing of names, which the lookups of a list or map may follow. */
  final ConfigSnapshot snapshotForListing() {
    ConfigSnapshot seen = ConfigPin.snapshotOf(store);
    if (seen == null) {
      seen = store.visible();
      store.collections.listed(seen);
    }
    return seen;
  }

  /** The same for the lookup of a property. */
  final ConfigSnapshot snapshotFor(String propertyName) {
    ConfigSnapshot pinned = ConfigPin.snapshotOf(store);
    return pinned != null ? pinned : store.collections.snapshotFor(propertyName, store.visible());
  }

  /** Returns the names of this source's Config, which all its watches share. */
  synchronized PropertyNames namesOf(Config config) {
    return names.computeIfAbsent(config, PropertyNames::new);
  }

  /** Makes this the main source, whose settings the injected beans use. */
  void share(SourceSettings settings) {
    shared = Optional.of(settings);
  }

  /**
   * Gives holdfast-driver-cdi the main source's settings. The two jars share only the JDK's types.
   */
  @Override
  public Map<String, String> get() {
    return shared.map(settings -> settings.shared().toMap()).orElse(Map.of());
  }

  /** Reads a service list from the local cache, for holdfast-driver-cdi. */
  @Override
  public Optional<String> apply(String list) {
    return store.savedServices.read(list);
  }

  /** Saves a service list in the local cache, for holdfast-driver-cdi. */
  @Override
  public void accept(String list, String text) {
    store.savedServices.write(list, text);
  }

  MicroProfileStore store() {
    return store;
  }

  ConfigStatus status() {
    StoreStatus status = store.status();
    return new ConfigStatus(
        status.store(), store.visible().revision(), status.current(), status.since());
  }

  /** Registers a container, which gets each change before lookups see it. */
  void addContainer(ChangeListener container) {
    containers.add(container);
  }

  boolean hasContainer() {
    return !containers.isEmpty();
  }

  /** Registers a watch, which gets each change once lookups see it. */
  void addListener(ChangeListener listener) {
    listeners.add(listener);
  }

  void removeListener(ChangeListener listener) {
    listeners.remove(listener);
    containers.remove(listener);
    // The process may end before the pause between two savings does.
    store.saver().ifPresent(ValueSaver::write);
  }

  /** Called on the watch's thread. */
  @Override
  public void changed(Change change) {
    if (change.changesNames()) {
      changedNames = true;
    }
    containers.forEach(container -> container.changed(change));
    if (!store.needsEveryRevision()) {
      published(change);
    }
  }

  /** Containers come first, because they pass changes on to the watches. */
  private Stream<ChangeListener> allListeners() {
    return Stream.concat(containers.stream(), listeners.stream());
  }

  void published(Change change) {
    listeners.forEach(listener -> listener.changed(change));
  }

  /** Whether a property has come or gone since this source was made. */
  boolean hasChangedNames() {
    return changedNames;
  }

  @Override
  public boolean hasTold() {
    return store.hasTold() && allListeners().allMatch(ChangeListener::hasTold);
  }

  @Override
  public boolean hasApplied() {
    return allListeners().allMatch(ChangeListener::hasApplied);
  }

  /** Called on the first source of a Config, for all of them; see {@link LogLevels#apply}. */
  Map<String, String> applyLogLevels(Config config, Set<String> changed) {
    return logLevels.apply(config, changed);
  }

  /** The log levels of this source's Config. */
  LogLevels logLevels() {
    for (ConfigSource source : readers().config().getConfigSources()) {
      if (source instanceof HoldfastConfigSource first) {
        return first.logLevels;
      }
    }
    return logLevels;
  }

  /** Sets what a container declares. */
  synchronized void setReaders(Readers declared) {
    readers = Optional.of(declared);
  }

  /** The same for a watch, which knows less than a container. */
  synchronized void offerReaders(Readers declared) {
    readers = readers.or(() -> Optional.of(declared));
  }

  synchronized boolean hasReaders() {
    return readers.isPresent();
  }

  /** A source does not know its Config. Without a container or a watch, the default sources do. */
  synchronized Readers readers() {
    if (readers.isEmpty() && standIn.isEmpty()) {
      ConfigBuilder builder = ConfigProviderResolver.instance().getBuilder();
      Config config = RawValues.unnoticed(builder.addDefaultSources().withSources(this)::build);
      standIn = Optional.of(() -> config);
    }
    return readers.or(() -> standIn).orElseThrow();
  }

  /** The stronger sources that have a property, the strongest first. */
  List<String> strongerSourcesOf(String property) {
    return StreamSupport.stream(readers().config().getConfigSources().spliterator(), false)
        .filter(other -> other.getOrdinal() > ordinal)
        .filter(other -> RawValues.unnoticed(() -> other.getValue(property)) != null)
        .map(ConfigSource::getName)
        .toList();
  }

  /**
   * Whether a stronger source has got the property only after it was read from here, as when
   * Quarkus publishes the port that it has bound. The next start reads the stored value again.
   */
  boolean isMaskedSinceStart(String property) {
    return store.reads().wasReadOnce(property) && !strongerSourcesOf(property).isEmpty();
  }

  /** What a start would read with the values that this thread sees. */
  Optional<String> textAtStart(String property) {
    return isMaskedSinceStart(property)
        ? snapshot()
            .property(property)
            .map(StoredProperty::value)
            .or(() -> ofWeakerSource(property))
        : RawValues.text(readers().config(), property);
  }

  /** The unexpanded value that the property would have without this source and stronger ones. */
  Optional<String> ofWeakerSource(String property) {
    List<String> spellings = ProfileNames.spellings(store.profiles, property);
    return RawValues.unnoticed(
        () ->
            StreamSupport.stream(readers().config().getConfigSources().spliterator(), false)
                .filter(other -> other.getOrdinal() < ordinal)
                .flatMap(other -> spellings.stream().map(other::getValue))
                .filter(Objects::nonNull)
                .findFirst());
  }

  /**
   * See {@link Reads#readersOf}, for the values that this thread sees. The runtime's reads of log
   * levels do not count.
   */
  List<Reads.Reader> onceReaders(String property, long since, boolean anyValue) {
    List<Reads.Reader> all = store.reads().readersOf(property, since, anyValue, snapshot());
    return !all.isEmpty() && (RuntimeSettings.isLogLevel(property) || logLevels().reads(property))
        ? all.stream().filter(reader -> !reader.framework()).toList()
        : all;
  }

  @Override
  public FollowedStores storesOf(Config config) {
    return new ContainerWatch(config);
  }

  /** The greatest age of the values of these sources. */
  static Duration oldest(List<HoldfastConfigSource> sources) {
    return sources.stream()
        .map(source -> source.store.age())
        .max(Comparator.naturalOrder())
        .orElse(Duration.ZERO);
  }

  /** The sources of this kind that a Config has. */
  static List<HoldfastConfigSource> among(Config config) {
    return StreamSupport.stream(config.getConfigSources().spliterator(), false)
        .filter(HoldfastConfigSource.class::isInstance)
        .map(HoldfastConfigSource.class::cast)
        .toList();
  }

  @Override
  public String getName() {
    return name;
  }

  @Override
  public int getOrdinal() {
    return ordinal;
  }

  /** The property, or null. */
  final StoredProperty property(String propertyName) {
    QuarkusStart start = quarkusStart;
    if (start != null && start.check(this)) {
      quarkusStart = null;
    }
    PropertyLookups.note(propertyName);
    StoredProperty property = store.reads().lookUp(propertyName, snapshotFor(propertyName));
    return property == null || property.visibility() == StoredProperty.Visibility.EVENTS_ONLY
        ? null
        : property;
  }

  final void forEachListed(BiConsumer<String, StoredProperty> action) {
    snapshot()
        .properties()
        .forEach(
            (propertyName, property) -> {
              if (property.isListed()) {
                action.accept(propertyName, property);
              }
            });
  }

  @Override
  public String getValue(String propertyName) {
    StoredProperty property = property(propertyName);
    return property != null ? valueOf(property) : builtIn(propertyName);
  }

  /** Implementations of MicroProfile Config differ in their escapes. */
  String valueOf(StoredProperty property) {
    return property.isLiteral() && !RuntimeKind.expandsAsSmallRye()
        ? Literals.escapeAsSpecified(property.text())
        : property.value();
  }

  /** The value of a property that the store does not have, or null. */
  static String builtIn(String propertyName) {
    return CACHE_DURATION.equals(propertyName) ? "0" : null;
  }

  @Override
  public Set<String> getPropertyNames() {
    return snapshotForListing().listedNames();
  }

  @Override
  public Map<String, String> getProperties() {
    Map<String, String> values = new HashMap<>();
    forEachListed((name, property) -> values.put(name, valueOf(property)));
    return values;
  }

  @Override
  public void close() {
    listeners.clear();
    containers.clear();
    logLevels.restore();
    release.clean();
  }
}
