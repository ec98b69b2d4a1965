package io.holdfast.server.cli.gitops;

import io.holdfast.driver.Bytes;
import io.holdfast.driver.Connection;
import io.holdfast.driver.ErrorState;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.KeyValue;
import io.holdfast.driver.RangeRequest;
import io.holdfast.driver.admin.Administration;
import io.holdfast.formats.keys.PropertyName;
import io.holdfast.formats.keys.StoredValue;
import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.formats.layers.Layer;
import io.holdfast.formats.text.Octets;
import io.holdfast.server.cli.TerminalText;
import io.holdfast.server.cli.access.Access;
import io.holdfast.server.cli.access.CommandFailure;
import io.holdfast.server.cli.content.Change;
import io.holdfast.server.cli.content.Folder;
import io.holdfast.server.cli.content.KeyContent;
import io.holdfast.server.cli.plan.Plans;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import java.util.stream.Stream;

/** Some or all layers of one application, by profile; that of the base layer is empty. */
final class StoredApplication {
  private static final String RESERVED = "holdfast/";

  private final String root;
  private final String name;
  private final SortedMap<String, Map<Octets, KeyContent>> contents = new TreeMap<>();
  private final SortedMap<String, StoredLayer> layers = new TreeMap<>();

  private StoredApplication(String root, String name) {
    this.root = root;
    this.name = name;
  }

  /** One without keys. */
  static StoredApplication empty(String root, String name) {
    if ((root + name + "/").startsWith(RESERVED)) {
      throw CommandFailure.usage(
          "the keys under " + RESERVED + " belong to the store", "Use another --prefix.");
    }
    return new StoredApplication(root, name);
  }

  /**
   * Reads the selected layers.
   *
   * @param wanted the layers that have files
   * @param all whether to fail if the user may read these, but not those of all profiles
   */
  static StoredApplication read(
      Connection store,
      Access access,
      FolderOptions options,
      String name,
      Set<String> wanted,
      boolean all) {
    StoredApplication stored = empty(options.root(), name);
    Collection<String> profiles = options.profiles();
    if (profiles.isEmpty()) {
      profiles = List.of("");
      Folder others =
          Folder.startingWith(new ApplicationKeys(options.root(), name).profilesPrefix());
      try {
        stored.add(others, others.read(store, 0));
      } catch (HoldfastException failed) {
        if (failed.errorState() != ErrorState.PERMISSION_DENIED) {
          throw failed;
        }
        if (all || wanted.isEmpty()) {
          throw stored.advised(
              store, access.explain(others.action("read", "read"), failed), wanted);
        }
        profiles = wanted;
      }
    }
    for (String profile : new TreeSet<>(profiles)) {
      Folder layer = Folder.of(stored.prefix(profile));
      try {
        stored.add(layer, layer.read(store, 0));
      } catch (HoldfastException failed) {
        CommandFailure reason = access.explain(layer.action("read", "read"), failed);
        throw failed.errorState() == ErrorState.PERMISSION_DENIED && options.profiles().isEmpty()
            ? stored.advised(store, reason, wanted)
            : reason;
      }
    }
    stored.contents.forEach((profile, keys) -> stored.layers.put(profile, layerOf(keys)));
    return stored;
  }

  /** A user with a role for one profile needs an option, not more permissions. */
  private CommandFailure advised(Connection store, CommandFailure denied, Set<String> wanted) {
    Set<String> profiles = new TreeSet<>(wanted);
    layers(store, root).stream()
        .flatMap(List::stream)
        .flatMap(prefix -> Layer.of(prefix, root).stream())
        .filter(layer -> layer.application().equals(name))
        .forEach(layer -> layer.profile().ifPresent(profiles::add));
    profiles.removeIf(profile -> profile.isEmpty() || !mayRead(store, prefix(profile)));
    return new CommandFailure(
        denied.exitCode(),
        denied.getMessage(),
        profiles.isEmpty()
            ? "Select the layers with --profile or --application. " + denied.remedy()
            : TerminalText.line(
                "Select the layers that this user may read: --profile "
                    + String.join(",", profiles)));
  }

  static boolean mayRead(Connection store, String prefix) {
    try {
      store.range(RangeRequest.of(KeyRange.prefix(prefix)).keysOnly().limit(1));
      return true;
    } catch (HoldfastException failed) {
      if (failed.errorState() != ErrorState.PERMISSION_DENIED) {
        throw failed;
      }
      return false;
    }
  }

  /** Those with a readable key; empty if the store cannot list them. */
  private static Optional<List<String>> layers(Connection store, String root) {
    return Plans.ifAvailable(() -> Administration.of(store).schemas().layers(root));
  }

  /**
   * The applications that have a key under a prefix which the user may read. With etcd and earlier
   * releases, the user must be permitted to read all of it.
   */
  static SortedSet<String> names(Connection store, String root) {
    Optional<List<String>> layers = layers(store, root);
    if (layers.isPresent()) {
      return names(layers.get().stream(), root);
    }
    try (Stream<KeyValue> keys = store.stream(RangeRequest.of(KeyRange.prefix(root)).keysOnly())) {
      return names(keys.map(key -> key.key().asUtf8()), root);
    }
  }

  private static SortedSet<String> names(Stream<String> keys, String root) {
    SortedSet<String> names = new TreeSet<>();
    keys.filter(key -> !key.startsWith(RESERVED))
        .forEach(key -> Layer.of(key, root).ifPresent(layer -> names.add(layer.application())));
    return names;
  }

  private void add(Folder folder, SortedMap<Bytes, KeyContent> keys) {
    boolean ofProfiles = folder.path().endsWith(",");
    String own = folder.path().substring((root + name).length());
    String fixed = own.length() > 2 ? own.substring(1, own.length() - 1) : "";
    keys.forEach(
        (key, held) -> {
          Octets path = Octets.of(key.toByteArray());
          String profile = fixed;
          if (ofProfiles) {
            String text = key.asUtf8();
            profile = text.substring(0, Math.max(0, text.indexOf('/')));
            Octets start = Octets.utf8(profile + "/");
            if (profile.isEmpty() || !path.startsWith(start)) {
              return;
            }
            path = path.dropFirst(start.length());
          }
          contents.computeIfAbsent(profile, any -> new LinkedHashMap<>()).put(path, held);
        });
  }

  private static StoredLayer layerOf(Map<Octets, KeyContent> keys) {
    Map<Octets, StoredValue> values = new HashMap<>();
    keys.forEach(
        (key, held) -> {
          if (!isMark(key, held)) {
            values.put(
                key,
                new StoredValue(
                    Octets.of(held.value().toByteArray()),
                    held.contentType().map(Bytes::asUtf8),
                    held.modRevision()));
          }
        });
    return new StoredLayer(values);
  }

  /**
   * Whether it only marks a folder, as the web console does for the layers of a new application.
   */
  private static boolean isMark(Octets key, KeyContent held) {
    return held.value().length() == 0 && PropertyName.of(key.toString()).isEmpty();
  }

  /** The keys of a layer that only mark a folder; its {@link StoredLayer} lacks them. */
  List<Octets> marks(String profile) {
    Map<Octets, KeyContent> keys = contents.getOrDefault(profile, Map.of());
    return keys.keySet().stream()
        .filter(key -> isMark(key, keys.get(key)) && !keys.get(key).hasLeaseHolder())
        .toList();
  }

  /** A copy without some keys, which are given by profile and by their names in the layer. */
  StoredApplication without(BiPredicate<String, Octets> dropped) {
    StoredApplication copy = new StoredApplication(root, name);
    contents.forEach(
        (profile, keys) -> {
          Map<Octets, KeyContent> kept = new LinkedHashMap<>(keys);
          kept.keySet().removeIf(key -> dropped.test(profile, key));
          if (!kept.isEmpty()) {
            copy.contents.put(profile, kept);
            copy.layers.put(profile, kept.size() == keys.size() ? layer(profile) : layerOf(kept));
          }
        });
    return copy;
  }

  String name() {
    return name;
  }

  /** What the keys of a layer start with. */
  String prefix(String profile) {
    return new ApplicationKeys(root, name).layer(profile);
  }

  /** Those that have keys. */
  SortedMap<String, StoredLayer> layers() {
    return layers;
  }

  StoredLayer layer(String profile) {
    return layers.getOrDefault(profile, StoredLayer.EMPTY);
  }

  /** Whether a running program keeps the key alive. */
  boolean isLeased(String profile, Octets key) {
    return content(profile, key).filter(KeyContent::hasLeaseHolder).isPresent();
  }

  /** The keys of a layer that a running program keeps alive, in order. */
  List<Octets> leased(String profile) {
    List<Octets> leased = new ArrayList<>(0);
    contents
        .getOrDefault(profile, Map.of())
        .forEach(
            (key, held) -> {
              if (held.hasLeaseHolder()) {
                leased.add(key);
              }
            });
    return leased;
  }

  private Optional<KeyContent> content(String profile, Octets key) {
    return Optional.ofNullable(contents.getOrDefault(profile, Map.of()).get(key));
  }

  /** The changes that give keys of a layer these values, or delete them. */
  List<Change> changes(String profile, Map<Octets, Optional<StoredValue>> values) {
    Bytes prefix = Bytes.utf8(prefix(profile));
    List<Change> changes = new ArrayList<>();
    values.forEach(
        (key, value) ->
            changes.add(
                new Change(
                    prefix.concat(Bytes.of(key.toByteArray())),
                    content(profile, key),
                    value.map(
                        one ->
                            KeyContent.of(Bytes.of(one.value().toByteArray()))
                                .withContentType(one.contentType().map(Bytes::utf8))))));
    return changes;
  }

  /** Changes when a key is added, written or deleted. It does not depend on any value. */
  String version() {
    Digest versions = new Digest();
    contents.forEach(
        (profile, keys) ->
            keys.forEach(
                (key, held) -> {
                  versions.add(profile).add(key.toByteArray()).add(held.modRevision());
                  held.contentType().ifPresent(type -> versions.add(type.toByteArray()));
                }));
    return versions.text();
  }
}
