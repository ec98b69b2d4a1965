package io.holdfast.benchmarks.fleet;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServiceDescriptor;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.holdfast.api.etcdserverpb.AuthGrpc;
import io.holdfast.api.etcdserverpb.ClusterGrpc;
import io.holdfast.api.etcdserverpb.KVGrpc;
import io.holdfast.api.etcdserverpb.LeaseGrpc;
import io.holdfast.api.etcdserverpb.MaintenanceGrpc;
import io.holdfast.api.etcdserverpb.PutRequest;
import io.holdfast.api.etcdserverpb.WatchGrpc;
import io.holdfast.api.holdfastpb.RolloutsGrpc;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;

/** Passes gRPC calls on to a member, and notes each request with its method and its headers. */
final class RecordingProxy implements AutoCloseable {
  /** Each as one line. */
  final List<String> requests = new CopyOnWriteArrayList<>();

  /** The value of the latest put, which is left out of its line. */
  volatile String lastValue = "";

  private final Set<ClientCall<?, ?>> open = ConcurrentHashMap.newKeySet();
  private final ManagedChannel member;
  private final Server server;

  RecordingProxy(String endpoint) throws IOException {
    member = NettyChannelBuilder.forTarget(endpoint).usePlaintext().build();
    NettyServerBuilder builder =
        NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
    for (ServiceDescriptor service :
        List.of(
            AuthGrpc.getServiceDescriptor(),
            ClusterGrpc.getServiceDescriptor(),
            KVGrpc.getServiceDescriptor(),
            LeaseGrpc.getServiceDescriptor(),
            MaintenanceGrpc.getServiceDescriptor(),
            RolloutsGrpc.getServiceDescriptor(),
            WatchGrpc.getServiceDescriptor())) {
      ServerServiceDefinition.Builder methods = ServerServiceDefinition.builder(service);
      service.getMethods().forEach(method -> add(methods, method));
      builder.addService(methods.build());
    }
    server = builder.build().start();
  }

  String url() {
    return "etcd://127.0.0.1:" + server.getPort();
  }

  /** Ends all streams, as a member does that stops. */
  void endStreams() {
    open.forEach(call -> call.cancel("stopped", null));
  }

  private <Q, R> void add(ServerServiceDefinition.Builder methods, MethodDescriptor<Q, R> method) {
    methods.addMethod(method, this::forward);
  }

  private <Q, R> ServerCall.Listener<Q> forward(ServerCall<Q, R> client, Metadata headers) {
    String call =
        client.getMethodDescriptor().getBareMethodName()
            + headers.keys().stream()
                .filter(name -> name.matches("token|hasleader|holdfast-.*"))
                .sorted()
                .toList();
    ClientCall<Q, R> onward = member.newCall(client.getMethodDescriptor(), CallOptions.DEFAULT);
    onward.start(new Responses<>(client, onward), headers);
    if (client.getMethodDescriptor().getType() != MethodDescriptor.MethodType.UNARY) {
      open.add(onward);
    }
    onward.request(Integer.MAX_VALUE);
    client.request(Integer.MAX_VALUE);
    return new ServerCall.Listener<>() {
      @Override
      public void onMessage(Q request) {
        note(call, (Message) request);
        onward.sendMessage(request);
      }

      @Override
      public void onHalfClose() {
        onward.halfClose();
      }
    };
  }

  private void note(String call, Message request) {
    Message shown =
        request instanceof PutRequest put ? put.toBuilder().clearValue().build() : request;
    requests.add(call + " " + TextFormat.printer().emittingSingleLine(true).printToString(shown));
    if (request instanceof PutRequest put) {
      lastValue = put.getValue().toString(UTF_8);
    }
  }

  @Override
  public void close() {
    server.shutdownNow();
    member.shutdownNow();
  }

  private final class Responses<R> extends ClientCall.Listener<R> {
    private final ServerCall<?, R> client;
    private final ClientCall<?, R> onward;

    Responses(ServerCall<?, R> client, ClientCall<?, R> onward) {
      this.client = client;
      this.onward = onward;
    }

    @Override
    public void onHeaders(Metadata headers) {
      client.sendHeaders(headers);
    }

    @Override
    public void onMessage(R response) {
      client.sendMessage(response);
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
      open.remove(onward);
      client.close(
          status.getCode() == Status.Code.CANCELLED ? Status.UNAVAILABLE : status, trailers);
    }
  }
}
