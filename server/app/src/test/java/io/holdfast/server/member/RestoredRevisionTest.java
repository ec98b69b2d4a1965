package io.holdfast.server.member;

import static io.holdfast.server.member.TestCluster.await;
import static io.holdfast.server.member.TestCluster.awaitTrue;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.server.apply.Command;
import io.holdfast.server.cli.snapshot.SnapshotCommand;
import io.holdfast.server.member.config.MemberConfig;
import io.holdfast.server.mvcc.Key;
import io.holdfast.server.mvcc.MvccStore;
import io.holdfast.server.service.Backup;
import io.holdfast.server.service.BackupForm;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/** A restored store never repeats a revision that clients have seen. */
@Tag("unit")
@Tag("slow")
class RestoredRevisionTest {
  @TempDir Path directory;
  private long seen;

  @ParameterizedTest
  @EnumSource(
      value = BackupForm.class,
      names = {"HOLDFAST", "ETCD"})
  void eachRestoreOfASingleMemberIsHigher(BackupForm form) throws Exception {
    Path backup = backup(form);
    for (String round : List.of("first", "second")) {
      MemberConfig config = MemberConfig.builder("default", directory.resolve(round)).build();
      restore(backup, config);
      try (Member member = Member.start(config)) {
        assertBeyondWhatWasSeen(member);
        seen = put(member);
      }
    }
  }

  @Test
  void anOlderBackupIsRestoredAboveTheRestoreOfANewerOne() throws Exception {
    Path older = backup(BackupForm.HOLDFAST);
    Path newer = directory.resolve("newer.db");
    for (Path backup : List.of(older, newer, older)) {
      MemberConfig config = MemberConfig.builder("default", directory.resolve("r" + seen)).build();
      restore(backup, config);
      try (Member member = Member.start(config)) {
        assertBeyondWhatWasSeen(member);
        seen = put(member);
        try (Backup saved = await(member.maintenance().backup(BackupForm.HOLDFAST));
            OutputStream out = Files.newOutputStream(newer)) {
          saved.writeTo(out);
        }
      }
    }
  }

  @Test
  void membersThatAreRestoredSeparatelyAgree() throws Exception {
    Path backup = backup(BackupForm.HOLDFAST);
    for (String round : List.of("first", "second")) {
      try (TestCluster cluster = TestCluster.prepare(directory.resolve(round), 31_240)) {
        for (int i = 0; i < TestCluster.SIZE; i++) {
          restore(backup, cluster.config(i).build());
        }
        cluster.startMember(0);
        assertFalse(cluster.member(0).secured().toCompletableFuture().isDone());
        cluster.startMember(1);
        await(cluster.member(0).secured());
        assertBeyondWhatWasSeen(cluster.member(0));
        cluster.awaitLeader();
        seen = put(cluster.member(0));

        cluster.startMember(2);
        await(cluster.member(2).secured());
        cluster.stopMember(1);
        cluster.startMember(1);
        for (int i = 0; i < TestCluster.SIZE; i++) {
          MvccStore store = cluster.member(i).context().store();
          awaitTrue("the put", () -> store.currentRevision() == seen);
          assertEquals(cluster.member(0).context().store().hashKv(0), store.hashKv(0));
          assertTrue(store.awaitedRevision() < 1);
        }
      }
    }
  }

  @ParameterizedTest
  @ValueSource(longs = {100, 1L << 60})
  void anExplicitBumpIsAMinimum(long bump) throws Exception {
    Path backup = backup(BackupForm.HOLDFAST);
    seen = bump;
    for (String round : List.of("first", "second")) {
      MemberConfig config = MemberConfig.builder("default", directory.resolve(round)).build();
      restore(backup, config, "--bump-revision=" + bump, "--mark-compacted");
      try (Member member = Member.start(config)) {
        assertBeyondWhatWasSeen(member);
        seen = put(member);
      }
    }
  }

  @Test
  void aBumpOfZeroKeepsTheHistory() throws Exception {
    MemberConfig config = MemberConfig.builder("default", directory.resolve("kept")).build();
    restore(backup(BackupForm.HOLDFAST), config, "--bump-revision=0");
    try (Member member = Member.start(config)) {
      assertEquals(2, member.counters().revision());
      assertEquals(-1, member.counters().compactRevision());
    }
  }

  @Test
  void aMemberThatKeepsItsRevisionBelongsToAnotherCluster() throws Exception {
    Path backup = backup(BackupForm.HOLDFAST);
    try (TestCluster cluster = TestCluster.prepare(directory.resolve("mixed"), 31_240)) {
      restore(backup, cluster.config(0).build());
      restore(backup, cluster.config(1).build(), "--bump-revision=0");
      cluster.startMember(0);
      cluster.startMember(1);
      assertNotEquals(cluster.member(0).clusterId(), cluster.member(1).clusterId());
    }
  }

  /** The compaction cancels the watches that resume from a revision of the lost history. */
  private void assertBeyondWhatWasSeen(Member member) {
    MvccStore store = member.context().store();
    assertTrue(store.compactRevision() > seen + 1, store.compactRevision() + " after " + seen);
    assertEquals(1, store.keyCount());
  }

  /** Saves revision 2, and then writes more. */
  private Path backup(BackupForm form) throws Exception {
    Path file = directory.resolve("backup.db");
    try (Member old = Member.start(MemberConfig.builder("m0", directory.resolve("old")).build())) {
      put(old);
      try (Backup backup = await(old.maintenance().backup(form));
          OutputStream out = Files.newOutputStream(file)) {
        backup.writeTo(out);
      }
      seen = put(old);
    }
    return file;
  }

  private static long put(Member member) throws Exception {
    await(member.joined());
    return await(member.keyValues().put(Command.Put.of(Key.of("key"), new byte[1])))
        .header()
        .revision();
  }

  private static void restore(Path backup, MemberConfig member, String... more) {
    List<String> words =
        new ArrayList<>(
            List.of(
                "restore",
                backup.toString(),
                "--name=" + member.name(),
                "--data-dir=" + member.dataDirectory(),
                "--initial-advertise-peer-urls=" + member.initialAdvertisePeerUrls().get(0),
                member.initialCluster().entrySet().stream()
                    .map(one -> one.getKey() + "=" + one.getValue().get(0))
                    .collect(Collectors.joining(",", "--initial-cluster=", ""))));
    words.addAll(List.of(more));
    assertEquals(0, new CommandLine(new SnapshotCommand()).execute(words.toArray(String[]::new)));
  }
}
