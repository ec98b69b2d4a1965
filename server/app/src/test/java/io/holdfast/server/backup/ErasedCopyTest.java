package io.holdfast.server.backup;

import static io.holdfast.server.member.TestCluster.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.util.concurrent.Uninterruptibles;
import io.holdfast.server.apply.Command;
import io.holdfast.server.auth.Caller;
import io.holdfast.server.backupfile.archive.ArchivePlace;
import io.holdfast.server.disk.Disk;
import io.holdfast.server.disk.InterceptedDisk;
import io.holdfast.server.disk.RealDisk;
import io.holdfast.server.erasure.Eraser;
import io.holdfast.server.member.Member;
import io.holdfast.server.member.config.ArchiveOptions;
import io.holdfast.server.member.config.MachineEnvironment;
import io.holdfast.server.member.config.MemberConfig;
import io.holdfast.server.mvcc.Key;
import io.holdfast.server.ops.ArchiveMetrics;
import io.holdfast.server.transport.PeerSecurity;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** An erasure also removes the copy of the store that a restore verification has made. */
@Tag("unit")
@Tag("slow")
@Timeout(300)
class ErasedCopyTest {
  private static final Duration DAY = Duration.ofDays(1);

  @TempDir Path directory;

  @Test
  void deletesTheCopyOfAKilledProcess() throws Exception {
    try (Member member = Member.start(config().build())) {
      await(member.joined());
      Files.writeString(Files.createDirectory(copy()).resolve("db"), "a secret");

      assertEquals(Map.of(), erase(member).get().remaining());
      assertFalse(Files.exists(copy()));
    }
  }

  @Test
  void abortsARunningVerificationWithoutCountingAFailure() throws Exception {
    CountDownLatch writing = new CountDownLatch(1);
    CountDownLatch released = new CountDownLatch(1);
    Disk disk =
        new InterceptedDisk(
            new RealDisk(),
            (call, path) -> {
              if (call == InterceptedDisk.Call.WRITE && path.startsWith(copy())) {
                writing.countDown();
                Uninterruptibles.awaitUninterruptibly(released);
              }
            });
    ArchivePlace archive = new ArchivePlace.Folder(directory.resolve("archive"));
    Duration interval = Duration.ofMinutes(1);
    MemberConfig config =
        config()
            .archive(
                new ArchiveOptions(archive, Duration.ofMillis(50), DAY, DAY, interval, 1 << 20))
            .build();
    MachineEnvironment environment =
        new MachineEnvironment(PeerSecurity.plaintext()) {
          @Override
          public Disk disk() {
            return disk;
          }
        };
    try (Member member = Member.start(config, environment)) {
      CompletableFuture<Eraser.Result> erasure;
      try {
        writing.await();
        await(member.keyValues().put(Command.Put.of(Key.of("k"), new byte[1])));
        erasure = erase(member);
        RestoreVerification verification = member.extensions().get(RestoreVerification.class);
        while (!erasure.isDone() && !verification.isAborting()) {
          TimeUnit.MILLISECONDS.sleep(10);
        }
      } finally {
        released.countDown();
      }

      assertEquals(Map.of(), erasure.get().remaining());
      while (ArchiveMetrics.value(member, "holdfast_archive_rehearsal_success_total") == 0) {
        assertEquals(0, ArchiveMetrics.value(member, "holdfast_archive_rehearsal_failures_total"));
        TimeUnit.MILLISECONDS.sleep(10);
      }
      assertEquals(0, ArchiveMetrics.value(member, "holdfast_archive_rehearsal_failures_total"));
      assertTrue(
          ArchiveMetrics.value(member, "holdfast_archive_bases_total") >= 2,
          "the next verification restores no value from before the erasure");
    }
  }

  private MemberConfig.Builder config() {
    return MemberConfig.builder("m", directory.resolve("data"));
  }

  private Path copy() {
    return directory.resolve("data/rehearsal");
  }

  private static CompletableFuture<Eraser.Result> erase(Member member) {
    return member
        .extensions()
        .get(Eraser.class)
        .erase(Caller.ANONYMOUS)
        .thenApply(response -> response.body())
        .toCompletableFuture();
  }
}
