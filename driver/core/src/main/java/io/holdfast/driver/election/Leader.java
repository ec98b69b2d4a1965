package io.holdfast.driver.election;

import io.holdfast.driver.KeyValue;
import java.util.Objects;

/**
 * The leader of an election, as all clients see it.
 *
 * @param keyValue the leader's key
 */
public record Leader(KeyValue keyValue) {
  /** Rejects null arguments. */
  public Leader {
    Objects.requireNonNull(keyValue, "keyValue");
  }

  /** Returns the value that the leader published, decoded as UTF-8. */
  public String proclamation() {
    return keyValue.value().asUtf8();
  }

  /** Returns the leader's {@link Term#fencingToken()}. */
  public long fencingToken() {
    return keyValue.createRevision();
  }
}
