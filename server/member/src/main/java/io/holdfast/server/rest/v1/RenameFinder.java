package io.holdfast.server.rest.v1;

import com.google.common.hash.HashCode;
import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import io.holdfast.api.mvccpb.Event;
import io.holdfast.api.mvccpb.KeyValue;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.eclipse.microprofile.openapi.annotations.media.Schema;

/**
 * Pairs the keys that one revision deleted with those that it created with the same value. Keys
 * with equal values are paired in the order of their names, which renaming a prefix keeps.
 */
public final class RenameFinder {
  /** Twice what the REST API writes in one revision. */
  private static final int KEYS_MAX = 20_000;

  /** The memory of the objects that hold one key, without its name. */
  private static final int KEY_BYTES = 200;

  /** The renames of one revision. */
  public record Renames(
      List<Rename> renames,
      @Schema(
              description =
                  "If the revision wrote no new value, all other keys that it deleted or wrote"
                      + " again. A rename does that to keep the effective properties.")
          List<String> otherKeys) {}

  /** The old and the new name of a key. */
  public record Rename(String from, String to) {}

  private enum Action {
    CREATED,
    DELETED,
    REWRITTEN,
    MODIFIED
  }

  private record Change(Action action, HashCode value) {}

  private final SortedMap<String, Change> changes = new TreeMap<>();
  private long bytes;

  /** Adds an event with its previous value. Returns false once the revision has too many keys. */
  boolean add(Event event) {
    ByteString key = event.getKv().getKey();
    if (changes.size() <= KEYS_MAX && key.isValidUtf8() && !KeyName.isCompanion(key)) {
      changes.put(key.toStringUtf8(), changeOf(event));
      bytes += KEY_BYTES + 2L * key.size();
    }
    return changes.size() <= KEYS_MAX;
  }

  private static Change changeOf(Event event) {
    KeyValue after = event.getKv();
    if (event.getType() == Event.EventType.DELETE) {
      // A compaction can have removed the previous value.
      return new Change(
          event.hasPrevKv() ? Action.DELETED : Action.MODIFIED, hash(event.getPrevKv()));
    } else if (after.getVersion() == 1) {
      return new Change(Action.CREATED, hash(after));
    }
    boolean same = event.hasPrevKv() && event.getPrevKv().getValue().equals(after.getValue());
    return new Change(same ? Action.REWRITTEN : Action.MODIFIED, hash(after));
  }

  private static HashCode hash(KeyValue pair) {
    return Hashing.sha256().hashBytes(pair.getValue().asReadOnlyByteBuffer());
  }

  /** Returns the memory that the added events hold. */
  long bytes() {
    return bytes;
  }

  Renames result() {
    if (changes.size() > KEYS_MAX) {
      return new Renames(List.of(), List.of());
    }
    Map<HashCode, Deque<String>> deleted = new HashMap<>();
    changes.forEach(
        (key, change) -> {
          if (change.action == Action.DELETED) {
            deleted.computeIfAbsent(change.value, first -> new ArrayDeque<>(1)).add(key);
          }
        });
    List<Rename> renames = new ArrayList<>();
    SortedMap<String, Change> others = new TreeMap<>(changes);
    changes.forEach(
        (key, change) -> {
          Deque<String> sources = deleted.get(change.value);
          if (change.action == Action.CREATED && sources != null && !sources.isEmpty()) {
            others.remove(key);
            others.remove(sources.element());
            renames.add(new Rename(sources.remove(), key));
          }
        });
    boolean onlyRenames =
        !renames.isEmpty()
            && others.values().stream()
                .allMatch(one -> one.action == Action.DELETED || one.action == Action.REWRITTEN);
    return new Renames(renames, onlyRenames ? List.copyOf(others.keySet()) : List.of());
  }
}
