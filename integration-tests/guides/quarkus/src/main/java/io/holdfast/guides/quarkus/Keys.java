package io.holdfast.guides.quarkus;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.StreamObserver;
import io.holdfast.api.etcdserverpb.AuthGrpc;
import io.holdfast.api.etcdserverpb.AuthenticateRequest;
import io.holdfast.api.etcdserverpb.KVGrpc;
import io.holdfast.api.etcdserverpb.RangeRequest;
import io.holdfast.api.etcdserverpb.RangeResponse;
import io.holdfast.api.etcdserverpb.WatchCreateRequest;
import io.holdfast.api.etcdserverpb.WatchGrpc;
import io.holdfast.api.etcdserverpb.WatchRequest;
import io.holdfast.api.etcdserverpb.WatchResponse;
import io.holdfast.api.mvccpb.Event;
import io.holdfast.api.mvccpb.KeyValue;
import io.quarkus.grpc.GrpcClient;
import io.quarkus.logging.Log;
import jakarta.enterprise.context.ApplicationScoped;
import java.util.Optional;
import java.util.function.Consumer;
import org.eclipse.microprofile.config.inject.ConfigProperty;

@ApplicationScoped
public class Keys {
  @GrpcClient("store")
  Channel channel;

  @ConfigProperty(name = "store.user")
  String user;

  @ConfigProperty(name = "store.password")
  String password;

  /** Passes the current value of a key to the listener, and then each change. */
  public void follow(String name, Consumer<Optional<String>> listener) {
    Channel signedIn = signIn();
    ByteString key = ByteString.copyFromUtf8(name);
    RangeResponse current =
        KVGrpc.newBlockingStub(signedIn).range(RangeRequest.newBuilder().setKey(key).build());
    listener.accept(current.getKvsList().stream().findFirst().map(Keys::text));

    long next = current.getHeader().getRevision() + 1;
    var watch = WatchCreateRequest.newBuilder().setKey(key).setStartRevision(next);
    WatchGrpc.newStub(signedIn)
        .watch(new Changes(listener))
        .onNext(WatchRequest.newBuilder().setCreateRequest(watch).build());
  }

  private Channel signIn() {
    var request = AuthenticateRequest.newBuilder().setName(user).setPassword(password).build();
    String token = AuthGrpc.newBlockingStub(channel).authenticate(request).getToken();
    Metadata headers = new Metadata();
    headers.put(Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER), token);
    return ClientInterceptors.intercept(
        channel, MetadataUtils.newAttachHeadersInterceptor(headers));
  }

  private static String text(KeyValue stored) {
    return stored.getValue().toStringUtf8();
  }

  private record Changes(Consumer<Optional<String>> listener)
      implements StreamObserver<WatchResponse> {
    @Override
    public void onNext(WatchResponse response) {
      if (response.getCanceled()) {
        Log.warn("the store canceled the watch: " + response.getCancelReason());
      }
      for (Event event : response.getEventsList()) {
        boolean deleted = event.getType() == Event.EventType.DELETE;
        listener.accept(deleted ? Optional.empty() : Optional.of(text(event.getKv())));
      }
    }

    @Override
    public void onError(Throwable failure) {
      Log.warn("the watch failed", failure);
    }

    @Override
    public void onCompleted() {
      Log.warn("the store ended the watch");
    }
  }
}
