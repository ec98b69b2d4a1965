/** The entries of the replicated log, and a snapshot's position in it. Immutable; any thread. */
package io.holdfast.server.raft.log;
