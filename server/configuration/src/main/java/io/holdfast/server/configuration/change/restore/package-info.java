/**
 * Decides what the deadline of a temporary change restores, for each property and also inside
 * documents. It writes nothing, and runs on the thread of its caller, which is a worker.
 */
package io.holdfast.server.configuration.change.restore;
