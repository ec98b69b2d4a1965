package io.holdfast.driver.shared.internal;

/**
 * Marks a leader listener that also accepts a manually written leader. While an election has no
 * candidate, a key without a lease under its name counts as the leader. As with etcdctl, a script
 * can put such a key and read it with {@code elect --listen}.
 */
public interface ManualLeaderListener {}
