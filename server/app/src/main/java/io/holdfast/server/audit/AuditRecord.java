package io.holdfast.server.audit;

import io.holdfast.server.auth.Origin;
import io.holdfast.server.mvcc.KeyRange;
import java.util.List;

/**
 * An executed or refused request in the audit log. It contains no values, passwords or tokens.
 *
 * @param origin the client's address, the call and the time
 * @param user empty for an anonymous request
 * @param byCluster whether the cluster itself acted, as when a lease expires
 * @param keys the affected keys, if any
 * @param names the affected users, roles, leases or members
 * @param index the Raft log index; 0 if the request is not in that log
 * @param revision the store's revision afterwards; 0 if nothing changed
 * @param refusal why it was refused; empty if it was executed
 */
public record AuditRecord(
    Origin origin,
    String user,
    boolean byCluster,
    List<Touched> keys,
    List<String> names,
    long index,
    long revision,
    String refusal) {
  /**
   * The value of the {@code call} field in a record that marks a gap, where audit records are
   * missing.
   */
  public static final String LOST = "lost";

  /**
   * The value of the {@code call} field in a record that marks a new Raft log, as after a restore.
   * Indexes and revisions after it are unrelated to those before it.
   */
  public static final String RESET = "reset";

  private static final int KEY_OVERHEAD_BYTES = 64;

  public AuditRecord {
    keys = List.copyOf(keys);
    names = List.copyOf(names);
  }

  /**
   * Creates a record that marks a break in the audit log itself, instead of describing a request.
   *
   * @param call {@link #LOST} if records are missing, or {@link #RESET} if a new Raft log begins
   * @param names text that describes the break, such as which revisions are missing
   * @param index the Raft index after which the audit log continues; 0 if that does not change
   * @param revision the store's revision at that index
   */
  public static AuditRecord mark(
      String call, List<String> names, long index, long revision, long timeMillis) {
    return new AuditRecord(
        new Origin("", call, timeMillis), "", true, List.of(), names, index, revision, "");
  }

  /** Returns the size of the record's keys and names, which clients control. */
  public long sizeBytes() {
    long bytes = 0;
    for (Touched touched : keys) {
      bytes +=
          (long) KEY_OVERHEAD_BYTES
              + touched.range.start().length
              + touched.range.rangeEnd().length;
    }
    for (String name : names) {
      bytes += name.length();
    }
    return bytes;
  }

  /** What a request did to keys. */
  public enum Deed {
    PUT,
    DELETE,
    /** The request was refused, so the keys are unchanged. */
    NOTHING
  }

  /**
   * A key or range that a request affected.
   *
   * @param count the number of keys
   */
  public record Touched(KeyRange range, Deed deed, long count) {}
}
