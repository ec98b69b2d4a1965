/**
 * The commands that work on many keys at once: import, export, edit, copy and rollback.
 *
 * <p>Each runs on the main thread, and blocks until the store has responded.
 */
package io.holdfast.server.cli.content;
