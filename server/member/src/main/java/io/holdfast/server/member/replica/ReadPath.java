package io.holdfast.server.member.replica;

import io.holdfast.server.auth.Caller;
import io.holdfast.server.backend.CorruptRecordException;
import io.holdfast.server.error.Causes;
import io.holdfast.server.error.EtcdError;
import io.holdfast.server.error.StoreException;
import io.holdfast.server.member.replica.ReadMeter.Effort;
import io.holdfast.server.memory.MemoryBudget;
import io.holdfast.server.memory.ResponseMemory;
import io.holdfast.server.mvcc.MvccStore;
import io.holdfast.server.mvcc.ResultMeter;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.LongSupplier;

/**
 * The way of a read: at once where this member's state will do, otherwise when the leader has
 * confirmed an index and this member has applied it.
 *
 * <p>What a read costs shows only while it runs. So it starts on the thread that asks, and starts
 * again on a worker when it exceeds what that thread may do ({@link ReadMeter.Effort}). When the
 * memory budget has no room for its response, it gives back what it holds, waits, and starts again.
 */
public final class ReadPath {
  /** A read that ran out of memory waits for this many times what it had. */
  private static final int GROWTH = 4;

  private final MemberContext member;
  private final MemoryBudget budget;
  private final Executor shortReads;
  private final Executor longReads;
  private final FoundDamage damage;
  private final LongSupplier bytesMax;

  ReadPath(
      MemberContext member,
      MemoryBudget budget,
      Executor shortReads,
      Executor longReads,
      FoundDamage damage) {
    this.member = member;
    this.budget = budget;
    this.shortReads = shortReads;
    this.longReads = longReads;
    this.damage = damage;
    this.bytesMax = budget::largestBytes;
  }

  /** The path for {@link ClientWork} on one of its threads. */
  ReadPath(ReadPath shared, Executor worker) {
    this.member = shared.member;
    this.budget = shared.budget;
    this.shortReads = shared.shortReads;
    this.longReads = worker;
    this.damage = shared.damage;
    this.bytesMax = budget::workBytesMax;
  }

  /**
   * Reads something other than keys and values.
   *
   * @param linearizable whether everything acknowledged before now must be visible
   * @param large whether the read may take long
   */
  public <T> CompletionStage<T> read(
      boolean linearizable, boolean large, Function<MvccStore, T> reader) {
    return start(
        linearizable,
        large ? Effort.LONG : Effort.INLINE,
        Optional.empty(),
        (store, meter) -> reader.apply(store));
  }

  /**
   * Reads keys and values.
   *
   * @param memory where the response is accounted for; if empty, it counts until the dependents of
   *     the stage have run
   * @param reader may be called more than once, and must let the meter's exceptions pass
   */
  public <T> CompletionStage<T> read(
      boolean linearizable,
      Optional<ResponseMemory> memory,
      BiFunction<MvccStore, ResultMeter, T> reader) {
    return start(linearizable, Effort.INLINE, memory, reader);
  }

  /** Reads this member's state on a worker, however long that takes. */
  <T> CompletionStage<T> readOnWorker(
      Optional<ResponseMemory> memory, BiFunction<MvccStore, ResultMeter, T> reader) {
    return start(false, Effort.LONG, memory, reader);
  }

  /**
   * Completes when everything acknowledged before now is applied here. Fails with AUTH_REVISION_OLD
   * if that has ended the caller's token, which was recognized before this member had caught up.
   */
  CompletionStage<Caller> confirmFor(Caller caller) {
    return read(
        true,
        false,
        store -> {
          member.applier().auth().checkSamePassword(caller);
          return caller;
        });
  }

  /** Completes when everything acknowledged before now is applied here. */
  public CompletionStage<Long> confirm() {
    return member.node().readIndex();
  }

  private <T> CompletionStage<T> start(
      boolean linearizable,
      Effort effort,
      Optional<ResponseMemory> memory,
      BiFunction<MvccStore, ResultMeter, T> reader) {
    Read<T> read = new Read<>(effort, memory, reader);
    if (!linearizable || member.node().readsLocally()) {
      read.schedule();
    } else {
      member.node().confirmedIndex().whenComplete((index, failure) -> read.confirmed(failure));
    }
    return read.answer;
  }

  /** One read with its attempts, which follow one another. */
  private final class Read<T> {
    private final CompletableFuture<T> answer = new CompletableFuture<>();
    private final ResponseMemory memory;
    private final boolean ownsMemory;
    private final BiFunction<MvccStore, ResultMeter, T> reader;
    private Effort effort;
    private long reservedAhead;

    Read(
        Effort effort,
        Optional<ResponseMemory> memory,
        BiFunction<MvccStore, ResultMeter, T> reader) {
      this.effort = effort;
      this.ownsMemory = memory.isEmpty();
      this.memory =
          ownsMemory ? new ResponseMemory(budget.open(), ResponseMemory.WHOLE) : memory.get();
      this.reader = reader;
    }

    void confirmed(Throwable failure) {
      if (failure == null) {
        schedule();
      } else {
        fail(Causes.unwrap(failure));
      }
    }

    void schedule() {
      if (effort == Effort.INLINE) {
        attempt();
        return;
      }
      try {
        (effort == Effort.SHORT ? shortReads : longReads).execute(this::attemptIfWanted);
      } catch (RejectedExecutionException busy) {
        fail(EtcdError.TOO_MANY_REQUESTS.asException());
      }
    }

    private void attemptIfWanted() {
      if (memory.reservation().isClosed()) {
        fail(EtcdError.REQUEST_CANCELED.asException());
      } else {
        attempt();
      }
    }

    private void attempt() {
      MvccStore store = member.store();
      ReadMeter meter = new ReadMeter(effort, memory, reservedAhead);
      reservedAhead = 0;
      T result;
      try {
        result = reader.apply(store, meter);
      } catch (RuntimeException e) {
        meter.failed();
        recover(e, store);
        return;
      }
      meter.succeeded();
      answer.complete(result);
      end();
    }

    private void recover(RuntimeException cause, MvccStore store) {
      if (cause instanceof ReadMeter.Retry retry) {
        retry(retry.missingBytes());
      } else if (cause instanceof StoreException) {
        fail(cause);
      } else if (member.store() != store) {
        // A snapshot has replaced the store under the reader: the new one answers.
        attempt();
      } else if (cause instanceof CorruptRecordException) {
        damage.found(cause.getMessage());
        fail(EtcdError.CORRUPT_CLUSTER.asException());
      } else {
        fail(cause);
      }
    }

    private void retry(long missingBytes) {
      if (missingBytes == 0) {
        effort = effort == Effort.INLINE ? Effort.SHORT : Effort.LONG;
        schedule();
        return;
      }
      effort = effort == Effort.INLINE ? Effort.SHORT : effort;
      long ceiling = bytesMax.getAsLong();
      for (long size : new long[] {MemoryBudget.MEDIUM_BYTES, MemoryBudget.SMALL_BYTES}) {
        ceiling = missingBytes < size / 2 ? Math.min(ceiling, size) : ceiling;
      }
      long held = memory.reservation().bytes();
      long wanted = Math.max(missingBytes, Math.min(GROWTH * missingBytes, ceiling - held));
      memory.reservation().addWhenFree(wanted).thenAccept(granted -> resume(granted, wanted));
    }

    private void resume(boolean granted, long bytes) {
      if (granted) {
        reservedAhead = bytes;
        schedule();
        return;
      }
      budget.countRefusal();
      // The thread that ends the wait may hold locks, and the answer's dependents must not.
      Runnable refusal = () -> fail(EtcdError.TOO_MANY_REQUESTS.asException());
      try {
        shortReads.execute(refusal);
      } catch (RejectedExecutionException busy) {
        refusal.run();
      }
    }

    private void fail(Throwable failure) {
      answer.completeExceptionally(failure);
      end();
    }

    private void end() {
      if (ownsMemory) {
        memory.reservation().close();
      }
    }
  }
}
