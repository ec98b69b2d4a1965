/**
 * The consensus core: {@link io.holdfast.server.raft.RaftCore} turns each input into what is to be
 * written, sent and applied.
 *
 * <p>Pure: no clock, no thread, no file, no socket, no randomness of its own. One thread steps it,
 * and only {@code node} does. {@code RaftStatus} and the other values that it gives out may go to
 * any thread.
 */
package io.holdfast.server.raft;
