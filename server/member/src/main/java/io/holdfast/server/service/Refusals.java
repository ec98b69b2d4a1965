package io.holdfast.server.service;

import io.holdfast.server.error.StoreException;
import io.holdfast.server.service.WriteFinding.Kind;

/**
 * Receives the refusals of checks that a write and its preview share. For a write, the first
 * refusal is thrown; in a preview the call returns, and the check continues.
 */
@FunctionalInterface
public interface Refusals {
  /** Throws each refusal, as a real write does. */
  Refusals THROWN =
      (finding, error) -> {
        throw error;
      };

  /**
   * Reports a refusal: {@code finding} is what a preview shows, and {@code error} is what a write
   * fails with.
   */
  void add(WriteFinding finding, StoreException error);

  default void add(Kind kind, String key, StoreException error) {
    add(WriteFinding.refusal(kind, key, error), error);
  }
}
