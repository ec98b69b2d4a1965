package io.holdfast.driver.internal.observe;

/**
 * What a request is called in events, metrics and spans: as the method that makes it. Those of the
 * administration have its subject before it, such as {@code members.list}.
 */
public record RequestName(String text) {
  /** Reads one key. */
  public static final RequestName GET = new RequestName("get");

  /** Reads a range, or one page of it. */
  public static final RequestName RANGE = new RequestName("range");

  /** Writes a key. */
  public static final RequestName PUT = new RequestName("put");

  /** Deletes a range. */
  public static final RequestName DELETE = new RequestName("delete");

  /** Runs a transaction. */
  public static final RequestName TXN = new RequestName("txn");

  /** Removes history. */
  public static final RequestName COMPACT = new RequestName("compact");

  /** Grants a lease. */
  public static final RequestName LEASE = new RequestName("lease");

  /** Renews a lease, as happens by itself. */
  public static final RequestName KEEP_ALIVE = new RequestName("keepAlive");

  /** Revokes a lease. */
  public static final RequestName REVOKE = new RequestName("revoke");

  /** Whether it is the driver's own doing, which belongs to no request of the application. */
  boolean isBackground() {
    return equals(KEEP_ALIVE);
  }

  @Override
  public String toString() {
    return text;
  }
}
