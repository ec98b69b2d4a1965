package io.holdfast.server.service;

import io.holdfast.server.auth.Caller;
import io.holdfast.server.auth.Origin;
import io.holdfast.server.error.EtcdError;
import io.holdfast.server.mvcc.KeyRange;
import java.util.List;
import java.util.Optional;

/**
 * Is notified of requests that appear neither in the Raft log nor in a gRPC status, such as a
 * denied watch. A member records each caller's {@link Origin} only if such an observer is
 * registered. Thread-safe.
 */
public interface RequestObserver {
  /**
   * Reports a request that a caller has made.
   *
   * @param keys the key ranges that the request refers to
   * @param names what else the request names, such as the log level that it sets
   * @param refusal the error that the request has failed with; empty if it succeeded
   */
  void observe(
      Caller caller,
      Origin origin,
      List<KeyRange> keys,
      List<String> names,
      Optional<EtcdError> refusal);
}
