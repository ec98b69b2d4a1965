/**
 * The IDs, key names and headers that have a special meaning to both members and client commands.
 * Stateless, so any thread may call it.
 */
package io.holdfast.server.reserved;
