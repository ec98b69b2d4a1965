/**
 * Distributed locks, read-write locks and semaphores, for clients on any machine, in any language.
 *
 * <p>Start with {@link io.holdfast.driver.lock.Locks#of(io.holdfast.driver.Connection)}.
 */
package io.holdfast.driver.lock;
