package io.holdfast.driver.internal;

import io.grpc.InsecureServerCredentials;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerCredentials;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.grpc.okhttp.OkHttpServerBuilder;
import io.grpc.stub.StreamObserver;
import io.holdfast.api.etcdserverpb.AuthGrpc;
import io.holdfast.api.etcdserverpb.AuthenticateRequest;
import io.holdfast.api.etcdserverpb.AuthenticateResponse;
import io.holdfast.api.etcdserverpb.ClusterGrpc;
import io.holdfast.api.etcdserverpb.KVGrpc;
import io.holdfast.api.etcdserverpb.MaintenanceGrpc;
import io.holdfast.api.etcdserverpb.Member;
import io.holdfast.api.etcdserverpb.MemberListRequest;
import io.holdfast.api.etcdserverpb.MemberListResponse;
import io.holdfast.api.etcdserverpb.RangeRequest;
import io.holdfast.api.etcdserverpb.RangeResponse;
import io.holdfast.api.etcdserverpb.ResponseHeader;
import io.holdfast.api.etcdserverpb.StatusRequest;
import io.holdfast.api.etcdserverpb.StatusResponse;
import io.holdfast.driver.testing.FreePort;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A member over real sockets that answers reads, and tells of itself and others what it is told.
 */
final class FakeMember implements AutoCloseable {
  final int port = FreePort.next();
  final AtomicInteger ranges = new AtomicInteger();
  final AtomicInteger statuses = new AtomicInteger();
  volatile long leader;
  volatile List<Member> members = List.of();

  /** Null for a member without users. */
  volatile String password;

  /** Another number makes the tokens given so far worthless. */
  final AtomicInteger token = new AtomicInteger();

  /** The response to a request without the current token. */
  volatile Status refusal =
      Status.UNAUTHENTICATED.withDescription("etcdserver: invalid auth token");

  private Server server;

  private final ServerCredentials credentials;

  private FakeMember(ServerCredentials credentials) {
    this.credentials = credentials;
  }

  static FakeMember start() throws IOException {
    return start(InsecureServerCredentials.create());
  }

  static FakeMember start(ServerCredentials credentials) throws IOException {
    FakeMember member = new FakeMember(credentials);
    member.restart();
    return member;
  }

  void restart() throws IOException {
    server =
        OkHttpServerBuilder.forPort(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), port), credentials)
            .addService(new Kv())
            .addService(new Maintenance())
            .addService(new Cluster())
            .addService(new Auth())
            .intercept(new TokenCheck())
            .build()
            .start();
  }

  /** Its port is its number, too. */
  long id() {
    return port;
  }

  String endpoint() {
    return "127.0.0.1:" + port;
  }

  /** As it stands in lists of members. */
  Member listed(String scheme) {
    return Member.newBuilder().setID(id()).addClientURLs(scheme + "://" + endpoint()).build();
  }

  void stop() throws InterruptedException {
    server.shutdownNow();
    server.awaitTermination(10, TimeUnit.SECONDS);
  }

  @Override
  public void close() throws InterruptedException {
    stop();
  }

  private ResponseHeader header() {
    return ResponseHeader.newBuilder().setMemberId(id()).setRevision(1).build();
  }

  private final class Kv extends KVGrpc.KVImplBase {
    @Override
    public void range(RangeRequest request, StreamObserver<RangeResponse> answer) {
      ranges.incrementAndGet();
      FakeStore.reply(answer, RangeResponse.newBuilder().setHeader(header()).build());
    }
  }

  private final class Maintenance extends MaintenanceGrpc.MaintenanceImplBase {
    @Override
    public void status(StatusRequest request, StreamObserver<StatusResponse> answer) {
      statuses.incrementAndGet();
      FakeStore.reply(
          answer, StatusResponse.newBuilder().setHeader(header()).setLeader(leader).build());
    }
  }

  private final class Auth extends AuthGrpc.AuthImplBase {
    @Override
    public void authenticate(
        AuthenticateRequest request, StreamObserver<AuthenticateResponse> answer) {
      if (password == null) {
        FakeStore.<AuthenticateRequest, AuthenticateResponse>failing(
                Status.Code.FAILED_PRECONDITION, "etcdserver: authentication is not enabled")
            .accept(request, answer);
      } else if (request.getPassword().equals(password)) {
        FakeStore.reply(answer, AuthenticateResponse.newBuilder().setToken("" + token).build());
      } else {
        FakeStore.<AuthenticateRequest, AuthenticateResponse>failing(
                Status.Code.INVALID_ARGUMENT,
                "etcdserver: authentication failed, invalid user ID or password")
            .accept(request, answer);
      }
    }
  }

  private final class TokenCheck implements ServerInterceptor {
    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
        ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
      boolean signingIn = call.getMethodDescriptor().equals(AuthGrpc.getAuthenticateMethod());
      if (password == null || signingIn || ("" + token).equals(headers.get(Caller.TOKEN))) {
        return next.startCall(call, headers);
      }
      call.close(refusal, new Metadata());
      return new ServerCall.Listener<>() {};
    }
  }

  private final class Cluster extends ClusterGrpc.ClusterImplBase {
    @Override
    public void memberList(MemberListRequest request, StreamObserver<MemberListResponse> answer) {
      FakeStore.reply(
          answer,
          MemberListResponse.newBuilder().setHeader(header()).addAllMembers(members).build());
    }
  }
}
