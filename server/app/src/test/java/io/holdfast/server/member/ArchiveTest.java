package io.holdfast.server.member;

import static io.holdfast.server.member.TestCluster.await;
import static io.holdfast.server.member.TestCluster.awaitTrue;
import static io.holdfast.server.member.TestCluster.bytes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.server.apply.Command;
import io.holdfast.server.audit.AuditRecord;
import io.holdfast.server.audit.AuditTrail;
import io.holdfast.server.audit.RecordedAudit;
import io.holdfast.server.auth.Caller;
import io.holdfast.server.backupfile.BackupStatus;
import io.holdfast.server.backupfile.archive.ArchivePlace;
import io.holdfast.server.backupfile.archive.Chain;
import io.holdfast.server.cli.snapshot.SnapshotCommand;
import io.holdfast.server.crypto.KeyRing;
import io.holdfast.server.crypto.KeySource;
import io.holdfast.server.disk.RealDisk;
import io.holdfast.server.encryption.EncryptionUseCases;
import io.holdfast.server.member.config.ArchiveOptions;
import io.holdfast.server.member.config.MemberConfig;
import io.holdfast.server.mvcc.Key;
import io.holdfast.server.ops.ArchiveMetrics;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** Real members archive into a folder, and the command line brings their past back. */
@Tag("unit")
@Tag("slow")
@Timeout(180)
class ArchiveTest {
  private static final int FIRST_PORT = 26_700;
  private static final Duration OFTEN = Duration.ofMillis(100);
  private static final Duration NEVER = Duration.ofDays(1);
  private static final long PENDING_BYTES_MAX = 1 << 20;

  @TempDir Path directory;

  @Test
  void everyRevisionComesBackAlthoughItWasCompacted() throws Exception {
    Map<Long, Integer> hashes = new TreeMap<>();
    Instant beforeTheMistake;
    try (Member member = start(config("m"))) {
      await(member.leases().grant(7, 3600));
      await(member.auth().roleAdd(Caller.ANONYMOUS, "early"));
      for (int i = 0; i < 4; i++) {
        hashes.put(put(member, "k" + i % 3, "v" + i), hash(member));
      }
      beforeTheMistake = aMomentBetween();
      await(member.leases().revoke(7));
      await(member.auth().roleAdd(Caller.ANONYMOUS, "late"));
      await(member.keyValues().compact(put(member, "k0", "mistake"), true));
      hashes.put(0L, hash(member));
    }
    assertEquals(hashes.remove(0L), extractedHash());
    for (long revision : hashes.keySet()) {
      assertEquals(hashes.get(revision), extractedHash("--to-revision=" + revision));
    }
    snapshot(
        "restore",
        "--name=back",
        "--bump-revision=0",
        "--data-dir=" + directory.resolve("back"),
        "--to-time="
            + beforeTheMistake.atOffset(ZoneOffset.ofHours(2)).toString().replace('T', ' '));
    try (Member back = start(config("back"))) {
      assertEquals(hashes.get(5L), hash(back));
      assertEquals(List.of(7L), await(back.leases().leases()).body());
      assertEquals(List.of("early"), await(back.auth().roleList(Caller.ANONYMOUS)).body());
    }
    refused("does not have revision 99", () -> extractedHash("--to-revision=99"));
    refused("does not cover", () -> extractedHash("--to-time=2001-01-01 00:00:00 +0100"));
    refused("the last point before it", () -> extractedHash("--to-time=2999-01-01t00:00z"));
    refused("expected a date, time and zone", () -> extractedHash("--to-time=2001-01-01T00:00:00"));
    refused("is not empty", () -> snapshot("restore", "--data-dir=" + directory.resolve("m")));
    refused(
        "snapshot extract",
        () -> snapshot("restore", "--initial-cluster=a=http://127.0.0.1:1,b=http://127.0.0.1:2"));
  }

  @Test
  void aRestoredClusterWithTheSameIdIsNeverMixedWithTheOldOne() throws Exception {
    int oldHash;
    Instant oldTime;
    try (Member member = start(config("m"))) {
      put(member, "k", "common");
      put(member, "k", "old");
      oldHash = hash(member);
      oldTime = aMomentBetween();
      for (int i = 0; i < 9; i++) {
        put(member, "k", "further");
      }
    }
    snapshot(
        "restore",
        "--name=m",
        "--bump-revision=0",
        "--data-dir=" + directory.resolve("back"),
        "--to-revision=2");
    int newHash;
    try (Member back = start(config("back"))) {
      assertEquals(3, put(back, "k", "new"));
      newHash = hash(back);
    }
    assertEquals(chains().get(0).name().cluster(), chains().get(1).name().cluster());
    refused("in more than one history", () -> extractedHash("--to-revision=3"));
    assertEquals(oldHash, extractedHash("--to-revision=3", "--chain=" + chains().get(0).name()));
    assertEquals(oldHash, extractedHash("--to-time=" + oldTime));
    assertEquals(newHash, extractedHash());
    damage(object(chains().get(0), 3));
    refused("is corrupt", () -> extractedHash("--to-revision=3"));
    start(config("other").initialClusterToken("other")).close();
    refused("several clusters", this::extractedHash);
  }

  @Test
  void othersCoverALeaderThatWasAwayAndItsDamage() throws Exception {
    Map<Long, Integer> hashes = new TreeMap<>();
    try (TestCluster cluster =
        TestCluster.start(
            directory,
            FIRST_PORT,
            config ->
                config
                    .archive(options(NEVER, NEVER, NEVER))
                    .snapshotCount(20)
                    .snapshotCatchupEntries(5))) {
      for (int i = 0; i < TestCluster.SIZE; i++) {
        awaitArchived(cluster.member(i), 1);
      }
      int leader = cluster.awaitLeader();
      hashes.put(put(cluster.member(leader), "k", "before"), hash(cluster.member(leader)));
      cluster.stopMember(leader);
      int next = cluster.awaitLeader();
      hashes.put(put(cluster.member(next), "k", "meanwhile"), hash(cluster.member(next)));
      cluster.putMany(next, 200, 10);
      cluster.startMember(leader);
      awaitArchived(cluster.member(leader), 203);
      hashes.put(put(cluster.member(leader), "k", "after"), hash(cluster.member(leader)));
      for (int i = 0; i < TestCluster.SIZE; i++) {
        awaitArchived(cluster.member(i), 204);
      }
    }
    damage(folder(chains().get(3)).resolve("base-000000"));
    damage(object(chains().get(2), 2));
    for (long revision : hashes.keySet()) {
      assertEquals(hashes.get(revision), extractedHash("--to-revision=" + revision));
    }
  }

  @Test
  void aSnapshotFromTheLeaderBeginsANewChain() throws Exception {
    AtomicBoolean deaf = new AtomicBoolean();
    try (GrowingCluster cluster =
        GrowingCluster.start(
            directory,
            FIRST_PORT + 5,
            config -> config.snapshotCount(20).snapshotCatchupEntries(5))) {
      Member leader = cluster.member(0);
      cluster.add(1, true);
      try (Member learner =
          Member.start(
              cluster.joiningConfig(1).archive(options(NEVER, NEVER, NEVER)).build(),
              Environments.losingMessagesWhile(deaf))) {
        awaitArchived(learner, 1);
        // The leader cuts its log in the background.
        for (int puts = 100; learner.counters().snapshotsInstalledTotal() == 0; puts *= 2) {
          deaf.set(true);
          for (int i = 0; i < puts; i++) {
            put(leader, "k", "v" + i);
          }
          deaf.set(false);
          awaitArchived(learner, put(leader, "k", "heard"));
        }
        awaitArchived(learner, put(leader, "k", "last"));
        assertEquals(hash(leader), extractedHash());
        assertTrue(metric(learner, "gaps_total") > 0);
      }
    }
  }

  @Test
  void aMemberThatIsCutOffDoesNotClaimThatTime() throws Exception {
    AtomicBoolean deaf = new AtomicBoolean();
    try (GrowingCluster cluster =
        GrowingCluster.start(directory, FIRST_PORT + 7, config -> config)) {
      Member leader = cluster.member(0);
      cluster.add(1, true);
      try (Member learner =
          Member.start(
              cluster.joiningConfig(1).archive(options(NEVER, NEVER, NEVER)).build(),
              Environments.losingMessagesWhile(deaf))) {
        awaitArchived(learner, put(leader, "k", "before"));
        deaf.set(true);
        put(leader, "k", "missed");
        Instant missed = Instant.now().plusMillis(1);
        awaitTrue("no leader", () -> learner.health().leaderId() == 0);
        awaitTrue("a long outage", () -> Instant.now().isAfter(missed.plusSeconds(5)));
        refused("does not cover", () -> extractedHash("--to-time=" + missed));
        deaf.set(false);
        awaitArchived(learner, put(leader, "k", "after"));
        refused("does not cover", () -> extractedHash("--to-time=" + missed));
        assertEquals(hash(leader), extractedHash());
      }
    }
  }

  @Test
  void aLeaderThatIsPausedWhileItAppliesAWriteDoesNotClaimThatTime() throws Exception {
    AtomicLong pausedNanos = new AtomicLong();
    RecordedAudit pausing =
        new RecordedAudit() {
          @Override
          public void note(AuditRecord record) {
            if (!record.keys().isEmpty()) {
              pausedNanos.set(Duration.ofHours(1).toNanos());
            }
          }
        };
    try (GrowingCluster cluster = GrowingCluster.start(directory, 26_760, config -> config)) {
      cluster.grow(1, true);
      MemberConfig.Builder archiving =
          cluster
              .config(0, cluster.config(0).initialCluster())
              .archive(options(NEVER, NEVER, NEVER));
      cluster.stop(0);
      Member leader =
          cluster.start(
              0,
              archiving.option(AuditTrail.class, pausing).build(),
              Environments.aheadBy(pausedNanos));
      awaitArchived(leader, 1);

      // The learner can apply and acknowledge the write while the leader stands still.
      leader.keyValues().put(Command.Put.of(Key.of("k"), bytes("committed before the pause")));
      awaitArchived(leader, 2);

      Instant inThePause = Instant.now().plus(Duration.ofMinutes(30));
      refused("does not cover", () -> extractedHash("--to-time=" + inThePause));
    }
  }

  @Test
  void damagedAndMissingPiecesAreNamedAndWhatIsBeforeThemRestores() throws Exception {
    int first;
    try (Member member = start(config("m"))) {
      awaitArchived(member, put(member, "k", "2"));
      first = hash(member);
      awaitArchived(member, put(member, "k", "3"));
      put(member, "k", "4");
    }
    Path piece = object(chains().get(0), 3);
    damage(piece);
    refused(
        piece.getFileName() + " is corrupt; the preceding files end at revision 2",
        this::extractedHash);
    Files.delete(piece);
    refused("an archive file is missing", this::extractedHash);
    assertFalse(chains().get(0).isUnbroken());
    assertEquals(first, extractedHash("--to-revision=2"));
    damage(folder(chains().get(0)).resolve("base-000000"));
    refused("base snapshot is corrupt", () -> extractedHash("--to-revision=2"));
    assertEquals(List.of("archive", "extracted.db", "m"), new RealDisk().list(directory));
  }

  @Test
  @DisabledOnOs(value = OS.WINDOWS, disabledReason = "creating a link needs a privilege")
  void writesGoOnWhileTheArchiveIsAway() throws Exception {
    // As with a mount: the link stays, and what it leads to goes.
    Path mounted = Files.createDirectory(directory.resolve("mounted"));
    Path away = directory.resolve("away");
    Files.createSymbolicLink(archive(), mounted);
    try (Member member = start(config("m"))) {
      Files.move(mounted, away);
      put(member, "k", "short outage");
      int during = hash(member);
      awaitTrue("a failure", () -> metric(member, "failures_total") > 1);
      Files.move(away, mounted);
      awaitArchived(member, put(member, "k", "back"));
      assertEquals(during, extractedHash("--to-revision=2"));

      double gaps = metric(member, "gaps_total");
      Files.move(mounted, away);
      for (int i = 0; i < 30; i++) {
        put(member, "large", "x".repeat(200_000));
      }
      assertTrue(metric(member, "pending_bytes") < 2 * PENDING_BYTES_MAX);
      Files.move(away, mounted);
      awaitTrue("a gap", () -> metric(member, "gaps_total") > gaps);
      awaitArchived(member, put(member, "k", "back again"));
      assertEquals(hash(member), extractedHash());
      refused("does not have revision 30", () -> extractedHash("--to-revision=30"));

      double bases = metric(member, "bases_total");
      Files.move(mounted, away);
      Files.createDirectory(mounted);
      awaitTrue("a base in the emptied archive", () -> metric(member, "bases_total") > bases);
      assertEquals(hash(member), extractedHash());
    }
  }

  @Test
  void encryptedValuesStayEncrypted() throws Exception {
    Path keys = Files.writeString(directory.resolve("keys"), "ab".repeat(32));
    int hash;
    try (Member member =
        start(
            config("m")
                .encryptionKeys(KeyRing.open(new KeySource.KeyFile(keys)))
                .archive(options(NEVER, NEVER, OFTEN)))) {
      await(
          member
              .extensions()
              .get(EncryptionUseCases.class)
              .change(Caller.ANONYMOUS, List.of(Key.of("s/")), List.of()));
      put(member, "s/k", "hidden words");
      put(member, "k", "open words");
      hash = hash(member);
      awaitRehearsals(member);
      assertEquals(0, metric(member, "rehearsal_failures_total"));
    }
    refused("--encryption-key-file", this::extractedHash);
    assertEquals(hash, extractedHash("--encryption-key-file=" + keys));
    for (Path path : List.of(archive(), directory.resolve("extracted.db"))) {
      StringBuilder all = new StringBuilder();
      try (Stream<Path> files = Files.walk(path)) {
        for (Path file : files.filter(Files::isRegularFile).toList()) {
          all.append(Files.readString(file, StandardCharsets.ISO_8859_1));
        }
      }
      assertTrue(all.toString().contains("open words"));
      assertFalse(all.toString().contains("hidden words"));
    }
  }

  @Test
  @Timeout(60)
  void theFirstRehearsalDoesNotWaitForAWholeInterval() throws Exception {
    try (Member member = start(config("m").archive(options(NEVER, NEVER, Duration.ofMinutes(1))))) {
      awaitTrue("a rehearsal", () -> metric(member, "rehearsal_success_total") > 0);
    }
  }

  @Test
  void aRehearsalFindsDamageAndDifferencesAndANewChainMendsThem() throws Exception {
    try (Member member = start(config("m").archive(options(NEVER, NEVER, OFTEN)))) {
      await(member.leases().grant(7, 3600));
      awaitArchived(member, put(member, "k", "2"));
      await(member.keyValues().compact(put(member, "k", "3"), false));
      awaitRehearsals(member);
      assertEquals(0, metric(member, "rehearsal_failures_total"));
      assertTrue(metric(member, "rehearsal_last_success_timestamp_seconds") > 0);
      assertTrue(metric(member, "rehearsal_last_duration_seconds") > 0);
      assertTrue(metric(member, "reached_timestamp_seconds") > 0);

      damage(object(chains().get(0), 2));
      awaitTrue("damage found", () -> metric(member, "rehearsal_failures_total") > 0);
      awaitRehearsals(member);
      assertEquals(hash(member), extractedHash());

      double failures = metric(member, "rehearsal_failures_total");
      member
          .context()
          .node()
          .execute(
              () ->
                  member
                      .context()
                      .applier()
                      .backend()
                      .bucket("stray")
                      .put(bytes("not"), bytes("from the log")));
      awaitTrue("a difference found", () -> metric(member, "rehearsal_failures_total") > failures);
    }
    assertFalse(Files.exists(directory.resolve("m/rehearsal")));
  }

  @Test
  void chainsFollowEachOtherWithoutAGapAndExpire() throws Exception {
    start(config("other").initialClusterToken("other")).close();
    String foreign = chains().get(0).name().text();
    try (Member member = start(config("m").archive(options(OFTEN, NEVER, NEVER)))) {
      while (metric(member, "bases_total") < 4) {
        put(member, "k", "v");
      }
    }
    List<Chain> before = chains();
    for (int i = 2; i < before.size(); i++) {
      assertTrue(before.get(i - 1).end().index() >= before.get(i).start().index());
      assertTrue(before.get(i - 1).end().millis() >= before.get(i).start().millis());
    }
    Chain last = before.get(before.size() - 1);
    aMomentBetween();
    Member later = start(config("m").archive(options(NEVER, Duration.ofMillis(1), NEVER)));
    try (later) {
      awaitTrue("the oldest chain's end", () -> !Files.exists(folder(before.get(1))));
    }
    List<String> left = chains().stream().map(chain -> chain.name().text()).toList();
    assertTrue(left.containsAll(List.of(foreign, last.name().text())), left::toString);
  }

  private Path archive() {
    return directory.resolve("archive");
  }

  private ArchiveOptions options(Duration base, Duration retention, Duration rehearsal) {
    return new ArchiveOptions(
        new ArchivePlace.Folder(archive()), OFTEN, base, retention, rehearsal, PENDING_BYTES_MAX);
  }

  private MemberConfig.Builder config(String name) {
    return MemberConfig.builder(name, directory.resolve(name))
        .archive(options(NEVER, NEVER, NEVER));
  }

  private static Member start(MemberConfig.Builder config) throws Exception {
    Member member = Member.start(config.build());
    await(member.joined());
    awaitArchived(member, 1);
    return member;
  }

  private static long put(Member member, String key, String value) throws Exception {
    return await(member.keyValues().put(Command.Put.of(Key.of(key), bytes(value))))
        .header()
        .revision();
  }

  private static int hash(Member member) throws Exception {
    return await(member.maintenance().hashKv(0)).body().hash();
  }

  private static Instant aMomentBetween() throws InterruptedException {
    Instant moment = Instant.now();
    Thread.sleep(3);
    return moment;
  }

  private static double metric(Member member, String name) {
    return ArchiveMetrics.value(member, "holdfast_archive_" + name);
  }

  private static void awaitArchived(Member member, long revision) throws Exception {
    awaitTrue("revision " + revision, () -> (long) metric(member, "revision") >= revision);
  }

  /** Two, as the first may have begun earlier. */
  private static void awaitRehearsals(Member member) throws Exception {
    double before = metric(member, "rehearsal_success_total");
    awaitTrue("rehearsals", () -> metric(member, "rehearsal_success_total") >= before + 2);
  }

  private List<Chain> chains() throws IOException {
    return Chain.allIn(new ArchivePlace.Folder(archive()).open(new RealDisk()), "");
  }

  private Path folder(Chain chain) {
    return archive().resolve(chain.name().text());
  }

  /** The file with the entry that made a revision. */
  private Path object(Chain chain, long revision) {
    return folder(chain)
        .resolve(
            chain.pieces().stream()
                .filter(piece -> piece.end().revision() >= revision)
                .findFirst()
                .orElseThrow()
                .name());
  }

  private static void damage(Path file) throws IOException {
    byte[] content = Files.readAllBytes(file);
    content[50] ^= 1;
    Files.write(file, content);
  }

  private int extractedHash(String... options) throws IOException {
    Path file = directory.resolve("extracted.db");
    snapshot(
        Stream.concat(Stream.of("extract", file.toString()), Stream.of(options))
            .toArray(String[]::new));
    return BackupStatus.of(new RealDisk(), file, read -> {}).hashKv().hash();
  }

  private void snapshot(String... arguments) {
    String[] all =
        Stream.concat(Stream.of(arguments), Stream.of("--archive=" + archive()))
            .toArray(String[]::new);
    assertEquals(
        0,
        new CommandLine.RunLast().execute(new CommandLine(new SnapshotCommand()).parseArgs(all)));
  }

  private static void refused(String reason, Executable command) {
    String message = assertThrows(CommandLine.PicocliException.class, command).getMessage();
    assertTrue(message.contains(reason), message);
  }
}
