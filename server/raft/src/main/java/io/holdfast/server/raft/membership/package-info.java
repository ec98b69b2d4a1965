/**
 * Who votes and who learns, and how one membership leads to the next. Values and pure functions.
 *
 * <p>Any thread may use them.
 */
package io.holdfast.server.raft.membership;
