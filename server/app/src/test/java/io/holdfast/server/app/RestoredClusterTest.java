package io.holdfast.server.app;

import static io.holdfast.server.member.TestCluster.await;
import static io.holdfast.server.member.TestCluster.awaitTrue;
import static io.holdfast.server.member.TestCluster.bytes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import io.holdfast.server.app.flag.FlagValues;
import io.holdfast.server.app.flag.ServerOptions;
import io.holdfast.server.apply.Command;
import io.holdfast.server.auth.Caller;
import io.holdfast.server.backupfile.etcd.EtcdFixture;
import io.holdfast.server.encryption.EncryptionUseCases;
import io.holdfast.server.error.StartupException;
import io.holdfast.server.member.Member;
import io.holdfast.server.member.config.AuthOptions;
import io.holdfast.server.member.config.MemberConfig;
import io.holdfast.server.mvcc.Key;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.ops.ArchiveMetrics;
import io.holdfast.server.ops.WorkTimings;
import io.holdfast.server.service.Backup;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Logger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Restores into a cluster from {@code holdfast init}. Each host has a copy of its folder. */
@Tag("unit")
@Tag("slow")
@Isolated("the commands print to System.out")
@Timeout(300)
class RestoredClusterTest {
  private static final int PORT = 25_730;
  private static final String OLD_PASSWORD = "from the backup";

  @TempDir Path directory;
  private final List<Member> running = new ArrayList<>();

  @AfterEach
  void stopAll() {
    running.forEach(Member::close);
    running.clear();
  }

  @ParameterizedTest
  @ValueSource(strings = {"etcd", "no users", "users", "authentication"})
  void newValuesAreEncryptedBeforeTheFirstClient(String kind) throws Exception {
    init("a");
    String plan = restore(kind.equals("etcd") ? etcdSnapshot() : plainBackup(kind));
    copy("a");
    Member member = start("a").get(0);

    assertTrue(member.auth().isEnabled());
    assertTrue(encryptsAll(member), "new values are encrypted");
    assertEquals(1, ArchiveMetrics.value(member, "holdfast_auth_enabled"));
    assertEquals(1, ArchiveMetrics.value(member, "holdfast_encryption_all_values"));
    assertEquals(1, ArchiveMetrics.value(member, "holdfast_encryption_keys_used"));
    assertFalse(plan.contains("has its encryption keys"), plan);
    contains(plan, kind.equals("etcd") ? "11 values" : "1 value");
    contains(plan, "holdfast encryption rewrite \"\"");
    assertEquals(!kind.equals("no users"), plan.contains("root keeps the password"), plan);
  }

  @Test
  void aDataDirectoryFromSnapshotRestoreIsEncryptedToo() throws Exception {
    init("a");
    copy("a");
    String peer = options("a").initialCluster().get("a").get(0).toString();
    run(
        "snapshot",
        "restore",
        plainBackup("authentication"),
        "--name=a",
        "--data-dir=" + host("a").resolve("data"),
        "--initial-advertise-peer-urls=" + peer);
    assertFalse(doctor().contains("WRONG encryption"), doctor());
    assertTrue(encryptsAll(start("a").get(0)), "new values are encrypted");
  }

  @Test
  void aNewRootGetsTheCurrentPassword() throws Exception {
    init("a");
    Files.writeString(cluster().resolve("admin/root-password"), "changed since init\n");
    restore(plainBackup("no users"));
    copy("a");
    await(start("a").get(0).auth().authenticate("root", "changed since init"));
  }

  @Test
  void encryptionThatWasDisabledOnPurposeStaysDisabled() throws Exception {
    init("a");
    copy("a");
    Member member = start("a").get(0);
    await(encryption(member).change(Caller.CLUSTER, List.of(), List.of(Key.of(""))));
    String backup = save(member);
    stopAll();

    String plan = restore(backup);
    contains(plan, "the backup's encryption settings stay in effect");
    assertFalse(plan.contains("root keeps the password"), plan);
    copy("a");
    assertFalse(encryptsAll(start("a").get(0)));
    stopAll();
    contains(doctor(), "note  encryption: ");
  }

  @Test
  void doctorFindsAClusterThatWasNeverEncrypted() throws Exception {
    init("a");
    restore(plainBackup("authentication"));
    copy("a");
    edit(host("a"), "initial-encryption: true", "initial-encryption: false");
    start("a");
    stopAll();
    assertFalse(doctor().contains("encryption: "), doctor());

    edit(host("a"), "initial-encryption: false", "initial-encryption: true");
    contains(doctor(), "WRONG encryption: ");
    Member member = start("a").get(0);
    assertFalse(encryptsAll(member), "a restart changes nothing");
    await(encryption(member).change(Caller.CLUSTER, List.of(Key.of("")), List.of()));
    stopAll();
    contains(doctor(), "ok    encryption: ");
  }

  @Test
  void membersThatLoseTheirDirectoriesRepeatNothing() throws Exception {
    init("a", "b", "c");
    restore(plainBackup("authentication"));
    copy("a", "b", "c");
    List<Member> first = start("a", "b", "c");
    long clusterId = first.get(0).clusterId();
    long restored = revision(first.get(0));
    for (Member member : first) {
      assertEquals(restored, revision(member));
      assertTrue(encryptsAll(member));
    }

    first.get(2).close();
    copy("c");
    contains(refusal(begin("c")), "holdfast cluster replace");

    stopAll();
    copy("b");
    List<MemberStart> lost = List.of(begin("b"), begin("c"));
    running.add(begin("a").await());
    for (MemberStart start : lost) {
      contains(refusal(start), "holdfast cluster replace");
    }

    stopAll();
    copy("a", "b", "c");
    List<Member> second = start("a", "b", "c");
    for (Member member : second) {
      assertNotEquals(clusterId, member.clusterId());
      assertTrue(revision(member) > restored, revision(member) + " after " + restored);
      assertEquals(revision(second.get(0)), revision(member));
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aSingleMemberRepeatsNothing(boolean ofRelease) throws Exception {
    init("a");
    restore(plainBackup("no users"));
    if (ofRelease) {
      prepareAgain(UUID.randomUUID().toString(), Duration.ZERO);
    }
    copy("a");
    Member first = start("a").get(0);
    long restored = revision(first);
    stopAll();

    copy("a");
    Member second = start("a").get(0);
    assertTrue(revision(second) > restored, revision(second) + " after " + restored);
    assertNotEquals(first.clusterId(), second.clusterId());
    long last = revision(second);
    stopAll();

    Path data = Files.move(host("a").resolve("data"), directory.resolve("kept"));
    copy("a");
    Files.move(data, host("a").resolve("data"));
    assertEquals(second.clusterId(), start("a").get(0).clusterId(), "only the folder was lost");
    stopAll();

    restore(directory.resolve("backup.db").toString());
    copy("a");
    assertTrue(revision(start("a").get(0)) > last);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void anOldRestoreNeedsAConfirmation(boolean ofRelease) throws Exception {
    init("a");
    restore(plainBackup("no users"));
    Duration age = Duration.ofHours(2);
    String token =
        UUID.randomUUID() + (ofRelease ? "" : "-" + Instant.now().minus(age).getEpochSecond());
    prepareAgain(token, age);
    copy("a");

    contains(refusal(begin("a")), "holdfast cluster restore");
    contains(doctor(), "WRONG startup: ");
    assertFalse(Files.exists(host("a").resolve("data")));

    Files.createFile(host("a").resolve("restore-" + token + ".db.confirmed"));
    start("a");
  }

  @Test
  void aConfirmedRestoreStartsWithAMajorityAndTheRestFollows() throws Exception {
    init("a", "b", "c");
    for (String name : List.of("a", "b", "c")) {
      edit(cluster().resolve(name), "initial-encryption: true", "initial-encryption: false");
    }
    restore(plainBackup("no users"));
    copy("a", "b", "c");
    Files.createFile(host("a").resolve(restoreFile().getFileName() + ".confirmed"));
    long restored = revision(start("a", "b").get(1));
    assertEquals(restored, revision(start("c").get(0)));
  }

  @Test
  void membersOfTwoRestoresDoNotCombine() throws Exception {
    init("a", "b");
    String backup = plainBackup("no users");
    restore(backup);
    copy("a");
    restore(backup);
    copy("b");
    Logger logger = Logger.getLogger("io.holdfast.server.member.opening.PreparedRestore");
    List<String> logged = new CopyOnWriteArrayList<>();
    logger.setFilter(entry -> logged.add(entry.getMessage()));
    try {
      MemberStart outdated = begin("a");
      MemberStart latest = begin("b");
      awaitTrue("the reason", () -> logged.toString().contains("another restore"));
      Files.createFile(host("b").resolve(restoreFile().getFileName() + ".confirmed"));
      running.add(latest.await());
      contains(refusal(outdated), "b is already running");
    } finally {
      logger.setFilter(null);
    }
  }

  @Test
  void restoresFromOneArchiveRepeatNoRevision() throws Exception {
    init("a");
    copy("a");
    Path archive = directory.resolve("archive");
    Files.writeString(
        host("a").resolve("holdfast.yaml"),
        "archive: ${config-dir}/../archive\n",
        StandardOpenOption.APPEND);
    String peer = options("a").initialCluster().get("a").get(0).toString();
    String firstCluster = "";
    long seen = 0;
    for (int round = 0; round < 4; round++) {
      if (round > 0) {
        delete(host("a").resolve("data"));
        run(
            "snapshot",
            "restore",
            "--archive=" + archive,
            "--chain=" + firstCluster,
            "--name=a",
            "--data-dir=" + host("a").resolve("data"),
            "--initial-advertise-peer-urls=" + peer,
            "--initial-cluster-token=" + round,
            "--encryption-key-file=" + host("a").resolve("encryption-keys"));
      }
      Member member = start("a").get(0);
      awaitTrue("a base", () -> ArchiveMetrics.value(member, "holdfast_archive_bases_total") > 0);
      if (round == 0) {
        firstCluster = Long.toHexString(member.clusterId());
      } else {
        assertTrue(revision(member) > seen, revision(member) + " after " + seen);
        assertTrue(revision(member) >= microsSince2026(Duration.ofHours(1)));
      }
      seen = revision(member);
      stopAll();
    }
  }

  @Test
  @DisabledOnOs(OS.WINDOWS)
  void aLaterRestoreIsHigherWhileRevisionsAreAheadOfTheClock() throws Exception {
    init("a");
    restore(plainBackup("no users"));
    copy("a");
    String backup = save(start("a").get(0));
    stopAll();

    // First the backup has the highest known revision, and then the folder's record.
    FolderFixture folders = new FolderFixture(directory);
    for (int round = 0; round < 2; round++) {
      folders.sh(0, "rm -rf older; cp -R cluster older");
      long first = revisionIn(restore(backup));
      long second = revisionIn(folders.holdfast(0, "older", "cluster restore " + backup));
      assertTrue(second > first, second + " after " + first);
    }
  }

  @Test
  void aLaterSnapshotRestoreIsHigherWhileRevisionsAreAheadOfTheClock() throws Exception {
    init("a");
    restore(plainBackup("no users"));
    copy("a");
    String backup = save(start("a").get(0));
    stopAll();

    long seen = 0;
    for (int round = 0; round < 2; round++) {
      delete(host("a").resolve("data"));
      run(
          "snapshot",
          "restore",
          backup,
          "--name=a",
          "--data-dir=" + host("a").resolve("data"),
          "--initial-advertise-peer-urls=" + options("a").initialCluster().get("a").get(0));
      long restored = revision(start("a").get(0));
      stopAll();
      assertTrue(restored > seen, restored + " after " + seen);
      seen = restored;
    }
  }

  private static long revisionIn(String plan) {
    return Long.parseLong(plan.replaceAll("(?s).*as revision (\\d+).*", "$1"));
  }

  @Test
  @DisabledOnOs(OS.WINDOWS)
  void aCancelledRestoreLeavesTheDataAndTheSettings() throws Exception {
    FolderFixture folders = new FolderFixture(directory);
    init("a");
    folders.install(0, "cluster/a", "host-a");
    String settings = Files.readString(host("a").resolve("holdfast.yaml"));
    Member before = start("a").get(0);
    String backup = save(before);
    await(encryption(before).change(Caller.CLUSTER, List.of(), List.of(Key.of(""))));
    stopAll();

    String cancel = "cluster restore --cancel";
    contains(restore(backup), cancel);
    contains(folders.install(1, "cluster/a", "host-a"), cancel);
    contains(refusal(begin("a")), cancel);
    folders.holdfast(0, "cluster", cancel);
    folders.install(0, "cluster/a", "host-a");

    assertEquals(settings, Files.readString(host("a").resolve("holdfast.yaml")));
    assertEquals("", folders.sh(0, "find cluster host-a -name 'restore-*.db'"));
    Member after = start("a").get(0);
    assertEquals(before.clusterId(), after.clusterId());
    assertFalse(encryptsAll(after), "the change since the backup is kept");
    stopAll();
    contains(folders.holdfast(1, "cluster", cancel), "no prepared restore");

    run("cluster", "restore", backup, "b=127.0.0.1:" + (PORT + 3), "--directory=" + cluster());
    contains(folders.holdfast(1, "cluster", cancel), ".removed");
    folders.sh(0, "rm -r cluster/b; mv cluster/.removed/a cluster");
    folders.holdfast(0, "cluster", cancel);
    folders.install(0, "cluster/a", "host-a");
    assertEquals(before.clusterId(), start("a").get(0).clusterId());
  }

  @Test
  @DisabledOnOs(OS.WINDOWS)
  void aSupersededRestoreLeavesTheHost() throws Exception {
    FolderFixture folders = new FolderFixture(directory);
    init("a");
    for (int round = 0; round < 2; round++) {
      restore(etcdSnapshot());
      folders.install(0, "cluster/a", "host-a");
      folders.sh(0, "touch host-a/restore-ours.db");
    }
    assertEquals(
        restoreFile().getFileName() + "\nrestore-ours.db\n",
        folders.sh(0, "cd host-a; ls restore-*"));
  }

  /** Rewrites the pending restore of member a. The last release had no time in its token. */
  private void prepareAgain(String token, Duration age) throws IOException {
    Path folder = cluster().resolve("a");
    Files.move(restoreFile(), folder.resolve("restore-" + token + ".db"));
    edit(folder, "(initial-cluster-token:) .*", "$1 " + token);
    edit(folder, "restore-[0-9a-f-]+\\.db", "restore-" + token + ".db");
    edit(folder, "(initial-restore-bump-revision:) .*", "$1 " + microsSince2026(age));
  }

  private static long microsSince2026(Duration ago) {
    return ChronoUnit.MICROS.between(
        Instant.parse("2026-01-01T00:00:00Z"), Instant.now().minus(ago));
  }

  private Path restoreFile() throws IOException {
    try (Stream<Path> files = Files.list(cluster().resolve("a"))) {
      return files.filter(file -> file.toString().endsWith(".db")).findFirst().orElseThrow();
    }
  }

  private static void edit(Path folder, String pattern, String replacement) throws IOException {
    Path file = folder.resolve("holdfast.yaml");
    Files.writeString(file, Files.readString(file).replaceAll(pattern, replacement));
  }

  private String etcdSnapshot() throws IOException {
    byte[] snapshot = new EtcdFixture(4_096).file().snapshot();
    return Files.write(directory.resolve("backup.db"), snapshot).toString();
  }

  private String plainBackup(String kind) throws Exception {
    MemberConfig config =
        MemberConfig.builder("old", directory.resolve("old"))
            .auth(new AuthOptions(300, AuthOptions.BCRYPT_COST_MIN, Optional.empty()))
            .build();
    try (Member old = Member.start(config)) {
      await(old.joined());
      assertEquals(0, ArchiveMetrics.value(old, "holdfast_auth_enabled"));
      assertEquals(0, ArchiveMetrics.value(old, "holdfast_encryption_all_values"));
      assertEquals(0, ArchiveMetrics.value(old, "holdfast_encryption_keys_used"));
      await(old.keyValues().put(Command.Put.of(Key.of("secret"), bytes("plain"))));
      if (!kind.equals("no users")) {
        await(old.auth().userAdd(Caller.ANONYMOUS, "root", OLD_PASSWORD, false));
      }
      if (kind.equals("authentication")) {
        await(old.auth().userGrantRole(Caller.ANONYMOUS, "root", "root"));
        await(old.auth().enable(Caller.ANONYMOUS));
      }
      return save(old);
    }
  }

  private String save(Member member) throws Exception {
    Path file = directory.resolve("backup.db");
    try (Backup backup = await(member.maintenance().backup());
        OutputStream out = Files.newOutputStream(file)) {
      backup.writeTo(out);
    }
    return file.toString();
  }

  private Path cluster() {
    return directory.resolve("cluster");
  }

  private Path host(String name) {
    return directory.resolve("host-" + name);
  }

  private void init(String... names) throws IOException {
    List<String> words = new ArrayList<>(List.of("init", "--directory=" + cluster()));
    for (int i = 0; i < names.length; i++) {
      words.add(names[i] + "=127.0.0.1:" + (PORT + 3 * i));
    }
    run(words.toArray(String[]::new));
    for (String name : names) {
      Files.writeString(
          cluster().resolve(name).resolve("holdfast.yaml"),
          "bcrypt-cost: 4\n",
          StandardOpenOption.APPEND);
    }
  }

  private String restore(String backup) {
    return run("cluster", "restore", backup, "--directory=" + cluster());
  }

  /** Each of these hosts loses its directory, and gets its folder. */
  private void copy(String... names) throws IOException {
    for (String name : names) {
      delete(host(name));
      Files.createDirectory(host(name));
      try (Stream<Path> files = Files.list(cluster().resolve(name))) {
        for (Path file : files.toList()) {
          Files.copy(file, host(name).resolve(file.getFileName()));
        }
      }
    }
  }

  private static void delete(Path path) throws IOException {
    if (Files.exists(path)) {
      MoreFiles.deleteRecursively(path, RecursiveDeleteOption.ALLOW_INSECURE);
    }
  }

  private static String run(String... words) {
    StringWriter text = new StringWriter();
    PrintWriter out = new PrintWriter(text, true);
    int exitCode = CommandLineRunner.commandLine(words).setOut(out).setErr(out).execute(words);
    assertEquals(0, exitCode, text::toString);
    return text.toString();
  }

  private ServerOptions options(String name) {
    return ServerOptionsReader.read(
        FlagValues.of(
            Map.of("config-file", host(name).resolve("holdfast.yaml").toString()), Map.of()));
  }

  private String doctor() {
    return new DoctorChecks(options("a")).findings().toString();
  }

  private MemberStart begin(String name) {
    ServerOptions options = options(name);
    return MemberStart.begin(options, TlsSetup.load(options), new WorkTimings());
  }

  private List<Member> start(String... names) throws Exception {
    List<Member> members =
        Stream.of(names).map(this::begin).toList().stream().map(MemberStart::await).toList();
    running.addAll(members);
    for (Member member : members) {
      await(member.secured());
      await(member.joined());
    }
    return members;
  }

  private String refusal(MemberStart start) {
    return assertThrows(StartupException.class, () -> running.add(start.await())).getMessage();
  }

  private static long revision(Member member) {
    return member.counters().revision();
  }

  private static EncryptionUseCases encryption(Member member) {
    return member.extensions().get(EncryptionUseCases.class);
  }

  private static boolean encryptsAll(Member member) throws Exception {
    return await(encryption(member).status(Caller.CLUSTER)).body().cover(KeyRange.prefix("any"));
  }

  private static void contains(String text, String part) {
    assertTrue(text.contains(part), text);
  }
}
