/**
 * etcd's gRPC services over the use cases of {@code service}: messages are read into domain
 * records, answers are written back, errors become status codes. Nothing is decided here.
 *
 * <p>Calls arrive on the event loop threads of the client port and must not block there. Answers
 * are sent by the thread that completes them: the loop, or a worker.
 */
package io.holdfast.server.grpc;
