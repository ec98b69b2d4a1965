package io.holdfast.server.audit;

/**
 * The user who made a revision, and its time.
 *
 * @param user empty for an anonymous request
 * @param timeMillis epoch milliseconds; 0 if unknown
 */
public record Author(String user, long timeMillis) {
  public static Author of(AuditRecord record) {
    return new Author(record.user(), record.origin().timeMillis());
  }
}
