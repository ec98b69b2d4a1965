package io.holdfast.server.grpc;

import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.holdfast.api.etcdserverpb.LeaseGrantRequest;
import io.holdfast.api.etcdserverpb.LeaseGrantResponse;
import io.holdfast.api.etcdserverpb.LeaseGrpc;
import io.holdfast.api.etcdserverpb.LeaseKeepAliveRequest;
import io.holdfast.api.etcdserverpb.LeaseKeepAliveResponse;
import io.holdfast.api.etcdserverpb.LeaseLeasesRequest;
import io.holdfast.api.etcdserverpb.LeaseLeasesResponse;
import io.holdfast.api.etcdserverpb.LeaseRevokeRequest;
import io.holdfast.api.etcdserverpb.LeaseRevokeResponse;
import io.holdfast.api.etcdserverpb.LeaseStatus;
import io.holdfast.api.etcdserverpb.LeaseTimeToLiveRequest;
import io.holdfast.api.etcdserverpb.LeaseTimeToLiveResponse;
import io.holdfast.server.grpc.lease.RenewalBatches;
import io.holdfast.server.service.LeaseService;
import io.holdfast.server.service.Response;
import java.util.concurrent.CompletionStage;

/** {@code etcdserverpb.Lease}. */
final class LeaseGrpcService extends LeaseGrpc.LeaseImplBase {
  /** The renewals of one stream that may wait for a batch. The last one starts it. */
  private static final int BATCHED_MAX = 32;

  private final LeaseService leases;
  private final RenewalBatches batches = new RenewalBatches();

  LeaseGrpcService(LeaseService leases) {
    this.leases = leases;
  }

  /** The use cases on behalf of the call that is being handled. */
  private LeaseService leases() {
    return leases.as(Credential.current().caller());
  }

  @Override
  public void leaseGrant(LeaseGrantRequest request, StreamObserver<LeaseGrantResponse> observer) {
    Answers.send(
        observer,
        () -> leases().grant(request.getID(), request.getTTL()),
        (header, granted) ->
            LeaseGrantResponse.newBuilder()
                .setHeader(header)
                .setID(granted.leaseId())
                .setTTL(granted.ttlSeconds())
                .build());
  }

  @Override
  public void leaseRevoke(
      LeaseRevokeRequest request, StreamObserver<LeaseRevokeResponse> observer) {
    Answers.send(
        observer,
        () -> leases().revoke(request.getID()),
        (header, nothing) -> LeaseRevokeResponse.newBuilder().setHeader(header).build());
  }

  @Override
  public void leaseTimeToLive(
      LeaseTimeToLiveRequest request, StreamObserver<LeaseTimeToLiveResponse> observer) {
    Answers.send(
        observer,
        () -> leases().timeToLive(request.getID(), request.getKeys()),
        Responses::timeToLive);
  }

  @Override
  public void leaseLeases(
      LeaseLeasesRequest request, StreamObserver<LeaseLeasesResponse> observer) {
    Answers.send(
        observer,
        () -> leases().leases(),
        (header, ids) -> {
          LeaseLeasesResponse.Builder response = LeaseLeasesResponse.newBuilder().setHeader(header);
          for (long id : ids) {
            response.addLeases(LeaseStatus.newBuilder().setID(id));
          }
          return response.build();
        });
  }

  @Override
  public StreamObserver<LeaseKeepAliveRequest> leaseKeepAlive(
      StreamObserver<LeaseKeepAliveResponse> observer) {
    return new KeepAliveStream((ServerCallStreamObserver<LeaseKeepAliveResponse>) observer);
  }

  /**
   * One stream of renewals. They are handled one at a time: the next request is taken from the
   * connection when the one before is answered, which keeps the order and bounds what waits. A
   * client that allows a delay may have several in a batch, and gets the responses in any order.
   */
  private final class KeepAliveStream implements StreamObserver<LeaseKeepAliveRequest> {
    private final ServerCallStreamObserver<LeaseKeepAliveResponse> observer;
    private final Credential credential = Credential.current();
    private final long delayMillis = RenewalBatches.allowedDelayMillis();
    private int renewing;
    private boolean ended;
    private boolean failed;

    KeepAliveStream(ServerCallStreamObserver<LeaseKeepAliveResponse> observer) {
      this.observer = observer;
      observer.disableAutoRequest();
      observer.setOnCancelHandler(this::end);
      observer.request(delayMillis > 0 ? BATCHED_MAX : 1);
    }

    @Override
    public void onNext(LeaseKeepAliveRequest request) {
      boolean full;
      synchronized (this) {
        full = ++renewing == BATCHED_MAX;
      }
      long id = request.getID();
      CompletionStage<Response<Long>> renewal;
      try {
        // The driver makes no other calls for hours. These keep its token valid, or make it get
        // another now, and not when a rollout has thousands of instances call at once.
        renewal =
            delayMillis > 0
                ? batches
                    .join(full ? 0 : delayMillis)
                    .thenCompose(due -> leases.as(credential.caller()).keepAlive(id))
                : leases.as(credential.callerOfLasting()).keepAlive(id);
      } catch (RuntimeException e) {
        fail(e);
        return;
      }
      renewal.whenComplete(
          (response, failure) -> {
            if (failure == null) {
              answer(
                  LeaseKeepAliveResponse.newBuilder()
                      .setHeader(Responses.header(response.header()))
                      .setID(id)
                      .setTTL(response.body())
                      .build());
            } else {
              fail(failure);
            }
          });
    }

    private synchronized void answer(LeaseKeepAliveResponse response) {
      renewing--;
      if (failed || observer.isCancelled()) {
        return;
      }
      observer.onNext(response);
      if (!ended) {
        observer.request(1);
      } else if (renewing == 0) {
        observer.onCompleted();
      }
    }

    private synchronized void fail(Throwable failure) {
      if (!failed && !observer.isCancelled()) {
        observer.onError(Failures.of(failure));
      }
      failed = true;
    }

    private synchronized void end() {
      ended = true;
    }

    @Override
    public void onError(Throwable cause) {
      // The client is gone; there is nobody to tell and nothing to undo.
      end();
    }

    @Override
    public synchronized void onCompleted() {
      ended = true;
      if (renewing == 0) {
        observer.onCompleted();
      }
    }
  }
}
