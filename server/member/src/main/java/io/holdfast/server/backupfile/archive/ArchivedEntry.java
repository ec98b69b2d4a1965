package io.holdfast.server.backupfile.archive;

import io.holdfast.server.raft.log.Entry;

/**
 * A Raft log entry exactly as in the WAL, so encrypted values are still encrypted.
 *
 * @param revision the store's revision after the entry
 * @param millis when it was applied
 */
public record ArchivedEntry(Entry entry, long revision, long millis) {
  Position position() {
    return new Position(entry.index(), revision, millis);
  }
}
