/**
 * The WAL archive, in a directory or an S3 bucket. It holds chains. A chain is a snapshot of one
 * member (the base), and numbered files (pieces) with the log entries that the member applied after
 * it. See ADR 95.
 *
 * <p>The Raft loop thread only adds to a {@link
 * io.holdfast.server.backupfile.archive.PendingEntries}. Everything else may block, and runs on a
 * member's workers or in the command line.
 */
package io.holdfast.server.backupfile.archive;
