package io.holdfast.server.configuration.check;

import io.holdfast.formats.keys.Dialect;
import io.holdfast.formats.keys.KnownDialect;
import io.holdfast.formats.keys.StoredValue;
import io.holdfast.formats.layers.Application;
import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.formats.schema.SchemaKey;
import io.holdfast.formats.text.Octets;
import io.holdfast.formats.text.WorkMeter;
import io.holdfast.server.apply.Command;
import io.holdfast.server.apply.Operation;
import io.holdfast.server.configuration.check.application.PropertyTable;
import io.holdfast.server.configuration.check.application.TemporaryProperties;
import io.holdfast.server.configuration.check.json.JsonSchemaRule;
import io.holdfast.server.configuration.check.rule.Finding;
import io.holdfast.server.configuration.model.ApplicationDirectory;
import io.holdfast.server.configuration.model.NamedLayers;
import io.holdfast.server.configuration.model.PendingRestore;
import io.holdfast.server.member.replica.MemberContext;
import io.holdfast.server.member.replica.StoreView;
import io.holdfast.server.mvcc.Key;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.reserved.CompanionKey;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The schema checks that read the store. They may take long, and use only the values that the
 * caller ({@code viewer}) may read. Exceeding a size or work limit is reported as a violation, so
 * the schema's mode and a caller's override apply to it as to any other.
 */
public record FullCheck(StoreView store, SchemaCache cache, Viewer viewer) {
  private static final long TARGET_STEPS_MAX = 1_500_000_000;

  /** The most work that one application may add to the check of a write to a shared layer. */
  private static final long SHARED_STEPS_MAX = 400_000_000;

  /**
   * A violation or warning, and the enforcement mode of the schema that it comes from.
   *
   * @param sharedLayer the shared layer that was written, if the finding comes from an application
   *     whose own layers the write does not change
   */
  public record Result(Finding finding, Mode mode, Optional<String> sharedLayer) {
    /** Whether this finding causes a write to be refused. */
    public boolean refuses() {
      return finding.violation() && mode == Mode.ENFORCE;
    }
  }

  public Catalog catalog(String target) {
    return cache.catalog(store, target);
  }

  /**
   * Returns an {@link ApplicationDirectory} for looking up applications and their profiles, limited
   * to those that the caller may see.
   */
  public ApplicationDirectory directory() {
    return viewer.directory(store, new KnownApplications(this));
  }

  /** Returns the source of a member's application directories. */
  public static ApplicationDirectory.Source directories(MemberContext member, SchemaCache cache) {
    return (store, caller) ->
        new FullCheck(store, cache, new Viewer(member.applier().auth(), caller)).directory();
  }

  /**
   * Returns the schema targets (keys or prefixes) that start with {@code prefix} and have a schema
   * that matches {@code wanted}.
   */
  public Set<String> targets(String prefix, Predicate<SchemaKey> wanted) {
    Set<String> targets = new TreeSet<>();
    Catalog.forEachName(
        store,
        KeyRange.prefix(SchemaKey.PREFIX + prefix),
        (name, revision) -> {
          if (Catalog.isSchema(name)
              && name.target().startsWith(prefix)
              && wanted.test(name)
              && targets.add(name.target())) {
            WorkMeter.hold(2L * name.key().length());
          }
        });
    return targets;
  }

  /**
   * Returns the schema targets (keys or prefixes) that lose all their schemas to a range delete in
   * these writes.
   */
  public Set<String> deletedBy(List<Write> writes) {
    List<KeyRange> ranges =
        writes.stream()
            .flatMap(write -> write.deletes().stream())
            .filter(range -> !range.isSingle() && Catalog.KEYS.overlaps(range))
            .toList();
    SortedWrite all = new SortedWrite(new Write(List.of(), ranges));
    return ranges.isEmpty()
        ? Set.of()
        : targets("", name -> all.deletesAll(Catalog.keysOf(name.target())));
  }

  /**
   * Describes what the store cannot validate with an application's schema, and why. Returns an
   * empty list for a JSON Schema.
   */
  public List<String> uncheckedBy(StoredSchema schema) {
    if (schema.about().isEmpty()) {
      return List.of();
    }
    List<String> lines =
        WorkMeter.part(() -> cache.parsed(store, schema).declarations().orElseThrow().unchecked());
    lines.forEach(line -> WorkMeter.hold(line.length()));
    return lines;
  }

  /**
   * Returns whether the application at a prefix follows Spring's or SmallRye Config's rules, as far
   * as that is known. Nothing is known for a target that is a single key.
   */
  public KnownDialect dialectOf(String target) {
    KnownApplications known = new KnownApplications(this);
    return WorkMeter.part(
        () ->
            ApplicationKeys.ofTarget(target)
                .map(place -> known.dialectOf(place, catalog(target), Optional.empty(), Map.of()))
                .orElse(KnownDialect.NONE));
  }

  /** Returns a schema's document as it is stored. */
  public byte[] documentOf(SchemaKey name) {
    return Catalog.valueOf(store, name);
  }

  /**
   * Checks each write against the schemas, and returns the violations and warnings of all of them.
   *
   * @throws StoreException INVALID_SCHEMA if a write stores a schema that cannot be used
   */
  public List<Result> ofWrites(List<Write> writes) {
    return ofWrites(writes, true);
  }

  /**
   * Returns the findings that the caller may see. A violation becomes a warning unless its schema's
   * mode refuses the write.
   */
  public Stream<Finding> shown(List<Result> results) {
    return results.stream()
        .map(one -> one.refuses() ? one.finding() : one.finding().asWarning())
        .filter(one -> one.violation() || viewer.mayRead(KeyRange.single(Key.of(one.key()))));
  }

  /**
   * Like {@link #ofWrites}, but may omit warnings that the response to a write would not include. A
   * small write then reads only the keys that it can affect.
   */
  public List<Result> forWriter(List<Write> writes) {
    return ofWrites(writes, false);
  }

  /**
   * Returns the results of a write's check, with the violations that the write would cause once a
   * temporary change is undone. Those are not searched if the write is refused anyway.
   */
  public List<Result> withRestores(List<Result> results, Operation write, PendingRestores pending) {
    if (results.stream().anyMatch(Result::refuses)) {
      return results;
    }
    for (PendingRestores.Future future :
        pending.futuresOf(write, store, viewer.assume(store), viewer.caller())) {
      List<Result> later =
          new FullCheck(store, cache, viewer.after(future.restores()))
              .ofWrites(Write.outcomesOf(future.write(), cache.index()::concerns)).stream()
                  .filter(Result::refuses)
                  .map(one -> new Result(after(future, one.finding), one.mode, one.sharedLayer))
                  .toList();
      if (!later.isEmpty()) {
        return Stream.concat(results.stream(), later.stream()).toList();
      }
    }
    return results;
  }

  private static Finding after(PendingRestores.Future future, Finding finding) {
    return Finding.violation(
        finding.key(),
        finding.property(),
        "after the deadline of "
            + future.rollout().orElse("a temporary change")
            + ", "
            + finding.message()
            + future
                .rollout()
                .map(name -> "; to keep its values, run holdfast rollout cancel-deadline " + name)
                .orElse(""));
  }

  private List<Result> ofWrites(List<Write> writes, boolean allWarnings) {
    // The number of findings is capped. Count them separately for warnings, for violations and for
    // each shared layer, so that a flood of warnings, for example, cannot crowd out the violation
    // that refuses the write.
    Map<List<?>, Integer> counts = new HashMap<>();
    Set<Result> results = new LinkedHashSet<>();
    Consumer<Result> collector =
        result -> {
          List<?> kind = List.of(result.finding.violation(), result.refuses(), result.sharedLayer);
          if (counts.merge(kind, 1, Integer::sum) <= Finding.COUNT_MAX) {
            WorkMeter.hold(result.finding.heapBytes());
            results.add(result);
          }
        };
    for (Write write : writes) {
      new SchemaChanges(this).check(write);
      SortedWrite sorted = new SortedWrite(write);
      new FlagCheck(this).check(write, collector);
      new DocumentCheck(this).check(write, collector);
      for (String target : cache.index().targetsOf(write.ranges())) {
        check(target, sorted, allWarnings).forEach(collector);
      }
    }
    return List.copyOf(results);
  }

  private List<Result> check(String target, SortedWrite write, boolean allWarnings) {
    Mode mode = Catalog.modeOf(store, target);
    if (mode == Mode.OFF || write.deletesAll(Catalog.keysOf(target))) {
      return List.of();
    }
    Optional<ApplicationKeys> reader =
        ApplicationKeys.ofTarget(target).filter(place -> !write.touches(place.ownPrefixes()));
    List<Finding> findings = new ArrayList<>();
    Limit.attempt(
            reader.isPresent() ? SHARED_STEPS_MAX : TARGET_STEPS_MAX,
            () -> {
              Catalog catalog = catalog(target);
              catalog
                  .place()
                  .filter(
                      any ->
                          !catalog.versions().stream()
                              .map(StoredSchema::name)
                              .allMatch(write::deletes))
                  .ifPresent(
                      place ->
                          findings.addAll(
                              application(catalog, place)
                                  .of(write, reader.isPresent(), allWarnings)));
              catalog
                  .json()
                  .filter(json -> !write.deletes(json.name()))
                  .ifPresent(json -> check(json, write, findings));
            })
        .ifPresent(
            tooLarge -> {
              if (reader.isPresent()) {
                viewer.skip(target);
              } else {
                findings.add(Finding.violation(target, "", tooLarge));
              }
            });
    Optional<String> sharedLayer =
        reader.filter(any -> !findings.isEmpty()).map(place -> sharedLayerOf(place, write));
    return findings.stream().map(finding -> new Result(finding, mode, sharedLayer)).toList();
  }

  /**
   * Returns the prefix of the shared layer that a write changes, among those that an application
   * reads. If it changes several, returns the layer common to all applications, such as {@code
   * config/application/}.
   */
  private String sharedLayerOf(ApplicationKeys place, SortedWrite write) {
    List<ApplicationKeys> written =
        resolve(place).owners().stream().filter(one -> write.touches(one.ownPrefixes())).toList();
    return (written.size() == 1 ? written.get(0) : place.shared()).target();
  }

  /**
   * Returns a copy of {@code place} that includes the shared layers that the application uses. The
   * caller's permissions are not checked.
   */
  public ApplicationKeys resolve(ApplicationKeys place) {
    return new NamedLayers(store).resolve(place);
  }

  /**
   * Returns the violations and warnings caused by changing which shared layers an application uses.
   */
  public List<Finding> ofUses(ApplicationKeys before, ApplicationKeys after) {
    Catalog catalog = catalog(after.target());
    List<Finding> findings = new ArrayList<>();
    if (catalog.mode() != Mode.OFF && catalog.place().isPresent()) {
      Limit.attempt(
              TARGET_STEPS_MAX, () -> findings.addAll(application(catalog, after).ofUses(before)))
          .ifPresent(tooLarge -> findings.add(Finding.violation(after.target(), "", tooLarge)));
    }
    return shown(
            findings.stream()
                .map(one -> new Result(one, catalog.mode(), Optional.empty()))
                .toList())
        .toList();
  }

  ApplicationCheck application(Catalog catalog, ApplicationKeys place) {
    return new ApplicationCheck(store, viewer, cache, catalog, place);
  }

  private void check(StoredSchema json, SortedWrite write, List<Finding> findings) {
    String target = json.name().target();
    SortedMap<Octets, List<Command.Put>> putsByKey = new TreeMap<>();
    for (Command.Put put : write.under(List.of(target)).puts()) {
      byte[] key = Write.ownerOf(put.key().bytes()).start();
      if (Catalog.rangeOf(target).contains(key)) {
        putsByKey.computeIfAbsent(Octets.of(key), first -> new ArrayList<>()).add(put);
      }
    }
    JsonSchemaRule rule = cache.parsed(store, json).json().orElseThrow();
    int limit = findings.size() + Finding.COUNT_MAX;
    putsByKey.forEach(
        (key, puts) -> {
          if (findings.size() < limit) {
            findings.addAll(WorkMeter.part(() -> check(rule, key, puts)));
          }
        });
  }

  private List<Finding> check(JsonSchemaRule rule, Octets key, List<Command.Put> puts) {
    KeyState state = KeyState.read(viewer.restrict(store), key);
    StoredValue before = state.values().get(key);
    // Compute the new value from the puts alone. The write's deletes do not matter: a transaction
    // cannot delete a key that it puts, and a put discards the key's old content type anyway.
    StoredValue after = state.after(new Write(puts, List.of())).values().get(key);
    return after == null || (before != null && before.sameAs(after))
        ? List.of()
        : rule.check(key.toString(), after);
  }

  /**
   * Checks the stored values against the schemas of a key or prefix, whatever their enforcement
   * mode.
   */
  public List<Finding> ofStored(String target) {
    List<Finding> findings = new ArrayList<>();
    Limit.attempt(
            TARGET_STEPS_MAX,
            () -> {
              Catalog catalog = catalog(target);
              catalog
                  .place()
                  .ifPresent(place -> findings.addAll(application(catalog, place).ofStored()));
              catalog
                  .place()
                  .ifPresent(place -> findings.addAll(new FlagCheck(this).ofStored(place)));
              catalog.json().ifPresent(json -> checkStored(json, findings));
            })
        .ifPresent(tooLarge -> findings.add(Finding.violation(target, "", tooLarge)));
    return findings;
  }

  /**
   * Checks whether the application version that wrote a schema file would start with the stored
   * values. The caller must be allowed to read its layers.
   */
  public List<Finding> ofVersion(SchemaFile file) {
    return application(catalog(file.place().target()), resolve(file.place()))
        .ofVersion(file.declarations());
  }

  private void checkStored(StoredSchema json, List<Finding> findings) {
    JsonSchemaRule rule = cache.parsed(store, json).json().orElseThrow();
    findings.addAll(rule.warnings());
    int limit = findings.size() + Finding.COUNT_MAX;
    StoreView values = viewer.restrict(store);
    values.forEach(
        Catalog.rangeOf(json.name().target()),
        false,
        pair -> {
          if (findings.size() < limit
              && !Catalog.KEYS.contains(pair.key())
              && CompanionKey.owner(pair.key()).isEmpty()) {
            Octets key = Octets.of(pair.key());
            findings.addAll(
                WorkMeter.part(
                    () ->
                        rule.check(key.toString(), KeyState.read(values, key).values().get(key))));
          }
        });
  }

  /**
   * Returns an application's properties in the layers that the caller may read in full. {@code
   * active} has the profile with the highest precedence first.
   */
  public PropertyTable table(
      ApplicationKeys place,
      List<String> active,
      Optional<Dialect> assumed,
      boolean maskEncrypted,
      boolean expand,
      Function<List<String>, Map<Octets, Optional<StoredValue>>> assumedWrites) {
    Catalog catalog = catalog(place.target());
    Optional<Dialect> dialect =
        new KnownApplications(this).dialectOf(place, catalog, assumed, Map.of()).effective();
    List<String> profiles = dialect.orElse(Dialect.SMALLRYE).inEffect(active);
    List<KeyRange> readable =
        place.layers(profiles).stream().map(KeyRange::prefix).filter(viewer::mayRead).toList();
    Application stored = model(place, KeyState.read(store, readable).values(), maskEncrypted);
    Map<Octets, Optional<StoredValue>> writes = assumedWrites.apply(place.layers(profiles));
    return PropertyTable.of(
        (writes.isEmpty() ? stored : stored.with(writes))
            .readAs(dialect.orElse(Dialect.SMALLRYE), true),
        profiles,
        catalog.versions().stream()
            .sorted(Comparator.comparing(one -> !one.profiles().equals(profiles)))
            .map(one -> one.name().id())
            .toList(),
        application(catalog, place).declarationsUnder(profiles),
        dialect.isPresent(),
        catalog.mode().toString(),
        expand);
  }

  /**
   * Returns the temporary changes that affect the layers of {@code table}, each with the properties
   * that will change when it is undone at its deadline.
   */
  public List<TemporaryProperties> temporary(
      ApplicationKeys place, List<String> active, PropertyTable table, List<PendingRestore> all) {
    List<PendingRestore> own =
        all.stream()
            .filter(one -> one.layers().stream().anyMatch(table.layers()::contains))
            .toList();
    if (own.isEmpty()) {
      return List.of();
    }
    Dialect dialect = table.dialect().orElse(Dialect.SMALLRYE);
    List<KeyRange> readable =
        table.layers().stream().map(KeyRange::prefix).filter(viewer::mayRead).toList();
    Application stored =
        model(place, KeyState.read(store, readable).values(), false).readAs(dialect, true);
    return own.stream()
        .map(one -> TemporaryProperties.of(stored, dialect.inEffect(active), one))
        .toList();
  }

  /**
   * Builds an {@link Application} from these values. It knows which layers the caller may not read,
   * and which values must be masked as secrets.
   */
  Application model(
      ApplicationKeys place, SortedMap<Octets, StoredValue> values, boolean maskEncrypted) {
    return new Application(
        place,
        values,
        new Application.Context(
            layer -> !viewer.mayRead(KeyRange.prefix(layer)),
            cache
                .secretsOf(store, viewer, place)
                .or(claim -> maskEncrypted && cache.isMaskedByEncryption(claim.property().key())),
            TeamSecrets.ordinary(store, place)));
  }
}
