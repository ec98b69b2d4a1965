package io.holdfast.server.app;

import static io.holdfast.server.app.FolderFixture.contains;
import static io.holdfast.server.member.TestCluster.awaitTrue;
import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotSame;

import io.holdfast.server.app.diagnosis.Finding.Weight;
import io.holdfast.server.pem.KeyFiles;
import io.holdfast.server.tls.DevelopmentCa;
import io.holdfast.server.tls.TestAuthority;
import io.holdfast.server.tls.TlsMaterial;
import io.netty.handler.ssl.SslContext;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** Which changes of its TLS files a running member takes, and what {@code doctor} says of them. */
@Tag("unit")
@Tag("slow")
@Isolated("init prints to System.out")
class CertificateReloadTest {
  private static final String HOST = "127.0.0.1";

  @TempDir Path directory;
  private final List<Executable> verdicts = new ArrayList<>();

  /** A change of one member's files. */
  private interface Change {
    void to(Host member) throws IOException;
  }

  /** A member with certificates from a third-party CA. */
  private final class Host {
    final String name;
    final Path home;
    final TestAuthority ca;
    final TlsSetup tls;

    Host(String name) throws IOException {
      this.name = name;
      home = Files.createDirectory(directory.resolve(name));
      ca = new TestAuthority(home, "ca");
      ca.issue("server", "m", HOST, "alias.example");
      ca.issue("peer", "m", HOST);
      ca.revoke("revoked.crl");
      Files.writeString(
          home.resolve("holdfast.yaml"),
          """
          name: m
          data-dir: ${config-dir}/data
          listen-client-urls: https://127.0.0.1:25484
          advertise-client-urls: https://127.0.0.1:25484,https://alias.example:25484
          listen-peer-urls: https://127.0.0.1:25485
          initial-advertise-peer-urls: https://127.0.0.1:25485
          initial-cluster: m=https://127.0.0.1:25485
          cert-file: ${config-dir}/server.pem
          key-file: ${config-dir}/server.key
          peer-cert-file: ${config-dir}/peer.pem
          peer-key-file: ${config-dir}/peer.key
          peer-trusted-ca-file: ${config-dir}/ca.pem
          peer-crl-file: ${config-dir}/revoked.crl
          peer-cert-allowed-cn: m
          """);
      tls = TlsSetup.load(new FolderFixture(directory).options(name));
    }

    TestAuthority otherCa() {
      return new TestAuthority(home, "other");
    }

    void trust(TestAuthority... all) throws IOException {
      StringBuilder text = new StringBuilder();
      for (TestAuthority one : all) {
        text.append(Files.readString(one.authorityFile()));
      }
      Files.writeString(home.resolve("ca.pem"), text);
    }

    void serverFromTomorrow() {
      ca.issue("server", "m", "EC", inDays(1), inDays(2), HOST);
    }

    void appendToChain(KeyFiles issuer) throws IOException {
      byte[] certificate = Files.readAllBytes(issuer.certificate());
      Files.write(home.resolve("server.pem"), certificate, StandardOpenOption.APPEND);
    }

    void expiredCrossCertificate() throws IOException {
      appendToChain(otherCa().issue("intermediate", "ca"));
      appendToChain(new TestAuthority(home, "retired").issueExpired("cross", "other"));
    }

    void clientOnlyServer() throws IOException {
      KeyFiles pair = DevelopmentCa.in(home.resolve("own")).issueToClient("m", 90);
      Files.copy(
          pair.certificate(), home.resolve("server.pem"), StandardCopyOption.REPLACE_EXISTING);
      Files.copy(pair.key(), home.resolve("server.key"), StandardCopyOption.REPLACE_EXISTING);
    }

    String doctor(Weight weight) {
      return new FolderFixture(directory).doctor(name, weight);
    }
  }

  private static Instant inDays(int days) {
    return Instant.now().plus(Duration.ofDays(days)).truncatedTo(ChronoUnit.SECONDS);
  }

  private void expect(boolean reloaded, String name, Change change) throws IOException {
    Host member = new Host(name);
    List<SslContext> before = contexts(member.tls);
    change.to(member);
    verdicts.add(() -> assertEquals(reloaded, !before.equals(contexts(member.tls)), name));
  }

  private static List<SslContext> contexts(TlsSetup tls) {
    return List.of(tls.clients().orElseThrow().server(), tls.peers().orElseThrow().server());
  }

  /** A member looks at its files at most once a second. */
  private static void letItLook() throws InterruptedException {
    Thread.sleep(1100);
  }

  @Test
  void whatWouldBeRejectedIsNotLoaded() throws Exception {
    expect(false, "expired", m -> m.ca.issueExpired("server", "m", HOST));
    expect(false, "expired peer", m -> m.ca.issueExpired("peer", "m", HOST));
    expect(false, "not yet valid", Host::serverFromTomorrow);
    expect(
        false, "expired intermediate", m -> m.appendToChain(m.otherCa().issueExpired("x", "ca")));
    expect(false, "for clients only", Host::clientOnlyServer);
    expect(false, "another host", m -> m.ca.issue("server", "m", "192.0.2.1"));
    expect(false, "another peer host", m -> m.ca.issue("peer", "m", "192.0.2.1"));
    expect(false, "another common name", m -> m.ca.issue("peer", "n", HOST));
    expect(false, "another peer CA", m -> m.otherCa().issue("peer", "m", HOST));
    expect(false, "another CA file", m -> m.trust(m.otherCa()));
    letItLook();
    assertAll(verdicts);
  }

  @Test
  void renewalsAndRotationsAreLoaded() throws Exception {
    expect(true, "renewed", m -> m.ca.issue("peer", "m", HOST));
    expect(
        true, "shorter", m -> m.ca.issue("peer", "m", "EC", Instant.now().plusSeconds(3600), HOST));
    expect(true, "expired cross-certificate", Host::expiredCrossCertificate);
    expect(true, "one host less", m -> m.ca.issue("server", "m", HOST));
    expect(true, "another client CA", m -> m.otherCa().issue("server", "n", HOST));
    expect(true, "a second CA", m -> m.trust(m.otherCa(), m.ca));
    expect(
        true,
        "all at once",
        m -> {
          TestAuthority next = m.otherCa();
          next.issue("peer", "m", HOST);
          m.trust(next);
        });
    letItLook();
    assertAll(verdicts);
  }

  @Test
  void aRefusedCertificateIsLoadedOnceItsCaIsTrusted() throws Exception {
    Host member = new Host("m");
    TlsMaterial peers = member.tls.peers().orElseThrow();
    Instant before = peers.expiry();
    TestAuthority next = member.otherCa();
    Instant end = inDays(5);
    next.issue("peer", "m", "EC", end, HOST);
    letItLook();
    assertEquals(before, peers.expiry());
    member.trust(next, member.ca);
    awaitTrue("the reload", () -> peers.expiry().equals(end));
  }

  @Test
  void aCertificateFromAClockThatIsAheadIsLoadedWhenItIsValid() throws Exception {
    Host member = new Host("m");
    Instant from = inDays(0).plusSeconds(4);
    Instant end = inDays(5);
    member.ca.issue("server", "m", "EC", from, end, HOST);
    awaitTrue("the reload", () -> member.tls.clients().orElseThrow().expiry().equals(end));
    assertFalse(Instant.now().isBefore(from));
  }

  @Test
  void aRefusedCertificateHoldsNoRevocationBack() throws Exception {
    Host member = new Host("m");
    TlsMaterial peers = member.tls.peers().orElseThrow();
    SslContext before = peers.server();
    Instant end = peers.expiry();
    member.ca.revoke("revoked.crl", member.ca.issueExpired("peer", "m", HOST));
    letItLook();
    assertNotSame(before, peers.server());
    assertEquals(end, peers.expiry());
  }

  @Test
  void anExpiredCertificateIsNotKept() throws Exception {
    Host member = new Host("m");
    member.ca.issueExpired("server", "m", HOST);
    TlsMaterial clients =
        TlsSetup.load(new FolderFixture(directory).options("m")).clients().orElseThrow();
    Instant end = inDays(5);
    member.ca.issue("server", "m", "EC", end, "192.0.2.1");
    awaitTrue("the reload", () -> clients.expiry().equals(end));
  }

  @Test
  void aReleasedFolderWithItsOwnCaStaysHealthy() throws Exception {
    FolderFixture folders = new FolderFixture(directory);
    folders.holdfast(0, "cluster", "init a=127.0.0.1:25484");
    Files.delete(directory.resolve("cluster/a/client-port-ca.pem"));
    new TestAuthority(directory.resolve("cluster/a"), "ours").issue("server", "a", HOST);
    folders.holdfast(0, "cluster", "cluster renew --command-timeout=100ms");
    assertEquals("[]", folders.doctor("cluster/a", Weight.WRONG));
  }

  @Test
  void doctorNamesSuchFiles() throws Exception {
    Host member = new Host("m");
    assertEquals("[]", member.doctor(Weight.WRONG));
    member.serverFromTomorrow();
    contains(member.doctor(Weight.WRONG), "server.pem is not valid before");
    member.clientOnlyServer();
    contains(member.doctor(Weight.WRONG), "server.pem lacks the extended key usage serverAuth");
    member.ca.issue("peer", "m", "192.0.2.1");
    contains(member.doctor(Weight.NOTE), "peer.pem is not valid for 127.0.0.1");
  }

  @Test
  void aWrongCaOnTheClientPortIsRefusedAndNamed() throws Exception {
    FolderFixture folders = new FolderFixture(directory);
    folders.holdfast(0, "cluster", "init a=127.0.0.1:25484");
    TlsMaterial clients = TlsSetup.load(folders.options("cluster/a")).clients().orElseThrow();
    Instant before = clients.expiry();
    folders.reissue("cluster/a/server", "cluster/ca/peer", 90);
    contains(folders.doctor("cluster/a", Weight.WRONG), "server.pem is not signed by a CA in");
    letItLook();
    assertEquals(before, clients.expiry());

    // The operator's own CA may be one that clients trust.
    Instant end = inDays(60);
    new TestAuthority(directory.resolve("cluster/a"), "ours").issue("server", "a", "EC", end, HOST);
    awaitTrue("the reload", () -> clients.expiry().equals(end));
    contains(folders.doctor("cluster/a", Weight.WRONG), "append that to admin/ca.pem");
  }
}
