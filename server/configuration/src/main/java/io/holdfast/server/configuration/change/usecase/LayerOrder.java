package io.holdfast.server.configuration.change.usecase;

import io.holdfast.formats.keys.StoredValue;
import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.formats.layers.KeyUpdate;
import io.holdfast.formats.layers.Layers;
import io.holdfast.formats.layers.Overlaps;
import io.holdfast.formats.layers.Overlaps.Overlap;
import io.holdfast.formats.text.Octets;
import io.holdfast.formats.text.WorkMeter;
import io.holdfast.server.configuration.change.Change;
import io.holdfast.server.configuration.change.Rollout;
import io.holdfast.server.configuration.change.RolloutReader;
import io.holdfast.server.configuration.change.Texts;
import io.holdfast.server.configuration.change.Value;
import io.holdfast.server.error.EtcdError;
import io.holdfast.server.error.StoreException;
import io.holdfast.server.member.replica.PinnedView;
import io.holdfast.server.mvcc.Key;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.mvcc.KeyValue;
import io.holdfast.server.mvcc.MvccStore;
import io.holdfast.server.reserved.CompanionKey;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Handles keys of a layer that set the same property, such as a plain key and a YAML document. The
 * one that was modified last wins, so drafts and reverts must account for the order of writes. It
 * uses only the keys that the caller may read.
 */
record LayerOrder(RolloutReader reader, Permissions permissions, ApplicationKeys target) {
  /**
   * The key changes that revert a rollout, so that its properties get their earlier values back.
   *
   * @param objections messages that say why these changes might not restore all earlier values,
   *     each naming the keys concerned; empty if there is no such doubt
   */
  record Revert(List<Change> changes, List<String> objections) {}

  /**
   * Returns the keys that {@code wanted} rewrites with their current value, and whose write still
   * changes a property. That happens because the most recently written key wins if several set one
   * property.
   */
  Set<Key> overtaking(List<Change> wanted) {
    return WorkMeter.part(
        () -> {
          List<String> touched =
              wanted.stream()
                  .filter(
                      one ->
                          one.after().isPresent()
                              && reader.held(one.key()).value().equals(one.after()))
                  .flatMap(one -> target.ownLayerOf(one.key().toString()).stream())
                  .distinct()
                  .toList();
          if (touched.isEmpty()) {
            return Set.of();
          }
          Map<Octets, StoredValue> stored = read(reader, touched);
          return KeyUpdate.mirroring(stored, written(stored, wanted), layers()).rewritten().stream()
              .map(LayerOrder::key)
              .collect(Collectors.toSet());
        });
  }

  /**
   * Computes the changes that revert a rollout. If several keys set one property, the newest wins,
   * so the revert also restores the order in which they were written. A key that was changed after
   * the rollout keeps winning over the reverted keys.
   */
  Revert revert(Rollout done, List<Change> inverse, MvccStore store) {
    Map<Octets, StoredValue> stored = read(reader, done.draft().layers());
    Map<Octets, StoredValue> promised = written(stored, inverse);
    Set<Octets> reverted =
        inverse.stream().map(one -> octets(one.key())).collect(Collectors.toSet());
    List<Overlap> overlaps =
        layers().overlaps(promised).stream()
            .filter(one -> reverted.contains(one.winner()) || reverted.contains(one.loser()))
            .toList();
    if (overlaps.isEmpty()) {
      return new Revert(inverse, List.of());
    }
    long before = reader.publicationOf(done.draft().id()) - 1;
    Optional<Map<Octets, StoredValue>> past = past(store, before, done);
    if (past.isEmpty()) {
      return new Revert(
          inverse,
          List.of(
              pair(overlaps.get(0))
                  + ", and the history that shows which one won is compacted; force the revert to let the former win"));
    }
    // If several keys set one property, the one with the highest revision wins, so the revert must
    // also restore their order. For each key that will have the same value as before the rollout,
    // use its revision from that time as its place in the order. That also covers keys that have
    // only been rewritten with the same value since, as by re-encryption.
    past.get()
        .forEach(
            (key, then) ->
                promised.computeIfPresent(key, (same, now) -> now.sameAs(then) ? then : now));
    KeyUpdate update = KeyUpdate.replacing(stored, promised, layers());
    List<String> objections = new ArrayList<>();
    if (!update.conflicts().isEmpty()) {
      objections.add(
          "one revision cannot restore the order of the keys: "
              + update.describeConflicts()
              + "; use holdfast rollback --in-steps with the layer and revision "
              + before
              + ", or force the revert to let the latter win");
    }
    Comparator<Octets> order = Overlaps.strongestFirst(promised);
    layers().overlaps(stored).stream()
        .filter(one -> !reverted.contains(one.winner()) && !reverted.contains(one.loser()))
        .filter(one -> order.compare(one.winner(), one.loser()) > 0)
        .findFirst()
        .ifPresent(
            one ->
                objections.add(
                    pair(one)
                        + ", and their order changed after the rollout; force the revert to let the latter win"));
    List<Change> changes = new ArrayList<>();
    update
        .changes()
        .forEach(
            (name, after) ->
                changes.add(
                    new Change(
                        key(name), Optional.empty(), after.map(Value::of), OptionalLong.empty())));
    return new Revert(changes, objections);
  }

  private static String pair(Overlap one) {
    return "%s and %s both set %s"
        .formatted(
            Texts.shortened(one.winner().toString()),
            Texts.shortened(one.loser().toString()),
            Texts.shortened(one.property()));
  }

  private Optional<Map<Octets, StoredValue>> past(MvccStore store, long revision, Rollout done) {
    if (revision < 1) {
      return Optional.empty();
    }
    try {
      return Optional.of(
          read(
              new RolloutReader(new PinnedView(store, revision, bytes -> {})),
              done.draft().layers()));
    } catch (StoreException failed) {
      if (failed.error() != EtcdError.COMPACTED) {
        throw failed;
      }
      return Optional.empty();
    }
  }

  private Layers layers() {
    return key -> target.ownLayerOf(key);
  }

  private Map<Octets, StoredValue> read(RolloutReader at, Collection<String> layers) {
    Map<Octets, StoredValue> keys = new HashMap<>();
    for (String layer : layers) {
      for (KeyValue pair : at.keys(KeyRange.prefix(layer))) {
        Key key = Key.of(pair.key());
        if (CompanionKey.owner(pair.key()).isEmpty() && permissions.mayRead(key)) {
          Value value = at.held(key).value().orElseThrow();
          WorkMeter.hold(value.bytes().length());
          keys.put(octets(key), stored(value, pair.modRevision()));
        }
      }
    }
    return keys;
  }

  /** Returns the keys as they would be after the changes are written in the next revision. */
  private Map<Octets, StoredValue> written(Map<Octets, StoredValue> stored, List<Change> changes) {
    Map<Octets, StoredValue> keys = new HashMap<>(stored);
    for (Change change : changes) {
      keys.compute(
          octets(change.key()),
          (key, before) ->
              change.after().map(value -> stored(value, reader.revision() + 1)).orElse(null));
    }
    return keys;
  }

  private static StoredValue stored(Value value, long revision) {
    return new StoredValue(value.bytes(), value.type(), revision);
  }

  private static Octets octets(Key key) {
    return Octets.of(key.bytes());
  }

  private static Key key(Octets octets) {
    return Key.of(octets.toByteArray());
  }
}
