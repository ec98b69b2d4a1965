package io.holdfast.server.backup;

import io.holdfast.server.apply.AppliedListener;
import io.holdfast.server.backup.ArchiveCleanup.Write;
import io.holdfast.server.backupfile.BackupAbout;
import io.holdfast.server.backupfile.BackupWriter;
import io.holdfast.server.backupfile.archive.ArchivePlace;
import io.holdfast.server.backupfile.archive.ArchiveStore;
import io.holdfast.server.backupfile.archive.ChainName;
import io.holdfast.server.backupfile.archive.ChainRetention;
import io.holdfast.server.backupfile.archive.ChainWriter;
import io.holdfast.server.backupfile.archive.PendingEntries;
import io.holdfast.server.backupfile.archive.Position;
import io.holdfast.server.disk.NoSpaceException;
import io.holdfast.server.member.config.ArchiveOptions;
import io.holdfast.server.member.duty.Duty;
import io.holdfast.server.member.replica.MemberContext;
import io.holdfast.server.mvcc.CommittedRevision;
import io.holdfast.server.mvcc.MvccStore;
import io.holdfast.server.raft.log.Entry;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.LongAdder;

/**
 * Writes the entries that this member applies to the WAL archive, whether or not it is the leader.
 * The Raft loop only queues them; a worker thread writes them. A failure is logged and counted, and
 * does not affect the member.
 */
final class WalArchiver implements Duty, AppliedListener, AutoCloseable {
  private static final System.Logger LOGGER = System.getLogger(WalArchiver.class.getName());

  /**
   * After this many archive intervals without log entries, an empty archive file is written, so
   * that a restore to a time in the idle period is possible.
   */
  private static final int QUIET_INTERVALS = 6;

  private final MemberContext member;
  private final ArchiveOptions options;
  private final ArchiveStore store;
  private final Executor worker;
  private final LeaderContact contact;
  private final DiskReserve reserve;
  private final ArchiveCleanup cleanup;
  private final LongAdder bases = new LongAdder();
  private final LongAdder failures = new LongAdder();
  private final LongAdder gaps = new LongAdder();

  /**
   * The queues of log entries that wait to be archived. There are two while a new base snapshot is
   * written, because entries are also archived after the old one until the new one is complete.
   */
  private final List<PendingEntries> queues = new CopyOnWriteArrayList<>();

  private volatile Optional<ChainWriter> current = Optional.empty();
  private volatile Optional<String> lastFailure = Optional.empty();
  private volatile long nextFlushNanos;
  private volatile long nextBaseNanos;
  private volatile boolean running;
  private volatile boolean closed;

  /**
   * The archive folder of a base snapshot whose write failed, to be deleted before the next one is
   * written. Accessed only by the worker thread.
   */
  private Optional<ChainName> unfinished = Optional.empty();

  /** What the worker thread is writing to the archive: log entries or a base snapshot. */
  private Write writing = Write.ENTRIES;

  WalArchiver(MemberContext member, ArchiveOptions options, DiskReserve reserve, Executor worker) {
    this.reserve = reserve;
    this.member = member;
    this.options = options;
    this.worker = worker;
    this.contact = new LeaderContact(member);
    store = options.place().store(member.environment().disk());
    cleanup = new ArchiveCleanup(member, options, store);
    nextFlushNanos = member.nanoTime();
  }

  @Override
  public String name() {
    return "archive";
  }

  @Override
  public Duration period() {
    return TICK;
  }

  @Override
  public void entryApplied(Entry entry, long revision) {
    long millis = member.environment().wallMillis();
    boolean onTime = contact.isOnTime(entry);
    for (PendingEntries queue : queues) {
      if (!onTime) {
        queue.advanceTo(contact.completeUntilMillis());
        queue.end(
            "this member was partitioned or lagging, and does not know when entries were"
                + " committed");
      }
      queue.add(entry, revision, millis);
    }
  }

  @Override
  public void batchApplied(List<CommittedRevision> committed) {
    // Nothing to do for a batch: each log entry is queued for the archive when it is applied.
  }

  @Override
  public void stateReplaced(MvccStore replacement) {
    queues.forEach(queue -> queue.end("this member fell behind and was sent a snapshot"));
  }

  @Override
  public synchronized void run(long nowNanos) {
    contact.tick();
    if (!running && !closed && isFlushDue() && (current.isPresent() || contact.isRecent())) {
      running = true;
      worker.execute(this::turn);
    }
  }

  private boolean isFlushDue() {
    return member.nanoTime() - nextFlushNanos >= 0
        || (lastFailure.isEmpty() && queues.stream().anyMatch(PendingEntries::isUrgent));
  }

  private void turn() {
    try {
      writing = Write.ENTRIES;
      flush();
      cleanup.succeeded(Write.ENTRIES);
      if (!closed && isBaseDue() && contact.isRecent()) {
        writing = Write.BASE;
        beginChain();
        expire();
      }
      if (lastFailure.isPresent()) {
        lastFailure = Optional.empty();
        LOGGER.log(System.Logger.Level.INFO, "archiving to " + store + " has recovered");
      }
    } catch (IOException | RuntimeException e) {
      failed(e);
      freeSpace(e instanceof NoSpaceException);
    } finally {
      running = false;
    }
  }

  private void freeSpace(boolean isFull) {
    if (closed) {
      return;
    }
    try {
      long writtenBytes =
          isFull && unfinished.isPresent() ? store.sizeBytes(unfinished.get().text()) : 0;
      // Delete the partly written base snapshot first, to leave its space for log entries.
      deleteUnfinished();
      cleanup.afterFailure(
          writing,
          isFull ? Optional.of(() -> shortage(writtenBytes)) : Optional.empty(),
          this::requireOpen);
    } catch (IOException | RuntimeException e) {
      // Unless the archive is full, log at debug level: the cleanup usually fails for the same
      // reason as the archive write, whose failure is already logged.
      LOGGER.log(
          isFull ? System.Logger.Level.WARNING : System.Logger.Level.DEBUG,
          "cannot free space in " + store + ": " + e);
    }
  }

  private Shortage shortage(long writtenBytes) throws IOException {
    boolean isBase = writing == Write.BASE;
    long sizeBytes = isBase ? baseBytes() : Math.max(1, current.orElseThrow().unconfirmedBytes());
    Optional<Shortage> measured = Optional.empty();
    if (options.place() instanceof ArchivePlace.Folder folder) {
      measured =
          isBase
              ? reserve.forBackup(folder.path(), sizeBytes)
              : reserve.forBytes(folder.path(), sizeBytes);
    }
    return measured.orElse(new Shortage(sizeBytes, writtenBytes, false));
  }

  /**
   * Returns the bytes needed to write a base snapshot (the store's whole state) to the WAL archive
   * now. The result is at least the size of the store's records, which is the estimate that {@link
   * DiskReserve#forNextBackup} uses.
   */
  private long baseBytes() throws IOException {
    try (PinnedState state = PinnedState.take(member, start -> {})) {
      return Math.max(
          member.applier().backend().logicalBytes(),
          BackupWriter.sizeBytes(state.content(), about(state)));
    }
  }

  private BackupAbout about(PinnedState state) {
    return new BackupAbout(
        member.config().product(),
        member.identity().clusterId(),
        member.identity().memberId(),
        state.position().millis());
  }

  private boolean isBaseDue() {
    return current.isEmpty()
        || current.get().pending().ended().isPresent()
        || member.nanoTime() - nextBaseNanos >= 0;
  }

  private void flush() throws IOException {
    nextFlushNanos = member.nanoTime() + options.interval().toNanos();
    if (current.isEmpty()) {
      return;
    }
    ChainWriter chain = current.get();
    long quietMillis = member.environment().wallMillis() - chain.written().millis();
    boolean writes =
        closed
            || chain.pending().bytes() > 0
            || quietMillis >= QUIET_INTERVALS * options.interval().toMillis();
    // Record that the archive lacks no entry up to the last time at which the leader confirmed that
    // this member was up to date. The current time must not be used: a partitioned member may have
    // missed entries that were committed since.
    if (writes) {
      chain.pending().advanceTo(contact.completeUntilMillis());
    }
    if (chain.flush() && !chain.isStillThere()) {
      chain.pending().end("its base snapshot is no longer in the archive");
    }
  }

  private void deleteUnfinished() throws IOException {
    if (unfinished.isPresent()) {
      ChainName left = unfinished.get();
      // List the incomplete base snapshot's folder only to throw if the archive is unreachable. The
      // folder's deletion, below, is attempted just once, and that attempt must not be wasted on an
      // outage.
      store.list(left.text());
      // Forget the incomplete base snapshot before deleting it, so that a failed deletion is not
      // retried. Otherwise an archive that forbids deleting would never get a new base snapshot.
      unfinished = Optional.empty();
      ChainRetention.delete(store, left, this::requireOpen);
    }
  }

  private void beginChain() throws IOException {
    deleteUnfinished();
    if (options.place() instanceof ArchivePlace.Folder folder
        && reserve.forNextBackup(folder.path()).isPresent()) {
      throw new NoSpaceException("too little free space for a base snapshot", null);
    }
    CompletableFuture<PendingEntries> queue = new CompletableFuture<>();
    try (PinnedState state = PinnedState.take(member, start -> follow(start, queue))) {
      long clusterId = member.identity().clusterId();
      ChainName name =
          ChainName.of(
              clusterId,
              member.config().name(),
              state.position().time(),
              member.environment().random().nextInt());
      ChainWriter chain = new ChainWriter(store, name, queue.join());
      unfinished = Optional.of(name);
      chain.writeBase(
          BackupWriter.file(state.content(), about(state)),
          () -> {
            chain.flush();
            keepUp();
          });
      unfinished = Optional.empty();
      cleanup.succeeded(Write.BASE);
      writing = Write.ENTRIES;
      changeTo(chain);
    } finally {
      queue.cancel(false);
      queues.retainAll(current.map(ChainWriter::pending).stream().toList());
    }
  }

  /**
   * Creates the queue for the log entries that follow a new base snapshot at {@code start}, and
   * passes it to the archiver's worker thread by completing {@code wanted}. Runs on the Raft loop.
   * If the worker has already stopped waiting, the queue is dropped again.
   */
  private void follow(Position start, CompletableFuture<PendingEntries> wanted) {
    PendingEntries queue = new PendingEntries(start, options.pendingBytesMax());
    queues.add(queue);
    if (!wanted.complete(queue)) {
      queues.remove(queue);
    }
  }

  private void changeTo(ChainWriter chain) throws IOException {
    Optional<ChainWriter> before = current;
    current = Optional.of(chain);
    nextBaseNanos = member.nanoTime() + options.baseInterval().toNanos();
    bases.increment();
    LOGGER.log(
        System.Logger.Level.INFO,
        "archiving to " + store + " from " + chain.pending().start() + " as " + chain.name());
    if (before.isPresent()) {
      ChainWriter old = before.get();
      old.pending()
          .ended()
          .ifPresent(
              reason -> {
                gaps.increment();
                LOGGER.log(
                    System.Logger.Level.WARNING,
                    "the archive has a gap: "
                        + old.name()
                        + " ended at "
                        + old.written()
                        + ", because "
                        + reason);
              });
      old.pending()
          .advanceTo(Math.max(contact.completeUntilMillis(), chain.pending().start().millis()));
      old.pending().end("the next chain has begun");
      old.flush();
    }
  }

  private void expire() throws IOException {
    ChainName newest = current.orElseThrow().name();
    Instant keptFrom = newest.begun().minus(options.retention());
    ChainRetention.apply(store, newest.cluster(), keptFrom, this::keepUp)
        .forEach(ArchiveCleanup::logExpired);
  }

  /**
   * Archives pending log entries if they are due, and throws if the member is stopping. Long tasks
   * such as writing a base snapshot call it periodically, so that they hold up neither archiving
   * nor shutdown.
   */
  private void keepUp() throws IOException {
    requireOpen();
    if (isFlushDue()) {
      flush();
    }
  }

  boolean isClosed() {
    return closed;
  }

  void requireOpen() throws IOException {
    if (closed) {
      throw new IOException("the member is stopping");
    }
  }

  private void failed(Exception failure) {
    failures.increment();
    Optional<String> reason = Optional.of(failure.toString());
    if (!reason.equals(lastFailure)) {
      LOGGER.log(System.Logger.Level.WARNING, "archiving to " + store + " failed: " + failure);
    }
    lastFailure = reason;
  }

  ArchiveStore store() {
    return store;
  }

  /**
   * Returns the writer that archives log entries after the latest base snapshot; empty until the
   * first base snapshot is complete.
   */
  Optional<ChainWriter> current() {
    return current;
  }

  /** Makes the worker thread write a new base snapshot on its next run. */
  void renew() {
    nextBaseNanos = member.nanoTime();
  }

  ArchiveCounters counters(ArchiveCounters.Verifications verifications) {
    Position written = current.map(ChainWriter::written).orElse(new Position(0, 0, 0));
    return new ArchiveCounters(
        written.revision(),
        written.millis(),
        current.map(chain -> chain.pending().bytes()).orElse(0L),
        bases.sum(),
        failures.sum(),
        gaps.sum(),
        verifications);
  }

  /**
   * Writes the last entries. Call it after the Raft node has stopped, and before the worker ends.
   */
  @Override
  public synchronized void close() {
    closed = true;
    worker.execute(this::turn);
  }
}
