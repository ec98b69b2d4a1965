/**
 * Requests plans from the store, and prints them.
 *
 * <p>A large plan is requested on a few threads, which end with the call.
 */
package io.holdfast.server.cli.plan;
