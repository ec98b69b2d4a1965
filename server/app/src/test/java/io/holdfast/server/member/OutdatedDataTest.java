package io.holdfast.server.member;

import static io.holdfast.server.member.TestCluster.await;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.server.app.ServerOptionsReader;
import io.holdfast.server.app.diagnosis.DataDirectoryChecks;
import io.holdfast.server.app.flag.FlagValues;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Members that are started on an earlier copy of their data directory. */
@Tag("unit")
@Tag("slow")
@Timeout(180)
class OutdatedDataTest {
  private static final int FIRST_PORT = 25_760;

  @TempDir Path directory;

  @Test
  void theMemberStopsWithTheCauseAndTheRemedy() throws Exception {
    try (TestCluster cluster = TestCluster.start(directory, FIRST_PORT)) {
      int outdated = (cluster.awaitLeader() + 1) % TestCluster.SIZE;
      Path data = directory.resolve("m" + outdated);
      cluster.stopMember(outdated);
      copy(data, directory.resolve("earlier"));
      cluster.startMember(outdated);
      cluster.awaitJoined();
      cluster.putMany(outdated, 20, 20);
      cluster.stopMember(outdated);
      Files.move(data, directory.resolve("latest"));
      Files.move(directory.resolve("earlier"), data);

      CompletableFuture<Throwable> failure = new CompletableFuture<>();
      cluster.startMember(outdated, failure::complete);

      String message = await(failure).toString();
      assertFalse(message.contains("Invariant"), message);
      assertTrue(message.contains(data + " is an earlier copy"), message);
      assertTrue(message.contains("holdfast cluster replace m" + outdated), message);

      cluster.stopMember(outdated);
      assertTrue(doctor(data).contains("WRONG data: the member stopped"), doctor(data));
      Files.move(data, directory.resolve("earlier"));
      Files.move(directory.resolve("latest"), data);
      Files.createFile(data.resolve("member/outdated"));
      cluster.startMember(outdated);
      cluster.awaitJoined();
      assertFalse(doctor(data).contains("the member stopped"), "a start forgets the last stop");
    }
  }

  private static String doctor(Path data) {
    FlagValues flags = FlagValues.of(Map.of("data-dir", data.toString()), Map.of());
    return new DataDirectoryChecks(ServerOptionsReader.read(flags)).findings().toString();
  }

  @Test
  void aMemberWithLaterWritesStopsIfAMajorityWasPutBack() throws Exception {
    try (TestCluster cluster = TestCluster.start(directory, FIRST_PORT)) {
      for (int i = 0; i < 2; i++) {
        cluster.stopMember(i);
        copy(directory.resolve("m" + i), directory.resolve("earlier" + i));
        cluster.startMember(i);
        cluster.awaitJoined();
      }
      cluster.putMany(2, 50, 50);
      cluster.close();
      CompletableFuture<Throwable> failure = new CompletableFuture<>();
      for (int i = 0; i < 2; i++) {
        Files.move(directory.resolve("m" + i), directory.resolve("latest" + i));
        Files.move(directory.resolve("earlier" + i), directory.resolve("m" + i));
        cluster.startMember(i, failure::complete);
      }
      cluster.awaitJoined();
      // The third member ignores a leader of an earlier term than its own.
      for (int i = 0; i < 6; i++) {
        int leader = cluster.awaitLeader();
        await(
            cluster.member(leader).maintenance().moveLeader(cluster.member(1 - leader).memberId()));
      }
      cluster.startMember(2, failure::complete);

      String message = await(failure).toString();
      assertFalse(message.contains("Invariant"), message);
      assertTrue(message.contains("earlier copies"), message);
    }
  }

  private static void copy(Path from, Path to) throws IOException {
    try (Stream<Path> tree = Files.walk(from)) {
      for (Path path : tree.toList()) {
        Files.copy(path, to.resolve(from.relativize(path)));
      }
    }
  }
}
