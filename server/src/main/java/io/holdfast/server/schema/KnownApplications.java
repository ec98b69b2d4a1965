package io.holdfast.server.schema;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.google.common.base.CharMatcher;
import io.holdfast.formats.keys.Dialect;
import io.holdfast.formats.keys.KnownDialect;
import io.holdfast.formats.keys.StoredDocument;
import io.holdfast.formats.keys.StoredValue;
import io.holdfast.formats.layers.Application;
import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.formats.layers.Layer;
import io.holdfast.formats.rollout.ReportKey;
import io.holdfast.formats.schema.SchemaKey;
import io.holdfast.formats.text.Octets;
import io.holdfast.formats.text.WorkMeter;
import io.holdfast.server.input.Spelling;
import io.holdfast.server.member.replica.StoreView;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.mvcc.KeyValue;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** The applications that one caller can see by their keys, schemas or instances. */
public final class KnownApplications {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final int REPORT_BYTES_MAX = 256 << 10;
  private static final int LAYERS_MAX = 64;
  private static final int LONG_NAME_CHARS = 8;
  private static final long NAME_BYTES = 100;
  private static final long SEEK_STEPS = 1_000;
  private static final long DIALECT_STEPS_MAX = 50_000_000;
  private static final StoredValue UNREAD = StoredValue.of(Octets.utf8(""), Optional.empty());

  /** Ends a read at its first key. */
  private static final class Found extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final transient KeyValue pair;

    Found(KeyValue pair) {
      super(null, null, false, false);
      this.pair = pair;
    }
  }

  private final StoreView store;
  private final StoreView readable;
  private final Viewer viewer;
  private final Map<String, SortedSet<String>> byRoot = new HashMap<>();

  public KnownApplications(StoreView store, Viewer viewer) {
    this.store = store;
    this.readable = viewer.restrict(store);
    this.viewer = viewer;
  }

  /** Their names, without that of the shared layer. Reads one key of each folder. */
  SortedSet<String> under(String root) {
    return byRoot.computeIfAbsent(root, this::find);
  }

  /** The layers that have a readable key. */
  public List<String> layers(String root) {
    List<String> layers = new ArrayList<>();
    forEachFolder(
        readable,
        root,
        folder -> {
          if (Layer.of(root + folder, root).isPresent() && !Planner.isInternal(root + folder)) {
            layers.add(root + folder);
          }
        });
    return layers;
  }

  private SortedSet<String> find(String root) {
    SortedSet<String> names = new TreeSet<>();
    Consumer<String> add =
        folder ->
            Layer.of(root + folder, root)
                .filter(layer -> !layer.isShared() && !Planner.isInternal(layer.prefix()))
                .ifPresent(layer -> names.add(layer.application()));
    forEachFolder(readable, root, add);
    forEachFolder(
        store,
        SchemaKey.PREFIX + root,
        folder -> {
          if (viewer.mayRead(KeyRange.prefix(root + folder))
              && first(store, KeyRange.prefix(SchemaKey.prefixOf(root + folder) + "application/"))
                  .isPresent()) {
            add.accept(folder);
          }
        });
    forEachFolder(
        readable,
        ReportKey.PREFIX,
        folder -> {
          String name = folder.substring(0, folder.length() - 1);
          if (!names.contains(name)
              && !reportedProfiles(new ApplicationKeys(root, name)).isEmpty()) {
            add.accept(folder);
          }
        });
    return names;
  }

  /** Visits the name of each folder directly under a prefix, with its slash. */
  private static void forEachFolder(StoreView view, String prefix, Consumer<String> visitor) {
    KeyRange all = KeyRange.prefix(prefix);
    int length = Octets.utf8(prefix).length();
    Optional<byte[]> next = first(view, all);
    while (next.isPresent()) {
      byte[] key = next.get();
      int slash = length;
      while (slash < key.length && key[slash] != '/') {
        slash++;
      }
      KeyRange visited = KeyRange.single(key);
      if (slash < key.length) {
        byte[] folder = Arrays.copyOf(key, slash + 1);
        WorkMeter.hold(NAME_BYTES + folder.length);
        Octets.of(folder).dropFirst(length).text().ifPresent(visitor);
        visited = KeyRange.prefix(folder);
      }
      next = first(view, KeyRange.of(visited.end(), all.rangeEnd()));
    }
  }

  private static Optional<byte[]> first(StoreView view, KeyRange range) {
    return first(view, range, false, pair -> true).map(KeyValue::key);
  }

  private static Optional<KeyValue> first(
      StoreView view, KeyRange range, boolean withValues, Predicate<KeyValue> wanted) {
    WorkMeter.spend(SEEK_STEPS);
    try {
      view.forEach(
          range,
          withValues,
          pair -> {
            if (wanted.test(pair)) {
              throw new Found(pair);
            }
          });
      return Optional.empty();
    } catch (Found found) {
      return Optional.of(found.pair);
    }
  }

  /** The profiles of the application's running instances, each list with the strongest first. */
  Set<List<String>> reportedProfiles(ApplicationKeys place) {
    return WorkMeter.part(
        () -> {
          Set<List<String>> lists = new LinkedHashSet<>();
          readable.forEach(
              KeyRange.prefix(ReportKey.prefixOf(place.application())),
              true,
              pair -> {
                List<String> layers = layersIn(parse(pair.value()));
                if (layers.contains(place.target())) {
                  lists.add(layers.stream().flatMap(one -> place.profileOf(one).stream()).toList());
                }
              });
          return lists;
        });
  }

  /**
   * Decides an application's dialect. The answer is the same for all who may read any of its keys.
   *
   * @param requested replaces what the store would presume
   * @param written the values that count as stored, by their keys
   */
  public KnownDialect dialectOf(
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
            .or(() -> bounded(() -> reportedDialect(place)));
    return new KnownDialect(
        published,
        published.isPresent()
            ? Optional.empty()
            : requested
                .or(() -> recordedDialect(place))
                .or(() -> bounded(() -> signs(place, written))));
  }

  private Optional<Dialect> reportedDialect(ApplicationKeys place) {
    return first(
            store,
            KeyRange.prefix(ReportKey.prefixOf(place.application())),
            true,
            pair -> layersIn(parse(pair.value())).contains(place.target()))
        .map(pair -> parse(pair.value()).path("dialect").asText())
        .map(name -> Dialect.named(name).orElse(Dialect.SMALLRYE));
  }

  private Optional<Dialect> recordedDialect(ApplicationKeys place) {
    return Dialect.named(
        Octets.of(Catalog.valueOf(store, SchemaKey.dialectOf(place.target()))).toString());
  }

  /** Keys that are too large show nothing, so that one environment stops no other. */
  private static Optional<Dialect> bounded(Supplier<Optional<Dialect>> search) {
    List<Dialect> found = new ArrayList<>(1);
    Limit.attempt(DIALECT_STEPS_MAX, () -> search.get().ifPresent(found::add));
    return found.stream().findFirst();
  }

  /** Reads the values of only those keys that are named like a file. */
  private Optional<Dialect> signs(ApplicationKeys place, Map<Octets, StoredValue> written) {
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
    keys.putAll(written);
    return new Application(place, keys).signs();
  }

  /** A missing node for a value that is not a report. */
  private static JsonNode parse(byte[] report) {
    try {
      return report.length > REPORT_BYTES_MAX ? MissingNode.getInstance() : JSON.readTree(report);
    } catch (IOException malformed) {
      return MissingNode.getInstance();
    }
  }

  private static List<String> layersIn(JsonNode report) {
    return report.path("prefixes").valueStream().limit(LAYERS_MAX).map(JsonNode::asText).toList();
  }

  /** The name that an unknown one is probably a misspelling of. */
  Optional<String> nearest(ApplicationKeys place) {
    String name = place.application();
    List<String> names = new ArrayList<>(under(place.root()));
    names.add(Layer.SHARED);
    if (names.contains(name)) {
      return Optional.empty();
    }
    // worker-2 is no misspelling of worker-1.
    String letters = withoutDigits(name);
    names.removeIf(known -> withoutDigits(known).equals(letters));
    return names.stream()
        .filter(name::equalsIgnoreCase)
        .findFirst()
        .or(() -> Spelling.nearest(name, names, name.length() < LONG_NAME_CHARS ? 1 : 2));
  }

  private static String withoutDigits(String name) {
    WorkMeter.spend(name.length());
    return CharMatcher.inRange('0', '9').removeFrom(name);
  }
}
