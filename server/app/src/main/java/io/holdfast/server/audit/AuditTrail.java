package io.holdfast.server.audit;

import io.holdfast.server.mvcc.KeyRange;
import java.util.Map;

/** Stores and searches audit records. Thread-safe. */
public interface AuditTrail {

  /**
   * Adds a record. If the write queue is full, it waits briefly for space, and otherwise drops the
   * record and counts it as lost.
   */
  void note(AuditRecord record);

  /** Makes the records added so far durable. */
  void sync();

  /**
   * Returns the Raft index at which the audit log ended when it was opened, or 0 if it had none.
   */
  long lastIndex();

  /** Returns the store revision at which the audit log ended when it was opened. */
  long lastRevision();

  /** Searches the records. Reads files, so it may be slow. */
  AuditPage read(AuditQuery query);

  /**
   * Returns the authors of a key's versions by revision, as far as this member has recorded them.
   */
  Map<Long, Author> authors(KeyRange key, long fromRevision, long toRevision);
}
