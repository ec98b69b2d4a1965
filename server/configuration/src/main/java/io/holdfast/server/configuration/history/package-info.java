/**
 * The history of applications, read from the undo log of the state machine: the list of changes,
 * the activity of all applications, and the writes that restore an earlier state. Reads run on the
 * threads of {@code ClientWork}.
 */
package io.holdfast.server.configuration.history;
