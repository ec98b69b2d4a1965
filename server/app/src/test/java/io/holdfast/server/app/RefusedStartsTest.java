package io.holdfast.server.app;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.server.app.diagnosis.Finding;
import io.holdfast.server.app.diagnosis.Finding.Weight;
import io.holdfast.server.app.flag.FlagValues;
import io.holdfast.server.app.flag.ServerOptions;
import io.holdfast.server.app.log.Logs;
import io.holdfast.server.audit.AuditLog;
import io.holdfast.server.auth.Caller;
import io.holdfast.server.encryption.EncryptionUseCases;
import io.holdfast.server.error.StartupException;
import io.holdfast.server.member.Member;
import io.holdfast.server.mvcc.Key;
import io.holdfast.server.ops.WorkTimings;
import io.holdfast.server.port.FreePort;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** For each way in which a start is refused, doctor reports the server's own message. */
@Tag("unit")
@Tag("slow")
class RefusedStartsTest {
  @TempDir private Path directory;
  private final Map<String, String> flags = new HashMap<>();
  private final List<AutoCloseable> open = new ArrayList<>();
  private String peer;
  private Member other;

  private interface Cause {
    void apply(RefusedStartsTest test) throws Exception;
  }

  private record Case(String message, Cause cause) {
    @Override
    public String toString() {
      return message;
    }
  }

  /** Flags as {@code name=value}; {@code @} is the test's directory, which contains "junk". */
  private static Case flags(String message, String... given) {
    return new Case(message, test -> test.set(given));
  }

  /** What happens to the files of a member that has run. */
  private static Case data(String message, Cause cause) {
    return new Case(
        message,
        test -> {
          test.run().close();
          cause.apply(test);
        });
  }

  static Stream<Case> settings() {
    return Stream.of(
        flags("--log-outputs=", "log-outputs=@/missing/log"),
        flags("--log-outputs=", "log-outputs=@"),
        flags("NoSuchFileException", "audit-log=@/missing/audit"),
        flags("Not a directory", "audit-log=@/junk/audit"),
        flags("Is a directory", "audit-log=@"),
        flags("cannot use the data directory", "data-dir=@/junk/data"),
        flags("NotDirectoryException", "wal-dir=@/junk"),
        flags("which is not a WAL file", "wal-dir=@"),
        flags("junk", "encryption-key-file=@/junk"),
        flags("command", "encryption-key-command=false"),
        flags("junk", "auth-token=jwt,sign-method=RS256,priv-key=@/junk"),
        flags("must begin with https", "oidc-issuer-url=ftp://127.0.0.1:1", "oidc-client-id=a"),
        flags(
            "needs the lines",
            "archive=s3://bucket",
            "archive-s3-endpoint=http://127.0.0.1:1",
            "archive-s3-credentials-file=@/junk"),
        flags(
            "junk",
            "listen-client-urls=https://127.0.0.1:0",
            "cert-file=@/junk",
            "key-file=@/junk"),
        flags(
            "self-signed",
            "listen-client-urls=https://127.0.0.1:0",
            "auto-tls=true",
            "data-dir=@/junk"),
        flags("is not a socket", "listen-client-urls=unix://@/junk"),
        new Case("has the same address", test -> test.set("listen-client-urls=" + test.peer)),
        new Case("cannot listen on", test -> test.set("listen-client-urls=" + test.busyUrl())));
  }

  static Stream<Case> clusters() {
    return Stream.of(
        flags("no member named", "initial-cluster=other=http://127.0.0.1:1"),
        flags("make them the same", "initial-cluster=m=http://127.0.0.1:1"),
        flags("lists only this member", "initial-cluster-state=existing"),
        flags("requires the data of an existing member", "force-new-cluster=true"),
        new Case("no member of the cluster responds", test -> test.beside(freeUrl(), "existing")),
        new Case("which is already running", test -> test.besideARunningOne("new")),
        new Case("has run in this cluster before", test -> test.loseTheDataOfOneOfTwo("new")),
        new Case("has run before", test -> test.loseTheDataOfOneOfTwo("existing")),
        new Case("removed", RefusedStartsTest::removeOneOfTwo),
        new Case("add it first", test -> test.besideARunningOne("existing")));
  }

  static Stream<Case> files() {
    return Stream.of(
        data("is new, but this member has taken part", test -> Files.delete(test.segment())),
        data("is new, but this member has taken part", test -> test.set("wal-dir=@/empty")),
        data("no peer to recover", test -> Files.write(test.segment(), new byte[8192])),
        data("is an etcd data directory", test -> test.write("wal/" + ETCD_SEGMENT)),
        data("which is not a WAL file", test -> test.write("wal/notes.wal")),
        data("Is a directory", test -> test.replaceByDirectory("snap/db")),
        data("cannot read", test -> test.replaceByDirectory("vote")),
        data("cannot use the data directory", test -> test.replaceByDirectory("lock")),
        new Case("--encryption-key-file", RefusedStartsTest::loseTheEncryptionKey),
        data("already been repaired", test -> test.write("snap/db", "snap/db.damaged-8")));
  }

  private static final String ETCD_SEGMENT = "0000000000000000-0000000000000000.wal";

  @BeforeEach
  void aMemberThatStarts() throws IOException {
    Files.writeString(directory.resolve("junk"), "junk");
    peer = freeUrl();
    set("name=m", "data-dir=@/data", "listen-peer-urls=" + peer);
    set("listen-client-urls=http://127.0.0.1:0", "advertise-client-urls=http://127.0.0.1:1");
  }

  @AfterEach
  void closeAll() throws Exception {
    for (AutoCloseable resource : open) {
      resource.close();
    }
  }

  @ParameterizedTest
  @MethodSource({"settings", "clusters", "files"})
  void doctorNamesTheCause(Case refusal) throws Exception {
    refusal.cause().apply(this);
    List<String> wrong = doctor(Weight.WRONG);
    String message = assertThrows(StartupException.class, () -> start().close()).getMessage();
    assertTrue(message.contains(refusal.message()), message);
    assertTrue(wrong.contains(message), message + " is not among " + wrong);
  }

  @Test
  void whatStartsPasses() throws Exception {
    set("listen-client-urls=https://127.0.0.1:0", "auto-tls=true", "log-outputs=stderr");
    set("backup-dir=@/new/backups", "backup-interval=1h", "archive=@/archive");
    assertEquals(List.of(), doctor(Weight.WRONG));
    run().close();
    assertEquals(List.of(), doctor(Weight.WRONG));
  }

  @Test
  void aPodWithoutDataPassesBecauseItJoinsByItself() throws Exception {
    set("name=m-0", "initial-advertise-peer-urls=http://m-0.peers.invalid:2380");
    set("initial-cluster-state=existing");
    assertTrue(doctor(Weight.WRONG).toString().contains("lists only this member"));
    set("kubernetes-membership=true");
    assertEquals(List.of(), doctor(Weight.WRONG));
  }

  @Test
  void aRepairIsAnnouncedAndNotMade() throws Exception {
    run().close();
    write("snap/db");
    assertEquals(List.of(), doctor(Weight.WRONG));
    assertTrue(doctor(Weight.NOTE).toString().contains("rebuilt from the WAL"));
    run().close();
  }

  @Test
  void aRemovalWhileTheMemberWasDownIsReported() throws Exception {
    String url = freeUrl();
    set("name=other", "data-dir=@/other", "listen-peer-urls=" + url);
    other = run();
    open.add(other);
    other.cluster().memberAdd(List.of(peer), true).toCompletableFuture().join();
    set("name=m", "data-dir=@/data", "listen-peer-urls=" + peer);
    beside(url, "existing");
    Member learner = run();
    learner.close();
    assertEquals(List.of(), doctor(Weight.WRONG));
    other.cluster().memberRemove(learner.memberId()).toCompletableFuture().join();
    assertTrue(doctor(Weight.WRONG).toString().contains("was permanently removed"));
  }

  @Test
  void backupsThatCannotBeWrittenAreReported() throws Exception {
    set("backup-dir=@/junk/backups", "backup-interval=1h", "archive=@/junk");
    List<String> wrong = doctor(Weight.WRONG);
    assertEquals(2, wrong.size(), wrong::toString);
    assertTrue(wrong.get(0).startsWith("--backup-dir=") && wrong.get(1).startsWith("--archive="));
  }

  private ServerOptions options() {
    return ServerOptionsReader.read(FlagValues.of(flags, Map.of()));
  }

  /** Also verifies that no file has changed. */
  private List<String> doctor(Weight weight) throws IOException {
    Map<Path, String> before = tree();
    List<Finding> findings = new DoctorChecks(options()).findings();
    assertEquals(before, tree());
    return findings.stream().filter(one -> one.weight() == weight).map(Finding::text).toList();
  }

  private Map<Path, String> tree() throws IOException {
    Map<Path, String> tree = new TreeMap<>();
    try (Stream<Path> paths = Files.walk(directory)) {
      for (Path path : paths.filter(one -> !one.startsWith(directory.resolve("other"))).toList()) {
        int hash = Files.isRegularFile(path) ? Arrays.hashCode(Files.readAllBytes(path)) : 0;
        tree.put(path, hash + " " + Files.getLastModifiedTime(path));
      }
    }
    return tree;
  }

  /** What {@link ServerProcess} does, without Quarkus and without taking over the test's log. */
  private Member start() {
    ServerOptions options = options();
    ServerOptions.Logging log = options.logging();
    if (log.outputs().stream().anyMatch(Logs::isFile)) {
      Logs.install(log.level(), log.format(), log.outputs(), log.rotation());
    }
    Ports.check(options);
    TlsSetup tls = TlsSetup.load(options);
    log.audit().ifPresent(file -> AuditLog.open(file.path(), file.rotation()));
    return MemberStart.begin(options, tls, new WorkTimings()).await();
  }

  private Member run() throws Exception {
    Member member = start();
    member.joined().toCompletableFuture().get(2, TimeUnit.MINUTES);
    return member;
  }

  private void set(String... given) {
    for (String flag : given) {
      String[] parts = flag.replace("@", directory.toString()).split("=", 2);
      flags.put(parts[0], parts[1]);
    }
  }

  private void beside(String url, String state) {
    set("initial-cluster=m=" + peer + ",other=" + url, "initial-cluster-state=" + state);
  }

  private void besideARunningOne(String state) throws Exception {
    String url = freeUrl();
    set("name=other", "data-dir=@/other", "listen-peer-urls=" + url);
    other = run();
    open.add(other);
    // A member opens its peer port only once it has a peer.
    other.cluster().memberAdd(List.of(freeUrl()), true).toCompletableFuture().join();
    set("name=m", "data-dir=@/data", "listen-peer-urls=" + peer);
    beside(url, state);
  }

  /** Returns this member; the other one keeps running. */
  private Member oneOfTwo() throws Exception {
    String url = freeUrl();
    beside(url, "new");
    // This member leads, and so applies its own removal.
    set("election-timeout=50000");
    set("name=other", "data-dir=@/other", "listen-peer-urls=" + url);
    other = start();
    open.add(other);
    set("name=m", "data-dir=@/data", "listen-peer-urls=" + peer);
    set("election-timeout=1000");
    Member member = run();
    // Linearizable, so the other member then knows that this one has started.
    other.cluster().memberList(true).toCompletableFuture().get(2, TimeUnit.MINUTES);
    return member;
  }

  private void loseTheDataOfOneOfTwo(String state) throws Exception {
    oneOfTwo().close();
    set("data-dir=@/empty", "initial-cluster-state=" + state);
  }

  private void removeOneOfTwo() throws Exception {
    set("strict-reconfig-check=false");
    try (Member member = oneOfTwo()) {
      member.cluster().memberRemove(member.memberId()).toCompletableFuture().join();
      member.removed().toCompletableFuture().get(2, TimeUnit.MINUTES);
    }
  }

  private void loseTheEncryptionKey() throws Exception {
    Files.writeString(directory.resolve("key"), "ab".repeat(32));
    set("encryption-key-file=@/key");
    try (Member member = run()) {
      member
          .extensions()
          .get(EncryptionUseCases.class)
          .change(Caller.ANONYMOUS, List.of(Key.of("secret/")), List.of())
          .toCompletableFuture()
          .get(2, TimeUnit.MINUTES);
    }
    flags.remove("encryption-key-file");
  }

  private void write(String... files) throws IOException {
    for (String file : files) {
      Files.writeString(directory.resolve("data/member").resolve(file), "junk".repeat(4096));
    }
  }

  private void replaceByDirectory(String file) throws IOException {
    Path path = directory.resolve("data/member").resolve(file);
    Files.delete(path);
    Files.createDirectory(path);
  }

  private Path segment() throws IOException {
    try (Stream<Path> files = Files.list(directory.resolve("data/member/wal"))) {
      return files.filter(file -> file.toString().endsWith(".wal")).findFirst().orElseThrow();
    }
  }

  private String busyUrl() throws IOException {
    ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
    open.add(socket);
    return "http://127.0.0.1:" + socket.getLocalPort();
  }

  private static String freeUrl() {
    return "http://127.0.0.1:" + FreePort.next();
  }
}
