package io.holdfast.server.grpc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.MetadataUtils;
import io.holdfast.api.authpb.Permission;
import io.holdfast.api.authpb.UserAddOptions;
import io.holdfast.api.etcdserverpb.AuthEnableRequest;
import io.holdfast.api.etcdserverpb.AuthGrpc;
import io.holdfast.api.etcdserverpb.AuthRoleAddRequest;
import io.holdfast.api.etcdserverpb.AuthRoleGetRequest;
import io.holdfast.api.etcdserverpb.AuthRoleGrantPermissionRequest;
import io.holdfast.api.etcdserverpb.AuthStatusRequest;
import io.holdfast.api.etcdserverpb.AuthUserAddRequest;
import io.holdfast.api.etcdserverpb.AuthUserDeleteRequest;
import io.holdfast.api.etcdserverpb.AuthUserGetRequest;
import io.holdfast.api.etcdserverpb.AuthUserGrantRoleRequest;
import io.holdfast.api.etcdserverpb.AuthUserListRequest;
import io.holdfast.api.etcdserverpb.AuthUserRevokeRoleRequest;
import io.holdfast.api.etcdserverpb.AuthenticateRequest;
import io.holdfast.api.etcdserverpb.ClusterGrpc;
import io.holdfast.api.etcdserverpb.CompactionRequest;
import io.holdfast.api.etcdserverpb.KVGrpc;
import io.holdfast.api.etcdserverpb.LeaseGrantRequest;
import io.holdfast.api.etcdserverpb.LeaseGrpc;
import io.holdfast.api.etcdserverpb.LeaseKeepAliveRequest;
import io.holdfast.api.etcdserverpb.LeaseKeepAliveResponse;
import io.holdfast.api.etcdserverpb.MaintenanceGrpc;
import io.holdfast.api.etcdserverpb.MemberListRequest;
import io.holdfast.api.etcdserverpb.PutRequest;
import io.holdfast.api.etcdserverpb.StatusRequest;
import io.holdfast.api.etcdserverpb.WatchCreateRequest;
import io.holdfast.api.etcdserverpb.WatchGrpc;
import io.holdfast.api.etcdserverpb.WatchRequest;
import io.holdfast.api.etcdserverpb.WatchResponse;
import io.holdfast.server.grpc.listener.Protection;
import io.holdfast.server.pem.KeyFiles;
import io.holdfast.server.tls.TestAuthority;
import io.holdfast.server.tls.TlsMaterial;
import io.holdfast.server.tls.TlsOptions;
import io.netty.handler.ssl.SslProvider;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Users whom the certificate of their connection names, on a real member that asks for them. */
@Tag("unit")
@Timeout(120)
class CertifiedCallersTest {
  private static final String DENIED = "PERMISSION_DENIED etcdserver: permission denied";
  private static final String NOBODY = "INVALID_ARGUMENT etcdserver: user name is empty";

  @TempDir static Path directory;
  private static final List<ManagedChannel> CHANNELS = new ArrayList<>();
  private static TestAuthority authority;
  private static KeyFiles own;
  private static LiveMember member;
  private static Channel root;
  private static Channel alice;
  private static StreamProbe<WatchRequest, WatchResponse> watchFromBefore;

  @BeforeAll
  static void start() throws Exception {
    authority = new TestAuthority(directory, "authority");
    own = authority.issue("server", "server", "127.0.0.1");
    member = start("data", TlsOptions.ofServer(own).identifying(authority.authorityFile()));
    root = showing(member, "root");
    alice = showing(member, "alice");
    watchFromBefore = new StreamProbe<>();
    WatchGrpc.newStub(alice).watch(watchFromBefore);
    watchFromBefore.send(watch("own/before"));
    assertTrue(watchFromBefore.next().getCreated());
    addUsers(root);
  }

  private static LiveMember start(String data, TlsOptions options) throws Exception {
    TlsMaterial material = TlsMaterial.load(options, List.of("http/1.1", "h2"), null);
    return LiveMember.start(
        directory.resolve(data), given -> given.withProtection(new Protection(material, false)));
  }

  private static void addUsers(Channel channel) {
    AuthGrpc.AuthBlockingStub auth = AuthGrpc.newBlockingStub(channel);
    auth.userAdd(AuthUserAddRequest.newBuilder().setName("root").setPassword("secret").build());
    auth.userGrantRole(
        AuthUserGrantRoleRequest.newBuilder().setUser("root").setRole("root").build());
    auth.roleAdd(AuthRoleAddRequest.newBuilder().setName("own").build());
    auth.roleGrantPermission(
        AuthRoleGrantPermissionRequest.newBuilder()
            .setName("own")
            .setPerm(
                Permission.newBuilder()
                    .setPermType(Permission.Type.READWRITE)
                    .setKey(bytes("own/"))
                    .setRangeEnd(bytes("own0")))
            .build());
    addUser(auth, "alice");
    auth.authEnable(AuthEnableRequest.getDefaultInstance());
  }

  /** One who can sign in by certificate only. */
  private static void addUser(AuthGrpc.AuthBlockingStub auth, String name) {
    auth.userAdd(
        AuthUserAddRequest.newBuilder()
            .setName(name)
            .setOptions(UserAddOptions.newBuilder().setNoPassword(true))
            .build());
    auth.userGrantRole(AuthUserGrantRoleRequest.newBuilder().setUser(name).setRole("own").build());
  }

  @AfterAll
  static void stop() throws Exception {
    CHANNELS.forEach(ManagedChannel::shutdownNow);
    member.close();
  }

  /**
   * A connection with a certificate.
   *
   * @param subject a common name, or more of a subject
   */
  private static Channel showing(LiveMember asked, String subject) throws Exception {
    KeyFiles shown = authority.issue("client" + CHANNELS.size(), subject);
    ManagedChannel channel =
        NettyChannelBuilder.forAddress("127.0.0.1", asked.address().getPort())
            .sslContext(GrpcSslContexts.configure(authority.client(shown), SslProvider.JDK).build())
            .build();
    CHANNELS.add(channel);
    return channel;
  }

  private static Channel with(Channel channel, String header, String value) {
    Metadata metadata = new Metadata();
    metadata.put(Metadata.Key.of(header, Metadata.ASCII_STRING_MARSHALLER), value);
    return ClientInterceptors.intercept(
        channel, MetadataUtils.newAttachHeadersInterceptor(metadata));
  }

  private static ByteString bytes(String text) {
    return ByteString.copyFromUtf8(text);
  }

  private static void put(Channel channel, String key) {
    KVGrpc.newBlockingStub(channel).put(PutRequest.newBuilder().setKey(bytes(key)).build());
  }

  private static WatchRequest watch(String key) {
    return WatchRequest.newBuilder()
        .setCreateRequest(WatchCreateRequest.newBuilder().setKey(bytes(key)))
        .build();
  }

  private static String refusal(Executable call) {
    Status status = assertThrows(StatusRuntimeException.class, call).getStatus();
    return status.getCode() + " " + status.getDescription();
  }

  @Test
  void aCertificateIsAsGoodAsAToken() {
    put(alice, "own/a");
    assertEquals(DENIED, refusal(() -> put(alice, "other")));
    put(root, "other");
    AuthUserListRequest users = AuthUserListRequest.getDefaultInstance();
    assertTrue(AuthGrpc.newBlockingStub(root).userList(users).getUsersList().contains("alice"));
    assertEquals(DENIED, refusal(() -> AuthGrpc.newBlockingStub(alice).userList(users)));
  }

  @Test
  void aTokenCountsMore() {
    String token =
        AuthGrpc.newBlockingStub(alice)
            .authenticate(
                AuthenticateRequest.newBuilder().setName("root").setPassword("secret").build())
            .getToken();
    put(with(alice, "token", token), "other");
    assertEquals(
        "UNAUTHENTICATED etcdserver: invalid auth token",
        refusal(() -> put(with(root, "token", "abc.1"), "other")));
    assertEquals(
        "UNAUTHENTICATED etcdserver: invalid auth token",
        refusal(() -> put(with(root, "authorization", "Bearer abc.1"), "other")));
  }

  /** It shows a certificate of its own, whoever has called it. */
  @ParameterizedTest
  @CsvSource({"grpcgateway-accept", "grpcgateway-user-agent"})
  void aGatewayIsNobody(String header) {
    assertEquals(NOBODY, refusal(() -> put(with(root, header, "*/*"), "other")));
  }

  @ParameterizedTest
  @CsvSource({
    "stranger, FAILED_PRECONDITION etcdserver: user name not found",
    "O=house, INVALID_ARGUMENT etcdserver: user name is empty"
  })
  void whoIsNoUserMayDoNothing(String subject, String rootOnly) throws Exception {
    Channel stranger = showing(member, subject);
    AuthGrpc.AuthBlockingStub auth = AuthGrpc.newBlockingStub(stranger);
    assertTrue(auth.authStatus(AuthStatusRequest.getDefaultInstance()).getEnabled());
    assertEquals(DENIED, refusal(() -> put(stranger, "own/a")));
    assertEquals(DENIED, refusal(() -> grant(stranger)));
    assertEquals(
        DENIED,
        refusal(
            () ->
                ClusterGrpc.newBlockingStub(stranger)
                    .memberList(MemberListRequest.getDefaultInstance())));
    assertEquals(
        DENIED,
        refusal(
            () ->
                MaintenanceGrpc.newBlockingStub(stranger)
                    .status(StatusRequest.getDefaultInstance())));
    assertEquals(
        rootOnly,
        refusal(
            () ->
                KVGrpc.newBlockingStub(stranger).compact(CompactionRequest.getDefaultInstance())));
    assertEquals(
        rootOnly,
        refusal(() -> auth.userGet(AuthUserGetRequest.newBuilder().setName("alice").build())));
    assertEquals(
        rootOnly,
        refusal(() -> auth.roleGet(AuthRoleGetRequest.newBuilder().setRole("own").build())));
    StreamProbe<WatchRequest, WatchResponse> watch = new StreamProbe<>();
    WatchGrpc.newStub(stranger).watch(watch);
    watch.send(watch("own/a"));
    assertEquals(
        "rpc error: code = PermissionDenied desc = etcdserver: permission denied",
        watch.next().getCancelReason());
    watch.cancel();
  }

  private static long grant(Channel channel) {
    return LeaseGrpc.newBlockingStub(channel)
        .leaseGrant(LeaseGrantRequest.newBuilder().setTTL(60).build())
        .getID();
  }

  @Test
  void changesOfAUserCountAtOnce() throws Exception {
    AuthGrpc.AuthBlockingStub auth = AuthGrpc.newBlockingStub(root);
    Channel bob = showing(member, "bob");
    assertEquals(DENIED, refusal(() -> put(bob, "own/b")));
    addUser(auth, "bob");
    put(bob, "own/b");
    auth.userRevokeRole(
        AuthUserRevokeRoleRequest.newBuilder().setName("bob").setRole("own").build());
    assertEquals(DENIED, refusal(() -> put(bob, "own/b")));
    auth.userGrantRole(AuthUserGrantRoleRequest.newBuilder().setUser("bob").setRole("own").build());
    put(bob, "own/b");

    LeaseKeepAliveRequest renew = LeaseKeepAliveRequest.newBuilder().setID(grant(bob)).build();
    StreamProbe<LeaseKeepAliveRequest, LeaseKeepAliveResponse> stream = new StreamProbe<>();
    LeaseGrpc.newStub(bob).leaseKeepAlive(stream);
    stream.send(renew);
    assertEquals(60, stream.next().getTTL());
    auth.userDelete(AuthUserDeleteRequest.newBuilder().setName("bob").build());
    stream.send(renew);
    assertEquals(Status.Code.PERMISSION_DENIED, stream.end().getCode());
    assertEquals(DENIED, refusal(() -> grant(bob)));
  }

  /** Clients keep their watch for months, and are not asked to connect anew. */
  @Test
  void aStreamFromBeforeAuthenticationWasOnIsKnownToo() throws Exception {
    watchFromBefore.send(watch("own/later"));
    WatchResponse created = watchFromBefore.next();
    assertEquals("", created.getCancelReason());
    watchFromBefore.send(watch("other"));
    assertTrue(watchFromBefore.next().getCanceled());
  }

  /** Only {@code --client-cert-auth} says that certificates name users. */
  @Test
  void certificatesThatAreOnlyDemandedNameNobody() throws Exception {
    TlsOptions demanding = TlsOptions.ofServer(own).demanding(authority.authorityFile());
    try (LiveMember other = start("other", demanding)) {
      Channel channel = showing(other, "root");
      addUsers(channel);
      assertEquals(NOBODY, refusal(() -> put(channel, "other")));
    }
  }
}
