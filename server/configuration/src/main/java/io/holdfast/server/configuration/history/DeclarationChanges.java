package io.holdfast.server.configuration.history;

import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.formats.schema.SchemaKey;
import io.holdfast.formats.text.WorkMeter;
import io.holdfast.server.member.replica.PinnedView;
import io.holdfast.server.mvcc.Key;
import io.holdfast.server.undo.UndoEntry;
import io.holdfast.server.undo.UndoTable;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The declarations that one revision has added or removed. A declaration says that a property, such
 * as {@code card.pin}, is secret or is ordinary (not secret). Declarations are stored as keys under
 * the key prefix of the application's schemas, so the undo log records them under that prefix.
 */
record DeclarationChanges(UndoEntry entry, List<Change> changes) {
  private static final int NAMED_MAX = 20;
  private static final long CHANGE_BYTES = 600;

  record Change(SchemaKey name, boolean added) {
    @Override
    public String toString() {
      return name.id()
          + (added ? " is declared " : " is no longer declared ")
          + (name.kind() == SchemaKey.Kind.SECRET ? "secret" : "ordinary")
          + (ApplicationKeys.of(name.target()).isShared() ? " in the shared layers" : "");
    }
  }

  static Key layerOf(ApplicationKeys application) {
    return Key.of(SchemaKey.PREFIX + application.target());
  }

  /**
   * Returns the declarations, such as "card.pin is secret", that one write has added or removed.
   * Returns empty if the write changed only other schema keys.
   *
   * @param layer the key prefix of the application's schemas, under which the declarations are
   *     stored
   * @param entry the undo log entry of the write
   */
  static Optional<DeclarationChanges> of(
      UndoTable table, PinnedView store, Key layer, UndoEntry entry) {
    List<Change> changes = new ArrayList<>();
    long revision = entry.firstRevision();
    table.forEachUndo(
        layer,
        revision,
        (path, undo) ->
            SchemaKey.parse(layer.toString() + Key.of(path))
                .filter(name -> name.isDeclaration() && !undo.isRewrite())
                .ifPresent(
                    name -> {
                      boolean added = undo.modRevision() == 0;
                      // Overwriting an existing declaration key neither adds nor removes a
                      // declaration.
                      if (added || store.versionAt(Key.of(name.key()), revision).isEmpty()) {
                        WorkMeter.hold(CHANGE_BYTES);
                        changes.add(new Change(name, added));
                      }
                    }));
    return changes.isEmpty()
        ? Optional.empty()
        : Optional.of(new DeclarationChanges(entry, changes));
  }

  /** Returns a summary, such as {@code card.pin is no longer declared secret}. */
  String summary() {
    return changes.stream().limit(NAMED_MAX).map(Change::toString).collect(Collectors.joining("; "))
        + (changes.size() > NAMED_MAX ? "; and " + (changes.size() - NAMED_MAX) + " more" : "");
  }
}
