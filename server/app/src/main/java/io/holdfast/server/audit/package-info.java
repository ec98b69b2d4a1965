/**
 * The audit log. Commands are recorded on the Raft loop, and other requests on their own threads.
 * One thread writes the file, and two search it.
 */
package io.holdfast.server.audit;
