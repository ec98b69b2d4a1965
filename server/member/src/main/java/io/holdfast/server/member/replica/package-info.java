/**
 * The second stage: this member's copy of the state, the Raft node that keeps it in step, and the
 * ways there: {@code CommandPath} for what is written, {@code ReadPath} for what is read, {@code
 * LeaderCalls} for what only the leader knows.
 *
 * <p>Any thread may call those. What follows the log ({@code LeaseTimekeeper}, {@code StoreUpkeep},
 * {@code PeerFollower}) runs on the loop.
 */
package io.holdfast.server.member.replica;
