/**
 * What a member can be asked, as interfaces over plain values: one for each group of calls, without
 * protobuf, gRPC or HTTP. {@code member} implements them, {@code grpc}, {@code rest} and {@code
 * ops} call them.
 *
 * <p>Any thread may call and nothing blocks. Answers are completed on the loop thread: what follows
 * them must be short, too.
 */
package io.holdfast.server.service;
