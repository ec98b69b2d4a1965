package io.holdfast.server.configuration.check;

import com.google.common.base.Suppliers;
import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import io.holdfast.formats.keys.StoredValue;
import io.holdfast.formats.layers.Application;
import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.formats.layers.Dependencies;
import io.holdfast.formats.text.Octets;
import io.holdfast.formats.text.WorkMeter;
import io.holdfast.server.configuration.check.application.AffectedKeys;
import io.holdfast.server.configuration.check.application.ApplicationRule;
import io.holdfast.server.configuration.check.application.Declarations;
import io.holdfast.server.configuration.check.application.Findings;
import io.holdfast.server.configuration.check.application.LayerIndex;
import io.holdfast.server.configuration.check.application.NameStems;
import io.holdfast.server.configuration.check.rule.Finding;
import io.holdfast.server.configuration.model.KeySearch;
import io.holdfast.server.member.replica.StoreView;
import io.holdfast.server.mvcc.KeyRange;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Checks one application's values against its schemas, separately for each list of active profiles.
 * Each of those checks reads only the layers of its profiles, so a large {@code dev} layer cannot
 * slow down or block a write to {@code prod}. Each object is used once.
 */
final class ApplicationCheck {
  /**
   * How many of the application's newest schemas are searched for a property name before it is
   * reported as unknown.
   */
  private static final int NEWEST_MAX = 8;

  private static final long LOOKUP_STEPS = 1_000;
  private static final long STEPS_MAX = 600_000_000;

  /**
   * The limit on {@link WorkMeter} units for checking one application's profiles against a write to
   * a shared layer. It is lower than usual, because many applications are checked for such a write.
   */
  private static final long SHARED_STEPS_MAX = 50_000_000;

  /**
   * The limit on {@link WorkMeter} units for checking only the keys that a write can affect. If it
   * is exceeded, whole layers are checked instead.
   */
  private static final long AFFECTED_STEPS_MAX = 8_000_000;

  private final StoreView store;
  private final StoreView values;
  private final Viewer viewer;
  private final SchemaCache cache;
  private final Catalog catalog;
  private final ApplicationKeys place;
  private final Function<StoredSchema, Declarations> parser;
  private final Supplier<Map<StoredSchema, Declarations>> newest;
  private final Map<String, Boolean> declared = new HashMap<>();
  private final Findings findings = new Findings();

  ApplicationCheck(
      StoreView store, Viewer viewer, SchemaCache cache, Catalog catalog, ApplicationKeys place) {
    this.store = store;
    this.values = viewer.restrict(store);
    this.viewer = viewer;
    this.cache = cache;
    this.catalog = catalog;
    this.place = place;
    this.parser = version -> cache.parsed(store, version).declarations().orElseThrow();
    this.newest =
        Suppliers.memoize(
            () -> Maps.toMap(Iterables.limit(catalog.versions(), NEWEST_MAX), parser::apply));
  }

  /**
   * Parses the newest schemas on first use. That must be outside the limits of an environment's
   * check, which are not meant for parsing, and stop counting the memory when it ends.
   */
  private Map<StoredSchema, Declarations> newest() {
    return newest.get();
  }

  private Application layersOf(SortedMap<Octets, StoredValue> stored, Set<String> unread) {
    return new Application(
        place,
        stored,
        new Application.Context(unread::contains, cache.markedSecrets(store, place)));
  }

  private Declarations declarationsOf(StoredSchema version) {
    return newest().containsKey(version) ? newest().get(version) : parser.apply(version);
  }

  private ApplicationRule ruleOf(Declarations version, List<String> profiles) {
    return new ApplicationRule(place, version, profiles, List.copyOf(newest().values()));
  }

  /**
   * Whether a schema older than the {@link #NEWEST_MAX} newest declares a property. This is
   * expensive, so it is asked only before a name is refused as a misspelling.
   */
  private boolean isDeclaredByAny(String name) {
    return declared.computeIfAbsent(
        name,
        first ->
            catalog.versions().stream()
                .skip(NEWEST_MAX)
                .anyMatch(
                    one -> {
                      WorkMeter.spend(LOOKUP_STEPS);
                      return WorkMeter.part(() -> declarationsOf(one).knows(name));
                    }));
  }

  /**
   * Returns the violations and warnings that a write causes in this application.
   *
   * @param shared whether the write changes only layers that other applications read too
   * @param allWarnings true to find all warnings; false to find only those that the response to a
   *     write includes
   */
  List<Finding> of(SortedWrite write, boolean shared, boolean allWarnings) {
    Set<String> named = WorkMeter.part(() -> profilesIn(write.under(place.prefixes())));
    // A write to a shared layer, such as config/application,prod/ or config/db/, can make a value
    // invalid under a profile that has no schema yet. So also check each profile for which the
    // application has a layer of its own.
    List<String> wide = new ArrayList<>(List.of(place.shared().profilesPrefix()));
    place.named().forEach(layer -> wide.addAll(layer.ownPrefixes()));
    if (!place.isShared() && write.touches(wide)) {
      addProfilesOfLayers(store, named);
    }
    catalog
        .environments(named)
        .forEach(
            (profiles, versions) -> {
              List<String> layers = place.layers(profiles);
              List<String> changed =
                  layers.stream().filter(layer -> write.touches(List.of(layer))).toList();
              if (!changed.isEmpty() && viewer.checks(place, profiles)) {
                Environment environment = new Environment(profiles, versions, shared);
                Write part = write.under(changed);
                if (!allWarnings && environment.acceptsWithoutWholeLayers(part)) {
                  return;
                }
                newest();
                // First check the write together with all layers that these profiles read. If that
                // exceeds a size or work limit, check only the layers that the write changes. If
                // that fails too, refuse the write, unless it only deletes keys; then just warn.
                Limit.attempt(
                        shared ? SHARED_STEPS_MAX : STEPS_MAX,
                        () -> environment.check(layers, part))
                    .flatMap(tooLarge -> Limit.attempt(() -> environment.check(changed, part)))
                    .ifPresent(
                        tooLarge ->
                            findings.add(
                                new Finding(changed.get(0), "", tooLarge, !part.puts().isEmpty()),
                                ""));
              }
            });
    return findings.all();
  }

  /** Adds the profiles for which the application has a layer of its own. */
  private void addProfilesOfLayers(StoreView view, Set<String> profiles) {
    KeySearch.folders(view, place.profilesPrefix())
        .forEach(layer -> place.profileOf(layer).ifPresent(profiles::add));
  }

  private Set<String> profilesIn(Write write) {
    Set<String> profiles = profilesIn(KeyState.EMPTY.after(write));
    write.puts().forEach(put -> place.profileOf(put.key().toString()).ifPresent(profiles::add));
    return profiles;
  }

  private Set<String> profilesIn(KeyState state) {
    return new Application(place, state.values())
        .profiles(key -> place.isOwn(key.toString())).stream()
            .flatMap(List::stream)
            .collect(Collectors.toCollection(TreeSet::new));
  }

  /**
   * Returns the violations and warnings caused by switching the application from the shared layers
   * that {@code former} uses to its current ones.
   */
  List<Finding> ofUses(ApplicationKeys former) {
    return inAllEnvironments(environment -> environment.checkUses(former));
  }

  /**
   * Checks the application's stored values against its schemas, and returns the violations and
   * warnings.
   */
  List<Finding> ofStored() {
    return inAllEnvironments(Environment::checkStored);
  }

  private List<Finding> inAllEnvironments(Consumer<Environment> check) {
    newest();
    Set<String> named = WorkMeter.part(() -> profilesIn(read(List.of(place.target()))));
    addProfilesOfLayers(values, named);
    catalog
        .environments(named)
        .forEach(
            (profiles, versions) ->
                Limit.attempt(() -> check.accept(new Environment(profiles, versions, false)))
                    .ifPresent(
                        tooLarge ->
                            findings.add(
                                Finding.violation(place.layers(profiles).get(0), "", tooLarge),
                                "")));
    return findings.all();
  }

  /**
   * Checks whether a version of the application would start with the stored values. Unknown
   * property names do not prevent a start, so they are only warnings.
   */
  List<Finding> ofVersion(Declarations version) {
    List<String> profiles = version.schema().profiles();
    SortedMap<Octets, StoredValue> stored = read(place.layers(profiles)).values();
    return ruleOf(version, profiles)
        .check(
            Optional.empty(), layersOf(stored, Set.of()), stored.keySet(), name -> true, findings)
        .all();
  }

  /** Returns the application's newest schemas, and all that were published with these profiles. */
  List<Declarations> declarationsUnder(List<String> profiles) {
    return catalog.versions().stream()
        .filter(one -> newest().containsKey(one) || one.profiles().equals(profiles))
        .map(this::declarationsOf)
        .toList();
  }

  private Optional<LayerIndex> indexOf(String layer) {
    return cache.indexAt(store, place, layer);
  }

  /** Returns empty if the work exceeds {@link #AFFECTED_STEPS_MAX}. */
  private static <T> Optional<T> quickly(Supplier<Optional<T>> work) {
    List<T> found = new ArrayList<>(1);
    Limit.attempt(AFFECTED_STEPS_MAX, () -> work.get().ifPresent(found::add));
    return found.stream().findFirst();
  }

  private static boolean holds(BooleanSupplier test) {
    return quickly(() -> Optional.of(test.getAsBoolean())).orElse(false);
  }

  /** The new value of each written key, and the indexes of the layers that the caller may read. */
  private record SmallWrite(Map<Octets, Optional<StoredValue>> values, List<LayerIndex> indexes) {}

  private KeyState read(List<String> layers) {
    return KeyState.read(values, layers.stream().map(KeyRange::prefix).toList());
  }

  /**
   * The check of an application's values for one list of active profiles, such as {@code prod},
   * against the schemas that apply to that list.
   */
  private final class Environment {
    private final List<String> profiles;
    private final List<StoredSchema> versions;
    private final List<String> layers;
    private final Set<String> unread = new HashSet<>();

    Environment(List<String> profiles, List<StoredSchema> versions, boolean shared) {
      this.profiles = profiles;
      this.versions = versions;
      this.layers = place.layers(profiles);
      layers.stream()
          .filter(layer -> !viewer.admits(layer, shared && !place.shared().isOwn(layer)))
          .forEach(unread::add);
    }

    /**
     * Whether a write is certainly valid, judging only by the keys that it can affect. False means
     * that whole layers have to be checked.
     */
    boolean acceptsWithoutWholeLayers(Write write) {
      Optional<SmallWrite> small =
          write.isSmall()
              ? quickly(() -> write.byKey().flatMap(this::withIndexes))
              : Optional.empty();
      if (small.isEmpty()) {
        return false;
      }
      List<StoredSchema> all =
          Stream.concat(versions.stream(), catalog.previous(profiles).stream()).toList();
      if (holds(() -> acceptsAlone(small.get(), all, version -> Optional.empty()))) {
        return true;
      }
      newest();
      return holds(
          () ->
              acceptsAlone(small.get(), all, version -> Optional.of(declarationsOf(version)))
                  || acceptsByAffectedKeys(small.get(), all));
    }

    private Optional<SmallWrite> withIndexes(Map<Octets, Optional<StoredValue>> write) {
      return viewer
          .cached(layers, layer -> !unread.contains(layer), ApplicationCheck.this::indexOf)
          .filter(
              all -> all.stream().mapToLong(LayerIndex::storedBytes).sum() <= KeyState.BYTES_MAX)
          .map(indexes -> new SmallWrite(write, indexes));
    }

    private boolean acceptsAlone(
        SmallWrite write,
        List<StoredSchema> all,
        Function<StoredSchema, Optional<Declarations>> parsed) {
      List<Dependencies> dependencies = Lists.transform(write.indexes(), LayerIndex::dependencies);
      for (Map.Entry<Octets, Optional<StoredValue>> one : write.values().entrySet()) {
        Optional<String> key = one.getKey().text();
        for (StoredSchema version : all) {
          NameStems stems = version.about().orElseThrow().stems();
          if (key.isEmpty()
              || !ApplicationRule.acceptsAlone(
                  place,
                  key.get(),
                  one.getValue(),
                  dependencies,
                  stems,
                  () -> parsed.apply(version))) {
            return false;
          }
        }
      }
      return true;
    }

    private boolean acceptsByAffectedKeys(SmallWrite write, List<StoredSchema> all) {
      return new AffectedKeys(
              place, unread, write.indexes(), ranges -> KeyState.read(values, ranges).values())
          .accept(
              write.values(),
              store.revision() + 1,
              all.stream().map(version -> ruleOf(declarationsOf(version), profiles)).toList());
    }

    /**
     * Checks the values that the application would have after a write, reading only the layers in
     * {@code included}. The other layers of these profiles are reported to the caller as skipped
     * because of their size.
     */
    void check(List<String> included, Write write) {
      layers.stream()
          .filter(layer -> !included.contains(layer) && unread.add(layer))
          .forEach(viewer::skip);
      KeyState state = read(included);
      SortedMap<Octets, StoredValue> before = state.values();
      SortedMap<Octets, StoredValue> after = state.after(write).values();
      Application stored = layersOf(before, unread);
      for (String layer : included) {
        // Parse the layer's documents before Limit.attempt below. The parsed documents stay in
        // memory, but memory that is allocated inside Limit.attempt is no longer counted once it
        // returns.
        stored.dependenciesOf(layer);
        // Cache the layer's index only if the values are those of the store's revision. In a
        // preview they can include writes that are not stored yet.
        if (!unread.contains(layer) && values.revision() == store.revision()) {
          Limit.attempt(
              () -> {
                LayerIndex index = new LayerIndex(layer);
                index.add(stored, state.bytesUnder(layer));
                cache.learn(layer, values.revision(), index);
              });
        }
      }
      Application written = stored.withValues(after);
      Set<Octets> changed = KeyState.differences(before, after);
      run(Optional.of(stored), written, changed);
      catalog
          .previous(profiles)
          .ifPresent(version -> warnOfRollback(version, stored, written, changed));
    }

    /**
     * Warns if the application's previous version would reject a write, which would prevent a
     * rollback. Properties that already have a violation are skipped.
     */
    private void warnOfRollback(
        StoredSchema version, Application before, Application after, Set<Octets> changed) {
      Set<String> reported =
          findings.all().stream()
              .filter(Finding::violation)
              .map(Finding::property)
              .collect(Collectors.toSet());
      WorkMeter.part(
              () ->
                  new ApplicationRule(place, declarationsOf(version), profiles, List.of())
                      .check(Optional.of(before), after, changed, name -> true, new Findings()))
          .all()
          .stream()
          .filter(one -> one.violation() && !reported.contains(one.property()))
          .findFirst()
          .ifPresent(viewer::warnOfRollback);
    }

    void checkUses(ApplicationKeys former) {
      List<String> earlier = former.layers(profiles);
      earlier.stream().filter(layer -> !viewer.admits(layer, false)).forEach(unread::add);
      Application before =
          new Application(
              former,
              read(earlier).values(),
              new Application.Context(unread::contains, cache.markedSecrets(store, former)));
      Application after = layersOf(read(layers).values(), unread);
      earlier.forEach(before::dependenciesOf);
      run(Optional.of(before), after, after.keysOfOtherUses(before));
    }

    void checkStored() {
      SortedMap<Octets, StoredValue> stored = read(layers).values();
      run(Optional.empty(), layersOf(stored, unread), stored.keySet());
    }

    private void run(Optional<Application> before, Application after, Set<Octets> changed) {
      // Parse the layers' documents once, here, because the checks of all schemas share them.
      layers.forEach(after::dependenciesOf);

      for (StoredSchema version : versions) {
        WorkMeter.part(
            () ->
                ruleOf(declarationsOf(version), profiles)
                    .check(
                        before, after, changed, ApplicationCheck.this::isDeclaredByAny, findings));
      }
    }
  }
}
