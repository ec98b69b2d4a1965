package io.holdfast.server.backup;

import com.google.common.base.Throwables;
import io.holdfast.server.apply.StateSnapshot;
import io.holdfast.server.backend.RevisionMap;
import io.holdfast.server.backupfile.archive.ArchivePlace;
import io.holdfast.server.backupfile.archive.Chain;
import io.holdfast.server.backupfile.archive.ChainName;
import io.holdfast.server.backupfile.archive.ChainReplay;
import io.holdfast.server.backupfile.archive.ChainWriter;
import io.holdfast.server.backupfile.archive.Interlude;
import io.holdfast.server.backupfile.archive.Position;
import io.holdfast.server.disk.NoSpaceException;
import io.holdfast.server.error.StoreException;
import io.holdfast.server.member.TemporaryCopy;
import io.holdfast.server.member.duty.Duty;
import io.holdfast.server.member.replica.MemberContext;
import io.holdfast.server.member.replica.Replica;
import io.holdfast.server.memory.MemoryBudget;
import io.holdfast.server.memory.MemoryPlan;
import io.holdfast.server.memory.Reservation;
import io.holdfast.server.mvcc.HashKv;
import io.holdfast.server.mvcc.MvccStore;
import io.holdfast.server.node.port.SnapshotContent;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.concurrent.locks.ReentrantLock;
import java.util.zip.CRC32C;

/**
 * Periodically verifies that the WAL archive can be restored. A worker thread restores the current
 * state into a scratch store, and compares its hashes with the member's. If that fails for a reason
 * other than disk space, the archiver writes a new base snapshot.
 */
final class RestoreVerification implements Duty, TemporaryCopy {
  private static final System.Logger LOGGER = System.getLogger(RestoreVerification.class.getName());

  /**
   * The disk space needed, as a multiple of the state's size: for the base snapshot, the store
   * restored from it, and a reserve for the member.
   */
  private static final int DISK_FACTOR = 3;

  /** The estimated heap use of one key version in the scratch store's index. */
  private static final long HEAP_BYTES_PER_VERSION = 200;

  private static final int HEAP_SHARE = 4;

  /**
   * The first verification after startup runs when this fraction (1/60) of the interval has passed:
   * late enough for the member to catch up, but early enough for a member that is restarted often.
   */
  private static final int FIRST_WAIT_DIVISOR = 60;

  private final MemberContext member;
  private final MemoryBudget budget;
  private final WalArchiver archiver;
  private final DiskReserve reserve;
  private final Duration period;
  private final Executor worker;
  private final ChainReplay replay;
  private volatile ArchiveCounters.Verifications counters = ArchiveCounters.Verifications.NONE;
  private volatile long nextNanos;
  private volatile boolean running;

  /** Held while the scratch store is in use. A verification aborts if another thread waits. */
  private final ReentrantLock scratch = new ReentrantLock();

  /** The log index of the last erasure. A chain that starts earlier has the erased values. */
  private volatile long erasedIndex;

  /** Ends a verification whose scratch store is to be erased. */
  private static final class Aborted extends IOException {
    private static final long serialVersionUID = 1L;
  }

  /**
   * The checksums that must be equal in the member's store and in the store restored from the
   * archive, at the same log index.
   *
   * @param others a checksum for each bucket other than the key history: leases, users, members and
   *     so on
   */
  private record Hashes(
      long revision, long compactRevision, int history, Map<String, Long> others) {}

  RestoreVerification(
      Replica replica,
      WalArchiver archiver,
      DiskReserve reserve,
      Duration period,
      Executor worker) {
    this.reserve = reserve;
    this.member = replica.context();
    this.budget = replica.heap().budget();
    this.archiver = archiver;
    this.period = period;
    this.worker = worker;
    replay = replay(member, this::requireRoomToGoOn);
    nextNanos = member.nanoTime() + period.toNanos() / FIRST_WAIT_DIVISOR;
  }

  static ChainReplay replay(MemberContext member, Interlude between) {
    return new ChainReplay(
        member.environment().disk(),
        member.config().dataDirectory().toAbsolutePath().resolve("rehearsal"),
        member.config().encryption().keys(),
        between);
  }

  @Override
  public void erase() throws IOException {
    erasedIndex = member.applier().appliedIndex();
    scratch.lock();
    try {
      replay.clear();
    } finally {
      scratch.unlock();
    }
  }

  boolean isAborting() {
    return scratch.hasQueuedThreads();
  }

  @Override
  public String name() {
    return "rehearsal";
  }

  /**
   * Returns how often to check whether a verification is due. It is much shorter than the
   * verification interval, so that a postponed one is retried soon.
   */
  @Override
  public Duration period() {
    return TICK;
  }

  ArchiveCounters counters() {
    return archiver.counters(counters);
  }

  @Override
  public void run(long nowNanos) {
    if (!running && archiver.current().isPresent() && nowNanos - nextNanos >= 0) {
      running = true;
      worker.execute(this::turn);
    }
  }

  private void turn() {
    long start = member.nanoTime();
    ArchiveCounters.Verifications before = counters;
    scratch.lock();
    try {
      Optional<Position> restored = verify();
      if (restored.isPresent()) {
        nextNanos = member.nanoTime() + period.toNanos();
        counters =
            new ArchiveCounters.Verifications(
                before.succeededTotal() + 1,
                before.failedTotal(),
                member.environment().wallMillis(),
                member.nanoTime() - start);
        LOGGER.log(
            System.Logger.Level.INFO,
            "verified a restore to " + restored.get() + ": the hashes are equal");
      }
    } catch (IOException | RuntimeException e) {
      nextNanos = member.nanoTime() + period.toNanos();
      counters =
          new ArchiveCounters.Verifications(
              before.succeededTotal(),
              before.failedTotal() + 1,
              before.lastSuccessMillis(),
              before.lastDurationNanos());
      LOGGER.log(
          archiver.isClosed() ? System.Logger.Level.DEBUG : System.Logger.Level.ERROR,
          "restore verification from " + archiver.store() + " failed: " + e);
    } finally {
      scratch.unlock();
      running = false;
    }
  }

  /**
   * Verifies a restore from the archive, and returns the log position that was restored. Returns
   * empty if a compaction, an erasure or a new base snapshot interfered, so that it must be
   * retried.
   */
  private Optional<Position> verify() throws IOException {
    replay.clear();
    requireRoom();
    ChainWriter chain = archiver.current().orElseThrow();
    if (chain.pending().start().index() < erasedIndex) {
      archiver.renew();
      return Optional.empty();
    }
    Position position;
    Hashes expected;
    try (PinnedState state = PinnedState.take(member, pinned -> {})) {
      position = state.position();
      expected = hashes(state.store(), position.revision(), state.content());
      if (expected.compactRevision() != state.compactRevision()) {
        return Optional.empty();
      }
    } catch (StoreException compacted) {
      return Optional.empty();
    }
    chain.flush();
    if (!archiver.current().equals(Optional.of(chain))) {
      return Optional.empty();
    }
    try (Reservation secondStore = budget.open()) {
      secondStore.add(secondStoreBytes());
      compare(chain.name(), position, expected);
    } catch (Aborted erased) {
      return Optional.empty();
    } catch (IOException e) {
      // The verification failed, so the archive may be corrupt: make the archiver write a new base
      // snapshot. Skip that if the cause was a full disk, because a new snapshot might then force
      // an older one to be deleted.
      if (Throwables.getCausalChain(e).stream().noneMatch(RestoreVerification::isNoSpace)) {
        archiver.renew();
      }
      throw new IOException(chain.name() + ": " + e.getMessage(), e);
    }
    return Optional.of(position);
  }

  private static boolean isNoSpace(Throwable failure) {
    return failure instanceof IOException io && NoSpaceException.of(io) instanceof NoSpaceException;
  }

  private void compare(ChainName name, Position position, Hashes expected) throws IOException {
    Chain chain =
        Chain.find(archiver.store(), name)
            .orElseThrow(() -> new IOException("the chain is no longer in the archive"));
    Hashes restored =
        replay.run(
            chain,
            position.index(),
            (state, base) -> {
              try (SnapshotContent content = state.openSnapshot(state.confState())) {
                return hashes(state.store(), state.store().currentRevision(), content);
              }
            });
    if (!restored.equals(expected)) {
      throw new IOException(
          "the restored state has " + restored + ", but this member has " + expected);
    }
  }

  private static Hashes hashes(MvccStore store, long revision, SnapshotContent content)
      throws IOException {
    HashKv history = store.hashKv(revision);
    Map<String, Long> others = new TreeMap<>();
    content.forEach(
        StateSnapshot.reader(
            record -> {
              // Skip the key history, which hashKv covers, and its metadata: their raw records
              // depend on how much compacted data a store has removed so far.
              if (!record.bucket().equals(RevisionMap.NAME)
                  && !record.bucket().equals(MvccStore.BUCKET)) {
                CRC32C sum = new CRC32C();
                sum.update(record.key());
                sum.update(record.value());
                others.merge(record.bucket(), sum.getValue(), Long::sum);
              }
            }));
    return new Hashes(revision, history.compactRevision(), history.hash(), others);
  }

  /** Fails if a verification would take disk space or memory that the member needs. */
  private void requireRoom() throws IOException {
    requireDisk(DISK_FACTOR);
    MvccStore store = member.store();
    long versions = store.keyCount() + store.currentRevision() - store.compactRevision();
    long heapBytes = HEAP_SHARE * HEAP_BYTES_PER_VERSION * versions;
    if (heapBytes > Runtime.getRuntime().maxMemory()) {
      throw new IOException("it needs a heap of " + heapBytes + " bytes: raise -Xmx, or compact");
    }
    if (secondStoreBytes() > budget.largestBytes()) {
      throw new IOException(
          "it needs "
              + secondStoreBytes()
              + " bytes of the memory budget, which can spare "
              + budget.largestBytes()
              + ": raise -Xmx, or compact");
    }
  }

  private long secondStoreBytes() {
    MemoryPlan plan = member.environment().memoryPlan();
    return member.store().indexBytes() + plan.pageCacheBytes() + plan.dirtyPageBytes();
  }

  private void requireRoomToGoOn() throws IOException {
    archiver.requireOpen();
    if (isAborting()) {
      throw new Aborted();
    }
    requireDisk(1);
    for (Path directory : backupDirectories()) {
      // Abort the verification if its temporary store leaves no room for the next backup, because
      // that backup would then delete older ones.
      if (reserve.sharesDataDisk(directory) && reserve.forNextBackup(directory).isPresent()) {
        throw new NoSpaceException(
            "it would leave no room for a backup in " + directory + ": free some space", null);
      }
    }
  }

  private List<Path> backupDirectories() {
    List<Path> directories = new ArrayList<>();
    member.config().backupSchedule().ifPresent(schedule -> directories.add(schedule.directory()));
    if (member.config().archive().orElseThrow().place() instanceof ArchivePlace.Folder folder) {
      directories.add(folder.path());
    }
    return directories;
  }

  private void requireDisk(int stores) throws IOException {
    long bytes =
        stores * member.applier().backend().sizeBytes() + reserve.watermarkBytes().getAsLong();
    if (member.environment().disk().usableBytes(member.config().dataDirectory()) < bytes) {
      throw new NoSpaceException("it needs " + bytes + " free bytes in the data directory", null);
    }
  }
}
