package io.holdfast.driver.shared.internal;

import io.holdfast.driver.WatchListener;

/** Marks the watch of a lock or an election. Its member is probed, so that a freeze is noticed. */
public interface UrgentListener extends WatchListener {}
