package io.holdfast.server.token;

/** Something that a token says for a time. */
interface Expiring {
  /** Since 1970. */
  long endMillis();
}
