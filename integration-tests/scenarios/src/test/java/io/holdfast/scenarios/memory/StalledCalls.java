package io.holdfast.scenarios.memory;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.okhttp.OkHttpChannelBuilder;
import io.holdfast.api.etcdserverpb.WatchCreateRequest;
import io.holdfast.api.etcdserverpb.WatchGrpc;
import io.holdfast.api.etcdserverpb.WatchRequest;
import io.holdfast.harness.MemberProcess;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.BooleanSupplier;

/** gRPC calls whose clients request no further messages. */
final class StalledCalls implements StalledClients {
  private static final int CONNECTIONS = 10;
  private static final String LEFT = "the client has left";

  private final List<ManagedChannel> channels = new ArrayList<>();
  private final List<ClientCall<?, ?>> calls = new ArrayList<>();
  private final Queue<Status> ends = new ConcurrentLinkedQueue<>();
  private final Set<ClientCall<?, ?>> answered = ConcurrentHashMap.newKeySet();

  private StalledCalls(MemberProcess member) {
    for (int i = 0; i < CONNECTIONS; i++) {
      channels.add(
          OkHttpChannelBuilder.forTarget(member.endpoint())
              .usePlaintext()
              .flowControlWindow(65_535)
              .maxInboundMessageSize(1 << 30)
              .build());
    }
  }

  /** Watch streams that read the confirmation of their watch and nothing after it. */
  static StalledCalls watching(MemberProcess member, int count, WatchCreateRequest.Builder watch) {
    StalledCalls stalled = new StalledCalls(member);
    WatchRequest request = WatchRequest.newBuilder().setCreateRequest(watch).build();
    for (int i = 0; i < count; i++) {
      stalled.start(WatchGrpc.getWatchMethod(), request).request(1);
    }
    stalled.awaitAnswers(count);
    return stalled;
  }

  /**
   * Calls whose responses are not read. Some may be queued or refused.
   *
   * @param leave whether the calls that have been served are canceled, to make room for the rest
   */
  static <Q> StalledCalls reading(
      MemberProcess member,
      int count,
      MethodDescriptor<Q, ?> method,
      Q request,
      BooleanSupplier leave) {
    StalledCalls stalled = new StalledCalls(member);
    for (int i = 0; i < count; i++) {
      stalled.start(method, request).halfClose();
    }
    Waiting.until(
        () -> {
          if (leave.getAsBoolean()) {
            stalled.answered.forEach(call -> call.cancel(LEFT, null));
          }
          return stalled.answered.size() == count;
        },
        () -> stalled.answered.size() + " of " + count + " calls were answered");
    return stalled;
  }

  /** How many calls were refused for lack of memory. */
  long refused() {
    return ends.stream().filter(end -> end.getCode() == Status.Code.RESOURCE_EXHAUSTED).count();
  }

  private void awaitAnswers(int count) {
    Waiting.until(
        () -> answered.size() == count,
        () -> answered.size() + " of " + count + " calls were answered");
  }

  private <Q, R> ClientCall<Q, R> start(MethodDescriptor<Q, R> method, Q request) {
    ClientCall<Q, R> call =
        channels.get(calls.size() % CONNECTIONS).newCall(method, CallOptions.DEFAULT);
    calls.add(call);
    call.start(
        new ClientCall.Listener<>() {
          @Override
          public void onHeaders(Metadata headers) {
            if (method.getType().clientSendsOneMessage()) {
              answered.add(call);
            }
          }

          @Override
          public void onMessage(R message) {
            answered.add(call);
          }

          @Override
          public void onClose(Status status, Metadata trailers) {
            if (status.getCode() != Status.Code.CANCELLED
                || !LEFT.equals(status.getDescription())) {
              ends.add(status);
            }
            answered.add(call);
          }
        },
        new Metadata());
    call.sendMessage(request);
    return call;
  }

  @Override
  public void assertSomeWereDropped() {
    calls.forEach(call -> call.request(Integer.MAX_VALUE));
    Waiting.until(
        () -> ends.stream().anyMatch(StalledCalls::isDrop),
        () -> "no call was dropped for not reading; calls ended with " + ends);
    assertServedOrRefused();
  }

  /** Asserts that no call has failed, except for lack of memory or for not reading. */
  void assertServedOrRefused() {
    for (Status end : ends) {
      assertTrue(
          isDrop(end) || end.isOk() || end.getCode() == Status.Code.RESOURCE_EXHAUSTED,
          end.toString());
    }
  }

  private static boolean isDrop(Status status) {
    return status.getCode() == Status.Code.UNAVAILABLE
        && String.valueOf(status.getDescription()).contains("did not read");
  }

  @Override
  public void close() {
    channels.forEach(ManagedChannel::shutdownNow);
  }
}
