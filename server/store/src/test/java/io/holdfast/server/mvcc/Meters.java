package io.holdfast.server.mvcc;

/** For tests only: the product has no way to read a range without accounting for it. */
public final class Meters {
  public static final ResultMeter UNLIMITED = bytes -> {};

  private Meters() {}
}
