/**
 * Feeds the core: {@link io.holdfast.server.node.RaftNode} is the front that any thread may call,
 * {@code Loop} decides when a turn runs and on which thread, {@code CoreDriver} is what a turn
 * does.
 *
 * <p>Turns never overlap, and whatever is said to be "on the loop" runs in one: it must be short
 * and must not block. What the node needs of the world comes through the ports in {@link
 * io.holdfast.server.node.port.NodePorts}.
 */
package io.holdfast.server.node;
