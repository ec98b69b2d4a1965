package io.holdfast.driver.internal;

import io.grpc.MethodDescriptor;

/**
 * Sends any unary call with the connection's credentials and failover. {@code Connection.unwrap}
 * returns it, for the command line's calls that the driver has no API for.
 */
public interface ProtocolCalls {
  /** Sends a request that changes nothing, and retries it until there is a response. */
  <Q, A> A read(String name, MethodDescriptor<Q, A> method, Q request);

  /** Sends a request that changes something, at most once. */
  <Q, A> A change(String name, MethodDescriptor<Q, A> method, Q request);
}
