package io.holdfast.server.backup;

import static io.holdfast.server.member.TestCluster.await;
import static io.holdfast.server.member.TestCluster.awaitTrue;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.reflect.Reflection;
import io.holdfast.server.apply.Command;
import io.holdfast.server.backupfile.BackupStatus;
import io.holdfast.server.backupfile.archive.ArchivePlace;
import io.holdfast.server.disk.Disk;
import io.holdfast.server.disk.InterceptedDisk;
import io.holdfast.server.disk.RealDisk;
import io.holdfast.server.member.Member;
import io.holdfast.server.member.config.ArchiveOptions;
import io.holdfast.server.member.config.BackupSchedule;
import io.holdfast.server.member.config.MachineEnvironment;
import io.holdfast.server.member.config.MemberConfig;
import io.holdfast.server.mvcc.Key;
import io.holdfast.server.ops.ArchiveMetrics;
import io.holdfast.server.service.Backup;
import io.holdfast.server.transport.PeerSecurity;
import java.io.File;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Backups on a disk that another program fills and empties. */
@Tag("unit")
@Tag("slow")
@Timeout(180)
class FillingDiskTest {
  private static final Duration DAY = Duration.ofDays(1);
  private static final int KEEP = 8;
  private static final int STEPS = 50;
  private static final long DATA_DISK_BYTES = 1L << 30;
  private static final long WATERMARK_BYTES = 64L << 20;

  /** Where the backups are. */
  enum Volume {
    DATA_DISK,
    OWN_DISK,
    /** Its free space does not show the limit. */
    QUOTA
  }

  @TempDir Path directory;
  private volatile Volume volume = Volume.DATA_DISK;

  /** What the other program leaves for all backups together, above the watermark. */
  private volatile long capacityBytes = DATA_DISK_BYTES / 2;

  private volatile boolean keepsDeletedFiles;
  private volatile boolean failsVerification;

  @ParameterizedTest
  @EnumSource
  void asManyBackupsAsFitAreKept(Volume where) throws Exception {
    volume = where;
    long seed = Long.getLong("holdfast.seed", 1) * 31 + List.of(Volume.values()).indexOf(where);
    Random random = new Random(seed);
    int refused = 0;
    int replaced = 0;
    try (Member member = start(scheduled())) {
      fill(member);
      for (int step = 0; step < STEPS; step++) {
        capacityBytes = DATA_DISK_BYTES / 2;
        // At times, the store outgrows all earlier backups together.
        put(member, step % 25 == 5 ? 12 * (int) backupBytes(member) : random.nextInt(500));
        List<Path> before = stored();
        long size = backupBytes(member);
        long neededBytes = size + marginBytes(size);
        long roomBytes =
            switch (random.nextInt(6)) {
              case 0 -> 0;
              case 1, 2, 3 -> Math.max(0, neededBytes - random.nextLong(3 * size));
              default -> neededBytes + random.nextLong(size);
            };
        capacityBytes = usedBytes() + roomBytes;
        int deletions = 0;
        for (; roomBytes < neededBytes && deletions < before.size() - 1; deletions++) {
          roomBytes += Files.size(before.get(deletions));
        }
        boolean fits = roomBytes >= neededBytes;
        int first = fits ? Math.max(deletions, before.size() + 1 - KEEP) : 0;

        boolean taken = backUp(member);

        String place = "seed " + seed + ", step " + step;
        List<Path> after = stored();
        assertEquals(
            before.size() - first + (fits ? 1 : 0), after.size(), place + ": number of backups");
        assertEquals(fits, taken, place + ": a new backup");
        assertTrue(after.containsAll(before.subList(first, before.size())), place);
        refused += fits ? 0 : 1;
        replaced += fits ? deletions : 0;
      }
    }
    assertTrue(refused > 0 && replaced > 0, refused + " refused, " + replaced + " replaced");
    for (Path file : stored()) {
      assertTrue(BackupStatus.of(new RealDisk(), file, bytes -> {}).keyCount() > 0);
    }
  }

  @Test
  void smallBackupsGoOnWhileWritesDo() throws Exception {
    try (Member member = start(scheduled())) {
      fill(member);
      capacityBytes = (100L << 20) - WATERMARK_BYTES;
      for (int i = 0; i < 4; i++) {
        assertTrue(backUp(member), "a backup with 100 MiB free");
      }
      List<Path> before = stored();
      assertEquals(KEEP, before.size());
      capacityBytes = -WATERMARK_BYTES / 2;
      backUp(member);
      assertEquals(before, stored());
    }
  }

  @ParameterizedTest
  @EnumSource
  void deletionsStopIfTheyFreeNothing(Volume where) throws Exception {
    volume = where;
    try (Member member = start(scheduled())) {
      fill(member);
      capacityBytes = marginBytes(backupBytes(member));
      keepsDeletedFiles = true;
      for (int i = 0; i < KEEP; i++) {
        backUp(member);
      }
      assertEquals(KEEP - 1, stored().size());
    }
  }

  @Test
  void aCorruptBackupIsDeletedBeforeAGoodOne() throws Exception {
    volume = Volume.OWN_DISK;
    try (Member member = start(scheduled())) {
      fill(member);
    }
    List<Path> before = stored();
    Files.write(before.get(3), new byte[(int) Files.size(before.get(3))]);
    try (Member member = start(scheduled())) {
      capacityBytes = usedBytes() + backupBytes(member) - 1;
      assertTrue(backUp(member));
    }
    assertEquals(List.of(before.get(3)), before.stream().filter(Files::notExists).toList());
  }

  @ParameterizedTest
  @EnumSource
  void chainsAreDeletedOnlyIfANewBaseThenFits(Volume where) throws Exception {
    volume = where;
    for (int i = 0; i < 4; i++) {
      try (Member member = start(archiving(Duration.ZERO))) {
        awaitMetric(member, "archive_bases_total", 1);
        awaitMetric(member, "archive_revision", put(member, 1_000));
      }
    }
    List<Path> chains = stored();
    long size;
    try (Member member = start(config())) {
      put(member, 100_000);
      size = backupBytes(member);
    }
    capacityBytes = usedBytes() + size / 2;
    try (Member member = start(archiving(Duration.ZERO))) {
      awaitMetric(member, "archive_failures_total", 6);
    }
    assertEquals(chains, stored(), "all of them are smaller than what is missing");

    capacityBytes = usedBytes() + size + marginBytes(size) - 500;
    try (Member member = start(archiving(Duration.ZERO))) {
      awaitMetric(member, "archive_bases_total", 1);
    }
    assertTrue(stored().containsAll(chains.subList(2, 4)), stored()::toString);
  }

  @Test
  void aVerificationWithoutSpaceStartsNoChain() throws Exception {
    try (Member member = start(archiving(Duration.ofMillis(100)))) {
      awaitMetric(member, "archive_rehearsal_success_total", 1);
      failsVerification = true;
      awaitMetric(member, "archive_rehearsal_failures_total", 4);
      assertEquals(1, stored().size());
    }
  }

  @Test
  void aBackupThatIsMovedAwayIsNoLongerListed() throws Exception {
    try (Member member = start(scheduled())) {
      assertTrue(backUp(member));
      assertTrue(backUp(member));
      ScheduledBackups scheduled = member.extensions().get(ScheduledBackups.class);
      BackupsResource.BackupPlan before = await(scheduled.describe());
      assertTrue(before.lastSizeBytes() > 0);

      Files.move(backups().resolve(before.files().get(0).name()), directory.resolve("moved"));

      BackupsResource.BackupPlan after = await(scheduled.describe());
      assertEquals(List.of(before.files().get(1)), after.files());
      assertNull(after.lastSizeBytes());
    }
  }

  private long marginBytes(long backupBytes) {
    return volume == Volume.DATA_DISK ? Math.min(WATERMARK_BYTES, 100 * backupBytes) : 0;
  }

  private void fill(Member member) throws Exception {
    put(member, 1_000);
    for (int i = 0; i < KEEP; i++) {
      assertTrue(backUp(member));
    }
  }

  /** Runs one scheduled backup, and returns whether it succeeded. */
  private static boolean backUp(Member member) throws Exception {
    ScheduledBackups backups = member.extensions().get(ScheduledBackups.class);
    BackupCounters before = backups.counters();
    backups.run(0);
    awaitTrue("a backup", () -> !backups.counters().equals(before) && !backups.isRunning());
    return backups.counters().succeededTotal() > before.succeededTotal();
  }

  private static long backupBytes(Member member) throws Exception {
    try (Backup backup = await(member.maintenance().backup())) {
      return backup.sizeBytes();
    }
  }

  private static long put(Member member, int bytes) throws Exception {
    return await(member.keyValues().put(Command.Put.of(Key.of("k"), new byte[bytes])))
        .header()
        .revision();
  }

  private static void awaitMetric(Member member, String name, long least) throws Exception {
    awaitTrue(name, () -> (long) ArchiveMetrics.value(member, "holdfast_" + name) >= least);
  }

  private Path backups() {
    return directory.resolve("backups");
  }

  /** The oldest first. */
  private List<Path> stored() throws IOException {
    return Files.exists(backups())
        ? new RealDisk().list(backups()).stream().map(backups()::resolve).toList()
        : List.of();
  }

  private long usedBytes() {
    return keepsDeletedFiles ? 0 : sizeOf(backups().toFile());
  }

  private static long sizeOf(File file) {
    File[] files = file.listFiles();
    return files == null
        ? file.length()
        : Arrays.stream(files).mapToLong(FillingDiskTest::sizeOf).sum();
  }

  private long usableBytes(Path path) {
    long roomBytes = capacityBytes - usedBytes();
    // The member's own alarm, which looks at its subdirectories, is not under test.
    if (volume == Volume.DATA_DISK && !path.startsWith(directory.resolve("data/member"))) {
      return WATERMARK_BYTES + roomBytes;
    }
    return volume == Volume.OWN_DISK && path.startsWith(backups())
        ? roomBytes
        : DATA_DISK_BYTES / 2;
  }

  private long totalBytes(Path path) {
    return volume != Volume.DATA_DISK && path.startsWith(backups())
        ? 2 * DATA_DISK_BYTES
        : DATA_DISK_BYTES;
  }

  private MemberConfig.Builder config() {
    return MemberConfig.builder("m", directory.resolve("data"));
  }

  private MemberConfig.Builder scheduled() {
    return config().backupSchedule(new BackupSchedule(backups(), DAY.toMillis(), KEEP));
  }

  private MemberConfig.Builder archiving(Duration verifications) {
    return config()
        .archive(
            new ArchiveOptions(
                new ArchivePlace.Folder(backups()),
                Duration.ofMillis(50),
                DAY,
                DAY,
                verifications,
                1 << 20));
  }

  private Member start(MemberConfig.Builder config) throws Exception {
    Disk limited = new InterceptedDisk(new RealDisk(), new Limit());
    Disk disk =
        Reflection.newProxy(
            Disk.class,
            (proxy, method, arguments) -> {
              try {
                return switch (method.getName()) {
                  case "usableBytes" -> usableBytes((Path) arguments[0]);
                  case "totalBytes" -> totalBytes((Path) arguments[0]);
                  default -> method.invoke(limited, arguments);
                };
              } catch (InvocationTargetException e) {
                throw e.getCause();
              }
            });
    Member member =
        Member.start(
            config.build(),
            new MachineEnvironment(PeerSecurity.plaintext()) {
              @Override
              public Disk disk() {
                return disk;
              }
            });
    await(member.joined());
    return member;
  }

  /** Writes what fits, and then fails, as an operating system does. */
  private final class Limit implements InterceptedDisk.Interceptor {
    private volatile boolean cutShort;

    @Override
    public void before(InterceptedDisk.Call call, Path path) throws IOException {
      if (failsVerification
          && call == InterceptedDisk.Call.WRITE
          && path.startsWith(directory.resolve("data/rehearsal"))) {
        throw new IOException("No space left on device");
      }
    }

    @Override
    public int bytesWritten(Path path, int bytes) {
      if (volume == Volume.DATA_DISK || !path.startsWith(backups())) {
        return bytes;
      }
      long roomBytes = Math.max(0, capacityBytes - usedBytes());
      cutShort = roomBytes < bytes;
      return (int) Math.min(bytes, roomBytes);
    }

    @Override
    public void after(InterceptedDisk.Call call, Path path) throws IOException {
      if (call == InterceptedDisk.Call.WRITE && path.startsWith(backups()) && cutShort) {
        throw new IOException(
            volume == Volume.QUOTA ? "Disk quota exceeded" : "No space left on device");
      }
    }
  }
}
