package io.holdfast.driver.internal;

import io.grpc.MethodDescriptor;
import io.holdfast.driver.ErrorReason;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.internal.failover.CallKind;
import io.holdfast.driver.internal.observe.RequestName;
import io.holdfast.driver.internal.thread.BlockingCalls;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Sends admin requests to any available member, either as retried reads or as at-most-once changes.
 */
record AdministrativeCalls(Caller caller, Requests requests, BlockingCalls waiting, CallKind reads)
    implements ProtocolCalls {
  AdministrativeCalls(Caller caller, Requests requests, BlockingCalls waiting) {
    this(caller, requests, waiting, CallKind.REPEATABLE);
  }

  /**
   * Returns a copy for gRPC services whose reads can be slow on any member, so that a slow response
   * is not taken for a member failure.
   */
  AdministrativeCalls withSlowReads() {
    return new AdministrativeCalls(caller, requests, waiting, CallKind.SLOW);
  }

  /**
   * Sends a read-only request, which is retried until it gets a response or times out.
   *
   * @param name the operation name for metrics and traces, such as {@code members.list}
   */
  @Override
  public <Q, A> A read(String name, MethodDescriptor<Q, A> method, Q request) {
    return readInParts(name, method, List.of(request));
  }

  /** Sends a read-only request that consists of several messages. */
  <Q, A> A readInParts(String name, MethodDescriptor<Q, A> method, List<Q> parts) {
    return ask(name, method, parts, reads);
  }

  /**
   * Sends a request that changes something, and ensures that it is executed at most once. A second
   * execution may be harmless, but often fails, for example with "already exists". The caller would
   * then see an error although the change was made.
   *
   * @param name the operation name for metrics and traces, such as {@code members.add}
   */
  @Override
  public <Q, A> A change(String name, MethodDescriptor<Q, A> method, Q request) {
    return ask(name, method, List.of(request), CallKind.ONCE);
  }

  private <Q, A> A ask(String name, MethodDescriptor<Q, A> method, List<Q> parts, CallKind kind) {
    return waiting.forAnswer(
        () -> requests.callInParts(new RequestName(name), method, parts, kind),
        kind == CallKind.ONCE);
  }

  /** Returns the result of {@code read}, or empty if it fails with the reason {@code missing}. */
  static <T> Optional<T> unless(ErrorReason missing, Supplier<T> read) {
    try {
      return Optional.of(read.get());
    } catch (HoldfastException refused) {
      if (refused.reason() == missing) {
        return Optional.empty();
      }
      throw refused;
    }
  }

  /**
   * Rejects an empty name, which servers treat as a wildcard or do not check, depending on version.
   */
  static String named(String what, String name) {
    if (name.isEmpty()) {
      throw HoldfastException.invalidArgument("the name of a " + what + " must not be empty");
    }
    return name;
  }
}
