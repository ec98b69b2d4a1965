package io.holdfast.config.inject;

import io.holdfast.config.core.apply.Findings;
import io.holdfast.config.core.settings.ListedProperties;
import io.holdfast.config.internal.FollowedStores;
import io.holdfast.config.internal.RuntimeSettings;
import io.holdfast.config.internal.StoreView;
import io.holdfast.config.internal.evidence.RawValues;
import io.holdfast.config.internal.evidence.Reads;
import io.holdfast.config.internal.evidence.Site;
import io.holdfast.config.internal.schema.RuntimeMappings;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Finds the changed properties that need a restart, because some code has read them only once and
 * still has the old value. Updated by one thread at a time.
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
  private final LiveValues values;
  private final LiveBeans beans;
  private final BeanCatalog catalog;
  private final RuntimeMappings mappings;
  private final FollowedStores stores;
  private final Map<ValuePoint, List<BeanCatalog.FixedUse>> uses = new HashMap<>();

  /**
   * The properties that need a restart and whose value has a <code>${...}</code> reference.
   * Changing the referenced property needs a restart too.
   */
  private final Set<ValuePoint> expressions = ConcurrentHashMap.newKeySet();

  private final Findings findings;

  /** The revision of the stored configuration that the beans currently have. */
  private StoreView present;

  private boolean scanned;

  RestartRequired(
      LiveValues values,
      LiveBeans beans,
      BeanCatalog catalog,
      RuntimeMappings mappings,
      FollowedStores stores,
      Findings findings) {
    this.findings = findings;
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
   * Finds the properties that need a restart and whose value has a <code>${...}</code> reference to
   * another property. Scans only once, before the first configuration change.
   */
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
   * Records which of the changed properties need a restart, because some code has read them only
   * once.
   *
   * @param changed the names of the changed properties
   * @param changedInputs for each injected value that was read again, the changed properties that
   *     it depends on
   */
  void update(
      Set<String> changed,
      Map<ValuePoint, Set<String>> changedInputs,
      StoreView before,
      StoreView after) {
    present = after;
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
        readers.forEach(
            reader ->
                findings.readOnce(
                    name, reader, reader.title(), () -> isStale(name, reader, former)));
        points.getOrDefault(name, Set.of()).stream()
            .flatMap(
                point ->
                    beans.followersOf(
                        point, type -> BeanCatalog.isOwn(type) && isApart(type, readers)))
            .min(Comparator.naturalOrder())
            .ifPresent(follower -> findings.followed(name, follower));
      }
    }
  }

  /**
   * Returns whether none of the {@code readers}, which read a property only once, is in the given
   * class. Only then does updating an injected field of the class show that a change has taken
   * effect. Otherwise, the class may have used that field only at startup.
   */
  private static boolean isApart(Class<?> type, List<Reader> readers) {
    return readers.stream().noneMatch(one -> one.title().startsWith(type.getSimpleName() + "."));
  }

  /**
   * Returns whether code that read a property only once still has an outdated value. It does not if
   * the property is back at the value that the code read, or if the code has since been seen to
   * look it up again.
   *
   * @param read the value that the code read; empty if the property was not set
   */
  private boolean isStale(String name, Reader reader, Optional<String> read) {
    return !reader.seesSame(read, present.read(() -> stores.textAtStart(name)))
        && (!reader.observed()
            || stores.onceReaders(name).stream()
                .map(Reads.Reader::title)
                .anyMatch(reader.title()::equals));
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
      if (expressions.contains(point) || isOfFramework(point)) {
        readers.add(RUNTIME);
      }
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

  /**
   * Returns whether the value is a framework's config mapping that no bean injects. The framework
   * gets it directly from the Config, so it is not updated.
   */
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
}
