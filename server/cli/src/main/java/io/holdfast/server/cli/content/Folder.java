package io.holdfast.server.cli.content;

import io.holdfast.driver.Bytes;
import io.holdfast.driver.Connection;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.KeyValue;
import io.holdfast.driver.RangeRequest;
import io.holdfast.formats.layers.ProfileLayers;
import io.holdfast.formats.rollout.Assignment;
import io.holdfast.formats.text.Octets;
import io.holdfast.server.cli.access.Action;
import io.holdfast.server.cli.access.Denial;
import io.holdfast.server.cli.rpc.KeyContent;
import io.holdfast.server.reserved.CompanionKey;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * All keys with one prefix, or a single key.
 *
 * @param path the common prefix of the keys
 * @param range the keys
 */
public record Folder(String path, KeyRange range) {
  private static final Bytes ROLLOUTS = Bytes.utf8(Assignment.ROLLOUTS);

  /**
   * Returns the folder with this name, with or without its trailing slash. The empty name selects
   * all keys.
   */
  public static Folder of(String name) {
    return startingWith(ProfileLayers.asFolder(name));
  }

  /** All keys that start with this text. */
  public static Folder startingWith(String prefix) {
    return new Folder(prefix, KeyRange.prefix(prefix));
  }

  /**
   * Selects all keys with the prefix {@code name} if it is empty or ends with a slash. Otherwise
   * selects only the key of that name.
   */
  static Folder orKey(String name) {
    return name.isEmpty() || name.endsWith("/")
        ? of(name)
        : new Folder(name, KeyRange.single(name));
  }

  public Action action(String verb, String right) {
    return range.isSingle()
        ? new Action(verb, path, right + " " + path)
        : new Action(
            verb,
            path.isEmpty() ? "every key" : "keys under " + path,
            "--prefix " + right + " " + (path.isEmpty() ? "''" : path));
  }

  boolean contains(Octets key) {
    return range.contains(Bytes.of(key.toByteArray()));
  }

  public Bytes key(Bytes name) {
    return Bytes.utf8(path).concat(name);
  }

  /**
   * Reads the keys, by their names relative to this folder.
   *
   * @param revision the revision to read at; 0 for the latest
   */
  public SortedMap<Bytes, KeyContent> read(Connection store, long revision) {
    try (Stream<KeyValue> keyValues = store.stream(at(range, revision))) {
      if (!range.isSingle()) {
        return contents(keyValues);
      }
      List<KeyValue> withType = new ArrayList<>(keyValues.toList());
      withType.addAll(store.range(at(KeyRange.single(typeKey(range.key())), revision)).keyValues());
      return contents(withType.stream());
    }
  }

  /** Returns whether there is a key at the given revision or, for 0, the latest. */
  public boolean hasKeys(Connection store, long revision) {
    return !store.range(at(range, revision).keysOnly().limit(1)).keyValues().isEmpty();
  }

  private static RangeRequest at(KeyRange keys, long revision) {
    return revision > 0 ? RangeRequest.of(keys).atRevision(revision) : RangeRequest.of(keys);
  }

  /**
   * Combines each value with its content type, which is stored in a companion key. The result is
   * indexed by the key's name relative to this folder.
   */
  public SortedMap<Bytes, KeyContent> contents(Stream<KeyValue> keyValues) {
    Map<Bytes, KeyValue> types = new TreeMap<>();
    SortedMap<Bytes, KeyContent> found = new TreeMap<>();
    int common = Bytes.utf8(path).length();
    keyValues.forEach(
        keyValue -> {
          if (isInternal(keyValue.key())) {
            return;
          }
          Optional<byte[]> owner = CompanionKey.owner(keyValue.key().toByteArray());
          if (owner.isPresent()) {
            types.put(Bytes.of(owner.get()).dropFirst(common), keyValue);
          } else {
            found.put(keyValue.key().dropFirst(common), held(keyValue));
          }
        });
    types.forEach(
        (name, type) ->
            found.computeIfPresent(
                name,
                (same, held) ->
                    // A content type is valid only if it was written in the same revision as the
                    // value.
                    held.modRevision() == type.modRevision()
                        ? held.withContentType(Optional.of(type.value()))
                        : held));
    return found;
  }

  /**
   * Returns the key prefixes of this application's profiles that have keys, such as {@code
   * config/shop,dev/} if this folder is {@code config/shop/}. The list is empty if the user may not
   * read them.
   *
   * @param revision the revision to read at; 0 for the latest
   */
  List<String> profileLayers(Connection store, long revision) {
    return ProfileLayers.of(path, Optional.empty())
        .flatMap(layers -> Denial.toEmpty(() -> layersUnder(store, layers.prefix(), revision)))
        .orElse(List.of());
  }

  private List<String> layersUnder(Connection store, String prefix, long revision) {
    try (Stream<KeyValue> keys = store.stream(at(KeyRange.prefix(prefix), revision).keysOnly())) {
      return keys.map(pair -> pair.key().asUtf8())
          .map(key -> key.substring(0, key.indexOf('/', path.length()) + 1))
          .filter(layer -> !layer.isEmpty())
          .distinct()
          .toList();
    }
  }

  /**
   * Returns whether a key is one of Holdfast's own records of drafts and rollouts. They cannot be
   * imported, so they are skipped unless this folder's prefix points directly into them.
   */
  private boolean isInternal(Bytes key) {
    return key.startsWith(ROLLOUTS) && !path.startsWith(Assignment.ROLLOUTS);
  }

  private static KeyContent held(KeyValue found) {
    return new KeyContent(found.value(), Optional.empty(), found.modRevision(), found.leaseId());
  }

  /** Returns the companion key that holds a key's content type. */
  public static Bytes typeKey(Bytes key) {
    return key.concat(Bytes.of(CompanionKey.suffix()));
  }
}
