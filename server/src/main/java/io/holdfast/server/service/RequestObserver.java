package io.holdfast.server.service;

import io.holdfast.server.auth.Caller;
import io.holdfast.server.auth.Origin;
import io.holdfast.server.error.EtcdError;
import io.holdfast.server.mvcc.KeyRange;
import java.util.List;
import java.util.Optional;

/**
 * Is notified of requests that neither the Raft log nor a gRPC status shows, such as a denied
 * watch. Callers have an {@link Origin} only in a member with such an extension. Thread-safe.
 */
public interface RequestObserver {
  /**
   * Reports a request.
   *
   * @param names what it refers to other than keys
   * @param refusal empty if it succeeded
   */
  void observe(
      Caller caller,
      Origin origin,
      List<KeyRange> keys,
      List<String> names,
      Optional<EtcdError> refusal);
}
