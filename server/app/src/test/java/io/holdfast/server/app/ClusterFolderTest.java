package io.holdfast.server.app;

import static io.holdfast.server.member.TestCluster.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.server.app.flag.FlagValues;
import io.holdfast.server.app.flag.ServerOptions;
import io.holdfast.server.crypto.KeyRing;
import io.holdfast.server.crypto.KeySource;
import io.holdfast.server.error.StartupException;
import io.holdfast.server.member.Member;
import io.holdfast.server.member.TestCluster;
import io.holdfast.server.ops.WorkTimings;
import io.holdfast.server.pem.Identity;
import io.holdfast.server.pem.KeyFiles;
import io.holdfast.server.service.Backup;
import io.holdfast.server.tls.DevelopmentCa;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** The folder of a stopped cluster. SecuredClusterIT has the commands that need a running one. */
@Tag("unit")
@Tag("slow")
@Isolated("the commands print to System.out")
@Timeout(300)
class ClusterFolderTest {
  private static final int PORT = 25_470;

  @TempDir Path directory;
  private Path cluster;
  private Path settings;

  @BeforeEach
  void init() {
    cluster = directory.resolve("cluster");
    settings = cluster.resolve("a/holdfast.yaml");
    run(0, "init", "a=127.0.0.1:" + PORT, "--directory=" + cluster);
  }

  private static String run(int exitCode, String... words) {
    StringWriter text = new StringWriter();
    PrintWriter out = new PrintWriter(text, true);
    assertEquals(
        exitCode,
        CommandLineRunner.commandLine(words).setOut(out).setErr(out).execute(words),
        text::toString);
    return text.toString();
  }

  private String cluster(int exitCode, String... words) {
    return run(
        exitCode,
        Stream.of(List.of("cluster"), List.of(words), List.of("--directory=" + cluster))
            .flatMap(List::stream)
            .toArray(String[]::new));
  }

  private String renew(int exitCode) {
    return cluster(exitCode, "renew", "--command-timeout=100ms");
  }

  private static void contains(String text, String part) {
    assertTrue(text.contains(part), text);
  }

  private ServerOptions options(String name) {
    return ServerOptionsReader.read(
        FlagValues.of(
            Map.of("config-file", cluster.resolve(name).resolve("holdfast.yaml").toString()),
            Map.of()));
  }

  private Member start(String name) throws Exception {
    ServerOptions options = options(name);
    Member member = MemberStart.begin(options, TlsSetup.load(options), new WorkTimings()).await();
    await(member.joined());
    await(member.secured());
    return member;
  }

  /** Runs the member in its folder, and returns a backup. */
  private String backup() throws Exception {
    Path file = directory.resolve("backup.db");
    try (Member member = start("a");
        Backup backup = await(member.maintenance().backup());
        OutputStream out = Files.newOutputStream(file)) {
      backup.writeTo(out);
    }
    return file.toString();
  }

  private Map<Path, String> files() throws IOException {
    Map<Path, String> files = new HashMap<>();
    try (Stream<Path> tree = Files.walk(cluster)) {
      for (Path file :
          tree.filter(
                  one ->
                      Files.isRegularFile(one)
                          && !one.endsWith(".lock")
                          && !one.startsWith(cluster.resolve("a/data")))
              .toList()) {
        files.put(file, Files.readString(file, StandardCharsets.ISO_8859_1));
      }
    }
    return files;
  }

  @Test
  void aRenewalKeepsTheHostsAndRepairsAWrongCa() throws IOException {
    KeyFiles pair = new KeyFiles(cluster.resolve("a/server.pem"), cluster.resolve("a/server.key"));
    Files.delete(pair.certificate());
    Files.delete(pair.key());
    DevelopmentCa.in(directory.resolve("wrong"))
        .issueToMember(pair, "a", List.of("alias.example"), 1);

    contains(renew(0), "not compared with the cluster");

    Identity renewed = Identity.read(pair);
    assertTrue(renewed.isSignedByOneOf(cluster.resolve("admin/ca.pem")));
    assertEquals(
        List.of("alias.example", "127.0.0.1"), DevelopmentCa.hostsOf(renewed.chain().get(0)));
  }

  @Test
  void aRenewalNeitherCreatesNorUsesAnotherCa() throws IOException {
    Files.move(cluster.resolve("ca/peer"), directory.resolve("elsewhere"));
    Map<Path, String> before = files();
    contains(renew(1), "ca.pem");
    assertEquals(before, files());

    DevelopmentCa.in(cluster.resolve("ca/peer"));
    contains(renew(1), "would be rejected");
    contains(run(2, "cluster", "renew", "--directory=" + directory), "is not a folder from");
  }

  @Test
  void anInterruptedChangeIsCompletedOnlyIfItWasCommitted() throws IOException {
    for (String state : List.of("staging", "committed")) {
      Files.writeString(
          Files.createDirectories(cluster.resolve("." + state + "/files/a")).resolve(state), "");
    }
    renew(0);
    assertTrue(Files.exists(cluster.resolve("a/committed")));
    assertFalse(Files.exists(cluster.resolve("a/staging")));
  }

  @Test
  void aSecondFileIsNotTakenForAHost() {
    contains(cluster(2, "restore", "backup.db", "pom.xml"), "is a file, not a host");
  }

  @Test
  void nothingIsRestoredWithoutTheKeys() throws Exception {
    String backup = backup();
    Path keys = cluster.resolve("admin/encryption-keys");
    String id = KeyRing.open(new KeySource.KeyFile(keys)).first().orElseThrow();
    String withKeys = "--encryption-key-file=" + keys;
    Path data = directory.resolve("restored");
    contains(run(0, "snapshot", "status", backup), id);
    contains(run(0, "snapshot", "status", backup, withKeys), "All are present");

    Files.writeString(keys, "1".repeat(64));
    Files.writeString(cluster.resolve("a/encryption-keys"), "1".repeat(64));
    Map<Path, String> before = files();
    contains(run(1, "snapshot", "status", backup, withKeys), id);
    contains(run(1, "snapshot", "restore", backup, withKeys, "--data-dir=" + data), id);
    contains(cluster(1, "restore", backup), id);
    assertFalse(Files.exists(data));
    assertEquals(before, files());
    contains(run(0, "snapshot", "restore", backup, "--data-dir=" + data), id);
  }

  @Test
  void aMemberRestoresOnceAndNeverOverItsData() throws Exception {
    String backup = backup();
    Map<Path, String> before = files();
    cluster(0, "restore", backup, "--dry-run");
    assertEquals(before, files());

    long revision = restore(backup);
    contains(
        assertThrows(StartupException.class, () -> start("a")).getMessage(), "previous cluster");
    Path data = cluster.resolve("a/data");
    Files.move(data, directory.resolve("old"));
    contains(
        new DoctorChecks(options("a")).findings().toString(), "a dry run of recovery succeeds");
    assertFalse(Files.exists(data));
    try (Member member = start("a")) {
      long restored = await(member.auth().status()).header().revision();
      assertTrue(restored >= revision && restored < revision + 1_000_000_000, "at " + restored);
    }
    Files.move(data, directory.resolve("lost"));
    contains(assertThrows(StartupException.class, () -> start("a")).getMessage(), "has run before");
    assertTrue(restore(backup) >= revision + 1_000_000_000);
  }

  @Test
  void aFolderThatWasSavedBeforeARestoreRepeatsNoRevision() throws Exception {
    String backup = backup();
    long first = restore(backup);
    Files.delete(cluster.resolve("admin/restored-revision"));
    long second = restore(backup);
    assertTrue(second > first, second + " after " + first);
  }

  /** Returns the revision at which the members will start. */
  private long restore(String backup) {
    return Long.parseLong(
        cluster(0, "restore", backup).replaceAll("(?s).*as revision (\\d+).*", "$1"));
  }

  @Test
  void aNewMemberInheritsTheEditsOfAMovedFolder() throws Exception {
    String backup = backup();
    String added = "# Ours.\r\ntrusted-ca-file: ${config-dir}/clients.pem";
    Files.writeString(
        settings,
        Files.readString(settings)
                .replace("initial-cluster: ", "\"initial-cluster\":\n# A list.\n  - ")
                .replace("\n", "\r\n")
            + added);
    Files.copy(cluster.resolve("admin/ca.pem"), cluster.resolve("a/clients.pem"));
    cluster = Files.move(cluster, directory.resolve("moved"));

    cluster(0, "restore", backup, "null=127.0.0.1:" + (PORT + 3));

    assertEquals(Set.of("null"), options("null").initialCluster().keySet());
    contains(Files.readString(cluster.resolve("null/holdfast.yaml")), added);
    assertFalse(Files.exists(cluster.resolve("null/audit.log")));
    assertTrue(Files.exists(cluster.resolve(".removed/a/data/member")));
    for (String script : List.of("admin/env.sh", "admin/env.ps1")) {
      contains(
          Files.readString(cluster.resolve(script)), "='https://127.0.0.1:" + (PORT + 3) + "'");
      contains(
          Files.readString(cluster.resolve(script)), cluster.resolve("admin/ca.pem").toString());
    }
    start("null").close();
  }

  @Test
  void aJoinedMemberWithoutDataPrintsItsRestoreCommand() throws IOException {
    String other = "b=https://127.0.0.1:" + (PORT + 4);
    Files.writeString(
        settings,
        Files.readString(settings)
            .replace("state: new", "state: existing")
            .replace("initial-cluster: ", "initial-cluster: " + other + ","));
    Files.createFile(cluster.resolve("a/bootstrapped"));
    contains(
        assertThrows(StartupException.class, () -> start("a")).getMessage(),
        other + " --initial-advertise-peer-urls");
  }

  @Test
  void aFileInTheDataDirectoryResetsRootOnce() throws Exception {
    String old = Files.readString(cluster.resolve("admin/root-password")).strip();
    Path file = cluster.resolve("a/data/member/reset-root-password");
    try (Member member = start("a")) {
      Files.writeString(file, "short");
      RootReset.run(member, cluster.resolve("a/data"));
      assertTrue(signsIn(member, old));
    }
    Files.writeString(file, "a new long password\n");
    try (Member member = start("a")) {
      TestCluster.awaitTrue("the reset", () -> signsIn(member, "a new long password"));
      assertFalse(signsIn(member, old));
    }
    assertFalse(Files.exists(file));
    contains(Files.readString(cluster.resolve("a/audit.log")), "ResetRootPassword");
  }

  private static boolean signsIn(Member member, String password) {
    return member
        .auth()
        .authenticate("root", password)
        .handle((token, failure) -> failure == null)
        .toCompletableFuture()
        .join();
  }

  @Test
  @DisabledOnOs(OS.WINDOWS)
  void aCopyUndoesNoChangeOnTheHost() throws Exception {
    Path host = directory.resolve("the host");
    install(0, host);
    Files.writeString(settings, Files.readString(settings).replace("keep: 24", "keep: 48"));
    contains(install(0, host), "restart the members");

    Files.writeString(
        host.resolve("holdfast.yaml"), "log-level: debug\n", StandardOpenOption.APPEND);
    contains(install(1, host), "(log-level)");
    Files.writeString(settings, "log-level: debug\n", StandardOpenOption.APPEND);
    install(0, host);

    Files.writeString(
        host.resolve("peer-ca.pem"), Files.readString(cluster.resolve("admin/ca.pem")));
    contains(install(1, host), "no CA in common");
    Files.writeString(
        host.resolve("peer-ca.pem"),
        Files.readString(cluster.resolve("a/peer-ca.pem")),
        StandardOpenOption.APPEND);
    install(0, host);

    String key = "1".repeat(64);
    Files.writeString(host.resolve("encryption-keys"), key, StandardOpenOption.APPEND);
    String refusal = install(1, host);
    contains(refusal, "a key that the copy lacks");
    assertFalse(refusal.contains(key));

    Files.writeString(settings, Files.readString(settings).replace("\"a\"", "b"));
    contains(install(1, host), "the member a already exists");
  }

  private String install(int exitCode, Path host) throws Exception {
    Path output = directory.resolve("output");
    int actual =
        new ProcessBuilder(
                "sh",
                "-c",
                "tar -C \"$0\" -cf - . | sh ../../src/main/packaging/install-member \"$1\"",
                cluster.resolve("a").toString(),
                host.toString())
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start()
            .waitFor();
    assertEquals(exitCode, actual, Files.readString(output));
    return Files.readString(output);
  }
}
