/**
 * Accounts for every gRPC call in the memory budget: its request from the first byte on, and its
 * responses until the client has read them. Runs on the event loops, and on whichever thread
 * completes a call.
 */
package io.holdfast.server.grpc.memory;
