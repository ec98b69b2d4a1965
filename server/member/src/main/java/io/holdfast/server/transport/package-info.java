/**
 * The way to the other members, over gRPC on the peer port: messages of Raft, snapshots, and the
 * questions that only a leader can answer. {@link io.holdfast.server.transport.Peers} is what the
 * rest knows of it.
 *
 * <p>Any thread may send. What comes in is handed over on network threads, which never block.
 */
package io.holdfast.server.transport;
