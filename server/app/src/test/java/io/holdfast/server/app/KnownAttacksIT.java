package io.holdfast.server.app;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.server.grpc.wire.RawHttp2;
import io.holdfast.server.pem.KeyFiles;
import io.holdfast.server.tls.TestAuthority;
import io.netty.handler.ssl.JdkSslContext;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Attacks on the listeners and files of other stores, against two members with a heap of 256 MB,
 * one with and one without TLS. {@code docs/internals/security.md} lists all.
 */
@Tag("process")
@ExtendWith(PackagedServer.ClassCache.class)
class KnownAttacksIT {
  private static final String CANARY = "canary-7f3a9c1e";
  private static final int PATIENCE_MILLIS = 60_000;
  private static final int DATA = 0;
  private static final int HEADERS = 1;
  private static final int WINDOW_UPDATE = 8;
  private static final int CONTINUATION = 9;
  private static final HttpClient HTTP =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  @TempDir static Path folder;
  private static final Addresses PLAIN = Addresses.free();
  private static final Addresses GUARDED = Addresses.free();
  private static PackagedServer plain;
  private static PackagedServer guarded;
  private static TestAuthority authority;
  private static KeyFiles good;
  private static KeyFiles revoked;

  private record Addresses(int client, int peer, int metrics) {
    static Addresses free() {
      return new Addresses(
          PackagedServer.freePort(), PackagedServer.freePort(), PackagedServer.freePort());
    }

    List<Integer> all() {
      return List.of(client, peer, metrics);
    }
  }

  private static PackagedServer member(String name, String scheme, Addresses ports, String... more)
      throws IOException {
    String host = scheme + "://127.0.0.1:";
    Stream<String> flags =
        Stream.of(
            "server",
            "--data-dir=" + folder.resolve(name),
            "--listen-client-urls=" + host + ports.client(),
            "--advertise-client-urls=" + host + ports.client(),
            "--listen-peer-urls=" + host + ports.peer(),
            "--initial-advertise-peer-urls=" + host + ports.peer(),
            "--listen-metrics-urls=" + host + ports.metrics());
    return PackagedServer.run(folder, Stream.concat(flags, Stream.of(more)).toArray(String[]::new));
  }

  @BeforeAll
  @Timeout(300)
  static void start() throws Exception {
    plain =
        member(
            "plain",
            "http",
            PLAIN,
            "--log-level=debug",
            "--password-min-length=12",
            "--audit-log=" + folder.resolve("audit.log"));
    authority = new TestAuthority(folder, "authority");
    good = authority.issue("good", "good", "127.0.0.1", "localhost");
    revoked = authority.issue("revoked", "revoked", "127.0.0.1");
    Path list = authority.revoke("list", revoked);
    guarded =
        member(
            "guarded",
            "https",
            GUARDED,
            "--cert-file=" + good.certificate(),
            "--key-file=" + good.key(),
            "--trusted-ca-file=" + authority.authorityFile(),
            "--client-cert-auth",
            "--client-crl-file=" + list,
            "--peer-cert-file=" + good.certificate(),
            "--peer-key-file=" + good.key(),
            "--peer-trusted-ca-file=" + authority.authorityFile(),
            "--peer-client-cert-auth",
            "--peer-crl-file=" + list);
    plain.awaitReady();
    guarded.awaitReady();
    openPeerPorts();
  }

  /** A member listens for others once it has any: each gets itself, under another name. */
  private static void openPeerPorts() throws Exception {
    post("cluster/member/add", learnerAt("http://localhost:" + PLAIN.peer()));
    HttpClient.newBuilder()
        .sslContext(showing(good))
        .build()
        .send(
            HttpRequest.newBuilder(
                    URI.create("https://127.0.0.1:" + GUARDED.client() + "/v3/cluster/member/add"))
                .POST(
                    HttpRequest.BodyPublishers.ofString(
                        learnerAt("https://localhost:" + GUARDED.peer())))
                .build(),
            HttpResponse.BodyHandlers.discarding());
    while (!calledItself(plain) || !calledItself(guarded)) {
      Thread.sleep(20);
    }
  }

  private static String learnerAt(String url) {
    return new JsonObject().put("isLearner", true).put("peerURLs", List.of(url)).encode();
  }

  private static boolean calledItself(PackagedServer member) {
    return member.errorLines().stream().anyMatch(line -> line.contains("the call is for member"));
  }

  private static SSLContext showing(KeyFiles certificate) throws IOException {
    return ((JdkSslContext) authority.client(certificate).build()).context();
  }

  @AfterAll
  static void stop() throws InterruptedException {
    plain.kill();
    guarded.kill();
  }

  @AfterEach
  void othersAreServed() throws Exception {
    String answer = post("kv/put", "{'key':'YQ=='}");
    assertTrue(answer.contains("revision"), answer);
  }

  private static HttpRequest.Builder request(String path) {
    return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + PLAIN.client() + path))
        .timeout(Duration.ofMillis(PATIENCE_MILLIS));
  }

  private static String send(HttpRequest.Builder request) throws Exception {
    return HTTP.send(request.build(), HttpResponse.BodyHandlers.ofString()).body();
  }

  private static String post(String call, String body, String... token) throws Exception {
    HttpRequest.Builder request = request("/v3/" + call);
    Stream.of(token).forEach(given -> request.header("Authorization", given));
    return send(request.POST(HttpRequest.BodyPublishers.ofString(body.replace('\'', '"'))));
  }

  private static Socket connect(int port) throws IOException {
    Socket socket = new Socket(InetAddress.getLoopbackAddress(), port);
    socket.setSoTimeout(PATIENCE_MILLIS);
    return socket;
  }

  /** In TLS 1.2 the client learns within the handshake whether its certificate was taken. */
  private static void shakeHands(int port, String protocol, KeyFiles shown) throws IOException {
    SSLContext context = showing(shown);
    try (SSLSocket socket =
        (SSLSocket)
            context.getSocketFactory().createSocket(connect(port), "127.0.0.1", port, true)) {
      SSLParameters parameters = socket.getSSLParameters();
      parameters.setProtocols(new String[] {"TLSv1.2"});
      parameters.setApplicationProtocols(new String[] {protocol});
      socket.setSSLParameters(parameters);
      socket.startHandshake();
    }
  }

  /** CVE-2026-59818. */
  @Test
  void crlNotOnEveryListener() throws IOException {
    for (int port : GUARDED.all()) {
      for (String protocol : List.of("h2", "http/1.1")) {
        shakeHands(port, protocol, good);
        assertThrows(IOException.class, () -> shakeHands(port, protocol, revoked), protocol);
      }
    }
  }

  /** CVE-2020-15115. */
  @Test
  void weakPasswords() throws Exception {
    for (String call : List.of("auth/user/add", "auth/user/changepw")) {
      String refusal = post(call, "{'name':'app','password':'" + "ä".repeat(11) + "'}");
      assertTrue(refusal.contains("--password-min-length"), refusal);
      String answer = post(call, "{'name':'app','password':'" + "a".repeat(12) + "'}");
      assertTrue(answer.contains("header"), answer);
    }
  }

  @Test
  void oldTls() throws IOException {
    // A ClientHello of TLS 1.1 with one cipher suite, by hand: the JDK sends none any more.
    byte[] hello =
        HexFormat.of().parseHex("160302002d010000290302" + "00".repeat(33) + "0002c0090100");
    for (int port : GUARDED.all()) {
      try (Socket socket = connect(port)) {
        socket.getOutputStream().write(hello);
        String answer = HexFormat.of().formatHex(socket.getInputStream().readNBytes(7));
        assertTrue(answer.matches("15.*0246"), "not the alert protocol_version: " + answer);
      }
    }
  }

  /** CVE-2026-73500. */
  @Test
  void handshakeAndHeaderStalls() throws Exception {
    List<Integer> ports = Stream.concat(PLAIN.all().stream(), GUARDED.all().stream()).toList();
    List<Socket> silent = new ArrayList<>();
    try {
      for (int number = 0; number < 2_000; number++) {
        silent.add(connect(ports.get(number % ports.size())));
      }
      silent.get(0).getOutputStream().write(RawHttp2.ascii("GET /api/v1/keys HTTP/1.1\r\nHo"));
      othersAreServed();
      for (Socket socket : silent) {
        assertTrue(isClosedByMember(socket), socket.getPort() + " of " + ports);
      }
    } finally {
      for (Socket socket : silent) {
        socket.close();
      }
    }
  }

  private static boolean isClosedByMember(Socket socket) throws IOException {
    try {
      socket.getInputStream().transferTo(OutputStream.nullOutputStream());
      return true;
    } catch (SocketException reset) {
      return true;
    } catch (SocketTimeoutException stillOpen) {
      return false;
    }
  }

  @Test
  void unboundedBodiesAndMessages() throws IOException {
    byte[] chunk = RawHttp2.ascii("10000\r\n" + "x".repeat(0x10000) + "\r\n");
    for (int port : List.of(PLAIN.client(), PLAIN.peer())) {
      for (String call : List.of("POST /v3/kv/put", "PUT /api/v1/keys/a")) {
        try (Socket socket = connect(port)) {
          OutputStream out = socket.getOutputStream();
          out.write(
              RawHttp2.ascii(
                  call
                      + " HTTP/1.1\r\nHost: localhost\r\nTransfer-Encoding: chunked\r\n\r\n6\r\n{\"a\":\"\r\n"));
          assertThrows(
              SocketException.class, () -> repeat(8_192, number -> out.write(chunk)), call);
        }
      }
    }
    try (RawHttp2 wire = http2(PLAIN.client())) {
      wire.open(1, "/etcdserverpb.KV/Put");
      wire.frame(DATA, 0, 1, HexFormat.of().parseHex("007fffffff"));
      assertEquals("8", wire.answer(1).headers().get("grpc-status"), "RESOURCE_EXHAUSTED");
    }
  }

  private interface Step {
    void take(int number) throws IOException;
  }

  private static void repeat(int times, Step step) throws IOException {
    for (int number = 0; number < times; number++) {
      step.take(number);
    }
  }

  private static RawHttp2 http2(int port) throws IOException {
    return new RawHttp2(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
  }

  /** A connection that the member keeps answers a ping. */
  private static void assertSentAway(RawHttp2 wire, int port) throws IOException {
    wire.ping();
    for (Optional<RawHttp2.Frame> frame = wire.next();
        frame.isPresent() && frame.get().type() != RawHttp2.GOAWAY;
        frame = wire.next()) {
      assertFalse(
          frame.get().type() == RawHttp2.PING && frame.get().flags() == 1,
          "still served on " + port + " of " + PLAIN);
    }
  }

  /** CVE-2023-44487. */
  @Test
  void rapidReset() throws IOException {
    for (int port : List.of(PLAIN.client(), PLAIN.peer())) {
      try (RawHttp2 wire = http2(port)) {
        repeat(
            40_000,
            number -> {
              wire.open(2 * number + 1, "/etcdserverpb.KV/Range");
              wire.cancel(2 * number + 1);
            });
        assertSentAway(wire, port);
      }
    }
  }

  /** CVE-2025-55163: a window update of zero makes the server reset the stream itself. */
  @Test
  void madeYouReset() throws IOException {
    for (int port : List.of(PLAIN.client(), PLAIN.peer())) {
      try (RawHttp2 wire = http2(port)) {
        repeat(
            40_000,
            number -> {
              wire.open(2 * number + 1, "/etcdserverpb.KV/Range");
              wire.frame(WINDOW_UPDATE, 0, 2 * number + 1, new byte[4]);
            });
        assertSentAway(wire, port);
      }
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 16_000})
  void headersWithoutEnd(int frameBytes) throws IOException {
    for (int port : List.of(PLAIN.client(), PLAIN.peer())) {
      try (RawHttp2 wire = http2(port)) {
        wire.frame(HEADERS, 0, 1, new byte[0]);
        repeat(1_000, number -> wire.frame(CONTINUATION, 0, 1, new byte[frameBytes]));
        // No ping: inside of headers that would be a reason of its own to end the connection.
        IOException end = assertThrows(IOException.class, () -> wire.next(DATA));
        assertFalse(end instanceof SocketTimeoutException, "still open");
      }
    }
  }

  /** CVE-2021-28235. */
  @Test
  void secretsWrittenDown() throws Exception {
    String credentials = "{'name':'root','password':'" + CANARY + "'}";
    post("auth/user/add", credentials);
    post("auth/user/grant", "{'user':'root','role':'root'}");
    post("auth/enable", "{}");
    String token = new JsonObject(post("auth/authenticate", credentials)).getString("token");
    List<String> written = new ArrayList<>();
    written.add(post("auth/authenticate", credentials.replace("root", "unknown")));
    written.add(post("auth/authenticate", "{'name':'root','password':" + CANARY + "}"));
    written.add(post("auth/authenticate", "{'name':'root','password':['" + CANARY + "']}"));
    written.add(post("kv/put", "{'key':'YQ=='}", CANARY));
    written.add(send(request("/api/v1/keys/a").header("Authorization", "Bearer " + CANARY)));
    try (RawHttp2 wire = http2(PLAIN.client())) {
      wire.open(1, "/etcdserverpb.KV/Range", RawHttp2.ascii("token"), RawHttp2.ascii(token));
      wire.message(1, new byte[0], true);
      written.add(wire.answer(1).headers().toString());
    }
    post("maintenance/snapshot", "{}", token)
        .lines()
        .map(line -> new JsonObject(line).getJsonObject("result").getString("blob", ""))
        .forEach(
            blob ->
                written.add(
                    new String(Base64.getDecoder().decode(blob), StandardCharsets.ISO_8859_1)));
    post("auth/disable", "{}", token);
    written.add(send(request("/metrics")));
    written.add(send(request("/debug/vars")));
    written.addAll(plain.errorLines());
    for (Path file : files()) {
      if (Files.isRegularFile(file)) {
        written.add(Files.readString(file, StandardCharsets.ISO_8859_1));
      }
    }
    for (String text : written) {
      assertFalse(
          text.contains(CANARY) || text.contains(token),
          () -> text.substring(0, Math.min(text.length(), 500)));
    }
  }

  private static List<Path> files() throws IOException {
    try (Stream<Path> data = Files.walk(folder.resolve("plain"))) {
      return Stream.concat(data, Stream.of(folder.resolve("audit.log"))).toList();
    }
  }

  /** CVE-2020-15113. */
  @Test
  void directoryPermissions() throws IOException {
    for (Path file : files()) {
      assertEquals(
          Files.isDirectory(file) ? "rwx------" : "rw-------",
          PosixFilePermissions.toString(Files.getPosixFilePermissions(file)),
          file.toString());
    }
  }

  /** CVE-2020-15114. */
  @Test
  void endpointLoops() throws Exception {
    String refusal = post("cluster/member/add", learnerAt("http://127.0.0.1:" + PLAIN.peer()));
    assertTrue(refusal.contains("Peer URLs already exists"), refusal);
    assertTrue(calledItself(plain));
  }
}
