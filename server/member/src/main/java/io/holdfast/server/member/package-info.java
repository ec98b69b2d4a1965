/**
 * One running member. It comes to be in stages, each made of the one before and complete once it is
 * made: {@code opening} opens the files, {@code replica} joins the state with Raft, {@code usecase}
 * answers requests, {@code duty} is what a member does by itself. {@link
 * io.holdfast.server.member.Member} begins and ends them.
 *
 * <p>Any thread may call a member.
 */
package io.holdfast.server.member;
