package io.holdfast.server.cli.mirror;

import io.holdfast.driver.Bytes;

/** What keys are called in the other store. */
record PrefixMapping(String from, String to) {
  Bytes of(Bytes key) {
    return from.equals(to) ? key : Bytes.utf8(to).concat(key.dropFirst(Bytes.utf8(from).length()));
  }
}
