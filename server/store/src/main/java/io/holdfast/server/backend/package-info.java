/**
 * The store file, and the only door to MVStore: checksummed records, with data and applied index in
 * one commit.
 *
 * <p>One thread writes and commits, the loop's; any thread reads, takes sizes and syncs.
 */
package io.holdfast.server.backend;
