/**
 * Direct connections, which carry the Raft messages of one gRPC stream without HTTP/2 and without
 * an event loop. The gRPC stream stays open and controls the connection's lifetime.
 *
 * <p>The thread that sends a message writes it to the socket, but never blocks. Each connection has
 * one thread at the sender, for what might block, and one at the receiver, which reads.
 */
package io.holdfast.server.transport.direct;
