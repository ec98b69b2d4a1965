package io.holdfast.server.member.opening;

import io.holdfast.server.apply.MemberDirectory;
import io.holdfast.server.apply.Membership;
import io.holdfast.server.backend.BackendLoader;
import io.holdfast.server.backend.StoredRecord;
import io.holdfast.server.mvcc.MvccStore;
import io.holdfast.server.mvcc.RestoreMarks;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Writes records into a new store on a background thread while the caller reads the next ones,
 * which takes about as long. At most a few batches are queued. Not thread-safe.
 */
final class BackgroundLoading implements AutoCloseable {
  private static final long BATCH_BYTES = 1 << 20;
  private static final int BATCHES_MAX = 4;

  private final BackendLoader loader;
  private final ExecutorService thread =
      Executors.newSingleThreadExecutor(task -> new Thread(task, "holdfast-loading"));
  private final Queue<Future<?>> underWay = new ArrayDeque<>();
  private List<StoredRecord> batch = new ArrayList<>();
  private long batchBytes;
  private Optional<StoredRecord> level = Optional.empty();
  private volatile boolean abandoned;

  /** Takes ownership of the loader, and closes it in {@link #close}. */
  BackgroundLoading(BackendLoader loader) {
    this.loader = loader;
  }

  /**
   * Adds a record.
   *
   * @throws IllegalArgumentException if this or an earlier record is rejected, as {@link
   *     BackendLoader#add} does
   */
  void add(StoredRecord record) throws IOException {
    batch.add(record);
    batchBytes += record.key().length + record.value().length;
    if (batchBytes >= BATCH_BYTES) {
      handOver();
    }
  }

  /**
   * Saves the feature level record for {@link #finish}. The backup stores it with the membership,
   * which a restore replaces, but it describes the data and so must be kept.
   */
  void keepLevel(StoredRecord record) {
    level = Optional.of(record);
  }

  private void handOver() throws IOException {
    List<StoredRecord> full = batch;
    underWay.add(thread.submit(() -> load(full)));
    batch = new ArrayList<>();
    batchBytes = 0;
    if (underWay.size() > BATCHES_MAX) {
      await(underWay.remove());
    }
  }

  private void load(List<StoredRecord> records) {
    if (!abandoned) {
      records.forEach(loader::add);
    }
  }

  private static void await(Future<?> loaded) throws IOException {
    try {
      loaded.get();
    } catch (ExecutionException e) {
      if (e.getCause() instanceof RuntimeException failure) {
        throw failure;
      }
      if (e.getCause() instanceof Error failure) {
        throw failure;
      }
      throw new IOException(e.getCause());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted", e);
    }
  }

  /**
   * Waits for all records to be written, and completes the store as {@link BackendLoader#finish}
   * does.
   *
   * @param membership the members of the new cluster
   * @param marks records the restore in the store
   */
  void finish(
      Membership membership, Consumer<RestoreMarks> marks, long appliedIndex, long appliedTerm)
      throws IOException {
    handOver();
    for (Future<?> loaded : underWay) {
      await(loaded);
    }
    MemberDirectory.replace(loader.bucket(MemberDirectory.BUCKET), membership);
    level.ifPresent(record -> loader.bucket(record.bucket()).put(record.key(), record.value()));
    marks.accept(new RestoreMarks(loader.bucket(MvccStore.BUCKET)));
    loader.finish(appliedIndex, appliedTerm);
  }

  /**
   * Waits for the thread, and discards the store unless {@link #finish} was called. It does not
   * interrupt the thread, as that would close its files.
   */
  @Override
  public void close() {
    abandoned = true;
    thread.shutdown();
    boolean interrupted = false;
    boolean ended = false;
    while (!ended) {
      try {
        ended = thread.awaitTermination(1, TimeUnit.MINUTES);
      } catch (InterruptedException e) {
        interrupted = true;
      }
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
    loader.close();
  }
}
