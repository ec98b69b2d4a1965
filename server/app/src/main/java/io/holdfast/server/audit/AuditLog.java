package io.holdfast.server.audit;

import io.holdfast.server.disk.Disk;
import io.holdfast.server.disk.RealDisk;
import io.holdfast.server.error.StartupException;
import io.holdfast.server.logfile.LogRotation;
import io.holdfast.server.logfile.LogSnapshot;
import io.holdfast.server.logfile.RotatingFile;
import io.holdfast.server.member.config.AuditOptions;
import io.holdfast.server.memory.MemoryPlan;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.ops.MetricFamilies;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.System.Logger.Level;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Clock;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Writes the audit log file. Callers put records into a queue, and wait only if it is full. Records
 * that still do not fit are dropped, and their count goes to the audit log, the server log and the
 * metrics. After one caller's wait has timed out, no caller waits until the writer has caught up.
 */
public final class AuditLog implements AuditTrail, AutoCloseable {
  private static final System.Logger LOGGER = System.getLogger(AuditLog.class.getName());
  private static final int WAITING_MAX = 10_000;
  private static final int WAITING_BYTES_MAX = MemoryPlan.ofProcess().auditBytes();
  private static final int WRITE_CHARACTERS = 1 << 20;
  private static final int BATCH = 1_000;
  private static final long PATIENCE_MILLIS = 200;
  private static final long SYNC_SECONDS_MAX = 5;

  private final Path path;
  private final RotatingFile file;
  private final Clock clock;
  private final ScheduledExecutorService tidying =
      Executors.newSingleThreadScheduledExecutor(work -> daemon(work, "holdfast-audit-tidying"));
  private final BlockingQueue<Work> waiting = new ArrayBlockingQueue<>(WAITING_MAX);
  private final Semaphore room = new Semaphore(WAITING_BYTES_MAX);
  private final AtomicLong lost = new AtomicLong();
  private final AtomicLong written = new AtomicLong();
  private final AuditEnd end;
  private final Thread writer;

  /** Where the latest search that had a further page has stopped. */
  private volatile Optional<AuditSearch.Bookmark> bookmark = Optional.empty();

  /** Set by a caller whose wait for queue space timed out; cleared by the writer thread. */
  private volatile boolean stalled;

  /**
   * How many of the dropped records are already accounted for by "lost" lines in the audit log.
   * Accessed only by the writer thread.
   */
  private long lostTold;

  /**
   * Whether the last line may be incomplete, after a crash or a failed write. Accessed only by the
   * writer thread.
   */
  private boolean mayBeTorn = true;

  /** An item in the writer thread's queue. */
  private sealed interface Work {}

  private record Note(AuditRecord record, int bytes) implements Work {}

  /**
   * Completes {@code done} when all earlier records are written and, if {@code durable}, synced.
   */
  private record Sync(boolean durable, CompletableFuture<Void> done) implements Work {}

  private record End() implements Work {}

  private AuditLog(Path path, LogRotation rotation, Clock clock) throws IOException {
    if (Files.notExists(path, LinkOption.NOFOLLOW_LINKS)) {
      // Create the audit log file so that only its owner can access it, because it names keys that
      // not every user may read.
      new RealDisk().open(path, Disk.Mode.CREATE).close();
    }
    this.path = path;
    this.clock = clock;
    this.file =
        new RotatingFile(path, rotation, clock, tidying, line -> LOGGER.log(Level.WARNING, line));
    try (LogSnapshot files = file.snapshot()) {
      this.end = AuditEnd.of(files.parts());
    }
    this.writer = daemon(this::write, "holdfast-audit");
    writer.start();
  }

  /**
   * Opens the audit log.
   *
   * @throws StartupException if the file cannot be written or read
   */
  public static AuditLog open(Path path, LogRotation rotation) {
    return open(path, rotation, Clock.system(ZoneId.systemDefault()));
  }

  static AuditLog open(Path path, LogRotation rotation, Clock clock) {
    try {
      return new AuditLog(path, rotation, clock);
    } catch (IOException unusable) {
      throw AuditOptions.refusal(path, unusable);
    }
  }

  private static Thread daemon(Runnable work, String name) {
    Thread thread = new Thread(work, name);
    thread.setDaemon(true);
    return thread;
  }

  @Override
  public void note(AuditRecord record) {
    int bytes = (int) Math.min(WAITING_BYTES_MAX, record.sizeBytes());
    if (!takeRoom(bytes)) {
      lost.incrementAndGet();
    } else if (!offer(new Note(record, bytes), stalled ? 0 : PATIENCE_MILLIS)) {
      room.release(bytes);
      lost.incrementAndGet();
    }
  }

  private boolean takeRoom(int bytes) {
    try {
      if (room.tryAcquire(bytes)
          || room.tryAcquire(bytes, stalled ? 0 : PATIENCE_MILLIS, TimeUnit.MILLISECONDS)) {
        return true;
      }
      stalled = true;
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
    return false;
  }

  private boolean offer(Work work, long millis) {
    try {
      if (waiting.offer(work) || waiting.offer(work, millis, TimeUnit.MILLISECONDS)) {
        return true;
      }
      stalled = true;
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
    return false;
  }

  @Override
  public void sync() {
    awaitWritten(true);
  }

  private void awaitWritten(boolean durable) {
    long millis = stalled ? 0 : TimeUnit.SECONDS.toMillis(SYNC_SECONDS_MAX);
    CompletableFuture<Void> done = new CompletableFuture<>();
    if (!offer(new Sync(durable, done), millis) || millis == 0) {
      return;
    }
    try {
      done.get(millis, TimeUnit.MILLISECONDS);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    } catch (TimeoutException | ExecutionException late) {
      stalled = late instanceof TimeoutException;
      LOGGER.log(
          Level.WARNING,
          "syncing the audit log is slow; its last records may be lost in a power failure: "
              + late);
    }
  }

  @Override
  public long lastIndex() {
    return end.index();
  }

  @Override
  public long lastRevision() {
    return end.revision();
  }

  @Override
  public AuditPage read(AuditQuery query) {
    awaitWritten(false);
    try (LogSnapshot files = file.snapshot()) {
      AuditSearch.Result found = AuditSearch.find(files.parts(), query, bookmark);
      bookmark = found.next().isPresent() ? found.next() : bookmark;
      return found.page();
    } catch (IOException unreadable) {
      throw new UncheckedIOException("cannot read the audit log", unreadable);
    }
  }

  @Override
  public Map<Long, Author> authors(KeyRange key, long fromRevision, long toRevision) {
    awaitWritten(false);
    try (LogSnapshot files = file.snapshot()) {
      return AuditSearch.authors(files.parts(), key, fromRevision, toRevision);
    } catch (IOException unreadable) {
      throw new UncheckedIOException("cannot read the audit log", unreadable);
    }
  }

  void addMetrics(MetricFamilies families) {
    families.counter(
        "holdfast_audit_records_total",
        "Total number of records written to the audit log.",
        writtenTotal());
    families.counter(
        "holdfast_audit_lost_total",
        "Total number of audit records lost to a full queue or a write error.",
        lostTotal());
  }

  long writtenTotal() {
    return written.get();
  }

  long lostTotal() {
    return lost.get();
  }

  LogSnapshot files() throws IOException {
    return file.snapshot();
  }

  private void write() {
    List<Work> batch = new ArrayList<>();
    try {
      while (true) {
        batch.clear();
        batch.add(waiting.take());
        waiting.drainTo(batch, BATCH);
        write(batch);
        if (batch.size() <= BATCH) {
          // The queue was drained, so callers may again wait for space instead of dropping records.
          stalled = false;
        }
        if (batch.get(batch.size() - 1) instanceof End) {
          return;
        }
      }
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  private void write(List<Work> batch) {
    StringBuilder lines = new StringBuilder();
    int records = 0;
    int bytes = 0;
    for (Work work : batch) {
      if (work instanceof Note note) {
        lines.append(AuditLine.of(note.record())).append('\n');
        records++;
        bytes += note.bytes();
      }
      if (work instanceof Sync || lines.length() >= WRITE_CHARACTERS) {
        append(lines, records);
        lines.setLength(0);
        records = 0;
      }
      if (work instanceof Sync sync) {
        finish(sync);
      }
    }
    append(lines, records);
    room.release(bytes);
  }

  private void finish(Sync sync) {
    try {
      if (sync.durable()) {
        file.sync();
      }
      sync.done().complete(null);
    } catch (IOException failed) {
      sync.done().completeExceptionally(failed);
    }
  }

  private void append(StringBuilder lines, int records) {
    long missing = lost.get() - lostTold;
    if (missing > 0) {
      // Write the "records lost" line first, so that a crash cannot keep the records after a gap
      // without the line that reports it.
      lines.insert(0, AuditLine.of(AuditLine.lost(missing, clock.millis())) + '\n');
    }
    if (lines.isEmpty()) {
      return;
    }
    try {
      if (mayBeTorn && AuditEnd.isTorn(path)) {
        lines.insert(0, '\n');
      }
      mayBeTorn = true;
      file.write(lines.toString().getBytes(StandardCharsets.UTF_8));
      mayBeTorn = false;
      file.flush();
      written.addAndGet(records);
      lostTold += missing;
      if (missing > 0) {
        LOGGER.log(Level.WARNING, missing + " audit records were lost: the queue was full");
      }
    } catch (IOException failed) {
      if (missing == 0) {
        LOGGER.log(Level.ERROR, "cannot write the audit log: " + failed);
      }
      lost.addAndGet(records);
    }
  }

  /** Closes the log, waiting a limited time for pending writes and compression to finish. */
  @Override
  public void close() {
    offer(new End(), TimeUnit.SECONDS.toMillis(SYNC_SECONDS_MAX));
    try {
      writer.join(TimeUnit.SECONDS.toMillis(SYNC_SECONDS_MAX));
      file.sync();
      file.close();
      tidying.shutdown();
      if (!tidying.awaitTermination(SYNC_SECONDS_MAX, TimeUnit.SECONDS)) {
        LOGGER.log(Level.WARNING, "rotated audit log files are still being compressed");
      }
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    } catch (IOException failed) {
      LOGGER.log(Level.WARNING, "the audit log was not closed cleanly: " + failed);
    }
    tidying.shutdown();
  }
}
