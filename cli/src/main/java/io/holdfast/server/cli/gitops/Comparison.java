package io.holdfast.server.cli.gitops;

import io.holdfast.formats.importing.ApplicationFile;
import io.holdfast.formats.importing.ApplicationFiles;
import io.holdfast.server.cli.content.Change;
import io.holdfast.server.cli.content.Changes;
import java.util.List;

/** One application's files, its stored layers, and the changes between them. */
record Comparison(
    List<ApplicationFile> files,
    ApplicationFiles merged,
    StoredApplication stored,
    ApplicationUpdate update,
    Changes changes) {
  String name() {
    return stored.name();
  }

  /** Covers the keys, their present revisions and their new values. */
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
