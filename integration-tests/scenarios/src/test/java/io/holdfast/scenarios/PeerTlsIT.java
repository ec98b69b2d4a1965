package io.holdfast.scenarios;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.holdfast.harness.Authority;
import io.holdfast.harness.Await;
import io.holdfast.harness.Cluster;
import io.holdfast.harness.Etcdctl;
import io.holdfast.harness.Flavor;
import io.holdfast.harness.MemberProcess;
import io.holdfast.harness.Ports;
import io.holdfast.harness.Programs;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Members that protect what they say to each other. */
@Tag("process")
@Tag("member-features")
@Order(2)
@Timeout(300)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class PeerTlsIT {
  private static final Duration PATIENCE = Duration.ofSeconds(60);
  private static final String HOSTS = "DNS:localhost,IP:127.0.0.1";

  @TempDir static Path directory;
  private static Authority authority;

  /** Shared by the tests, which leave its three members running and remove any other. */
  @AutoClose private static Cluster three;

  @BeforeAll
  static void start() {
    assumeTrue(Programs.available("etcdctl") && Programs.available("openssl"));
    authority = new Authority(directory.resolve("authority"));
    three =
        new Cluster.Plan(Flavor.HOLDFAST, 3, directory.resolve("three"))
            .peerScheme("https")
            .ownFlags(index -> flags(authority.issue("m" + index, HOSTS), authority))
            .flags("--snapshot-count=50", "--snapshot-catchup-entries=10")
            .start();
  }

  private static List<String> flags(Authority.Identity own, Authority trusted) {
    return List.of(
        "--peer-cert-file=" + own.certificate(),
        "--peer-key-file=" + own.key(),
        "--peer-trusted-ca-file=" + trusted.certificate(),
        "--peer-client-cert-auth");
  }

  @AfterEach
  void removeLearners() {
    List<MemberProcess> learners = three.members().subList(3, three.members().size());
    learners.forEach(MemberProcess::close);
    learners.clear();
    Etcdctl etcdctl = new Etcdctl(three.endpoints());
    succeed(etcdctl.run("member", "list"))
        .lines()
        .filter(line -> line.endsWith(", true"))
        .forEach(
            line -> succeed(etcdctl.run("member", "remove", line.substring(0, line.indexOf(',')))));
  }

  @Test
  void membersElectReplicateAndSurviveTheLossOfTheirLeader() {
    Etcdctl etcdctl = new Etcdctl(three.endpoints());
    Filling.put(three.endpoints(), 300, i -> "key" + i % 7, i -> "value" + i);
    MemberProcess leader = three.awaitLeader(PATIENCE);
    leader.kill();
    three.awaitLeader(PATIENCE);
    succeed(etcdctl.run("--command-timeout=20s", "put", "after", "the loss"));
    leader.start().awaitReady(PATIENCE);
    Etcdctl again = new Etcdctl(leader.endpoint());
    assertEquals("after\nthe loss\n", succeed(again.run("get", "after")));
  }

  @Test
  void aLearnerJoinsByTls() {
    Etcdctl etcdctl = new Etcdctl(three.endpoints());
    Filling.put(three.endpoints(), 200, i -> "key" + i, i -> "value");
    int port = Ports.free(1).get(0);
    String url = "https://127.0.0.1:" + port;
    // Connections count once they have stood for a while.
    await(
        () -> etcdctl.run("member", "add", "m3", "--learner", "--peer-urls=" + url).exitCode() == 0,
        () -> "the member cannot be added");
    String members = three.member(0).flag("initial-cluster").orElseThrow() + ",m3=" + url;
    String[] own = flags(authority.issue("m3", HOSTS), authority).toArray(String[]::new);
    MemberProcess learner = three.joining("m3", port, members, own).start();
    learner.awaitReady(PATIENCE);
    Etcdctl asked = new Etcdctl(learner.endpoint());
    await(
        () -> asked.run("get", "key199", "--consistency=s").out().equals("key199\nvalue\n"),
        () -> "the learner has not caught up: " + learner.log());
  }

  @Test
  void certificatesAreReplacedMemberByMemberWithoutARestart() {
    Etcdctl etcdctl = new Etcdctl(three.endpoints());
    Authority.Identity asking = authority.issue("asks", HOSTS);
    for (int i = 0; i < 3; i++) {
      MemberProcess member = three.member(i);
      String first = shownBy(member, asking);
      authority.issue("m" + i, HOSTS);
      await(() -> !shownBy(member, asking).equals(first), () -> "still the first certificate");
      succeed(etcdctl.run("put", "replaced", "m" + i));
    }
    // Whoever comes back makes all its connections anew.
    three.awaitLeader(PATIENCE).kill();
    three.awaitLeader(PATIENCE);
    for (MemberProcess member : three.members()) {
      if (!member.isAlive()) {
        member.start().awaitReady(PATIENCE);
      }
      succeed(new Etcdctl(member.endpoint()).run("--command-timeout=20s", "put", "a", "1"));
    }
  }

  private String shownBy(MemberProcess member, Authority.Identity own) {
    String told =
        Programs.run(
                List.of(
                    "openssl",
                    "s_client",
                    "-connect",
                    "127.0.0.1:" + peerPort(member),
                    "-cert",
                    own.certificate().toString(),
                    "-key",
                    own.key().toString()),
                Map.of(),
                PATIENCE)
            .out();
    int begin = told.indexOf("-----BEGIN CERTIFICATE-----");
    assertTrue(begin >= 0, told);
    return told.substring(begin, told.indexOf("-----END CERTIFICATE-----"));
  }

  /** First, so that no other test has caused the refusal in the log. */
  @Test
  @Order(1)
  void aStrangerWithACertificateOfItsOwnIsRefusedAndDisturbsNobody() throws Exception {
    Authority elsewhere = new Authority(directory.resolve("elsewhere"));
    Etcdctl etcdctl = new Etcdctl(three.endpoints());
    long term = three.awaitLeader(PATIENCE).term().orElseThrow();
    int port = Ports.free(1).get(0);
    String url = "https://127.0.0.1:" + port;
    // Connections count once they have stood for a while.
    await(
        () ->
            etcdctl.run("member", "add", "stranger", "--learner", "--peer-urls=" + url).exitCode()
                == 0,
        () -> "the member cannot be added");
    String members = three.member(0).flag("initial-cluster").orElseThrow() + ",stranger=" + url;
    String[] own = flags(elsewhere.issue("stranger", HOSTS), elsewhere).toArray(String[]::new);
    MemberProcess stranger = three.joining("stranger", port, members, own).start();
    assertFalse(stranger.becomesReady(PATIENCE), "it has joined");
    assertTrue(stranger.log().contains("Path does not chain"), stranger.log());
    try (Socket plaintext =
        new Socket(InetAddress.getLoopbackAddress(), peerPort(three.member(0)))) {
      plaintext.getOutputStream().write("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(US_ASCII));
      plaintext.setSoTimeout((int) PATIENCE.toMillis());
      assertEquals(-1, plaintext.getInputStream().read());
    }
    await(
        () -> three.member(0).log().contains("TLS: refused the peer at 127.0.0.1: "),
        () -> "nothing is said of the refusal: " + three.member(0).log());
    succeed(etcdctl.run("put", "undisturbed", "1"));
    assertEquals(term, three.awaitLeader(PATIENCE).term().orElseThrow());
  }

  private static int peerPort(MemberProcess member) {
    String url = member.flag("listen-peer-urls").orElseThrow();
    return Integer.parseInt(url.substring(url.lastIndexOf(':') + 1));
  }

  @Test
  void onlyTheCommonNamesThatAreAllowedAreLetIn() {
    try (Cluster cluster =
        new Cluster.Plan(Flavor.HOLDFAST, 3, directory.resolve("names"))
            .peerScheme("https")
            .flags("--peer-cert-allowed-cn=m0,m1")
            .ownFlags(index -> flags(authority.issue("m" + index, HOSTS), authority))
            .prepare()) {
      cluster.members().forEach(MemberProcess::start);
      cluster.member(0).awaitReady(PATIENCE);
      cluster.member(1).awaitReady(PATIENCE);
      await(
          () ->
              cluster
                      .member(0)
                      .log()
                      .contains("the certificate is for m2, which is not an allowed common name")
                  || cluster.member(1).log().contains("the certificate is for m2"),
          () -> "m2 is not refused: " + cluster.logTails());
    }
  }

  @Test
  void membersWithCertificatesThatTheySignThemselvesFormACluster() {
    try (Cluster cluster =
        new Cluster.Plan(Flavor.HOLDFAST, 3, directory.resolve("auto"))
            .peerScheme("https")
            .flags("--peer-auto-tls")
            .start()) {
      succeed(new Etcdctl(cluster.endpoints()).run("put", "a", "1"));
    }
  }

  private static void await(BooleanSupplier condition, Supplier<String> otherwise) {
    Await.until(condition, PATIENCE, otherwise);
  }

  private static String succeed(Programs.Outcome outcome) {
    assertEquals(0, outcome.exitCode(), outcome::err);
    return outcome.out();
  }
}
