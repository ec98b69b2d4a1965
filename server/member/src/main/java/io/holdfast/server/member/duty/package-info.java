/**
 * The last stage: what a member does by itself, again and again. {@link
 * io.holdfast.server.member.duty.Duties} has the list; a new duty is a class and a line there.
 *
 * <p>Turns run one after the other on the member's timer, and are short.
 */
package io.holdfast.server.member.duty;
