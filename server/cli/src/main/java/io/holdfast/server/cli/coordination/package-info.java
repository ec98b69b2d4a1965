/**
 * The commands that take turns with others: locks and elections.
 *
 * <p>Each waits on the main thread; a shutdown hook gives back what it holds.
 */
package io.holdfast.server.cli.coordination;
