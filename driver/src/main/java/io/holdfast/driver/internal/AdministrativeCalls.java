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

/** The two ways in which an administration asks whichever member answers. */
record AdministrativeCalls(Caller caller, Requests requests, BlockingCalls waiting, CallKind reads)
    implements ProtocolCalls {
  AdministrativeCalls(Caller caller, Requests requests, BlockingCalls waiting) {
    this(caller, requests, waiting, CallKind.REPEATABLE);
  }

  /** For services whose checks or uploads can be slow on every member. */
  AdministrativeCalls withSlowReads() {
    return new AdministrativeCalls(caller, requests, waiting, CallKind.SLOW);
  }

  /**
   * Changes nothing: repeated until an answer comes.
   *
   * @param name what observers call it, such as {@code members.list}
   */
  @Override
  public <Q, A> A read(String name, MethodDescriptor<Q, A> method, Q request) {
    return readInParts(name, method, List.of(request));
  }

  /** The same for a request of several messages. */
  <Q, A> A readInParts(String name, MethodDescriptor<Q, A> method, List<Q> parts) {
    return ask(name, method, parts, reads);
  }

  /**
   * Changes something: never executed twice, even where that would do no harm, since a second
   * execution is often refused and would hide that the first one worked.
   *
   * @param name what observers call it, such as {@code members.add}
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

  /** What {@code read} finds; empty when the store refuses with {@code missing}. */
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

  /** Servers read an empty name as any, or take it for granted, depending on their version. */
  static String named(String what, String name) {
    if (name.isEmpty()) {
      throw HoldfastException.invalidArgument("the name of a " + what + " must not be empty");
    }
    return name;
  }
}
