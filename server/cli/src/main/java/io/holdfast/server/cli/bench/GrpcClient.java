package io.holdfast.server.cli.bench;

import com.google.protobuf.ByteString;
import io.grpc.stub.StreamObserver;
import io.holdfast.api.etcdserverpb.KVGrpc;
import io.holdfast.api.etcdserverpb.PutRequest;
import io.holdfast.api.etcdserverpb.RangeRequest;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** The requests of a {@link LightLoad} over a target's gRPC connections. */
record GrpcClient(Target target, Duration timeout) implements LightLoad.Client {
  @Override
  public CompletableFuture<?> put(int number, ByteString key, ByteString value) {
    CompletableFuture<Void> done = new CompletableFuture<>();
    stub(number).put(PutRequest.newBuilder().setKey(key).setValue(value).build(), completing(done));
    return done;
  }

  @Override
  public CompletableFuture<?> get(int number, ByteString key) {
    CompletableFuture<Void> done = new CompletableFuture<>();
    stub(number).range(RangeRequest.newBuilder().setKey(key).build(), completing(done));
    return done;
  }

  private KVGrpc.KVStub stub(int number) {
    return KVGrpc.newStub(target.channel(number))
        .withDeadlineAfter(timeout.toMillis(), TimeUnit.MILLISECONDS);
  }

  private static <R> StreamObserver<R> completing(CompletableFuture<Void> done) {
    return new StreamObserver<>() {
      @Override
      public void onNext(R response) {}

      @Override
      public void onError(Throwable failure) {
        done.completeExceptionally(failure);
      }

      @Override
      public void onCompleted() {
        done.complete(null);
      }
    };
  }

  /** The connections belong to the target. */
  @Override
  public void close() {}
}
