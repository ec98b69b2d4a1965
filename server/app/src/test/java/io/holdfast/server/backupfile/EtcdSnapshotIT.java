package io.holdfast.server.backupfile;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.api.etcdserverpb.KVGrpc;
import io.holdfast.api.etcdserverpb.PutRequest;
import io.holdfast.server.disk.RealDisk;
import io.holdfast.server.error.StartupException;
import io.holdfast.server.grpc.LiveMember;
import io.holdfast.server.member.Member;
import io.holdfast.server.member.config.MemberConfig;
import io.holdfast.server.member.opening.Restore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Members that are made of a real etcd's files are asked what that etcd was asked before, and have
 * to answer alike; and so has an etcd that is made of theirs. Skipped, with a message, where no
 * etcd is installed; {@code -Dholdfast.peer.etcd=} names another one than that on the PATH.
 */
@Tag("process")
class EtcdSnapshotIT {
  private static final int HASH_BYTES = 32;
  private static final int QUESTIONS = Integer.getInteger("holdfast.questions", 500);
  private static final int QUESTIONS_TO_BARE_FILE = 100;

  @TempDir Path directory;

  private final long seed = Long.getLong("holdfast.seed", System.nanoTime());
  private RealEtcd etcd;

  @BeforeEach
  void start() throws Exception {
    System.out.println("seed " + seed);
    etcd = RealEtcd.start(directory.resolve("etcd"));
  }

  @AfterEach
  void stop() throws Exception {
    if (etcd != null) {
      etcd.close();
    }
  }

  @Test
  void aMemberAnswersAsTheEtcdDidWhoseFilesItIsMadeOf() throws Exception {
    SeededStore store = new SeededStore(seed, etcd.channel());
    store.fill();
    List<String> before = store.ask(QUESTIONS, etcd.channel());
    assertTrue(before.stream().filter(answer -> answer.length() > 40).count() > QUESTIONS / 2);
    Path snapshot = directory.resolve("etcd.db");
    store.save(etcd.channel(), snapshot);
    stop();
    Path bare = directory.resolve("etcd/member/snap/db");
    for (Path file : List.of(snapshot, bare)) {
      Path data = directory.resolve("of-" + file.getFileName());
      assertEquals(store.revision(), restore(file, data).revision());
      try (LiveMember member = LiveMember.start(data)) {
        int questions = file.equals(snapshot) ? QUESTIONS : QUESTIONS_TO_BARE_FILE;
        List<String> after = store.ask(questions, member.channel());
        SeededStore.assertSame(before, after);
        if (file.equals(snapshot)) {
          store.save(member.channel(), directory.resolve("member.db"));
        }
        assertEquals(store.revision() + 1, store.putOneMore(member.channel()));
      }
    }
    goBack(store, directory.resolve("member.db"), before);
  }

  /** With etcd's own tools. */
  private void goBack(SeededStore store, Path snapshot, List<String> before) throws Exception {
    Path data = directory.resolve("back");
    String status = RealEtcd.snapshotTool("status", snapshot.toString());
    assertTrue(status.contains(", " + store.revision() + ", "), status);
    RealEtcd.snapshotTool("restore", snapshot.toString(), "--data-dir=" + data);
    etcd = RealEtcd.start(data);
    SeededStore.assertSame(before, store.ask(before.size(), etcd.channel()));
    assertEquals(store.revision() + 1, store.putOneMore(etcd.channel()));
  }

  /** An etcd that is killed has its last changes in the log alone. */
  @Test
  void whatOnlyTheLogHasIsThereToo() throws Exception {
    SeededStore store = new SeededStore(seed, etcd.channel());
    store.fill();
    Path older = directory.resolve("older");
    store.save(etcd.channel(), older);
    assertTrue(store.change() > 0, "some of it is refused");
    List<String> before = store.ask(QUESTIONS, etcd.channel());
    stop();
    Path file = directory.resolve("etcd/member/snap/db");
    byte[] snapshot = Files.readAllBytes(older);
    Files.write(file, Arrays.copyOf(snapshot, snapshot.length - HASH_BYTES));
    Restore.Result result = restore(file, directory.resolve("m"));
    assertEquals(store.revision(), result.revision());
    try (LiveMember member = LiveMember.start(directory.resolve("m"))) {
      SeededStore.assertSame(before, store.ask(QUESTIONS, member.channel()));
    }
  }

  @Test
  void anEtcdAnswersAsTheMemberDidWhoseSnapshotItIsMadeOf() throws Exception {
    stop();
    Path snapshot = directory.resolve("holdfast.db");
    SeededStore store;
    List<String> before;
    try (LiveMember member = LiveMember.start(directory.resolve("m"))) {
      store = new SeededStore(seed, member.channel());
      store.fill();
      before = store.ask(QUESTIONS, member.channel());
      store.save(member.channel(), snapshot);
    }
    goBack(store, snapshot, before);
  }

  @Test
  void whoeverIsToJoinAnEtcdIsToldWhatToDoInstead() throws Exception {
    KVGrpc.newBlockingStub(etcd.channel())
        .withWaitForReady()
        .put(PutRequest.newBuilder().setKey(SeededStore.NEW_KEY).build());
    String own = "http://127.0.0.1:" + RealEtcd.freePort();
    for (boolean founding : new boolean[] {true, false}) {
      MemberConfig config =
          MemberConfig.builder("m", directory.resolve("m"))
              .listenPeerUrls(List.of(own))
              .initialAdvertisePeerUrls(List.of(own))
              .initialCluster(
                  new TreeMap<>(Map.of("default", List.of(etcd.peerUrl()), "m", List.of(own))))
              .foundsCluster(founding)
              .build();
      String refused =
          assertThrows(StartupException.class, () -> Member.start(config).close()).getMessage();
      assertTrue(
          refused.contains(etcd.peerUrl() + ", which appears to be an etcd member"), refused);
    }
  }

  private static Restore.Result restore(Path file, Path data) throws IOException {
    MemberConfig config = MemberConfig.builder("default", data).build();
    return new Restore(new RealDisk(), new Restore.Plan(file, config, 0, false), read -> {}).run();
  }
}
