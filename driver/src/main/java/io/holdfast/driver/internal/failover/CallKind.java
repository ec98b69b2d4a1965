package io.holdfast.driver.internal.failover;

/** What the policy needs to know about a request. */
public enum CallKind {
  /** May be sent again only while it is certain that it was not executed. */
  ONCE,
  /** Executing it again does no harm. This holds for the following kinds too. */
  REPEATABLE,
  /** Can be slow on every member, so each attempt gets twice as long as the one before. */
  SLOW,
  /** Waits in a queue on the member, where a retry would lose its place. */
  QUEUED,
  /** Is useless after its timeout, so one member must not use all of that. */
  URGENT
}
