package io.holdfast.driver.internal;

import io.grpc.MethodDescriptor;

/**
 * Sends any unary gRPC call with a connection's credentials and failover. The command-line tool
 * uses it for calls that the driver has no API for. Get it from {@code Connection.unwrap}.
 */
public interface ProtocolCalls {
  /** Sends a request that changes nothing, and retries it until there is a response. */
  <Q, A> A read(String name, MethodDescriptor<Q, A> method, Q request);

  /** Sends a request that changes something, at most once. */
  <Q, A> A change(String name, MethodDescriptor<Q, A> method, Q request);
}
