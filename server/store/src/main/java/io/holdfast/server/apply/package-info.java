/**
 * What a committed log entry does to the state: the sealed {@link
 * io.holdfast.server.apply.Command}, its rules, and the {@link io.holdfast.server.apply.Applier}
 * that executes it.
 *
 * <p>Everything here is a pure function of (state, command). Whatever is random, timed or a
 * member's own configuration is decided before a command is proposed and travels inside it.
 *
 * <p>The loop thread alone executes commands. Checks before proposing, reads and the loading of a
 * snapshot run on other threads; their methods say so.
 */
package io.holdfast.server.apply;
