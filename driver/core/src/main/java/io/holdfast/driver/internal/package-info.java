/**
 * The implementation of the driver's public API: member selection, failover, and the calls,
 * watches, leases and transactions that survive a member's failure.
 *
 * <p>{@link io.holdfast.driver.internal.EtcdDriver} is the entry point. Application threads call
 * this package with requests, and the threads of {@code internal.thread} with responses and
 * timeouts.
 */
package io.holdfast.driver.internal;
