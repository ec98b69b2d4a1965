package io.holdfast.driver.internal.failover;

/** What a client observes of a member, apart from timeouts. */
public enum MemberEvent {
  CONNECTING,
  CONNECTED,
  DISCONNECTED,
  /** Any response, even a refusal. */
  RESPONDED,
  /** A successful response. */
  SERVED,
  /** A successful response on the stream of batched lease renewals. */
  RENEWED,
  /** A rejected request or a broken connection, after which another member may succeed. */
  FAILED
}
