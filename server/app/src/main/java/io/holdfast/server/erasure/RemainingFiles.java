package io.holdfast.server.erasure;

import io.holdfast.server.disk.Disk;
import io.holdfast.server.disk.SetAside;
import io.holdfast.server.member.opening.DataDirectory;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;

/** Finds the files of a member, other than its store and its WAL, that can hold values. */
final class RemainingFiles {
  /** The store, and the files beside it that hold no values. */
  private static final Set<String> STORE = Set.of("db", "db-synced", "db-index", "db-index.new");

  private static final String QUARANTINED =
      "it was quarantined as corrupt, and the member does not use it; delete it";

  private RemainingFiles() {}

  /** Returns the cause and the remedy for each file. */
  static Map<Path, String> find(Disk disk, DataDirectory directory) throws IOException {
    Map<Path, String> found = new LinkedHashMap<>();
    for (String name : disk.list(directory.wal())) {
      if (SetAside.isSetAside(name)) {
        found.put(directory.wal().resolve(name), QUARANTINED);
      }
    }
    for (String name : disk.list(directory.snap())) {
      if (!STORE.contains(name)) {
        found.put(
            directory.snap().resolve(name),
            SetAside.isSetAside(name)
                ? QUARANTINED
                : "it is a snapshot in transfer, or a copy that the member did not make; erase again"
                    + " after the transfer, or delete the copy");
      }
    }
    return found;
  }
}
