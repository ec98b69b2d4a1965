package io.holdfast.server.service;

import io.holdfast.server.error.StoreException;

/**
 * A reason for which a write would be refused, or a warning about it.
 *
 * @param refusal true if the write would be refused, false for a warning
 * @param key the key or prefix concerned; empty if the finding is about the whole write
 * @param message describes the cause. It quotes no stored value, and suggests no command to run
 */
public record WriteFinding(
    Kind kind, boolean refusal, String key, String property, String message) {
  /** The cause of a finding, by which a client chooses the remedy. */
  public enum Kind {
    OTHER,
    PERMISSION,
    APPROVAL,
    SCHEMA,
    QUOTA,
    SIZE,
    CONFLICT,
    RESERVED_KEY,
    DRAFT_NAME,
    SPACE
  }

  public static WriteFinding refusal(Kind kind, String key, String message) {
    return new WriteFinding(kind, true, key, "", message);
  }

  public static WriteFinding refusal(Kind kind, String key, StoreException error) {
    return refusal(kind, key, error.detail().orElseGet(error::summary));
  }
}
