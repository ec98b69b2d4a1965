package io.holdfast.clients;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.holdfast.harness.Authority;
import io.holdfast.harness.Await;
import io.holdfast.harness.Browser;
import io.holdfast.harness.Cluster;
import io.holdfast.harness.Flavor;
import io.holdfast.harness.MemberProcess;
import io.holdfast.harness.Ports;
import io.holdfast.harness.Programs;
import io.holdfast.harness.fault.Needs;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** HTTP clients that offer HTTP/2, on one member with TLS. The last steps fill and stop it. */
@Tag("client")
@Tag("member-features")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Execution(ExecutionMode.SAME_THREAD)
class Http2IT {
  private static final Duration PATIENCE = Duration.ofMinutes(3);
  private static final String TOO_MANY = "holdfast: too many connections";
  private static final int DATA = 0;
  private static final int HEADERS = 1;
  private static final int SETTINGS = 4;
  private static final int END_HEADERS = 4;

  @TempDir static Path folder;
  private static Authority authority;
  private static Cluster cluster;
  private static MemberProcess member;
  private static String url;

  @BeforeAll
  static void start() {
    assumeTrue(Needs.programs("curl", "openssl"));
    authority = new Authority(folder);
    Authority.Identity server = authority.issue("server", "IP:127.0.0.1");
    url = "https://127.0.0.1:" + Ports.free(1).get(0);
    cluster =
        new Cluster.Plan(Flavor.HOLDFAST, 1, folder)
            .flags(
                "--cert-file=" + server.certificate(),
                "--key-file=" + server.key(),
                "--audit-log=" + folder.resolve("audit.log"))
            .moreClientUrls(index -> List.of(url))
            .prepare();
    member =
        cluster
            .member(0)
            .withVariables(
                Map.of(
                    "HOLDFAST_BUILD", "never", "HOLDFAST_OPTS", "-Xmx128m -XX:TieredStopAtLevel=1"))
            .start()
            .awaitReady(PATIENCE);
  }

  @AfterAll
  static void stop() {
    if (cluster != null) {
      member.close();
      cluster.close();
    }
  }

  @ParameterizedTest
  @CsvSource({"--http2, 2", "--http1.1, 1.1"})
  @Order(1)
  void curlGetsTheSameResponsesInBothVersions(String option, String version) throws IOException {
    String key = "/api/v1/keys/curl/" + version;
    assertEquals(version + " 201", status(key, option, "-X", "PUT", "-d", "hello"));
    assertEquals("hello\n" + version + " 200", curl(key, option));
    assertEquals(version + " 200", status(key, option, "--head"));
    assertEquals(version + " 200", status("/console/", option));
    assertEquals(version + " 200", status("/v3/kv/range", option, "-d", "{\"key\":\"YQ==\"}"));
    assertEquals(version + " 415", status("/v3/kv/put", option, "-F", "a=b"));
    assertEquals(version + " 403", status(key, option, "-H", "Origin: https://other.example"));
    assertEquals(version + " 200", status(key, option, "-H", "Origin: " + url));

    Path large = Files.writeString(folder.resolve("large"), "x".repeat(1_400_000));
    assertEquals(version + " 204", status(key, option, "-T", large.toString()));
    assertTrue(curl(key, option).startsWith(Files.readString(large) + "\n"));
    assertEquals(version + " 200", status("/v3/maintenance/snapshot", option, "-d", "{}"));
    assertTrue(Files.size(folder.resolve("body")) > Files.size(large));
    Files.writeString(large, "x".repeat(3_000_000));
    assertEquals(version + " 413", status(key, option, "-T", large.toString()));

    Await.until(
        () ->
            auditLog()
                .anyMatch(line -> line.contains("curl/" + version) && line.contains("127.0.0.1:")),
        PATIENCE,
        member::log);
  }

  @Test
  @Order(2)
  void javasClientWritesBesideItsWatch() throws Exception {
    HttpClient http = javaClient();
    HttpResponse<Stream<String>> watch =
        http.send(request("/api/v1/watch?key=java").build(), BodyHandlers.ofLines());
    assertEquals(HttpClient.Version.HTTP_2, watch.version());
    try (Stream<String> events = watch.body()) {
      assertEquals(413, put(http, "x".repeat(3_000_000)));
      assertEquals(201, put(http, "watched"));
      assertTrue(events.anyMatch(line -> line.contains("watched")));
    }
  }

  @Test
  @Order(3)
  void chromiumUsesTheConsole() throws IOException {
    assumeTrue(Browser.isAvailable());
    Browser.install(folder.resolve("browser")).visit(url, "http2");
  }

  @Test
  @Order(4)
  void concurrentRequestsCountAsConnections() throws IOException {
    URI plain = URI.create("//" + member.endpoint());
    try (Socket socket = new Socket(plain.getHost(), plain.getPort())) {
      DataOutputStream out = new DataOutputStream(socket.getOutputStream());
      out.writeBytes("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n");
      frame(out, SETTINGS, 0, 0, "");
      int stream = 1;
      String health;
      // Repeated, because the member makes room by closing the idle connections of earlier steps.
      do {
        assertTrue(stream < 40_000, "the member has no limit");
        for (int request = 0; request < 500; request++, stream += 2) {
          // In HPACK: POST, http, the authority "a" and the path. It stays open without its body.
          frame(out, HEADERS, END_HEADERS, stream, "\203\206\1\1a\4\14/v3/kv/range");
        }
        health = curl("/health", "--http2");
      } while (health.endsWith("2 200"));
      assertTrue(health.contains(TOO_MANY) && health.endsWith("1.1 503"), health);
      assertTrue(firstBody(new DataInputStream(socket.getInputStream())).contains(TOO_MANY));
    }
    Await.until(() -> status("/health", "--http2").equals("2 200"), PATIENCE, member::log);
  }

  @Test
  @Order(5)
  void aStoppingMemberEndsAWatchInOrder() throws Exception {
    Process watch =
        new ProcessBuilder(
                command("/api/v1/watch?key=java", "--http2", "-N", "-H", "Last-Event-ID: 1"))
            .redirectErrorStream(true)
            .start();
    try (InputStream events = watch.getInputStream()) {
      assertTrue(events.read() >= 0);
      member.terminate(PATIENCE);
      String rest = new String(events.readAllBytes(), ISO_8859_1);
      assertEquals(0, watch.waitFor(), rest);
      assertTrue(rest.endsWith("2 200"), rest);
    } finally {
      watch.destroyForcibly();
    }
  }

  private static void frame(DataOutputStream out, int type, int flags, int stream, String payload)
      throws IOException {
    out.writeInt(payload.length() << 8 | type);
    out.writeByte(flags);
    out.writeInt(stream);
    out.write(payload.getBytes(ISO_8859_1));
  }

  private static String firstBody(DataInputStream in) throws IOException {
    while (true) {
      int lengthAndType = in.readInt();
      in.skipNBytes(1 + Integer.BYTES);
      byte[] payload = in.readNBytes(lengthAndType >>> 8);
      if ((lengthAndType & 0xff) == DATA) {
        return new String(payload, ISO_8859_1);
      }
    }
  }

  private static Stream<String> auditLog() {
    try {
      return Files.readAllLines(folder.resolve("audit.log")).stream();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static List<String> command(String path, String... options) {
    List<String> command = new ArrayList<>(List.of("curl", "-sS", url + path));
    command.addAll(List.of("--cacert", authority.certificate().toString()));
    command.addAll(List.of("-w", "\\n%{http_version} %{http_code}"));
    command.addAll(List.of(options));
    return command;
  }

  /** Returns the body, a line with the version and the status, and curl's errors. */
  private static String curl(String path, String... options) {
    Programs.Outcome outcome = Programs.run(command(path, options), Map.of(), PATIENCE);
    return outcome.out() + outcome.err();
  }

  /** Leaves the body in a file. */
  private static String status(String path, String... options) {
    Stream<String> toFile = Stream.of("-o", folder.resolve("body").toString());
    return curl(path, Stream.concat(Stream.of(options), toFile).toArray(String[]::new)).strip();
  }

  private static HttpRequest.Builder request(String path) {
    return HttpRequest.newBuilder(URI.create(url + path)).timeout(PATIENCE);
  }

  private static int put(HttpClient http, String value) throws Exception {
    HttpRequest put = request("/api/v1/keys/java").PUT(BodyPublishers.ofString(value)).build();
    return http.send(put, BodyHandlers.discarding()).statusCode();
  }

  private static HttpClient javaClient() throws Exception {
    KeyStore trusted = KeyStore.getInstance(KeyStore.getDefaultType());
    trusted.load(null, null);
    try (InputStream pem = Files.newInputStream(authority.certificate())) {
      trusted.setCertificateEntry(
          "ca", CertificateFactory.getInstance("X.509").generateCertificate(pem));
    }
    TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
    trust.init(trusted);
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(null, trust.getTrustManagers(), null);
    return HttpClient.newBuilder().sslContext(context).build();
  }
}
