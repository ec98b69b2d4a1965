package io.holdfast.config.inject;

import io.holdfast.config.core.settings.ListedProperties;
import io.holdfast.config.internal.FollowedStores;
import io.holdfast.config.internal.RuntimeSettings;
import io.holdfast.config.internal.StoreView;
import io.holdfast.config.internal.evidence.RawValues;
import io.holdfast.config.internal.evidence.Reads;
import io.holdfast.config.internal.evidence.Site;
import io.holdfast.config.internal.schema.RuntimeMappings;
import io.holdfast.formats.rollout.Evidence;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Tracks the changed properties that something has read once and does not read again. A property
 * leaves the list when it has its former value again. Updated by one thread at a time.
 */
final class RestartRequired {
  private static final System.Logger LOG = System.getLogger(RestartRequired.class.getName());
  private static final Reader RUNTIME = new Reader("the runtime", Optional.empty(), true, false);
  private static final Reader LISTED =
      new Reader(ListedProperties.READER, Optional.empty(), true, false);

  /**
   * Something that reads a property once.
   *
   * @param defaultValue what it uses if the property is missing
   * @param exists whether it may have done so by now
   * @param observed whether it is known from its lookup, and not from a declaration
   */
  record Reader(String title, Optional<String> defaultValue, boolean exists, boolean observed) {
    boolean seesSame(Optional<String> one, Optional<String> other) {
      return one.or(() -> defaultValue).equals(other.or(() -> defaultValue));
    }
  }

  final ListedProperties listed;
  private final LiveValues values;
  private final LiveBeans beans;
  private final BeanCatalog catalog;
  private final RuntimeMappings mappings;
  private final FollowedStores stores;
  private final Map<ValuePoint, List<BeanCatalog.FixedUse>> uses = new HashMap<>();

  /**
   * The runtime's settings, and the properties listed as needing a restart, that contain an
   * expression.
   */
  private final Set<ValuePoint> expressions = ConcurrentHashMap.newKeySet();

  /** For each property on the list: who has read it, with the value that it had then. */
  private final Map<String, Map<Reader, Optional<String>>> stale = new ConcurrentHashMap<>();

  private boolean scanned;

  RestartRequired(
      LiveValues values,
      LiveBeans beans,
      BeanCatalog catalog,
      RuntimeMappings mappings,
      FollowedStores stores) {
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

  /** Before the first change, finds the runtime's settings that refer to other properties. */
  void prepare() {
    if (!scanned) {
      scanned = true;
      values.reader().config().getPropertyNames().forEach(this::followExpression);
    }
  }

  private void followExpression(String name) {
    if (listed.needsRestart(name, RuntimeSettings.isOne(name) && !RuntimeSettings.isLogLevel(name))
        && !RuntimeSettings.isReadBeforeStore(name)
        && RawValues.hasExpression(values.reader().config(), name)) {
      ValuePoint point = ValuePoint.Property.anyValueOf(name);
      expressions.add(point);
      values.trace(point);
    }
  }

  /**
   * Takes a change into account.
   *
   * @param changed the changed properties that are not ignored
   * @param changedInputs for each value that was read again, the changed properties it is made of
   */
  void update(Set<String> changed, Map<ValuePoint, Set<String>> changedInputs, StoreView before) {
    Map<String, Set<ValuePoint>> points = new HashMap<>();
    changedInputs.forEach(
        (point, names) ->
            names.forEach(name -> points.computeIfAbsent(name, key -> new HashSet<>()).add(point)));
    for (String name : changed) {
      followExpression(name);
      List<Reader> readers =
          readersOf(name, points.getOrDefault(name, Set.of()), stores.onceReaders(name)).stream()
              .filter(Reader::exists)
              .toList();
      if (!readers.isEmpty()) {
        Optional<String> former = before.read(() -> stores.textAtStart(name));
        Map<Reader, Optional<String>> read = new HashMap<>(stale.getOrDefault(name, Map.of()));
        readers.forEach(reader -> read.putIfAbsent(reader, former));
        keepStale(name, read);
      }
    }
    for (String name : List.copyOf(stale.keySet())) {
      keepStale(name, new HashMap<>(stale.get(name)));
      if (stale.containsKey(name) && changed.contains(name)) {
        LOG.log(
            System.Logger.Level.WARNING,
            "restart required: {0} has changed, but is read only once by {1}. "
                + Evidence.RESTART_SETTINGS,
            name,
            String.join(", ", staleReadersOf(name)));
      }
    }
  }

  /** Lists the property with those of the readers that do not have its present value. */
  private void keepStale(String name, Map<Reader, Optional<String>> read) {
    Optional<String> present = stores.textAtStart(name);
    List<String> observed = stores.onceReaders(name).stream().map(Reads.Reader::title).toList();
    read.entrySet().removeIf(one -> one.getKey().seesSame(one.getValue(), present));
    read.keySet().removeIf(reader -> reader.observed() && !observed.contains(reader.title()));
    if (read.isEmpty()) {
      stale.remove(name);
    } else {
      stale.put(name, read);
    }
  }

  /**
   * Everything that reads a property once. Thread-safe.
   *
   * @param points the values that are made from it
   * @param observed the code that has looked it up once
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
      if (expressions.contains(point) || isOfFramework(point)) {
        readers.add(RUNTIME);
      }
    }
    StartupCode code = catalog.startupCode();
    for (StartupCode.Use use : code.usesOf(name, points)) {
      Optional<String> defaultValue = defaultOf(use.read().point(), name);
      readers.add(new Reader(use.title(), defaultValue, use.exists().getAsBoolean(), false));
    }
    // The mappings of the application are built again.
    boolean rebuilt = points.stream().anyMatch(ValuePoint.Group.class::isInstance);
    observed.stream()
        .filter(reader -> !(reader.mapping() && rebuilt))
        .forEach(reader -> readers.add(new Reader(reader.title(), Optional.empty(), true, true)));
    if (!RuntimeSettings.isLogLevel(name)) {
      code.listersOf(name)
          .forEach(title -> readers.add(new Reader(title, Optional.empty(), true, false)));
      boolean mayBeMapped = points.isEmpty() || name.startsWith(RuntimeSettings.QUARKUS);
      if (RuntimeSettings.isReserved(name) || (mayBeMapped && mappings.declares(name))) {
        readers.add(RUNTIME);
      }
    }
    return readers;
  }

  /** A mapping that a framework takes from the Config, and not by injection. */
  private boolean isOfFramework(ValuePoint point) {
    return point instanceof ValuePoint.Group group
        && Site.isFramework(group.type())
        && !catalog.points().contains(point);
  }

  private static Optional<String> defaultOf(ValuePoint point, String name) {
    return point instanceof ValuePoint.Property property && property.name().equals(name)
        ? property.defaultValue()
        : Optional.empty();
  }

  /** What still has an earlier value of the property, sorted. Thread-safe. */
  List<String> staleReadersOf(String name) {
    return stale.getOrDefault(name, Map.of()).keySet().stream()
        .map(Reader::title)
        .distinct()
        .sorted()
        .toList();
  }

  Set<String> names() {
    return stale.keySet();
  }
}
