package io.holdfast.server.cli.gitops;

import io.holdfast.formats.importing.ApplicationFile;
import io.holdfast.formats.importing.ApplicationFiles;
import io.holdfast.formats.keys.PropertyName;
import io.holdfast.server.cli.content.Change;
import io.holdfast.server.cli.content.Changes;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * One application's configuration files, its keys in the store, and the changes that would make the
 * keys match the files.
 */
record Comparison(
    List<ApplicationFile> files,
    ApplicationFiles merged,
    StoredApplication stored,
    ApplicationUpdate update,
    Changes changes) {
  static final Predicate<Change> CREATES = change -> change.before().isEmpty();
  static final Predicate<Change> DELETES = change -> change.after().isEmpty();

  String name() {
    return stored.name();
  }

  /**
   * Returns the names of the properties whose changes match {@code kind}, such as {@link #DELETES}.
   */
  Stream<String> names(Predicate<Change> kind) {
    return changes.all().stream()
        .filter(kind)
        .flatMap(change -> PropertyName.of(update.pathOf(change)).stream());
  }

  boolean isOfProfile(Change change) {
    return !update.profileOf(change).isEmpty();
  }

  /** Returns a digest of the changed keys, their current revisions and their new values. */
  String digestOfChanges() {
    Digest digest = new Digest();
    for (Change change : changes.all()) {
      digest
          .add(change.key().toByteArray())
          .add(change.before().map(one -> one.modRevision()).orElse(0L));
      digest.add(change.after().isPresent() ? 1 : 0);
      change
          .after()
          .ifPresent(
              one ->
                  digest
                      .add(one.value().toByteArray())
                      .add(one.contentType().map(type -> type.asUtf8()).orElse("")));
    }
    return digest.text();
  }
}
