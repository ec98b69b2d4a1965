/** Batching of lease renewals. Runs on the event loops of the client port. */
package io.holdfast.server.grpc.lease;
