package io.holdfast.driver.shared.internal;

/**
 * Marks a leader listener. While the election has no candidate, it also accepts a key without a
 * lease. Scripts put such keys, and read them with {@code elect --listen}, as with etcdctl.
 */
public interface ManualLeaderListener {}
