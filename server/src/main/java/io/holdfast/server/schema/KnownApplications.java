package io.holdfast.server.schema;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.google.common.base.CharMatcher;
import io.holdfast.formats.keys.Dialect;
import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.formats.layers.Layer;
import io.holdfast.formats.rollout.ReportKey;
import io.holdfast.formats.schema.SchemaKey;
import io.holdfast.formats.text.Octets;
import io.holdfast.formats.text.WorkMeter;
import io.holdfast.server.input.Spelling;
import io.holdfast.server.member.replica.StoreView;
import io.holdfast.server.mvcc.KeyRange;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Consumer;

/** The applications that one caller can see by their keys, schemas or instances. */
public final class KnownApplications {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final int REPORT_BYTES_MAX = 256 << 10;
  private static final int LAYERS_MAX = 64;
  private static final int LONG_NAME_CHARS = 8;
  private static final long NAME_BYTES = 100;
  private static final long SEEK_STEPS = 1_000;

  /** Ends a read at its first key. */
  private static final class Found extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final byte[] key;

    Found(byte[] key) {
      super(null, null, false, false);
      this.key = key;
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
    WorkMeter.spend(SEEK_STEPS);
    try {
      view.forEach(
          range,
          false,
          pair -> {
            throw new Found(pair.key());
          });
      return Optional.empty();
    } catch (Found found) {
      return Optional.of(found.key);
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

  /** That of the application's newest schema, or else of one of its running instances. */
  public Optional<Dialect> dialectOf(ApplicationKeys place, Catalog catalog) {
    if (!catalog.versions().isEmpty()) {
      return catalog.versions().get(0).about().map(StoredSchema.About::dialect);
    }
    List<Dialect> found = new ArrayList<>(1);
    return WorkMeter.part(
        () -> {
          try {
            readable.forEach(
                KeyRange.prefix(ReportKey.prefixOf(place.application())),
                true,
                pair -> {
                  JsonNode report = parse(pair.value());
                  if (layersIn(report).contains(place.target())) {
                    found.add(
                        report.path("dialect").asText().equals("spring")
                            ? Dialect.SPRING
                            : Dialect.SMALLRYE);
                    throw new Found(pair.key());
                  }
                });
            return Optional.empty();
          } catch (Found first) {
            return Optional.of(found.get(0));
          }
        });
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
