package io.holdfast.server.cli.admin;

import io.holdfast.driver.Bytes;
import io.holdfast.driver.Compare;
import io.holdfast.driver.Connection;
import io.holdfast.driver.ErrorReason;
import io.holdfast.driver.ErrorState;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.Operation;
import io.holdfast.driver.PutRequest;
import io.holdfast.driver.RangeRequest;
import io.holdfast.driver.TxnRequest;
import io.holdfast.driver.TxnResult;
import io.holdfast.formats.keys.StoredValue;
import io.holdfast.formats.layers.KeyUpdate;
import io.holdfast.formats.layers.Layers;
import io.holdfast.formats.layers.Overlaps;
import io.holdfast.formats.text.Octets;
import io.holdfast.server.cli.content.Folder;
import io.holdfast.server.cli.content.StoredFolders;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Rewrites keys with unchanged values where several keys of a layer set the same property.
 *
 * <p>Among such keys the most recently written one can win, so rewriting them in an arbitrary order
 * could change the property's value. This class starts with the key of the lowest priority. In the
 * same transaction, it rewrites the keys that must stay newer than that key. So no property
 * changes, even for a moment.
 */
final class ContestedRewrite {
  private static final int ATTEMPTS_MAX = 10;

  private final Connection store;
  private final KeyRange range;
  private final Layers layers;
  private final Set<String> seenLayers = new HashSet<>();

  /**
   * The keys, with their layer prefix, that this class rewrites. Includes the companion keys that
   * hold their content types.
   */
  private final Set<Bytes> handled = new HashSet<>();

  private final Set<Bytes> written = new HashSet<>();
  private final SortedMap<String, String> left = new TreeMap<>();

  private String layer;

  /** The stored keys of the layer that is being rewritten, as of this object's last write. */
  private Map<Octets, StoredValue> keys;

  private long newest;

  ContestedRewrite(Connection store, KeyRange range, Layers layers) {
    this.store = store;
    this.range = range;
    this.layers = layers;
  }

  long written() {
    return written.size();
  }

  SortedMap<String, String> left() {
    return left;
  }

  /**
   * Returns whether this class rewrites the key, so that the caller must skip it. As a side effect,
   * the first call for any key of a layer rewrites that layer's keys that compete for a property.
   */
  boolean handles(Bytes key) {
    layers
        .prefixOf(Octets.of(key.toByteArray()))
        .map(Octets::toString)
        .filter(seenLayers::add)
        .ifPresent(this::rewriteLayer);
    return handled.contains(key);
  }

  private void rewriteLayer(String prefix) {
    layer = prefix;
    read();
    Set<Octets> contested = new HashSet<>();
    Overlaps.rivals(keys).forEach(one -> contested.addAll(one.keys()));
    List<Octets> weakestFirst =
        contested.stream().sorted(Overlaps.strongestFirst(keys).reversed()).toList();
    weakestFirst.forEach(name -> handled.addAll(withType(name)));
    for (Octets name : weakestFirst) {
      if (range.contains(whole(name))) {
        rewrite(name).ifPresent(reason -> left.put(layer + name, reason));
      }
    }
  }

  private void read() {
    newest = store.range(RangeRequest.of(KeyRange.single(layer)).keysOnly()).revision();
    keys = new HashMap<>();
    Layers.only(layer)
        .split(new StoredFolders().read(store, Folder.of(layer), 0).values())
        .values()
        .forEach(keys::putAll);
  }

  /**
   * Writes a key again with its unchanged value, together with the keys that must stay newer than
   * it. Returns the reason if that is not possible; empty on success, or if the key no longer
   * exists.
   */
  private Optional<String> rewrite(Octets name) {
    for (int attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
      if (!keys.containsKey(name)) {
        return Optional.empty();
      }
      KeyUpdate update = KeyUpdate.rewriting(keys, Set.of(name));
      if (!update.conflicts().isEmpty()) {
        return Optional.of(
            update.describeConflicts(layer)
                + ". Set the property in only one key, and run this command again");
      }
      try {
        if (write(update.changes().keySet())) {
          return Optional.empty();
        }
      } catch (HoldfastException failed) {
        if (failed.errorState() != ErrorState.MESSAGE_TOO_LARGE
            && failed.reason() != ErrorReason.TOO_MANY_OPERATIONS) {
          throw failed;
        }
        return Optional.of(
            "it does not fit in one transaction with the keys that must stay newer. Set each property in only one key, and run this command again");
      }
      read();
    }
    return Optional.of("other clients keep writing to " + layer + ". Run this command again");
  }

  /**
   * Rewrites keys in one transaction. Returns false if another client has written to the layer, or
   * has deleted one of them.
   */
  private boolean write(Set<Octets> names) {
    List<Compare> unchanged = new ArrayList<>();
    unchanged.add(
        Compare.number(
            KeyRange.prefix(layer),
            Compare.Target.MOD_REVISION,
            Compare.Relation.LESS,
            newest + 1));
    List<Operation> puts = new ArrayList<>();
    for (Octets name : names) {
      for (Bytes key : withType(name)) {
        unchanged.add(Compare.unchangedSince(key, keys.get(name).modRevision()));
        puts.add(PutRequest.of(key, Bytes.EMPTY).keepingValue().keepingLease());
      }
    }
    TxnResult result = store.txn(new TxnRequest(unchanged, puts, List.of()));
    if (result.succeeded()) {
      newest = result.revision();
      for (Octets name : names) {
        keys.put(name, keys.get(name).at(newest));
        written.addAll(withType(name));
      }
    }
    return result.succeeded();
  }

  private Bytes whole(Octets name) {
    return Bytes.utf8(layer).concat(Bytes.of(name.toByteArray()));
  }

  private List<Bytes> withType(Octets name) {
    Bytes key = whole(name);
    return keys.get(name).contentType().isEmpty()
        ? List.of(key)
        : List.of(key, Folder.typeKey(key));
  }
}
