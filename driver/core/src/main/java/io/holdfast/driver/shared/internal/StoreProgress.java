package io.holdfast.driver.shared.internal;

/** Distinguishes a busy store from an unreachable one. Available from {@code Connection.unwrap}. */
public interface StoreProgress {
  /** Returns whether a member has lately accepted a connection or responded. */
  boolean showsProgress();
}
