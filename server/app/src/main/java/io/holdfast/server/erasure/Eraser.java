package io.holdfast.server.erasure;

import io.holdfast.server.apply.Command;
import io.holdfast.server.auth.Caller;
import io.holdfast.server.backend.Backend;
import io.holdfast.server.backend.StoreErasure;
import io.holdfast.server.error.Causes;
import io.holdfast.server.error.EtcdError;
import io.holdfast.server.error.StoreException;
import io.holdfast.server.member.TemporaryCopy;
import io.holdfast.server.member.opening.MemberFiles;
import io.holdfast.server.member.replica.MemberContext;
import io.holdfast.server.member.replica.Replica;
import io.holdfast.server.mvcc.Key;
import io.holdfast.server.mvcc.UnencryptedValues;
import io.holdfast.server.service.Response;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Erases a member's files: what was removed or encrypted before the call is afterwards neither in
 * the store file nor in the WAL. It keeps no state on disk, so an interrupted erasure is repeated.
 */
public final class Eraser {
  private static final System.Logger LOGGER = System.getLogger(Eraser.class.getName());

  private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
  private static final long STALL_NANOS_MAX = TimeUnit.MINUTES.toNanos(2);

  /** Frequent small syncs delay those of the WAL less than a large one. */
  private static final int STEPS_PER_SYNC = 8;

  private static final long GROWTH_BYTES_MAX = 256L << 20;

  /** The store file grows by at most one part in so many of the disk's free space. */
  private static final int ROOM_SHARE = 4;

  /**
   * The outcome of an erasure.
   *
   * @param compactedRevision 0 if no compaction was necessary
   * @param remaining the files that may still hold plaintext, each with the cause and the remedy
   */
  public record Result(long compactedRevision, Map<Path, String> remaining) {}

  private final Replica replica;
  private final MemberContext member;
  private final List<TemporaryCopy> copies;
  private final ExecutorService thread;

  Eraser(Replica replica, List<TemporaryCopy> copies, ExecutorService thread) {
    this.copies = copies;
    this.replica = replica;
    this.member = replica.context();
    this.thread = thread;
  }

  /** Starts an erasure after those in progress. Requires root. */
  public CompletionStage<Response<Result>> erase(Caller caller) {
    return replica
        .reads()
        .confirm()
        .thenApply(
            index -> {
              member.applier().auth().checkRoot(caller);
              return index;
            })
        .thenApplyAsync(index -> run(caller, index), thread);
  }

  private Response<Result> run(Caller caller, long index) {
    long startNanos = member.nanoTime();
    LOGGER.log(System.Logger.Level.INFO, "erasing removed values from this member's files");
    MemberFiles files = replica.storage().files();
    Path store = files.directory().snap().resolve("db");
    Map<Path, String> remaining = new LinkedHashMap<>();

    UnencryptedValues unencrypted = member.store().unencryptedValues(thread::isShutdown);
    long compacted = compact(caller, unencrypted.lastReplacedRevision());
    while (member.store().isCompacting()) {
      pause();
    }
    eraseStore(files).or(() -> describe(unencrypted)).ifPresent(why -> remaining.put(store, why));
    member.node().forgetEntriesUpTo(index);
    eraseWal(files).ifPresent(why -> remaining.put(files.directory().wal(), why));
    try {
      files.snapshots().discardPart();
      for (TemporaryCopy copy : copies) {
        copy.erase();
      }
      remaining.putAll(RemainingFiles.find(member.environment().disk(), files.directory()));
    } catch (IOException e) {
      remaining.put(
          member.config().dataDirectory(), "it cannot be read or cleaned up (" + e + "); fix that");
    }
    LOGGER.log(
        remaining.isEmpty() ? System.Logger.Level.INFO : System.Logger.Level.WARNING,
        "the erasure took "
            + TimeUnit.NANOSECONDS.toMillis(member.nanoTime() - startNanos)
            + " ms"
            + (remaining.isEmpty() ? "" : "; plaintext may remain in " + remaining.keySet()));
    return new Response<>(member.header(), new Result(compacted, remaining));
  }

  /** Returns the revision, or 0 if the history is compacted that far already. */
  private long compact(Caller caller, long revision) {
    requireRunning();
    if (revision <= Math.max(0, member.store().compactRevision())) {
      return 0;
    }
    try {
      await(replica.commands().execute(caller, new Command.Compact(revision, false), done -> done));
      return revision;
    } catch (CompletionException e) {
      if (Causes.unwrap(e) instanceof StoreException refusal
          && refusal.error() == EtcdError.COMPACTED) {
        return 0;
      }
      throw e;
    }
  }

  private static Optional<String> describe(UnencryptedValues unencrypted) {
    if (unencrypted.currentCount() == 0) {
      return Optional.empty();
    }
    return Optional.of(
        "it has "
            + unencrypted.currentCount()
            + " current value(s) from before their keys were encrypted, such as "
            + unencrypted.examples().stream().map(Key::toString).collect(Collectors.joining(", "))
            + "; run `holdfast encryption rewrite` for their prefixes, and erase again");
  }

  /** Returns why the store file could not be erased. */
  private Optional<String> eraseStore(MemberFiles files) {
    Backend backend = member.applier().backend();
    Optional<StoreErasure> erasure = onLoop(backend, backend::beginErasure);
    long workedNanos = member.nanoTime();
    for (long steps = 1; erasure.isPresent(); steps++) {
      long room = (files.space().usableBytes() - files.space().watermarkBytes()) / ROOM_SHARE;
      if (room < StoreErasure.STEP_BYTES) {
        return Optional.of("the disk is nearly full; free some space, and erase again");
      }
      Optional<StoreErasure.Step> step =
          onLoop(backend, () -> erasure.get().step(Math.min(room, GROWTH_BYTES_MAX)));
      if (step.isEmpty()) {
        break;
      }
      switch (step.get()) {
        case DONE -> {
          return Optional.empty();
        }
        case NEEDS_MEMORY -> {
          return Optional.of("a part of it is too large for the heap; raise -Xmx, and erase again");
        }
        case WORKED -> {
          workedNanos = member.nanoTime();
          if (steps % STEPS_PER_SYNC == 0) {
            member.node().makeRecoveryPoint();
          }
        }
        case WAITING -> {
          if (!awaitRecoveryPoint(workedNanos)) {
            return Optional.of(
                "a backup or a snapshot transfer is still reading it; erase again afterwards");
          }
        }
      }
    }
    return Optional.of("a snapshot from the leader replaced it during the erasure; erase again");
  }

  /** Returns why the WAL could not be erased. */
  private Optional<String> eraseWal(MemberFiles files) {
    long startNanos = member.nanoTime();
    CompletableFuture<Void> erased = files.storage().wal().erase();
    while (!erased.isDone()) {
      if (!awaitRecoveryPoint(startNanos)) {
        return Optional.of(
            "its last entries are not applied; check that the cluster has a leader, and erase"
                + " again");
      }
    }
    await(erased);
    return Optional.empty();
  }

  /** Returns false if the erasure has made no progress for too long. */
  private boolean awaitRecoveryPoint(long progressNanos) {
    member.node().makeRecoveryPoint();
    pause();
    return member.nanoTime() - progressNanos < STALL_NANOS_MAX;
  }

  /** Runs work on the Raft loop between two commits; empty if the store file has been replaced. */
  private <T> Optional<T> onLoop(Backend backend, Supplier<T> work) {
    CompletableFuture<Optional<T>> result = new CompletableFuture<>();
    member
        .node()
        .execute(
            () -> {
              if (member.applier().backend() != backend) {
                result.complete(Optional.empty());
                return;
              }
              if (backend.hasUncommittedWrites()) {
                member.applier().commit();
              }
              T done = work.get();
              member.applier().commit();
              result.complete(Optional.of(done));
            });
    return await(result);
  }

  /** A node that has ended drops its tasks, so this also watches for the end of the member. */
  private <T> T await(CompletionStage<T> stage) {
    CompletableFuture<T> result = stage.toCompletableFuture();
    Thread waiting = Thread.currentThread();
    CompletableFuture<T> unused = result.whenComplete((v, e) -> LockSupport.unpark(waiting));
    while (!result.isDone()) {
      pause();
    }
    return result.join();
  }

  private void pause() {
    requireRunning();
    LockSupport.parkNanos(PAUSE_NANOS);
  }

  private void requireRunning() {
    if (thread.isShutdown() || member.node().hasFailed()) {
      throw EtcdError.SERVER_STOPPED.asException();
    }
  }
}
