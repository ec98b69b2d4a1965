package io.holdfast.server.cli.gitops;

import io.holdfast.driver.Bytes;
import io.holdfast.driver.Connection;
import io.holdfast.driver.ErrorState;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.KeyValue;
import io.holdfast.driver.RangeRequest;
import io.holdfast.driver.admin.Administration;
import io.holdfast.formats.keys.StoredValue;
import io.holdfast.formats.layers.Application;
import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.formats.layers.Layer;
import io.holdfast.formats.text.Octets;
import io.holdfast.server.cli.access.Access;
import io.holdfast.server.cli.access.CommandFailure;
import io.holdfast.server.cli.access.Denial;
import io.holdfast.server.cli.content.Change;
import io.holdfast.server.cli.content.Folder;
import io.holdfast.server.cli.content.LastingValues;
import io.holdfast.server.cli.plan.Plans;
import io.holdfast.server.cli.rpc.KeyContent;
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

/**
 * Some or all layers of one application.
 *
 * @param layers the layers that have keys, by profile, which is empty for the base layer
 */
record StoredApplication(ApplicationKeys place, SortedMap<String, StoredLayer> layers) {
  private static final String RESERVED = "holdfast/";

  /** Reads the keys of layers. */
  interface Reader {
    SortedMap<Bytes, KeyContent> read(Folder folder);

    /** Returns the kind of role that the command needs, as {@code grant-application} calls it. */
    default String role() {
      return "editor";
    }

    /**
     * Returns what is really stored, if some of these changes come only from the way in which the
     * keys were read.
     */
    default Optional<StoredApplication> corrected(StoredApplication stored, List<Change> changes) {
      return Optional.empty();
    }
  }

  /** Returns an application without keys. */
  static StoredApplication empty(String root, String name) {
    if ((root + name + "/").startsWith(RESERVED)) {
      throw CommandFailure.usage(
          "the keys under " + RESERVED + " belong to the store", "Use another --prefix.");
    }
    return new StoredApplication(new ApplicationKeys(root, name), new TreeMap<>());
  }

  /**
   * Reads the selected layers.
   *
   * @param wanted the profiles that have files; only these are read if the user may not read all
   * @param all whether to fail instead if the user may not read the layers of all profiles
   */
  static StoredApplication read(
      Connection store,
      Reader reader,
      Access access,
      FolderOptions options,
      String name,
      Set<String> wanted,
      boolean all) {
    StoredApplication stored = empty(options.root(), name);
    Collection<String> profiles = options.profiles();
    if (profiles.isEmpty()) {
      profiles = List.of("");
      Folder others = Folder.startingWith(stored.place.profilesPrefix());
      try {
        stored.addProfiles(reader.read(others));
      } catch (HoldfastException failed) {
        if (failed.errorState() != ErrorState.PERMISSION_DENIED) {
          throw failed;
        }
        if (all || wanted.isEmpty()) {
          throw stored.advised(
              store, access.explain(others.action("read", "read"), failed), wanted, reader);
        }
        profiles = wanted;
      }
    }
    for (String profile : new TreeSet<>(profiles)) {
      Folder layer = Folder.of(stored.prefix(profile));
      try {
        Map<Octets, KeyContent> keys = new LinkedHashMap<>();
        reader.read(layer).forEach((key, held) -> keys.put(Octets.of(key.toByteArray()), held));
        stored.add(profile, keys);
      } catch (HoldfastException failed) {
        CommandFailure reason = access.explain(layer.action("read", "read"), failed);
        throw failed.errorState() == ErrorState.PERMISSION_DENIED
            ? stored.advised(
                store, reason, options.profiles().isEmpty() ? wanted : Set.of(), reader)
            : reason;
      }
    }
    return stored;
  }

  /**
   * Changes the remedy of a permission error: a user whose role covers only some profiles needs
   * {@code --profile}, not more permissions.
   */
  private CommandFailure advised(
      Connection store, CommandFailure denied, Set<String> wanted, Reader reader) {
    Set<String> profiles = new TreeSet<>(wanted);
    listLayers(store, place.root())
        .orElse(List.of())
        .forEach(layer -> place.profileOf(layer).ifPresent(profiles::add));
    profiles.removeIf(profile -> profile.isEmpty() || !mayRead(store, prefix(profile)));
    return new CommandFailure(
        denied.exitCode(),
        denied.getMessage(),
        profiles.isEmpty()
            ? ("Select the layers with --profile or --application, or have an administrator run:"
                    + " holdfast role grant-application ROLE %s --as %s --profile '*'%s")
                .formatted(
                    name(),
                    reader.role(),
                    place.root().equals(Layer.DEFAULT_ROOT)
                        ? ""
                        : " --prefix '" + place.root() + "'")
            : "Select the layers that this user may read: --profile " + String.join(",", profiles));
  }

  static boolean mayRead(Connection store, String prefix) {
    return Denial.toEmpty(() -> Folder.startingWith(prefix).hasKeys(store, 0)).isPresent();
  }

  /**
   * Returns the key prefixes of the layers under {@code root} that have a key that the user may
   * read. Returns an empty {@code Optional} if the store cannot list layers.
   */
  static Optional<List<String>> listLayers(Connection store, String root) {
    return Plans.ifAvailable(() -> Administration.of(store).schemas().layers(root));
  }

  /**
   * Returns the names of the applications under {@code root} that have a key that the user may
   * read. etcd cannot list them selectively. There, the result is an empty {@code Optional} unless
   * the user may read everything under {@code root}.
   */
  static Optional<SortedSet<String>> names(Connection store, String root) {
    Optional<List<String>> layers = listLayers(store, root);
    if (layers.isPresent() || !mayRead(store, root)) {
      return layers.map(prefixes -> names(prefixes.stream(), root));
    }
    try (Stream<KeyValue> keys = store.stream(RangeRequest.of(KeyRange.prefix(root)).keysOnly())) {
      return Optional.of(names(keys.map(key -> key.key().asUtf8()), root));
    }
  }

  private static SortedSet<String> names(Stream<String> keys, String root) {
    SortedSet<String> names = new TreeSet<>();
    keys.filter(key -> !key.startsWith(RESERVED))
        .forEach(key -> Layer.of(key, root).ifPresent(layer -> names.add(layer.application())));
    return names;
  }

  /**
   * Adds the layers of profiles from keys that start with the profile, such as {@code prod/size}.
   */
  private void addProfiles(SortedMap<Bytes, KeyContent> keys) {
    Map<String, Map<Octets, KeyContent>> byProfile = new HashMap<>();
    keys.forEach(
        (key, held) -> {
          Octets path = Octets.of(key.toByteArray());
          String text = key.asUtf8();
          String profile = text.substring(0, Math.max(0, text.indexOf('/')));
          Octets start = Octets.utf8(profile + "/");
          if (!profile.isEmpty() && path.startsWith(start)) {
            byProfile
                .computeIfAbsent(profile, any -> new LinkedHashMap<>())
                .put(path.dropFirst(start.length()), held);
          }
        });
    byProfile.forEach(this::add);
  }

  private void add(String profile, Map<Octets, KeyContent> keys) {
    if (!keys.isEmpty()) {
      layers.put(profile, new StoredLayer(profile, prefix(profile), keys));
    }
  }

  /** Returns all keys by their full names. */
  SortedMap<Bytes, KeyContent> contents() {
    SortedMap<Bytes, KeyContent> keys = new TreeMap<>();
    for (StoredLayer layer : layers.values()) {
      Folder folder = Folder.of(layer.prefix());
      layer
          .contents()
          .forEach((key, held) -> keys.put(folder.key(Bytes.of(key.toByteArray())), held));
    }
    return keys;
  }

  /** Returns an application that has these keys, which are given by their full names. */
  static StoredApplication of(ApplicationKeys place, SortedMap<Bytes, KeyContent> keys) {
    Bytes base = Bytes.utf8(place.target());
    Map<Octets, KeyContent> ofBase = new LinkedHashMap<>();
    SortedMap<Bytes, KeyContent> ofProfiles = new TreeMap<>();
    keys.forEach(
        (key, held) -> {
          // The base layer's prefix ends with a slash where that of the profiles has a comma.
          Bytes rest = key.dropFirst(base.length());
          if (key.startsWith(base)) {
            ofBase.put(Octets.of(rest.toByteArray()), held);
          } else {
            ofProfiles.put(rest, held);
          }
        });
    StoredApplication stored = new StoredApplication(place, new TreeMap<>());
    stored.add("", ofBase);
    stored.addProfiles(ofProfiles);
    return stored;
  }

  /** Returns a copy with the lasting values of its keys. */
  StoredApplication with(LastingValues lasting) {
    SortedMap<Bytes, KeyContent> keys = contents();
    lasting.applyTo(keys);
    return of(place, keys);
  }

  /** Returns a copy without the matching keys. */
  StoredApplication without(BiPredicate<StoredLayer, Octets> dropped) {
    StoredApplication copy = new StoredApplication(place, new TreeMap<>());
    for (StoredLayer layer : layers.values()) {
      Map<Octets, KeyContent> kept = new LinkedHashMap<>(layer.contents());
      kept.keySet().removeIf(key -> dropped.test(layer, key));
      copy.add(layer.profile(), kept);
    }
    return copy;
  }

  /**
   * Returns the stored keys as an {@link Application}, which resolves them to properties. Keys that
   * set no property are left out.
   */
  Application model() {
    SortedMap<Octets, StoredValue> values = new TreeMap<>();
    for (StoredLayer layer : layers.values()) {
      Octets prefix = Octets.utf8(layer.prefix());
      layer.all().forEach((key, held) -> values.put(prefix.concat(key), held));
      layer.others().forEach(key -> values.remove(prefix.concat(key)));
    }
    return new Application(place, values);
  }

  String name() {
    return place.application();
  }

  /** Returns the key prefix of a profile's layer. */
  String prefix(String profile) {
    return place.layer(profile);
  }

  StoredLayer layer(String profile) {
    StoredLayer layer = layers.get(profile);
    return layer != null ? layer : new StoredLayer(profile, prefix(profile), Map.of());
  }

  /**
   * Returns a hash that changes when a key is added, written or deleted. It does not depend on any
   * value.
   */
  String version() {
    Digest versions = new Digest();
    for (StoredLayer layer : layers.values()) {
      layer
          .contents()
          .forEach(
              (key, held) -> {
                versions.add(layer.profile()).add(key.toByteArray()).add(held.modRevision());
                held.contentType().ifPresent(type -> versions.add(type.toByteArray()));
              });
    }
    return versions.text();
  }
}
