/**
 * Finds an application's properties by name, and translates their edits into writes of keys, for
 * the console, promotions and the command line alike.
 *
 * <p>No shared state: any thread may call.
 */
package io.holdfast.server.property;
