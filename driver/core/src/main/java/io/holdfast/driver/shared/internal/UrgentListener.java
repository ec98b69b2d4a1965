package io.holdfast.driver.shared.internal;

import io.holdfast.driver.WatchListener;

/**
 * Marks the listener of a watch that a lock or an election depends on. The driver sends health
 * checks to the watch's member, so that it quickly notices if the member freezes.
 */
public interface UrgentListener extends WatchListener {}
