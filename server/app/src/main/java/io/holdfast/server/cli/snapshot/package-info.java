/**
 * The commands about backups: taking one from a running member, looking at one, using one.
 *
 * <p>They run on the main thread, and block on network and disk.
 */
package io.holdfast.server.cli.snapshot;
