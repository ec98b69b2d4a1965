/**
 * How every client command reaches a store: where it is, who asks, how the connection is protected,
 * and what stands in the way when it cannot be reached.
 *
 * <p>Used from the main thread of a command, which may block.
 */
package io.holdfast.server.cli.access;
