package io.holdfast.server.rest;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.NettyChannelBuilder;
import io.holdfast.api.etcdserverpb.KVGrpc;
import io.holdfast.api.etcdserverpb.PutRequest;
import io.holdfast.server.grpc.LiveMember;
import io.holdfast.server.grpc.listener.Protection;
import io.holdfast.server.pem.KeyFiles;
import io.holdfast.server.tls.TestAuthority;
import io.holdfast.server.tls.TlsMaterial;
import io.holdfast.server.tls.TlsOptions;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslProvider;
import io.quarkus.test.junit.QuarkusTest;
import io.vertx.core.json.JsonObject;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpResponse;
import java.net.http.WebSocket;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Root's certificate at every door but that of gRPC: a browser or a proxy shows it whoever makes
 * the request, so it must not stand for anybody there.
 */
@DisplayName("certificate CN through the JSON gateway (CVE-2018-16886)")
@QuarkusTest
@Tag("unit")
@Tag("quarkus")
@Timeout(120)
class CertificateDoorsTest {
  private static final String NOBODY = "etcdserver: user name is empty";
  private static final String PUT_A = "{\"key\":\"YQ==\",\"value\":\"MQ==\"}";

  @TempDir static Path directory;
  private static LiveMember member;
  private static SSLContext certified;
  private static HttpProbe http;

  @BeforeAll
  static void start() throws Exception {
    TestAuthority authority = new TestAuthority(directory, "authority");
    KeyFiles own = authority.issue("server", "server", "localhost", "127.0.0.1");
    KeyFiles root = authority.issue("root", "root");
    TlsOptions options = TlsOptions.ofServer(own).identifying(authority.authorityFile());
    TlsMaterial material = TlsMaterial.load(options, List.of("http/1.1", "h2"), null);
    member =
        LiveMember.start(
            directory.resolve("data"),
            given -> given.withProtection(new Protection(material, false)));
    certified = ((JdkSslContext) authority.client(root).build()).context();
    http = new HttpProbe(member.address(), certified);
    ok("/v3/auth/user/add", "{\"name\":\"root\",\"password\":\"secret\"}");
    ok("/v3/auth/user/grant", "{\"user\":\"root\",\"role\":\"root\"}");
    ok("/v3/auth/enable", "{}");
    putByGrpc(authority, root);
  }

  /** The certificate does make a root of who shows it there. */
  private static void putByGrpc(TestAuthority authority, KeyFiles root) throws Exception {
    ManagedChannel channel =
        NettyChannelBuilder.forAddress("127.0.0.1", member.address().getPort())
            .sslContext(GrpcSslContexts.configure(authority.client(root), SslProvider.JDK).build())
            .build();
    try {
      KVGrpc.newBlockingStub(channel)
          .put(PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("a")).build());
    } finally {
      channel.shutdownNow();
    }
  }

  @AfterAll
  static void stop() throws Exception {
    member.close();
  }

  private static JsonObject ok(String path, String body, String... headers) throws Exception {
    HttpResponse<String> response = http.post(path, body, headers);
    assertEquals(200, response.statusCode(), response.body());
    return new JsonObject(response.body());
  }

  @Test
  void theJsonGatewayKnowsTokensOnly() throws Exception {
    HttpResponse<String> refused = http.post("/v3/kv/put", PUT_A);
    assertEquals(400, refused.statusCode(), refused.body());
    assertEquals(NOBODY, new JsonObject(refused.body()).getString("error"));
    String token =
        ok("/v3/auth/authenticate", "{\"name\":\"root\",\"password\":\"secret\"}")
            .getString("token");
    ok("/v3/kv/put", PUT_A, "Authorization", token);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "Grpc-Metadata-holdfast-certified-name",
        "Grpc-Metadata-holdfast-credential",
        "Grpc-Metadata-username",
        "Grpc-Metadata-Grpcgateway-Accept",
        "Grpc-Metadata-X-Forwarded-Client-Cert",
        "X-Forwarded-Client-Cert",
        "holdfast-certified-name"
      })
  void noHeaderMakesAnIdentityOfIt(String header) throws Exception {
    HttpResponse<String> refused = http.post("/v3/kv/put", PUT_A, header, "root");
    assertEquals(400, refused.statusCode(), refused.body());
    assertEquals(NOBODY, new JsonObject(refused.body()).getString("error"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"/api/v1/keys", "/api/v1/keys/a", "/api/v1/history/a", "/api/v1/watch?key=a"})
  void theApiForPeopleKnowsTokensOnly(String path) throws Exception {
    HttpResponse<String> refused = http.get(path);
    assertTrue(refused.statusCode() == 400 || refused.statusCode() == 401, refused.toString());
    assertTrue(refused.body().contains(NOBODY), refused.body());
  }

  @Test
  void webSocketsKnowTokensOnly() throws Exception {
    CompletableFuture<String> heard = new CompletableFuture<>();
    WebSocket.Listener listener =
        new WebSocket.Listener() {
          @Override
          public CompletionStage<?> onText(WebSocket socket, CharSequence data, boolean last) {
            heard.complete(data.toString());
            return null;
          }
        };
    URI address = URI.create("wss://127.0.0.1:" + member.address().getPort() + "/v3/watch");
    HttpClient client = HttpClient.newBuilder().sslContext(certified).build();
    WebSocket socket = client.newWebSocketBuilder().buildAsync(address, listener).join();
    socket.sendText("{\"create_request\":{\"key\":\"YQ==\"}}", true).join();
    String said = heard.get(60, TimeUnit.SECONDS);
    assertTrue(said.contains(NOBODY), said);
    socket.abort();
  }
}
