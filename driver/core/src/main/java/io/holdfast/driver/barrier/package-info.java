/**
 * Distributed barriers. {@link io.holdfast.driver.barrier.Barrier} blocks all waiters until it is
 * lifted; {@link io.holdfast.driver.barrier.DoubleBarrier} lets a group start and finish together.
 * They use the same keys as etcd's recipes of the same names.
 */
package io.holdfast.driver.barrier;
