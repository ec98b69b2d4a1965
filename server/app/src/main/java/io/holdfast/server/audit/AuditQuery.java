package io.holdfast.server.audit;

import io.holdfast.server.mvcc.KeyRange;
import java.util.Optional;

/**
 * A filter for audit records.
 *
 * @param keys matches only records that affect a key in this range
 * @param user matches only this user's records and attempts to sign in; empty for all users
 * @param sinceMillis the earliest wall-clock time, inclusive
 * @param untilMillis the latest wall-clock time, inclusive
 * @param refusedOnly whether to match only refused requests
 * @param skip how many matching records to skip
 * @param limit the maximum number of records
 */
public record AuditQuery(
    Optional<KeyRange> keys,
    String user,
    long sinceMillis,
    long untilMillis,
    boolean refusedOnly,
    long skip,
    int limit) {
  /** Returns the query for the page after one with so many records. */
  AuditQuery skipping(int records) {
    return new AuditQuery(keys, user, sinceMillis, untilMillis, refusedOnly, skip + records, limit);
  }
}
