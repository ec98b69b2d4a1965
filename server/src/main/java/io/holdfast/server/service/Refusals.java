package io.holdfast.server.service;

import io.holdfast.server.error.StoreException;
import io.holdfast.server.service.Preview.Finding;
import io.holdfast.server.service.Preview.Kind;

/**
 * Takes the refusals of checks that a write and its preview share. A write ends with the first; in
 * a preview the call returns, and the check goes on.
 */
@FunctionalInterface
public interface Refusals {
  /** For a write. */
  Refusals THROWN =
      (finding, error) -> {
        throw error;
      };

  /** Takes what a preview shows, and what a write fails with. */
  void add(Finding finding, StoreException error);

  default void add(Kind kind, String key, StoreException error) {
    add(Finding.refusal(kind, key, error), error);
  }
}
