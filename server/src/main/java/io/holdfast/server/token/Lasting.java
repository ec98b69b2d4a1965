package io.holdfast.server.token;

/** Something that a token says for a time. */
interface Lasting {
  /** Since 1970. */
  long endMillis();
}
