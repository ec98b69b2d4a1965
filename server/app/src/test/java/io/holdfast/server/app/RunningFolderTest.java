package io.holdfast.server.app;

import static io.holdfast.server.app.FolderFixture.contains;
import static io.holdfast.server.member.TestCluster.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.holdfast.server.app.diagnosis.Finding.Weight;
import io.holdfast.server.app.flag.Flags;
import io.holdfast.server.app.flag.ServerOptions;
import io.holdfast.server.grpc.ClientApi;
import io.holdfast.server.grpc.listener.ClientListener;
import io.holdfast.server.member.Member;
import io.holdfast.server.ops.WorkTimings;
import io.holdfast.server.pem.PemFile;
import io.holdfast.server.tls.TestAuthority;
import io.holdfast.server.transport.MemberInquiry;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** Stale and lost folders of a cluster whose two members run in this JVM, and never restart. */
@Tag("unit")
@Tag("slow")
@Isolated("the commands print to System.out")
@DisabledOnOs(OS.WINDOWS)
@Timeout(600)
class RunningFolderTest {
  private static final List<String> HOSTS = List.of("a", "b");
  private static final String REBUILD = "cluster rebuild";

  @TempDir Path directory;
  private FolderFixture folders;
  private final Map<String, TlsSetup> tls = new LinkedHashMap<>();
  private final List<AutoCloseable> running = new ArrayList<>();

  @BeforeEach
  void init() {
    folders = new FolderFixture(directory);
    folders.holdfast(0, "cluster", "init a=127.0.0.1:25490 b=127.0.0.1:25493");
  }

  @AfterEach
  void stop() throws Exception {
    for (AutoCloseable one : running) {
      one.close();
    }
  }

  private void start() throws Exception {
    copy();
    Map<String, MemberStart> starts = new LinkedHashMap<>();
    for (String host : HOSTS) {
      tls.put(host, TlsSetup.load(folders.options(host)));
      starts.put(host, MemberStart.begin(folders.options(host), tls.get(host), new WorkTimings()));
    }
    for (String host : HOSTS) {
      Member member = starts.get(host).await();
      running.add(member);
      await(member.joined());
      await(member.secured());
      listen(host, member);
    }
  }

  private void listen(String host, Member member) {
    ServerOptions options = folders.options(host);
    ClientApi api =
        new ClientApi(
            new ClientApi.UseCases(
                member.keyValues(),
                member.leases(),
                member.watches(),
                member.cluster(),
                member.maintenance(),
                member.locks(),
                member.elections(),
                member.auth(),
                member.extensions(),
                member::health),
            new ClientApi.Options(
                options.limits().maxRequestBytes(),
                options.raft().electionTimeoutMillis(),
                member.memory()));
    Listeners listeners = new Listeners(options, tls.get(host));
    running.add(0, api);
    running.add(0, listeners);
    listeners.open(
        Flags.LISTEN_CLIENT_URLS,
        options.listenClientUrls(),
        Optional.empty(),
        these -> ClientListener.start(these, api.services(), List.of(api.calls()), api::memory));
  }

  private String cluster(int exitCode, String folder, String command) {
    return folders.holdfast(exitCode, folder, command + " --dial-timeout=60s --timeout=60s");
  }

  /** Copies one folder at a time. After each, new connections between the members must work. */
  private void copy() throws Exception {
    for (String host : HOSTS) {
      folders.install(0, "cluster/" + host, host);
      if (!tls.isEmpty()) {
        // A member looks at its files at most once a second.
        Thread.sleep(1100);
        connect("a", "b");
        connect("b", "a");
      }
    }
  }

  private void connect(String from, String to) throws Exception {
    String url = folders.options(to).initialAdvertisePeerUrls().get(0).toString();
    assertEquals(2, MemberInquiry.ask(url, tls.get(from).peerSecurity(), 60_000).members().size());
  }

  private void clientsConnectWith(String caFile) throws Exception {
    for (String host : HOSTS) {
      int port = folders.options(host).advertiseClientUrls().get(0).port();
      PemFile trusted = new PemFile("CA", directory.resolve(caFile));
      try (SSLSocket socket =
          (SSLSocket)
              trusted.trustingContext().getSocketFactory().createSocket("127.0.0.1", port)) {
        socket.startHandshake();
      }
    }
  }

  private void export(String host) throws Exception {
    folders.sh(
        0,
        "umask 077; mkdir -p cluster/%1$s; sh \"$0\" --export %1$s | tar -C cluster/%1$s -xf -"
            .formatted(host));
  }

  private void rotate(String... steps) throws Exception {
    for (String step : steps) {
      cluster(0, "cluster", "cluster rotate-ca " + step);
      copy();
    }
  }

  /** Runs what follows a rebuild with new CAs, and checks that only they remain. */
  private void completeRotation() throws Exception {
    clientsConnectWith("cluster/admin/ca.pem");
    contains(cluster(1, "cluster", "cluster rotate-ca issue"), "previous step");
    contains(cluster(1, "cluster", "cluster rotate-ca finish"), "too early");
    copy();
    rotate("issue", "finish");
    clientsConnectWith("cluster/ca/server/ca.pem");
    folders.sh(
        0,
        "cmp cluster/ca/server/ca.pem cluster/admin/ca.pem; cmp cluster/ca/peer/ca.pem b/peer-ca.pem");
  }

  @Test
  @Tag("command-features")
  void aCopyFromTheMiddleOfARotationChangesNothing() throws Exception {
    start();
    rotate("trust", "issue");
    folders.sh(0, "cp -Rp cluster stale");
    rotate("finish");

    contains(folders.install(1, "stale/a", "a"), "is older");
    contains(cluster(1, "stale", "cluster add c=127.0.0.1:25496"), "out of date");
    contains(cluster(1, "stale", "cluster renew"), "out of date");
    folders.sh(0, "echo wrong >stale/admin/root-password");
    contains(cluster(1, "stale", "cluster renew"), "out of date");

    // The latest copy may still lack a member, such as one that was added by hand.
    folders.sh(0, "rm -r cluster/b");
    contains(cluster(0, "cluster", "cluster renew"), "Write the folder b");
    copy();
  }

  @Test
  @Tag("command-features")
  void aRebuildFromTheMiddleOfARotationTrustsNoRetiredCa() throws Exception {
    start();
    rotate("trust", "issue");
    folders.sh(0, "cp -Rp cluster stale");
    rotate("finish");
    folders.sh(0, "mv cluster lost; mv stale cluster");
    export("a");
    export("b");

    String output = cluster(0, "cluster", REBUILD);
    copy();
    folders.sh(
        0,
        """
        cmp lost/admin/ca.pem cluster/admin/ca.pem
        cmp lost/admin/ca.pem a/client-port-ca.pem
        cmp lost/b/peer-ca.pem b/peer-ca.pem
        """);
    assertFalse(output.contains("rotate-ca finish"), output);
  }

  @Test
  @Tag("command-features")
  void aFolderWithOtherCasIsToldToUseTheLatestCopy() throws Exception {
    start();
    folders.holdfast(0, "stale", "init a=127.0.0.1:25490 b=127.0.0.1:25493");
    contains(folders.holdfast(4, "stale", "cluster rotate-key"), "use the latest copy");
  }

  @Test
  void anErasureNamesTheCopiesOfARestoredBackup() throws Exception {
    start();
    String[] words = {
      "defrag",
      "--erase",
      "--endpoints=https://127.0.0.1:25490",
      "--cacert=" + directory.resolve("cluster/admin/ca.pem"),
      "--user=root",
      "--password-file=" + directory.resolve("cluster/admin/root-password"),
      "--dial-timeout=60s",
      "--timeout=60s"
    };
    StringWriter text = new StringWriter();
    PrintWriter out = new PrintWriter(text, true);
    assertEquals(
        0,
        CommandLineRunner.commandLine(words).setOut(out).setErr(out).execute(words),
        text::toString);
    contains(text.toString(), "restore-*.db");
  }

  @Test
  @Tag("command-features")
  void aLostFolderIsRebuilt() throws Exception {
    start();
    cluster(0, "cluster", "cluster rotate-key");
    copy();
    folders.sh(0, "mv cluster lost");
    export("a");
    contains(cluster(1, "cluster", REBUILD), "b is a running member");
    export("b");
    assertFalse(Files.exists(directory.resolve("cluster/a/audit.log")));

    contains(cluster(0, "cluster", REBUILD), "First give");
    folders.sh(0, "cp cluster/admin/ca.pem distributed.pem");
    contains(cluster(0, "cluster", REBUILD), "Keep the CAs");
    completeRotation();
    clientsConnectWith("distributed.pem");

    folders.sh(
        0,
        """
        for file in root-password encryption-keys env.sh env.ps1; do
          cmp lost/admin/$file cluster/admin/$file
        done
        """);
    String list = "cd %s; find . | sort; ls -ld . admin ca a a/*.key | cut -c1-10";
    assertEquals(folders.sh(0, list.formatted("lost")), folders.sh(0, list.formatted("cluster")));
    contains(folders.install(1, "lost/a", "a"), "is older");
    cluster(0, "cluster", "cluster renew");
    copy();
    rotate("trust", "issue");
  }

  @Test
  void aLostFolderOfAReleaseIsRebuiltWithoutItsCaAndPassword() throws Exception {
    folders.makeReleased("cluster");
    start();
    folders.sh(0, "mv cluster lost; echo an-outdated-password | tee ?/initial-root-password");
    export("a");
    export("b");

    String output = cluster(0, "cluster", REBUILD);
    contains(output, "lists its certificate instead");
    contains(output, "root's password is unknown");
    assertFalse(Files.exists(directory.resolve("cluster/admin/root-password")));
    folders.sh(0, "cp lost/admin/root-password cluster/admin");
    completeRotation();
  }

  @Test
  @Tag("command-features")
  void anOutdatedFolderKeepsItsCasOnlyIfTheyAreTheNewest() throws Exception {
    start();
    folders.sh(0, "cp -Rp cluster backup");
    cluster(0, "cluster", "cluster renew");
    copy();
    folders.sh(0, "mv cluster lost; cp -Rp backup cluster");
    export("a");
    export("b");
    contains(cluster(0, "cluster", REBUILD), "Keep the CAs");
    copy();
    clientsConnectWith("backup/admin/ca.pem");

    rotate("trust");
    folders.sh(0, "mv cluster lost-again; cp -Rp backup cluster");
    export("a");
    export("b");
    contains(cluster(0, "cluster", REBUILD), "Create two new CAs");
    completeRotation();
  }

  @Test
  @Tag("command-features")
  void doctorFindsWhatOnlyARunningClusterShows() throws Exception {
    folders.makeReleased("cluster");
    start();
    assertEquals("[]", folders.doctor("a", Weight.WRONG));
    folders.reissue("a/server", "wrong", 90);
    contains(folders.doctor("a", Weight.WRONG), "from another CA than the other members'");

    new TestAuthority(directory.resolve("b"), "ours").issue("server", "b", "192.0.2.1");
    contains(folders.doctor("b", Weight.WRONG), "the member keeps its previous one");
  }
}
