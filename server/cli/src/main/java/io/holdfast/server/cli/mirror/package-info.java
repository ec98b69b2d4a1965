/**
 * The command that keeps a copy of keys in another store.
 *
 * <p>A thread of the driver receives changes; the main thread writes them.
 */
package io.holdfast.server.cli.mirror;
