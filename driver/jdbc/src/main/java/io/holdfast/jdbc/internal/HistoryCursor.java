package io.holdfast.jdbc.internal;

import io.holdfast.driver.Bytes;
import io.holdfast.driver.ErrorState;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.KeyValue;
import io.holdfast.driver.RangeRequest;
import io.holdfast.driver.RangeResult;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.h2.result.Row;
import org.h2.value.Value;
import org.h2.value.ValueBoolean;
import org.h2.value.ValueNull;

/**
 * Reads the history of one key, newest revision first.
 *
 * <p>A read that finds the key also gives its mod revision, so the next read jumps to the revision
 * before that. A read that does not find the key gives no such hint. Every earlier revision must
 * then be tried until the key is found, so those reads are sent in batches.
 */
final class HistoryCursor extends ForwardCursor {
  private static final int READ_AT_ONCE = 128;

  private final Execution execution;
  private final Bytes key;
  private final long oldest;

  /** The next revision to read at; all later versions have been returned. */
  private long revision;

  /** Whether the key is known not to exist at {@link #revision}. */
  private boolean absent;

  /**
   * Reads the history of {@code key}, newest first.
   *
   * @param newest the revision to begin at; empty for the current one
   * @param oldest the revision to stop at; empty for the first one
   */
  HistoryCursor(Execution execution, Bytes key, Optional<Long> newest, Optional<Long> oldest) {
    this.execution = execution;
    this.key = key;
    this.oldest = Math.max(1, oldest.orElse(1L));
    long now = execution.revision(key);
    this.revision = Math.min(newest.orElse(now), now);
  }

  @Override
  public boolean next() {
    row = null;
    if (revision < oldest) {
      return false;
    }
    try {
      if (!absent) {
        Optional<KeyValue> found =
            execution.await(read(revision, true)).keyValues().stream().findFirst();
        if (found.isPresent()) {
          written(found.get());
          return true;
        }
      }
      return findDeletion();
    } catch (HoldfastException refused) {
      if (refused.errorState() != ErrorState.COMPACTED) {
        throw SqlFailures.through(SqlFailures.of(refused));
      }
      execution.warn(
          "the history of this key before revision " + (revision + 1) + " has been compacted");
      revision = 0;
      return false;
    }
  }

  private void written(KeyValue found) {
    row = row(found, false);
    revision = found.modRevision() - 1;
    absent = found.version() == 1;
  }

  /**
   * Finds when the key was deleted, given that it does not exist at a later revision. Reads ever
   * earlier revisions until one has the key, and makes a deletion at the next revision the cursor's
   * current row. Returns false if no revision down to {@link #oldest} has the key.
   */
  private boolean findDeletion() {
    while (revision >= oldest) {
      List<CompletionStage<RangeResult>> reads = new ArrayList<>(READ_AT_ONCE);
      for (long next = revision; next >= oldest && reads.size() < READ_AT_ONCE; next--) {
        reads.add(read(next, false));
      }
      for (CompletionStage<RangeResult> one : reads) {
        if (!execution.await(one).keyValues().isEmpty()) {
          row = row(new KeyValue(key, Bytes.EMPTY, 0, revision + 1, 0, 0), true);
          absent = false;
          return true;
        }
        revision--;
      }
    }
    return false;
  }

  private CompletionStage<RangeResult> read(long atRevision, boolean withValue) {
    RangeRequest request = RangeRequest.of(KeyRange.single(key)).atRevision(atRevision);
    return execution.store().async().range(withValue ? request : request.keysOnly());
  }

  /** Builds a history row. The row of a deletion has only the key and the revision. */
  private static Row row(KeyValue keyValue, boolean deleted) {
    Value[] values = new Value[KeyRow.COLUMNS + 1];
    for (int column = 0; column < KeyRow.COLUMNS; column++) {
      boolean known =
          !deleted
              || column == KeyRow.KEY
              || column == KeyRow.KEY_BYTES
              || column == KeyRow.MOD_REVISION;
      values[column] = known ? KeyRow.of(keyValue, column) : ValueNull.INSTANCE;
    }
    values[HistoryTable.DELETED] = ValueBoolean.get(deleted);
    return Row.get(values, Row.MEMORY_CALCULATE);
  }
}
