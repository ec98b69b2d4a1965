package io.holdfast.server.member;

import static io.holdfast.server.member.TestCluster.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.server.auth.Caller;
import io.holdfast.server.crypto.KeyRing;
import io.holdfast.server.crypto.KeySource;
import io.holdfast.server.encryption.EncryptionUseCases;
import io.holdfast.server.erasure.Eraser;
import io.holdfast.server.mvcc.Key;
import io.holdfast.server.service.Response;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("unit")
@Tag("slow")
@Timeout(300)
class ErasureClusterTest {
  private static final int FIRST_PORT = 26_410;
  private static final String SECRET = "the plaintext of a secret";

  @TempDir Path directory;

  @Test
  void plaintextIsErasedOrReported() throws Exception {
    Path keys =
        Files.writeString(
            directory.resolve("keys"), Base64.getEncoder().encodeToString(new byte[32]));
    try (TestCluster cluster =
        TestCluster.start(
            directory,
            FIRST_PORT,
            config -> config.encryptionKeys(KeyRing.open(new KeySource.KeyFile(keys))))) {
      cluster.put(0, "s/rewritten", SECRET);
      cluster.put(0, "s/forgotten", "another value");
      await(
          cluster
              .member(0)
              .extensions()
              .get(EncryptionUseCases.class)
              .change(Caller.ANONYMOUS, List.of(Key.of("s/")), List.of()));
      long rewritten = cluster.put(0, "s/rewritten", SECRET).header().revision();
      cluster.put(0, "plain", "a later revision");
      Path snap = directory.resolve("m0/member/snap");
      Path quarantined = Files.writeString(snap.resolve("db.damaged-1"), "anything");
      Files.writeString(snap.resolve("incoming.part"), SECRET);

      Eraser.Result first = erase(cluster, 0).get(4, TimeUnit.MINUTES).body();
      assertEquals(rewritten, first.compactedRevision(), "no more history goes than necessary");
      assertEquals(Set.of(snap.resolve("db"), quarantined), first.remaining().keySet());
      assertTrue(first.remaining().get(snap.resolve("db")).contains("s/forgotten"));
      assertEquals(SECRET, cluster.get(0, "s/rewritten"));
      cluster.stopMember(0);
      assertFalse(hasSecret(0));
      cluster.startMember(0);
      cluster.stopMember(1);
      assertTrue(hasSecret(1), "a member that was not erased still has it");
      cluster.startMember(1);
      cluster.awaitJoined();
      assertEquals(SECRET, cluster.get(0, "s/rewritten"));
    }
  }

  /** The leader keeps recent entries in memory, and would send them to a member that lacks them. */
  @Test
  void aMemberThatCatchesUpLaterGetsNoPlaintext() throws Exception {
    try (TestCluster cluster = TestCluster.start(directory, FIRST_PORT + TestCluster.SIZE)) {
      int leader = cluster.awaitLeader();
      int behind = (leader + 1) % TestCluster.SIZE;
      int follower = (leader + 2) % TestCluster.SIZE;
      cluster.stopMember(behind);
      cluster.put(leader, "password", SECRET);
      long changed = cluster.put(leader, "password", "changed").header().revision();
      await(cluster.member(leader).keyValues().compact(changed, false));

      List<CompletableFuture<Response<Eraser.Result>>> erasures = new ArrayList<>();
      erasures.add(erase(cluster, leader));
      erasures.add(erase(cluster, follower));
      for (CompletableFuture<Response<Eraser.Result>> erasure : erasures) {
        assertEquals(new Eraser.Result(0, Map.of()), erasure.get(4, TimeUnit.MINUTES).body());
      }
      cluster.startMember(behind);
      cluster.awaitJoined();
      assertEquals("changed", cluster.get(behind, "password"));
    }
    for (int number = 0; number < TestCluster.SIZE; number++) {
      assertFalse(hasSecret(number), "member " + number);
    }
  }

  private static CompletableFuture<Response<Eraser.Result>> erase(TestCluster cluster, int number) {
    return cluster
        .member(number)
        .extensions()
        .get(Eraser.class)
        .erase(Caller.ANONYMOUS)
        .toCompletableFuture();
  }

  private boolean hasSecret(int number) throws IOException {
    try (Stream<Path> files = Files.walk(directory.resolve("m" + number))) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        if (Files.readString(file, StandardCharsets.ISO_8859_1).contains(SECRET)) {
          return true;
        }
      }
    }
    return false;
  }
}
