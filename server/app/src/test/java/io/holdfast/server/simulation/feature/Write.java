package io.holdfast.server.simulation.feature;

import io.holdfast.server.apply.Command;
import io.holdfast.server.mvcc.Key;
import java.nio.charset.StandardCharsets;

/** One put, with what its client knows about it. Its value is unique. */
final class Write {
  static final String VALUE_START = "marked value ";
  static final char VALUE_END = '.';

  private final int id;
  private final String key;
  private final long calledNanos;
  private long revision;
  private long answeredNanos = Long.MAX_VALUE;

  Write(int id, String key, long calledNanos) {
    this.id = id;
    this.key = key;
    this.calledNanos = calledNanos;
  }

  String key() {
    return key;
  }

  byte[] value() {
    return (VALUE_START + id + VALUE_END).getBytes(StandardCharsets.UTF_8);
  }

  Command.Put command() {
    return Command.Put.of(Key.of(key), value());
  }

  long calledNanos() {
    return calledNanos;
  }

  void acknowledged(long atRevision, long nanos) {
    revision = atRevision;
    answeredNanos = nanos;
  }

  boolean isAcknowledged() {
    return revision > 0;
  }

  /** 0 unless it was acknowledged. */
  long revision() {
    return revision;
  }

  /** {@link Long#MAX_VALUE} unless it was acknowledged. */
  long acknowledgedNanos() {
    return answeredNanos;
  }

  @Override
  public String toString() {
    return "put " + id + " of " + key + " at revision " + revision;
  }
}
