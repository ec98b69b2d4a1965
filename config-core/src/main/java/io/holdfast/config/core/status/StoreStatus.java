package io.holdfast.config.core.status;

import java.time.Instant;

/**
 * The status of the connection to a store.
 *
 * @param store its endpoints
 * @param current whether it is connected, so that every change arrives
 * @param since when this status began
 */
public record StoreStatus(String store, long revision, boolean current, Instant since) {}
