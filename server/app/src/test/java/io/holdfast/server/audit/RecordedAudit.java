package io.holdfast.server.audit;

import io.holdfast.server.mvcc.KeyRange;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;

/** Keeps what it is told, for tests to look at. */
public class RecordedAudit implements AuditTrail {
  private final List<AuditRecord> records = new CopyOnWriteArrayList<>();

  @Override
  public void note(AuditRecord record) {
    records.add(record);
  }

  @Override
  public void sync() {
    // Nothing here outlives the test.
  }

  @Override
  public long lastIndex() {
    return 0;
  }

  @Override
  public long lastRevision() {
    return 0;
  }

  /** Everything, whatever is asked for. */
  @Override
  public AuditPage read(AuditQuery query) {
    return new AuditPage(records(), false);
  }

  @Override
  public Map<Long, Author> authors(KeyRange key, long fromRevision, long toRevision) {
    return records.stream()
        .filter(record -> record.revision() >= fromRevision && record.revision() <= toRevision)
        .collect(Collectors.toMap(AuditRecord::revision, Author::of, (one, same) -> one));
  }

  public List<AuditRecord> records() {
    return List.copyOf(records);
  }
}
