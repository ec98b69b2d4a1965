/**
 * The client port: one listener that serves gRPC itself and hands other requests, in HTTP/1.1 or
 * HTTP/2, to the process's HTTP server.
 *
 * <p>Runs on the event loop threads of the client port, which never block.
 */
package io.holdfast.server.grpc.listener;
