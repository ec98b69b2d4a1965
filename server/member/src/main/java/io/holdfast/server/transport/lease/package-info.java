/** Batching of a follower's lease requests to the leader. Runs on the event loops that ask. */
package io.holdfast.server.transport.lease;
