/**
 * The bytes of Raft's messages on the peer port, written and read by hand: they are most of what
 * members exchange. Pure functions.
 *
 * <p>Any thread may use them.
 */
package io.holdfast.server.transport.message;
