package io.holdfast.server.member;

import static io.holdfast.server.member.TestCluster.await;
import static io.holdfast.server.member.TestCluster.bytes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.server.apply.Command;
import io.holdfast.server.audit.AuditLog;
import io.holdfast.server.audit.AuditQuery;
import io.holdfast.server.audit.AuditRecord;
import io.holdfast.server.audit.AuditTrail;
import io.holdfast.server.audit.RecordedAudit;
import io.holdfast.server.logfile.LogRotation;
import io.holdfast.server.member.config.MemberConfig;
import io.holdfast.server.mvcc.Key;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Every member's audit has every write, once, whatever has happened to the member. */
@Tag("unit")
@Timeout(120)
class AuditedClusterTest {
  private static final int FIRST_PORT = 31_423;
  private static final LogRotation NEVER = new LogRotation(1 << 30, 0, Duration.ZERO, false, false);

  @TempDir Path directory;

  @Test
  void allMembersHaveTheSameWrites() throws Exception {
    List<RecordedAudit> audits = new ArrayList<>();
    try (TestCluster cluster =
        TestCluster.start(
            directory,
            FIRST_PORT,
            config -> {
              audits.add(new RecordedAudit());
              return config.option(AuditTrail.class, audits.get(audits.size() - 1));
            })) {
      for (int i = 0; i < TestCluster.SIZE; i++) {
        cluster.put(i, "key" + i, "value");
      }
      for (int i = 0; i < TestCluster.SIZE; i++) {
        assertEquals("value", cluster.get(i, "key2"));
      }
    }
    assertEquals(TestCluster.SIZE, audits.size());
    for (RecordedAudit audit : audits) {
      assertEquals(List.of("key0@2", "key1@3", "key2@4"), writes(audit.records()));
    }
  }

  /**
   * What a crash may leave: a store that has none of the log's entries yet, and an audit that has
   * the first of them.
   */
  @Test
  void afterARestartNothingIsTwiceAndNothingMissing() throws Exception {
    run();
    Path early = Files.createDirectory(directory.resolve("early"));
    copyStore(data(), early);
    List<String> before = run("a", "b", "c");
    assertEquals(List.of("a@2", "b@3", "c@4"), before);
    copyStore(early, data());
    List<String> lines = Files.readAllLines(file());
    Files.write(file(), lines.subList(0, lines.size() - 1));
    assertEquals(List.of("a@2", "b@3", "c@4", "d@5"), run("d"));
    assertEquals(List.of("a@2", "b@3", "c@4", "d@5", "e@6"), run("e"));
  }

  @Test
  void aRestoredStoreReplaysWhatItsInheritedAuditLogLost() throws Exception {
    run("a", "b", "c", "d", "e", "f", "g", "h");
    Files.move(data(), directory.resolve("abandoned"));
    int inherited = run().size();
    Path early = Files.createDirectory(directory.resolve("early"));
    copyStore(data(), early);
    run("x", "y");
    copyStore(early, data());
    dropLinesFrom("x");
    List<String> all = run("z");
    assertEquals(List.of("x@2", "y@3", "z@4"), all.subList(inherited, all.size()));
    assertEquals(1, linesWithCall("reset").size());
    assertEquals(all, run());
  }

  @Test
  void writesThatAreNotReplayedAreMarkedAsLostOnce() throws Exception {
    run("a", "b", "c");
    dropLinesFrom("b");
    run();
    assertEquals(List.of("a@2", "d@5"), run("d"));
    List<String> marks = linesWithCall("lost");
    assertEquals(1, marks.size());
    assertTrue(marks.get(0).contains("revisions 3 to 4"), marks.get(0));
  }

  @Test
  void aSnapshotFromTheLeaderLeavesAMark() throws Exception {
    RecordedAudit audit = new RecordedAudit();
    try (GrowingCluster cluster =
        GrowingCluster.start(
            directory, FIRST_PORT, config -> config.snapshotCount(20).snapshotCatchupEntries(5))) {
      Member leader = cluster.member(0);
      long revision = 0;
      for (int i = 0; i < 50; i++) {
        Command.Put put = Command.Put.of(Key.of("k"), bytes("1"));
        revision = await(leader.keyValues().put(put)).header().revision();
      }
      leader.context().node().makeRecoveryPoint();
      TestCluster.awaitTrue("a cut log", () -> leader.context().node().status().firstIndex() > 10);
      cluster.add(1, true);
      try (Member learner =
          Member.start(cluster.joiningConfig(1).option(AuditTrail.class, audit).build())) {
        await(learner.joined());
        assertTrue(learner.counters().snapshotsInstalledTotal() > 0);
      }
      AuditRecord mark = audit.records().get(0);
      assertEquals("lost", mark.origin().call());
      assertTrue(mark.names().get(0).startsWith("entries 1 to "), mark.names()::toString);
      assertEquals(revision - mark.revision(), writes(audit.records()).size());
    }
  }

  /** Cuts the audit log off before the put of a key. */
  private void dropLinesFrom(String key) throws IOException {
    String put = "\"put\":[\"" + key + "\"]";
    Files.write(
        file(),
        Files.readAllLines(file()).stream().takeWhile(line -> !line.contains(put)).toList());
  }

  private List<String> linesWithCall(String call) throws IOException {
    return Files.readAllLines(file()).stream()
        .filter(line -> line.contains("\"call\":\"" + call + "\""))
        .toList();
  }

  private Path file() {
    return directory.resolve("audit.log");
  }

  private Path data() {
    return directory.resolve("data");
  }

  /** All that lies in a data directory but the log. */
  private static void copyStore(Path from, Path to) throws IOException {
    try (Stream<Path> files = Files.walk(from)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        Path name = from.relativize(file);
        if (!name.toString().contains("wal")) {
          Files.createDirectories(to.resolve(name).getParent());
          Files.copy(file, to.resolve(name), StandardCopyOption.REPLACE_EXISTING);
        }
      }
    }
  }

  /** Starts a member, puts keys, and tells all writes that its audit has then. */
  private List<String> run(String... keys) throws Exception {
    try (AuditLog audit = AuditLog.open(file(), NEVER);
        Member member =
            Member.start(
                MemberConfig.builder("default", data()).option(AuditTrail.class, audit).build())) {
      await(member.joined());
      for (String key : keys) {
        await(member.keyValues().put(Command.Put.of(Key.of(key), bytes("1"))));
      }
      return writes(
          audit
              .read(new AuditQuery(Optional.empty(), "", 0, Long.MAX_VALUE, false, 0, 100))
              .records());
    }
  }

  private static List<String> writes(List<AuditRecord> records) {
    return records.stream()
        .filter(record -> !record.keys().isEmpty())
        .map(record -> Key.of(record.keys().get(0).range().start()) + "@" + record.revision())
        .toList();
  }
}
