package io.holdfast.server.configuration.change.restore;

import io.holdfast.formats.text.Octets;
import io.holdfast.formats.text.WorkMeter;
import io.holdfast.server.configuration.change.Change;
import io.holdfast.server.configuration.change.Rollout;
import io.holdfast.server.configuration.change.RolloutReader;
import io.holdfast.server.configuration.change.Texts;
import io.holdfast.server.configuration.change.Value;
import io.holdfast.server.member.replica.PinnedView;
import io.holdfast.server.mvcc.Key;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.mvcc.KeyValue;
import io.holdfast.server.mvcc.MvccStore;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The plan for undoing a published temporary change at its deadline, computed at one revision of
 * the store. For each key that the change wrote, it says how the previous value is restored.
 */
public record Restore(Map<Key, KeyRestore> keys) {
  private static final int VERSIONS_MAX = 100;
  private static final int VERSION_BYTES_MAX = 4 << 20;
  private static final int NAMES_MAX = 10;

  public static Restore of(RolloutReader reader, MvccStore store, Rollout done) {
    return assuming(reader, store, done, Map.of());
  }

  /**
   * Computes how the temporary change {@code done} would be undone if the keys in {@code assumed}
   * had those values instead of the stored ones.
   */
  public static Restore assuming(
      RolloutReader reader, MvccStore store, Rollout done, Map<Key, Optional<Value>> assumed) {
    long published = reader.publicationOf(done.draft().id());
    PinnedView history = new PinnedView(store, reader.revision(), bytes -> {});
    Map<Key, KeyRestore> keys = new LinkedHashMap<>();
    for (Change change : reader.changes(done.draft())) {
      Key key = change.key();
      String path = key.toString().substring(done.layerOf(key.toString()).length());
      KeyRestore one =
          WorkMeter.part(
              () -> {
                Optional<Value> held = reader.held(key).value();
                List<Optional<Octets>> since =
                    new ArrayList<>(versionsSince(reader, history, change, published));
                if (assumed.containsKey(key)) {
                  since.add(held.map(Value::bytes));
                }
                return KeyRestore.of(path, change, assumed.getOrDefault(key, held), since);
              });
      WorkMeter.hold(one.write().map(Change::sizeBytes).orElse(0L));
      keys.put(key, one);
    }
    return new Restore(keys);
  }

  /**
   * Returns the latest values that a key has had since the temporary change, as far as they are not
   * compacted. They reveal a property that was edited and then set to the temporary value again.
   * The key's revision cannot show that, because re-encryption changes it too.
   */
  private static List<Optional<Octets>> versionsSince(
      RolloutReader reader, PinnedView history, Change change, long published) {
    List<Optional<Octets>> versions = new ArrayList<>();
    Key key = change.key();
    if (change.after().isEmpty()) {
      // The temporary change deleted the key, so any write since then is someone else's edit. Its
      // value does not matter.
      history
          .store()
          .keysChangedAfter(
              KeyRange.single(key), published, any -> versions.add(Optional.of(Octets.EMPTY)));
      return versions;
    }
    Optional<KeyValue> version = reader.pair(key);
    if (version.filter(one -> one.createRevision() > published).isPresent()) {
      return List.of(Optional.empty());
    }
    long bytes = 0;
    while (version.filter(one -> one.modRevision() > published).isPresent()
        && versions.size() < VERSIONS_MAX
        && bytes < VERSION_BYTES_MAX) {
      version = history.versionAt(key, version.orElseThrow().modRevision() - 1);
      version.ifPresent(one -> versions.add(Optional.of(Octets.of(one.value()))));
      bytes += version.map(one -> one.value().length).orElse(0);
    }
    return versions;
  }

  /**
   * Returns the changes that restore the previous values. The {@code before} of each is the value
   * that is stored now.
   */
  public List<Change> changes() {
    return keys.values().stream().flatMap(one -> one.write().stream()).toList();
  }

  /** Whether any key or property still has the value that the temporary change gave it. */
  public boolean isNeeded() {
    return keys.values().stream().anyMatch(one -> one.blocked() || one.write().isPresent());
  }

  /**
   * Returns a message if the temporary change cannot be undone automatically, because one of its
   * documents has since been edited in a way that prevents it. Returns empty otherwise.
   */
  public Optional<String> obstacle() {
    return keys.entrySet().stream()
        .filter(one -> one.getValue().blocked())
        .findFirst()
        .map(
            one ->
                Texts.shortened(one.getKey().toString())
                    + " was edited in such a way that "
                    + describe(one.getValue().temporary())
                    + " cannot be restored automatically; restore that in the document");
  }

  /**
   * Names the properties that are not restored because they were changed since; empty if there are
   * none.
   */
  public String describeLeft() {
    List<String> left = keys.values().stream().flatMap(one -> one.left().stream()).toList();
    return left.isEmpty() ? "" : "changed since, and not restored: " + describe(left);
  }

  /** Joins the first ten property names for a message, followed by the number of the others. */
  public static String describe(List<String> names) {
    return Texts.list(names, NAMES_MAX);
  }
}
