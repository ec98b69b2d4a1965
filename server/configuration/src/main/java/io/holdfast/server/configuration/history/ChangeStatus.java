package io.holdfast.server.configuration.history;

import io.holdfast.formats.keys.StoredValue;
import io.holdfast.formats.text.Octets;
import io.holdfast.server.undo.UndoEntry;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The current state of the keys that one revision changed, which decides whether it can be undone.
 */
enum ChangeStatus {
  IN_EFFECT(""),
  PARTLY_REPLACED("some of its keys have changed again since"),
  REPLACED("later changes have replaced its values; undo those first"),
  UNDONE("its keys have their earlier values again"),
  LEASED("keys with a lease belong to running programs, and are neither created nor deleted"),
  REWRITTEN("several revisions wrote the same values again; roll back to a revision before them"),
  LAYER_ONLY("it only created or deleted an empty layer"),
  DECLARED("a declaration is changed with holdfast schema secrets"),
  SHARED_LAYERS("set the earlier list of shared layers with holdfast application use"),
  TOO_LARGE("the application is too large to compare its properties");

  private final String note;

  ChangeStatus(String note) {
    this.note = note;
  }

  /**
   * Determines whether the changes of a write are still in effect, were undone, or were
   * overwritten. It compares the changed keys before the write, after it, and now.
   *
   * @param layers the prefixes of the layers whose history is being read
   * @param keys the keys that the write changed
   */
  static ChangeStatus of(
      UndoEntry write,
      Set<String> layers,
      Set<Octets> keys,
      KeyVersions before,
      KeyVersions after,
      KeyVersions present) {
    if (keys.isEmpty()) {
      return write.firstRevision() == write.lastRevision() ? IN_EFFECT : REWRITTEN;
    } else if (keys.stream().map(Octets::toString).allMatch(layers::contains)) {
      return LAYER_ONLY;
    }
    Map<Octets, StoredValue> former = before.view();
    Map<Octets, StoredValue> written = after.view();
    Map<Octets, StoredValue> now = present.view();
    List<Octets> restorable =
        keys.stream()
            .filter(key -> former.containsKey(key) || !after.isLeased(key))
            .filter(key -> written.containsKey(key) || !before.isLeased(key))
            .toList();
    List<Octets> open = restorable.stream().filter(key -> !isSame(key, former, now)).toList();
    long kept = open.stream().filter(key -> isSame(key, written, now)).count();
    if (open.isEmpty()) {
      return restorable.isEmpty() ? LEASED : UNDONE;
    }
    return kept == open.size() ? IN_EFFECT : kept == 0 ? REPLACED : PARTLY_REPLACED;
  }

  private static boolean isSame(
      Octets key, Map<Octets, StoredValue> one, Map<Octets, StoredValue> other) {
    return Restoration.isSame(
        Optional.ofNullable(one.get(key)), Optional.ofNullable(other.get(key)));
  }

  boolean canBeUndone() {
    return this == IN_EFFECT || this == PARTLY_REPLACED;
  }

  /** Returns why the change cannot be undone, or what to know before undoing it. */
  String note() {
    return note;
  }
}
