package io.holdfast.server.cli.admin;

import com.google.protobuf.Message;
import com.google.protobuf.MessageOrBuilder;
import com.google.protobuf.TextFormat;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServiceDescriptor;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import io.holdfast.api.etcdserverpb.AuthGrpc;
import io.holdfast.api.etcdserverpb.ClusterGrpc;
import io.holdfast.api.etcdserverpb.KVGrpc;
import io.holdfast.api.etcdserverpb.LeaseGrpc;
import io.holdfast.api.etcdserverpb.MaintenanceGrpc;
import io.holdfast.api.holdfastpb.EncryptionGrpc;
import io.holdfast.api.holdfastpb.RolesGrpc;
import io.holdfast.api.holdfastpb.TenantsGrpc;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;

/** A store that answers what a test tells it to, and remembers what it was asked. */
final class ScriptedStore implements AutoCloseable {
  private final Map<String, byte[]> answers = new ConcurrentHashMap<>();
  private final Map<String, Status> refusals = new ConcurrentHashMap<>();
  private final List<String> asked = new CopyOnWriteArrayList<>();
  private final Server server;

  ScriptedStore() throws IOException {
    NettyServerBuilder builder =
        NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .directExecutor();
    for (ServiceDescriptor service :
        List.of(
            AuthGrpc.getServiceDescriptor(),
            ClusterGrpc.getServiceDescriptor(),
            KVGrpc.getServiceDescriptor(),
            LeaseGrpc.getServiceDescriptor(),
            MaintenanceGrpc.getServiceDescriptor(),
            EncryptionGrpc.getServiceDescriptor(),
            RolesGrpc.getServiceDescriptor(),
            TenantsGrpc.getServiceDescriptor())) {
      ServerServiceDefinition.Builder definition =
          ServerServiceDefinition.builder(service.getName());
      for (MethodDescriptor<?, ?> method : service.getMethods()) {
        if (method.getType() == MethodDescriptor.MethodType.UNARY) {
          definition.addMethod(scripted(method));
        }
      }
      builder.addService(definition.build());
    }
    server = builder.build().start();
  }

  private <Q, A> ServerMethodDefinition<Q, A> scripted(MethodDescriptor<Q, A> method) {
    return ServerMethodDefinition.create(
        method, ServerCalls.asyncUnaryCall((request, answer) -> answer(method, request, answer)));
  }

  private <Q, A> void answer(MethodDescriptor<Q, A> method, Q request, StreamObserver<A> observer) {
    String name = method.getBareMethodName();
    String text =
        TextFormat.printer().emittingSingleLine(true).printToString((MessageOrBuilder) request);
    asked.add((name + " " + text).strip());
    if (refusals.containsKey(name)) {
      observer.onError(refusals.get(name).asRuntimeException());
      return;
    }
    byte[] answer = answers.getOrDefault(name, new byte[0]);
    observer.onNext(method.parseResponse(new ByteArrayInputStream(answer)));
    observer.onCompleted();
  }

  /** What a method answers from now on; without it, a message without any field. */
  void answers(String method, Message answer) {
    answers.put(method, answer.toByteArray());
  }

  void refuses(String method, Status status) {
    refusals.put(method, status);
  }

  /** Every request so far: its method, and its fields on the same line. */
  List<String> asked() {
    return List.copyOf(asked);
  }

  String endpoint() {
    return "127.0.0.1:" + server.getPort();
  }

  @Override
  public void close() {
    server.shutdownNow();
  }
}
