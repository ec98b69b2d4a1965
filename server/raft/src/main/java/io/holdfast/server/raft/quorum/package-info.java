/**
 * Majorities: who has agreed, with one set of voters or the two of a joint membership. Pure
 * functions.
 *
 * <p>Any thread may use them.
 */
package io.holdfast.server.raft.quorum;
