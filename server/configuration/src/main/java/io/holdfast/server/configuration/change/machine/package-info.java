/**
 * The logic of a staged rollout, as a pure state machine: {@link
 * io.holdfast.server.configuration.change.machine.Progression} takes a rollout's progress, the
 * instances' reports and the elapsed time, and returns the next action. It reads no clock and no
 * store, and has no threads.
 */
package io.holdfast.server.configuration.change.machine;
