package io.holdfast.config.inject;

import io.holdfast.config.core.apply.Round;
import io.holdfast.config.core.settings.ListedProperties;
import io.holdfast.config.internal.FollowedStores;
import io.holdfast.config.internal.RuntimeSettings;
import io.holdfast.config.internal.StoreView;
import io.holdfast.config.internal.evidence.RawValues;
import io.holdfast.config.internal.evidence.Reads;
import io.holdfast.config.internal.evidence.Site;
import io.holdfast.config.internal.mapping.LiveMapping;
import io.holdfast.config.internal.schema.RuntimeMappings;
import io.holdfast.formats.keys.ProfileNames;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * Finds the changed properties that need a restart, because some code has read them only once and
 * would keep the old value. Updated by one thread at a time.
 */
final class RestartRequired {

  private static final Reader RUNTIME = new Reader("the runtime", Optional.empty(), true, false);
  private static final Reader LISTED =
      new Reader(ListedProperties.READER, Optional.empty(), true, false);

  /**
   * Code that reads a property only once, and so misses later changes.
   *
   * @param title the name of the code in messages
   * @param defaultValue the value that it uses if the property is missing
   * @param exists whether the code may have run by now; false if it certainly has not read the
   *     property yet
   * @param observed whether its lookup was seen at run time, rather than inferred from an injection
   *     point or bytecode
   */
  record Reader(String title, Optional<String> defaultValue, boolean exists, boolean observed) {
    boolean seesSame(Optional<String> one, Optional<String> other) {
      return one.or(() -> defaultValue).equals(other.or(() -> defaultValue));
    }
  }

  final ListedProperties listed;
  final DataSources dataSources;
  private final LiveValues values;
  private final LiveBeans beans;
  private final BeanCatalog catalog;
  private final RuntimeMappings mappings;
  private final FollowedStores stores;
  private final Map<ValuePoint, List<BeanCatalog.FixedUse>> uses = new HashMap<>();

  /**
   * The properties that may need a restart and whose value has a <code>${...}</code> reference.
   * Changing the referenced property then needs one too.
   */
  private final Set<ValuePoint> expressions = ConcurrentHashMap.newKeySet();

  private final IgnoredProperties ignored;
  private boolean scanned;

  RestartRequired(
      LiveValues values,
      LiveBeans beans,
      BeanCatalog catalog,
      RuntimeMappings mappings,
      DataSources dataSources,
      FollowedStores stores,
      IgnoredProperties ignored) {
    this.dataSources = dataSources;
    this.ignored = ignored;
    this.values = values;
    this.beans = beans;
    this.catalog = catalog;
    this.mappings = mappings;
    this.stores = stores;
    this.listed = stores.listed();
    for (BeanCatalog.FixedUse use : catalog.fixedUses()) {
      use.points().forEach(point -> uses.computeIfAbsent(point, key -> new ArrayList<>()).add(use));
    }
  }

  /**
   * Finds the properties that may need a restart and whose value has a <code>${...}</code>
   * reference to another property. Scans only once, before the first configuration change.
   */
  void prepare() {
    if (!scanned) {
      scanned = true;
      values.reader().config().getPropertyNames().forEach(this::followExpression);
      // The defaults of a mapping's map entries are not among those names.
      values.readPending();
      for (ValuePoint group : values.groups()) {
        values.madeFrom(group).stream()
            .filter(name -> !ProfileNames.isMarked(name))
            .forEach(this::followExpression);
      }
    }
  }

  /** Starts tracking what a property refers to, if it may need a restart. */
  void followExpression(String name) {
    boolean setting = RuntimeSettings.isOne(name) && !RuntimeSettings.isLogLevel(name);
    if (listed.needsRestart(name, setting || mappingsOver(name).findAny().isPresent())
        && !RuntimeSettings.isReadBeforeStore(name)
        && !dataSources.isCredential(name)
        && RawValues.hasExpression(values.reader().config(), name)) {
      ValuePoint point = ValuePoint.Property.anyValueOf(name);
      expressions.add(point);
      values.trace(point);
    }
  }

  private Stream<LiveMapping> mappingsOver(String name) {
    return values.groups().stream()
        .filter(group -> name.startsWith(group.prefix()))
        .flatMap(group -> values.live(group).stream());
  }

  /**
   * Adds the changed properties that need a restart to {@code round}. Lookups on this thread must
   * return the new values.
   *
   * @param renewals the new values of the injection points that the change affects
   */
  void find(
      Set<String> changed,
      Map<ValuePoint, LiveValues.Renewal> renewals,
      StoreView before,
      Round round) {
    Map<String, Set<ValuePoint>> points = new HashMap<>();
    renewals.forEach(
        (point, renewal) -> {
          // A property that only a new value refers to is not an input while that value is held
          // back.
          Stream.concat(
                  values.madeFrom(point).stream(),
                  renewal.madeFrom().stream()
                      .filter(name -> ProfileNames.plain(name).startsWith(point.root())))
              .filter(changed::contains)
              .forEach(
                  name ->
                      points
                          .computeIfAbsent(ProfileNames.plain(name), key -> new HashSet<>())
                          .add(point));
        });
    for (String name : changed.stream().map(ProfileNames::plain).distinct().toList()) {
      if (RuntimeSettings.isReadBeforeStore(name) || ignored.isFixedAtBuildTime(name)) {
        continue;
      }
      Set<ValuePoint> own = points.getOrDefault(name, Set.of());
      round.requireRestart(name, staleReadersOf(name, own, before));
      for (ValuePoint point : listed.isLive(name) ? Set.<ValuePoint>of() : own) {
        Optional<Object> next =
            renewals.get(point).values().getOrDefault(values.reader().config(), Optional.empty());
        next.flatMap(plain -> values.live(point).map(live -> live.readersOfEntry(name, plain)))
            .ifPresent(readers -> round.requireRestart(name, readers));
      }
    }
  }

  /** Returns the code that would keep another value of a property than this thread sees. */
  private List<String> staleReadersOf(String name, Set<ValuePoint> points, StoreView before) {
    List<Reader> readers =
        readersOf(name, points, stores.onceReaders(name)).stream().filter(Reader::exists).toList();
    if (readers.isEmpty()) {
      return List.of();
    }
    Optional<String> former = before.read(() -> stores.textAtStart(name));
    Optional<String> next = stores.textAtStart(name);
    return readers.stream()
        .filter(reader -> !reader.seesSame(former, next))
        .map(Reader::title)
        .toList();
  }

  /**
   * Returns all code that reads a property only once. Thread-safe.
   *
   * @param points the injected values that depend on the property
   * @param observed the code that was seen to look it up once
   */
  List<Reader> readersOf(String name, Set<ValuePoint> points, List<Reads.Reader> observed) {
    if (listed.needsRestart(name)
        || points.stream()
            .filter(ValuePoint.Property.class::isInstance)
            .anyMatch(point -> listed.needsRestart(point.root()))) {
      return List.of(LISTED);
    } else if (listed.isLive(name)) {
      return List.of();
    }
    List<Reader> readers = new ArrayList<>();
    for (ValuePoint point : points) {
      Optional<String> defaultValue = defaultOf(point, name);
      beans
          .rewrittenFields(point)
          .forEach(title -> readers.add(new Reader(title, defaultValue, true, false)));
      for (BeanCatalog.FixedUse use : uses.getOrDefault(point, List.of())) {
        readers.add(new Reader(use.title(), defaultValue, use.exists().getAsBoolean(), false));
      }
      if (isOfFramework(point) || (expressions.contains(point) && isSetting(point.root()))) {
        readers.add(RUNTIME);
      }
      callersOf(name, point)
          .forEach(title -> readers.add(new Reader(title, Optional.empty(), true, false)));
    }
    StartupCode code = catalog.startupCode();
    for (StartupCode.Use use : code.usesOf(name, points)) {
      Optional<String> defaultValue = defaultOf(use.read().point(), name);
      readers.add(new Reader(use.title(), defaultValue, use.exists().getAsBoolean(), false));
    }
    // Ignore lookups that built a config mapping if that mapping is rebuilt at each change.
    boolean rebuilt = points.stream().anyMatch(ValuePoint.Group.class::isInstance);
    observed.stream()
        .filter(reader -> !(reader.mapping() && rebuilt))
        .filter(reader -> !dataSources.replaces(reader, name))
        .filter(reader -> !(reader.assumed() && mappings.isOfApplication(name, !points.isEmpty())))
        .forEach(reader -> readers.add(new Reader(reader.title(), Optional.empty(), true, true)));
    if (!RuntimeSettings.isLogLevel(name)) {
      code.listersOf(name)
          .forEach(title -> readers.add(new Reader(title, Optional.empty(), true, false)));
      boolean mayBeMapped = points.isEmpty() || name.startsWith(RuntimeSettings.QUARKUS);
      if (RuntimeSettings.isReserved(name)
          || (mayBeMapped && mappings.declares(name) && !dataSources.isCredential(name))) {
        readers.add(RUNTIME);
      }
    }
    return readers;
  }

  private boolean isSetting(String name) {
    return !RuntimeSettings.isLogLevel(name) && mappings.isSetting(name);
  }

  /**
   * Returns the startup code that has read a property, or one that refers to it, from a live
   * mapping.
   */
  private Stream<String> callersOf(String name, ValuePoint point) {
    return expressions.contains(point) && !listed.isLive(point.root())
        ? mappingsOver(point.root()).flatMap(live -> live.readersOf(point.root()).stream())
        : values.live(point).stream().flatMap(live -> live.readersOf(name).stream());
  }

  /**
   * Returns whether the value is a config mapping that is not updated: a framework's that no bean
   * injects, or a {@code @ConfigRoot} that is not live, whose injection points are not tracked.
   */
  private boolean isOfFramework(ValuePoint point) {
    return point instanceof ValuePoint.Group group
        && (Site.isFramework(group.type())
            || (Mappings.isRoot(group.type()) && !catalog.isLive.test(point)))
        && !catalog.points().contains(point);
  }

  private static Optional<String> defaultOf(ValuePoint point, String name) {
    return point instanceof ValuePoint.Property property && property.name().equals(name)
        ? property.defaultValue()
        : Optional.empty();
  }
}
