package io.holdfast.server.member;

import static io.holdfast.server.member.TestCluster.await;
import static io.holdfast.server.member.TestCluster.awaitTrue;
import static io.holdfast.server.member.TestCluster.bytes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.reflect.Reflection;
import io.holdfast.server.apply.Command;
import io.holdfast.server.backupfile.archive.ArchivePlace;
import io.holdfast.server.backupfile.archive.S3Login;
import io.holdfast.server.disk.Disk;
import io.holdfast.server.disk.InterceptedDisk;
import io.holdfast.server.disk.RealDisk;
import io.holdfast.server.member.config.ArchiveOptions;
import io.holdfast.server.member.config.BackupSchedule;
import io.holdfast.server.member.config.BootstrapOptions;
import io.holdfast.server.member.config.MachineEnvironment;
import io.holdfast.server.member.config.MemberConfig;
import io.holdfast.server.mvcc.Key;
import io.holdfast.server.ops.ArchiveMetrics;
import io.holdfast.server.port.FreePort;
import io.holdfast.server.service.overview.MemberStanding;
import io.holdfast.server.transport.PeerSecurity;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A member whose backup storage is full or unusable. */
@Tag("unit")
@Tag("slow")
@Timeout(180)
class BackupStorageTest {
  private static final Duration DAY = Duration.ofDays(1);

  @TempDir Path directory;

  /** The backup volume is full while this returns true. */
  private volatile BooleanSupplier full = () -> false;

  private volatile String failure = "No space left on device";
  private volatile long usableBytes = 4L << 30;

  @Test
  void expiredChainsAreDeletedAlthoughWritesFail() throws Exception {
    List<Path> chains = writeChains(3);
    failure = "an error that does not mention space";
    full = () -> Files.exists(chains.get(0));
    try (Member member = start(archiving(Duration.ofMillis(1)))) {
      archiveAWrite(member);
    }
    assertTrue(Files.exists(chains.get(2)));
  }

  @Test
  void aFullArchiveGivesUpOnlyItsOldestChain() throws Exception {
    List<Path> chains = writeChains(3);
    try (Member member = start(archiving(DAY))) {
      archiveAWrite(member);
      full = () -> Files.exists(chains.get(0));
      archiveAWrite(member);
      assertEquals(0, ArchiveMetrics.value(member, "holdfast_archive_gaps_total"));
    }
    assertEquals(chains.subList(1, 3), stored().subList(0, 2));
  }

  @Test
  void otherFailuresDeleteNothingThatHasNotExpired() throws Exception {
    List<Path> chains = writeChains(2);
    failure = "Permission denied";
    full = () -> true;
    try (Member member = start(archiving(DAY))) {
      awaitMetric(member, "archive_failures_total", 3);
    }
    assertEquals(chains, stored());
  }

  @ParameterizedTest
  @ValueSource(strings = {"base-", "log-"})
  void theLastRestorableChainIsNeverDeleted(String corrupt) throws Exception {
    List<Path> chains = writeChains(3);
    for (String object : new RealDisk().list(chains.get(2))) {
      if (object.startsWith(corrupt)) {
        corrupt(chains.get(2).resolve(object));
      }
    }
    full = () -> true;
    try (Member member = start(archiving(Duration.ofMillis(1)))) {
      awaitMetric(member, "archive_failures_total", 8);
    }
    assertEquals(chains.subList(1, 3), stored());
  }

  @Test
  void scheduledBackupsReplaceTheOldestButNeverTheLastGoodOne() throws Exception {
    try (Member member = start(scheduled())) {
      awaitMetric(member, "backup_success_total", 3);
      Path oldest = stored().get(0);
      full = () -> Files.exists(oldest);
      awaitTrue("room for a backup", () -> Files.notExists(oldest));
      awaitMetric(member, "backup_success_total", 6);
    }
    List<Path> before = stored();
    for (Path file : before.subList(2, before.size())) {
      corrupt(file);
    }
    full = () -> true;
    try (Member member = start(scheduled())) {
      awaitMetric(member, "backup_failures_total", 3);
    }
    assertEquals(before.subList(1, before.size()), stored());
  }

  @Test
  void backupsLeaveTheSpaceThatWritesNeed() throws Exception {
    try (Member member = start(scheduled())) {
      awaitMetric(member, "backup_success_total", 2);
      usableBytes = member.counters().diskWatermarkBytes() + (16 << 10);
      awaitMetric(member, "backup_failures_total", 2);
      put(member);
    }
  }

  @Test
  void aMemberServesWithAnUnwritableVolumeAndReportsTheMissedBackup() throws Exception {
    start(config()).close();
    Files.createFile(volume());
    AtomicLong ahead = new AtomicLong();
    MemberConfig config =
        archiving(DAY)
            .option(
                BootstrapOptions.class,
                new BootstrapOptions(
                    Optional.empty(), false, Optional.of(volume().resolve("marker"))))
            .build();
    try (Member member = Member.start(config, Environments.aheadBy(ahead))) {
      await(member.joined());
      put(member);
      assertFalse(isOverdue(member));
      ahead.set(Duration.ofMinutes(10).toNanos());
      assertTrue(isOverdue(member));
      Files.delete(volume());
      archiveAWrite(member);
      assertFalse(isOverdue(member));
    }
  }

  @Test
  void aMemberWithDataStartsWithoutItsCredentials() throws Exception {
    start(config()).close();
    S3Login.Flags missing = new S3Login.Flags(directory.resolve("missing").toString(), "", "", "");
    ArchivePlace bucket =
        ArchivePlace.of("s3://b", "http://127.0.0.1:" + FreePort.next(), "r", "", missing);
    try (Member member = start(config().archive(options(bucket, DAY)))) {
      awaitMetric(member, "archive_failures_total", 1);
      put(member);
    }
  }

  private static boolean isOverdue(Member member) throws Exception {
    MemberStanding standing = await(member.maintenance().overview().standingOf(member.memberId()));
    return ((MemberStanding.Figures) standing).backup().orElseThrow().overdue();
  }

  private List<Path> writeChains(int count) throws Exception {
    for (int i = 0; i < count; i++) {
      try (Member member = start(archiving(DAY))) {
        awaitMetric(member, "archive_bases_total", 1);
        archiveAWrite(member);
      }
    }
    return stored();
  }

  private static void corrupt(Path file) throws IOException {
    byte[] bytes = Files.readAllBytes(file);
    bytes[bytes.length / 2] ^= 1;
    Files.write(file, bytes);
  }

  private Path volume() {
    return directory.resolve("backups");
  }

  /** The oldest first. */
  private List<Path> stored() throws IOException {
    return new RealDisk().list(volume()).stream().map(volume()::resolve).toList();
  }

  private MemberConfig.Builder config() {
    return MemberConfig.builder("m", directory.resolve("data"));
  }

  private MemberConfig.Builder scheduled() {
    return config().backupSchedule(new BackupSchedule(volume(), 100, 1000));
  }

  private MemberConfig.Builder archiving(Duration retention) {
    return config().archive(options(new ArchivePlace.Folder(volume()), retention));
  }

  private static ArchiveOptions options(ArchivePlace place, Duration retention) {
    return new ArchiveOptions(place, Duration.ofMillis(50), DAY, retention, Duration.ZERO, 1 << 20);
  }

  private Member start(MemberConfig.Builder config) throws Exception {
    Disk disk =
        new InterceptedDisk(
            new RealDisk(),
            new InterceptedDisk.Interceptor() {
              @Override
              public void before(InterceptedDisk.Call call, Path path) throws IOException {
                boolean takesSpace =
                    call == InterceptedDisk.Call.WRITE
                        || call == InterceptedDisk.Call.CREATE_DIRECTORY;
                if (takesSpace && path.startsWith(volume()) && full.getAsBoolean()) {
                  throw new IOException(failure);
                }
              }

              @Override
              public long usableBytes() {
                return usableBytes;
              }
            });
    Member member =
        Member.start(
            config.build(),
            new MachineEnvironment(PeerSecurity.plaintext()) {
              @Override
              public Disk disk() {
                return withSize(disk);
              }
            });
    await(member.joined());
    return member;
  }

  /** A disk without a size has no watermark. */
  private static Disk withSize(Disk disk) {
    return Reflection.newProxy(
        Disk.class,
        (proxy, method, arguments) -> {
          try {
            return method.getName().equals("totalBytes")
                ? 8L << 30
                : method.invoke(disk, arguments);
          } catch (InvocationTargetException e) {
            throw e.getCause();
          }
        });
  }

  private static long put(Member member) throws Exception {
    return await(member.keyValues().put(Command.Put.of(Key.of("k"), new byte[1])))
        .header()
        .revision();
  }

  private static void archiveAWrite(Member member) throws Exception {
    awaitMetric(member, "archive_revision", put(member));
  }

  private static void awaitMetric(Member member, String name, long least) throws Exception {
    awaitTrue(name, () -> (long) ArchiveMetrics.value(member, "holdfast_" + name) >= least);
  }
}
