package io.holdfast.server.configuration.check;

import io.holdfast.formats.keys.Dialect;
import io.holdfast.formats.keys.KnownDialect;
import io.holdfast.formats.keys.StoredDocument;
import io.holdfast.formats.keys.StoredValue;
import io.holdfast.formats.layers.Application;
import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.formats.schema.SchemaKey;
import io.holdfast.formats.text.Octets;
import io.holdfast.formats.text.WorkMeter;
import io.holdfast.server.configuration.model.ApplicationDirectory;
import io.holdfast.server.configuration.model.InstanceReports;
import io.holdfast.server.member.replica.StoreView;
import io.holdfast.server.mvcc.KeyRange;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Derives the profiles and the dialect (Spring or SmallRye Config) of each application from its
 * schemas and keys.
 */
final class KnownApplications implements ApplicationDirectory.Contents {
  private static final long NAME_BYTES = 100;

  private static final long SEARCH_STEPS_MAX = 50_000_000;
  private static final StoredValue UNREAD = StoredValue.of(Octets.utf8(""), Optional.empty());

  private final FullCheck check;
  private final StoreView store;
  private final Viewer viewer;

  KnownApplications(FullCheck check) {
    this.check = check;
    this.store = check.store();
    this.viewer = check.viewer();
  }

  @Override
  public Set<String> publishedProfiles(ApplicationKeys place) {
    return check.catalog(place.target()).versions().stream()
        .flatMap(version -> version.profileLists().stream())
        .flatMap(List::stream)
        .collect(Collectors.toSet());
  }

  @Override
  public Set<String> namedProfiles(ApplicationKeys place) {
    Set<String> names = new TreeSet<>();
    Limit.attempt(
        SEARCH_STEPS_MAX,
        () -> {
          Application keys = new Application(place, namesAndFiles(viewer.restrict(store), place));
          for (Dialect dialect : Dialect.values()) {
            keys.readAs(dialect, true).profiles(any -> true).forEach(names::addAll);
          }
        });
    return names;
  }

  /**
   * Decides whether an application follows Spring's or SmallRye Config's rules. The result is the
   * same for every caller who may read any of its keys.
   *
   * @param requested overrides the dialect that the store would infer
   * @param written values to treat as if they were already stored, by key
   */
  KnownDialect dialectOf(
      ApplicationKeys place,
      Catalog catalog,
      Optional<Dialect> requested,
      Map<Octets, StoredValue> written) {
    if (!viewer.readsAnyKey(place)) {
      return new KnownDialect(Optional.empty(), requested);
    }
    Optional<Dialect> published =
        catalog.versions().stream()
            .findFirst()
            .flatMap(StoredSchema::about)
            .map(StoredSchema.About::dialect)
            .or(() -> bounded(() -> new InstanceReports(store).dialect(place)));
    return new KnownDialect(
        published,
        published.isPresent()
            ? Optional.empty()
            : requested
                .or(() -> recordedDialect(place))
                .or(() -> bounded(() -> signs(place, written))));
  }

  private Optional<Dialect> recordedDialect(ApplicationKeys place) {
    return Dialect.named(
        Octets.of(Catalog.valueOf(store, SchemaKey.dialectOf(place.target()))).toString());
  }

  /**
   * Runs a search for whether an application uses Spring or SmallRye Config, with a limit on its
   * work. Returns empty if it finds nothing or exceeds the limit. Exceeding it is not an error, so
   * that a huge layer of one profile cannot make requests for another profile fail.
   */
  private static Optional<Dialect> bounded(Supplier<Optional<Dialect>> search) {
    List<Dialect> found = new ArrayList<>(1);
    Limit.attempt(SEARCH_STEPS_MAX, () -> search.get().ifPresent(found::add));
    return found.stream().findFirst();
  }

  private Optional<Dialect> signs(ApplicationKeys place, Map<Octets, StoredValue> written) {
    SortedMap<Octets, StoredValue> keys = namesAndFiles(store, place);
    keys.putAll(written);
    return new Application(place, keys).signs();
  }

  /**
   * Returns the keys in an application's own layers, to guess its framework from. Values are read
   * only for keys named like a configuration file, such as {@code application.yaml}. The other keys
   * get a placeholder value.
   */
  private static SortedMap<Octets, StoredValue> namesAndFiles(
      StoreView store, ApplicationKeys place) {
    SortedMap<Octets, StoredValue> keys = new TreeMap<>();
    for (String prefix : place.ownPrefixes()) {
      store.forEach(
          KeyRange.prefix(prefix),
          false,
          pair -> {
            Octets key = Octets.of(pair.key());
            WorkMeter.hold(2 * (NAME_BYTES + key.length()));
            keys.put(key, UNREAD);
            if (StoredDocument.of(key.toString(), Optional.empty()).isPresent()) {
              keys.putAll(KeyState.read(store, key).values());
            }
          });
    }
    return keys;
  }
}
