package io.holdfast.benchmarks;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.okhttp.OkHttpChannelBuilder;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.StreamObserver;
import io.holdfast.api.etcdserverpb.KVGrpc;
import io.holdfast.api.etcdserverpb.LeaseGrantRequest;
import io.holdfast.api.etcdserverpb.LeaseGrpc;
import io.holdfast.api.etcdserverpb.LeaseKeepAliveRequest;
import io.holdfast.api.etcdserverpb.PutRequest;
import io.holdfast.api.etcdserverpb.WatchCreateRequest;
import io.holdfast.api.etcdserverpb.WatchGrpc;
import io.holdfast.api.etcdserverpb.WatchRequest;
import io.holdfast.api.etcdserverpb.WatchResponse;
import io.holdfast.api.holdfastpb.JoinRequest;
import io.holdfast.api.holdfastpb.OverlayRequest;
import io.holdfast.api.holdfastpb.OverlayResponse;
import io.holdfast.api.holdfastpb.RolloutsGrpc;
import io.holdfast.api.mvccpb.Event;
import io.holdfast.formats.rollout.Assignment;
import java.util.UUID;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;

/**
 * Makes the calls of a reporting ConfigSource, on its own connection, but starts no threads for a
 * rollout. One JVM starts its threads one after the other, so a stage of many real instances would
 * measure that, and not the store. Any failure ends the process.
 */
final class ProtocolInstance {
  private static final long TTL_SECONDS = 15;
  private static final long RENEWAL_DELAY_MILLIS = 1000;
  private static final long RENEWAL_MILLIS = TTL_SECONDS * 1000 / 3 - RENEWAL_DELAY_MILLIS;
  private static final long REPORT_INTERVAL_MILLIS = 1000;

  /** For a comparison with a build whose ConfigSource neither joins nor reports evidence. */
  private static final boolean EARLIER = "true".equals(System.getenv("EARLIER_INSTANCES"));

  private static final String EVIDENCE =
      EARLIER
          ? ""
          : ",\"evidence\":[{\"property\":\"size\",\"state\":\"applied\",\"detail\":\"com.acme.shop.Pool.size\"}]";

  private final String id = UUID.randomUUID().toString().replace("-", "");
  private final ScheduledExecutorService timer;
  private final ManagedChannel channel;
  private final long leaseId;
  private final StreamObserver<LeaseKeepAliveRequest> renewals;
  private volatile String draft = "";
  private volatile String value = "";

  ProtocolInstance(String endpoint, ScheduledExecutorService timer) {
    this.timer = timer;
    channel =
        OkHttpChannelBuilder.forTarget(endpoint)
            .usePlaintext()
            .directExecutor()
            .disableRetry()
            .build();
    leaseId =
        LeaseGrpc.newBlockingStub(channel)
            .leaseGrant(LeaseGrantRequest.newBuilder().setTTL(TTL_SECONDS).build())
            .getID();
    Metadata headers = new Metadata();
    headers.put(
        Metadata.Key.of("holdfast-renewal-delay", Metadata.ASCII_STRING_MARSHALLER),
        Long.toString(RENEWAL_DELAY_MILLIS));
    renewals =
        LeaseGrpc.newStub(channel)
            .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers))
            .leaseKeepAlive(observer(renewed -> after(RENEWAL_MILLIS, this::renew)));
    after(RENEWAL_MILLIS, this::renew);
    if (!EARLIER) {
      join();
    }
    watch("config/application/", "config/shop0", changes -> {});
    String own = Assignment.prefixOf("shop", id);
    watch(own, own + "~", this::assigned);
  }

  /** The value of the draft that this instance runs with; empty without one. */
  String value() {
    return value;
  }

  private void join() {
    JoinRequest request =
        JoinRequest.newBuilder()
            .setApplication("shop")
            .setId(id)
            .setName("generated")
            .addPrefixes("config/application/")
            .addPrefixes("config/shop/")
            .setLease(leaseId)
            .build();
    RolloutsGrpc.newStub(channel).join(request, observer(noPlace -> {}));
  }

  private void renew() {
    renewals.onNext(LeaseKeepAliveRequest.newBuilder().setID(leaseId).build());
  }

  private void watch(String from, String to, Consumer<WatchResponse> listener) {
    WatchCreateRequest.Builder range =
        WatchCreateRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8(from))
            .setRangeEnd(ByteString.copyFromUtf8(to));
    WatchGrpc.newStub(channel)
        .watch(observer(listener))
        .onNext(WatchRequest.newBuilder().setCreateRequest(range).build());
  }

  private void assigned(WatchResponse response) {
    if (response.getCreated()) {
      report("");
    }
    for (Event event : response.getEventsList()) {
      Assignment.parse(
              event.getKv().getKey().toStringUtf8(), event.getKv().getValue().toStringUtf8())
          .ifPresentOrElse(this::apply, this::withdraw);
    }
  }

  private void apply(Assignment assignment) {
    draft = assignment.draft();
    long half = assignment.spreadMillis() / 2;
    long reportMillis =
        System.currentTimeMillis() + half + ThreadLocalRandom.current().nextLong(half + 1);
    String result =
        ",\"rollouts\":[{\"run\":\""
            + assignment.run()
            + "\",\"check\":"
            + assignment.check()
            + ",\"ready\":true"
            + EVIDENCE
            + "}]";
    readDraft(
        overlay -> {
          value = overlay.getChanges(0).getPut().getValue().toStringUtf8();
          after(reportMillis - System.currentTimeMillis(), () -> report(result));
        });
  }

  private void withdraw() {
    readDraft(
        ended -> {
          value = "";
          after(ThreadLocalRandom.current().nextLong(REPORT_INTERVAL_MILLIS), () -> report(""));
        });
  }

  private void readDraft(Consumer<OverlayResponse> then) {
    RolloutsGrpc.newStub(channel)
        .overlay(OverlayRequest.newBuilder().setDraftId(draft).build(), observer(then));
  }

  private void report(String rollouts) {
    String json =
        "{\"format\":1,\"instance\":\"generated\",\"revision\":2,\"since\":\"2026-01-01T00:00:00Z\","
            + "\"prefixes\":[\"config/application/\",\"config/shop/\"],\"id\":\""
            + id
            + "\""
            + rollouts
            + "}";
    KVGrpc.newStub(channel)
        .put(
            PutRequest.newBuilder()
                .setKey(
                    ByteString.copyFromUtf8("holdfast/instances/shop/" + Long.toHexString(leaseId)))
                .setValue(ByteString.copyFromUtf8(json))
                .setLease(leaseId)
                .build(),
            observer(written -> {}));
  }

  @SuppressWarnings(
      "FutureReturnValueIgnored") // The tasks only start calls, which report failures.
  private void after(long millis, Runnable task) {
    timer.schedule(task, millis, MILLISECONDS);
  }

  private <T> StreamObserver<T> observer(Consumer<T> listener) {
    return new StreamObserver<>() {
      @Override
      public void onNext(T response) {
        listener.accept(response);
      }

      @Override
      public void onError(Throwable failure) {
        System.err.println("a call of an instance failed: " + failure.getMessage());
        Runtime.getRuntime().halt(1);
      }

      @Override
      public void onCompleted() {}
    };
  }
}
