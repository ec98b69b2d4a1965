package io.holdfast.driver.data;

import io.holdfast.driver.Bytes;
import io.holdfast.driver.KeyRange;

/**
 * The key layout of a queue. An element has the same name under {@code waiting/}, {@code taken/}
 * (its reservation) and {@code unreadable/}.
 */
record QueueKeys(Bytes prefix) {
  private static final Bytes SIGNATURE = Bytes.utf8("signature");
  private static final Bytes TAKEN = Bytes.utf8("taken/");
  private static final Bytes UNREADABLE = Bytes.utf8("unreadable/");
  private static final Bytes WAITING = Bytes.utf8("waiting/");

  KeyRange all() {
    return KeyRange.prefix(prefix);
  }

  Bytes signature() {
    return prefix.concat(SIGNATURE);
  }

  /** Returns the key range of the queued elements. */
  KeyRange waiting() {
    return KeyRange.prefix(prefix.concat(WAITING));
  }

  Bytes waiting(String name) {
    return prefix.concat(WAITING).concat(Bytes.utf8(name));
  }

  /** Returns the key range of the reservations, each attached to its consumer's lease. */
  KeyRange taken() {
    return KeyRange.prefix(prefix.concat(TAKEN));
  }

  Bytes taken(Bytes waiting) {
    return prefix.concat(TAKEN).concat(nameOf(waiting));
  }

  Bytes unreadable(Bytes waiting) {
    return prefix.concat(UNREADABLE).concat(nameOf(waiting));
  }

  private Bytes nameOf(Bytes waiting) {
    return waiting.dropFirst(prefix.length() + WAITING.length());
  }
}
