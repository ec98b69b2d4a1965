package io.holdfast.server.app;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpServer;
import io.holdfast.server.app.diagnosis.Finding;
import io.holdfast.server.app.diagnosis.Finding.Weight;
import io.holdfast.server.app.flag.FlagValues;
import io.holdfast.server.app.flag.ServerOptions;
import io.holdfast.server.pem.KeyFiles;
import io.holdfast.server.tls.DevelopmentCa;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("unit")
@Tag("slow")
class DoctorChecksTest {
  private static final String ANY_PORT = "http://127.0.0.1:0";

  @TempDir private Path directory;
  private final Map<String, String> flags = new HashMap<>();

  /** What is said with some weight of a member in the test's folder. */
  private List<String> found(Weight weight) {
    Map<String, String> given =
        new HashMap<>(
            Map.of(
                "name", "m1",
                "data-dir", directory.resolve("data").toString(),
                "listen-client-urls", ANY_PORT,
                "advertise-client-urls", "http://127.0.0.1:1",
                "listen-peer-urls", ANY_PORT,
                "initial-advertise-peer-urls", "http://127.0.0.1:2",
                "initial-cluster", "m1=http://127.0.0.1:2"));
    given.putAll(flags);
    ServerOptions options = ServerOptionsReader.read(FlagValues.of(given, Map.of()));
    return new DoctorChecks(options)
        .findings().stream()
            .filter(finding -> finding.weight() == weight)
            .map(finding -> finding.subject() + ": " + finding.text())
            .toList();
  }

  private Path member() throws IOException {
    return Files.createDirectories(directory.resolve("data/member/wal")).getParent();
  }

  private static void expect(List<String> found, String pattern) {
    assertEquals(1, found.size(), found::toString);
    assertTrue(found.get(0).matches(pattern), found::toString);
  }

  @Test
  void nothingIsWrongWithANewMember() {
    assertEquals(List.of(), found(Weight.WRONG));
    assertTrue(found(Weight.FINE).contains("ports: free"));
    assertTrue(Files.notExists(directory.resolve("data")), "it changes nothing");
  }

  @Test
  void aFolderWithoutAMemberIsNotTakenForOne() throws IOException {
    Path given = Files.createDirectories(directory.resolve("data/lost+found")).getParent();
    assertTrue(
        found(Weight.FINE)
            .contains(
                "data: no member data in "
                    + given
                    + ": starting the member creates a new cluster"));
    Path meant = Files.createDirectories(given.resolve("data"));
    expect(found(Weight.NOTE), "data: no member data in .* check --data-dir");
    Files.createDirectories(meant.resolve("member/snap"));
    expect(found(Weight.WRONG), "data: no member data in .* use --data-dir " + meant);
    flags.put("data-dir", meant.resolve("member").toString());
    expect(found(Weight.WRONG), "data: no member data in .* use --data-dir " + meant);
  }

  @Test
  void eachCertificateHasItsDaysLeft() throws IOException {
    DevelopmentCa ca = DevelopmentCa.in(Files.createDirectory(directory.resolve("ca")));
    KeyFiles files = ca.issueToMember("m1", List.of("127.0.0.1"), 20);
    flags.put("listen-client-urls", "https://127.0.0.1:0");
    flags.put("cert-file", files.certificate().toString());
    flags.put("key-file", files.key().toString());
    flags.put("trusted-ca-file", ca.certificate().toString());
    flags.put("archive", directory.resolve("archive").toString());
    String notes = found(Weight.NOTE).toString();
    assertTrue(notes.contains(", in 19 days; replace the file"), notes);
    String fine = found(Weight.FINE).toString();
    assertTrue(fine.matches(".*the CA .* for clients expires on \\S+ in \\d+ days.*"), fine);
    assertTrue(fine.contains("backups: this member has none"), fine);
  }

  @Test
  void aPortInUseIsNamed() throws IOException {
    try (ServerSocket other = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      String url = "http://127.0.0.1:" + other.getLocalPort();
      flags.put("listen-client-urls", url);
      expect(
          found(Weight.WRONG), "ports: cannot listen on " + url + ".*stop the process that uses.*");
    }
  }

  @Test
  void anotherMemberThatDoesNotAnswerIsNamed() throws IOException {
    String url;
    try (ServerSocket other = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
      url = "http://127.0.0.1:" + other.getLocalPort();
      flags.put("initial-cluster", "m1=http://127.0.0.1:2,m2=" + url);
      assertEquals(List.of(), found(Weight.WRONG));
    }
    expect(found(Weight.WRONG), "member m2: " + url + " is unreachable.*");
  }

  @Test
  void whatIsOddAboutTheDataIsSaid() throws IOException {
    Path file = Files.writeString(member().resolve("wal/0.wal.damaged-1"), "x");
    expect(found(Weight.NOTE), "data: 1 corrupt file is quarantined.*");
    Files.setLastModifiedTime(file, FileTime.from(Instant.now().plus(Duration.ofHours(1))));
    expect(found(Weight.WRONG), "clock: .* the data was written at .* set the clock.*");
    Files.writeString(member().resolve("wal/0000000000000000-0000000000000000.wal"), "x");
    expect(found(Weight.WRONG).subList(0, 1), "data: .* is an etcd data directory.*");
  }

  @Test
  void aLogOnAnotherDiskIsLookedAtToo() throws IOException {
    Files.createDirectories(member().resolve("snap"));
    Path log = Files.createDirectories(directory.resolve("log"));
    Files.writeString(log.resolve("0.wal.damaged-1"), "x");
    flags.put("wal-dir", log.toString());
    expect(found(Weight.NOTE), "data: 1 corrupt file is.*");
    assertTrue(found(Weight.FINE).stream().anyMatch(line -> line.endsWith("free for " + log)));
  }

  @Test
  void aCondemnedStoreIsNamed() throws IOException {
    Files.writeString(
        Files.createDirectories(member().resolve("snap")).resolve("db.condemned"), "x");
    expect(found(Weight.WRONG).subList(0, 1), "data: the member has marked its store as corrupt.*");
  }

  @Test
  void aRunningMemberIsAskedHowItIs() throws IOException {
    Path lock = member().resolve("lock");
    HttpServer page =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    page.createContext(
        "/readyz",
        exchange -> {
          byte[] text = "[+]data ok\n[-]quorum failed\n".getBytes(StandardCharsets.UTF_8);
          exchange.sendResponseHeaders(503, text.length);
          exchange.getResponseBody().write(text);
          exchange.close();
        });
    page.start();
    String url = "http://127.0.0.1:" + page.getAddress().getPort();
    flags.put("listen-client-urls", url);
    try (FileChannel held =
        FileChannel.open(lock, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
      assertTrue(held.lock().isValid());
      expect(found(Weight.WRONG), "member: running, but not ready: \\[-\\]quorum failed.*");
    } finally {
      page.stop(0);
    }
    try (FileChannel held = FileChannel.open(lock, StandardOpenOption.WRITE)) {
      assertTrue(held.lock().isValid());
      expect(
          found(Weight.WRONG), "member: the data directory is in use, but .* does not respond.*");
    }
  }

  @Test
  void anAlarmOfAReadyMemberIsNoted() throws IOException {
    HttpServer page =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    page.createContext(
        "/",
        exchange -> {
          boolean health = exchange.getRequestURI().getPath().equals("/health");
          byte[] text =
              (health ? "{\"health\":\"false\",\"reason\":\"ALARM NOSPACE\"}" : "ok")
                  .getBytes(StandardCharsets.UTF_8);
          exchange.sendResponseHeaders(health ? 503 : 200, text.length);
          exchange.getResponseBody().write(text);
          exchange.close();
        });
    page.start();
    flags.put("listen-client-urls", "http://127.0.0.1:" + page.getAddress().getPort());
    try (FileChannel held =
        FileChannel.open(
            member().resolve("lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
      assertTrue(held.lock().isValid());
      expect(found(Weight.NOTE), "alarms: NOSPACE is active.*holdfast alarm disarm");
    } finally {
      page.stop(0);
    }
  }

  @Test
  void aStoreThatFillsUpIsNoted() throws IOException {
    HttpServer page =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    byte[] metrics =
        """
        etcd_mvcc_db_total_size_in_use_in_bytes 100
        etcd_server_quota_backend_bytes 2.147483648E9
        holdfast_memory_index_bytes 800
        holdfast_memory_index_limit_bytes 1000
        """
            .getBytes(StandardCharsets.UTF_8);
    page.createContext(
        "/",
        exchange -> {
          exchange.sendResponseHeaders(200, metrics.length);
          exchange.getResponseBody().write(metrics);
          exchange.close();
        });
    page.start();
    flags.put("listen-client-urls", "http://127.0.0.1:" + page.getAddress().getPort());
    try (FileChannel held =
        FileChannel.open(
            member().resolve("lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
      assertTrue(held.lock().isValid());
      expect(found(Weight.NOTE), "storage: the key index uses 80% .*--auto-compaction-retention.*");
    } finally {
      page.stop(0);
    }
  }

  @Test
  void aPeerCertificateOfAnotherCaIsNoted() throws IOException {
    DevelopmentCa own = DevelopmentCa.in(Files.createDirectory(directory.resolve("own")));
    DevelopmentCa other = DevelopmentCa.in(Files.createDirectory(directory.resolve("other")));
    KeyFiles files = own.issueToMember("m1", List.of("127.0.0.1"), 90);
    flags.put("listen-peer-urls", "https://127.0.0.1:0");
    flags.put("initial-advertise-peer-urls", "https://127.0.0.1:2");
    flags.put("initial-cluster", "m1=https://127.0.0.1:2");
    flags.put("peer-cert-file", files.certificate().toString());
    flags.put("peer-key-file", files.key().toString());
    flags.put("peer-trusted-ca-file", own.certificate().toString());
    assertEquals(List.of(), found(Weight.NOTE));
    flags.put("peer-trusted-ca-file", other.certificate().toString());
    expect(
        found(Weight.NOTE), "certificates: .* is not signed by a CA in --peer-trusted-ca-file.*");
    assertEquals(List.of(), found(Weight.WRONG));
  }

  @Test
  void findingsAreLinesToReadInOneLook() {
    assertEquals("WRONG ports: taken", new Finding(Weight.WRONG, "ports", "taken").toString());
    assertEquals("ok    ports: free", new Finding(Weight.FINE, "ports", "free").toString());
  }
}
