package io.holdfast.server.member.replica;

import io.holdfast.formats.text.WorkMeter;
import io.holdfast.server.auth.Caller;
import io.holdfast.server.error.Causes;
import io.holdfast.server.error.EtcdError;
import io.holdfast.server.memory.MemoryBudget;
import io.holdfast.server.memory.OpenCalls;
import io.holdfast.server.memory.Reservation;
import io.holdfast.server.memory.ResponseMemory;
import io.holdfast.server.mvcc.MvccStore;
import io.holdfast.server.mvcc.ResultMeter;
import io.holdfast.server.node.port.Clock;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Runs the parsing, resolving and checking that clients ask for (docs/adr/0059). The work reserves
 * what it reports to the {@link WorkMeter} from the memory budget, and ends when its caller
 * disconnects.
 *
 * <p>All work starts on a thread for short work. If it exceeds that thread's limits, it is
 * restarted on a thread for long work. Both threads serve users in round-robin order, and run
 * nothing else.
 */
public final class ClientWork {
  /** The maximum work for one request, in the steps of {@link WorkMeter}. */
  public static final long STEPS_MAX = 2_000_000_000;

  private static final long SHORT_STEPS_MAX = 16_000_000;

  /** One user's waiting and running requests may together take 1/16 of the memory budget. */
  private static final int USER_SHARE = 16;

  /** Aborts work on the thread for short work, so that it restarts on the thread for long work. */
  private static final class NotShort extends RuntimeException {
    private static final long serialVersionUID = 1L;

    NotShort() {
      super(null, null, false, false);
    }
  }

  private record Worker(ReadPath reads, UserQueues queues, boolean isShort) {}

  private record Request<T>(
      String user,
      BooleanSupplier gone,
      Optional<ResponseMemory> memory,
      long bytesMax,
      Function<StoreView, T> work) {}

  private final MemoryBudget budget;
  private final Worker shortWork;
  private final Worker longWork;
  private final CheckBatches batches;

  /** The total size of each user's waiting and running requests. */
  private final Map<String, Long> pendingBytes = new HashMap<>();

  ClientWork(
      ReadPath reads, MemoryBudget budget, Executor shortThread, Executor longThread, Clock clock) {
    this.batches = new CheckBatches(shortThread, clock);
    this.budget = budget;
    this.shortWork = new Worker(new ReadPath(reads, shortThread), new UserQueues(), true);
    this.longWork = new Worker(new ReadPath(reads, longThread), new UserQueues(), false);
  }

  /**
   * Runs work against a revision that includes every acknowledged write. Its memory stays reserved
   * until the callbacks of the returned stage have run.
   *
   * @param work may be called more than once, and must not catch the exceptions of {@link
   *     WorkMeter}
   */
  public <T> CompletionStage<T> run(
      Caller caller, BooleanSupplier gone, Function<StoreView, T> work) {
    return run(
        caller,
        new Request<>(caller.describe(), gone, Optional.empty(), budget.workBytesMax(), work));
  }

  /**
   * Like {@code run}, for work that builds the response of a gRPC call.
   *
   * @param memory the gRPC call's memory reservation, to which the memory of the work is added
   */
  public <T> CompletionStage<T> respond(
      Caller caller, Optional<ResponseMemory> memory, Function<StoreView, T> work) {
    return run(caller, ofCall(caller, memory, work));
  }

  /** Like {@link #respond}, for work that reads nothing from the store, and so needs no leader. */
  public <T> CompletionStage<T> compute(
      Caller caller, Optional<ResponseMemory> memory, long inputBytes, Supplier<T> work) {
    return admit(caller, inputBytes, () -> start(ofCall(caller, memory, store -> work.get())));
  }

  /**
   * Starts work for a request, or fails with TOO_MANY_REQUESTS if the user's pending requests
   * already exceed their share of the memory budget. The limit exists because a decoded request
   * takes several times its wire size. Small requests are not counted.
   */
  public <T> CompletionStage<T> admit(
      Caller caller, long requestBytes, Supplier<CompletionStage<T>> work) {
    if (requestBytes <= OpenCalls.CALL_BYTES) {
      return work.get();
    }
    String user = caller.describe();
    if (count(user, requestBytes) > budget.limitBytes() / USER_SHARE) {
      count(user, -requestBytes);
      budget.countRefusal();
      return CompletableFuture.failedStage(EtcdError.TOO_MANY_REQUESTS.asException());
    }
    return work.get().whenComplete((result, failure) -> count(user, -requestBytes));
  }

  /**
   * Adds a write whose check has just passed to the current batch, and completes when it should be
   * proposed.
   */
  public CompletionStage<Void> joinBatch() {
    return batches.join();
  }

  /** Adds to a user's pending bytes, and returns the previous total. */
  private synchronized long count(String user, long bytes) {
    long after = pendingBytes.merge(user, bytes, Long::sum);
    pendingBytes.remove(user, 0L);
    return after - bytes;
  }

  private <T> Request<T> ofCall(
      Caller caller, Optional<ResponseMemory> memory, Function<StoreView, T> work) {
    Optional<Reservation> held = memory.map(ResponseMemory::reservation);
    return new Request<>(
        caller.describe(),
        () -> held.filter(Reservation::isClosed).isPresent(),
        memory,
        budget.workBytesMax() - held.map(Reservation::bytes).orElse(0L),
        work);
  }

  private <T> CompletionStage<T> run(Caller caller, Request<T> request) {
    return shortWork.reads.confirmFor(caller).thenCompose(confirmed -> start(request));
  }

  private <T> CompletionStage<T> start(Request<T> request) {
    return runOn(shortWork, request)
        .exceptionallyCompose(
            failure ->
                Causes.unwrap(failure) instanceof NotShort
                    ? runOn(longWork, request)
                    : CompletableFuture.failedStage(failure));
  }

  private <T> CompletionStage<T> runOn(Worker worker, Request<T> request) {
    return worker.queues.run(
        request.user,
        request.gone,
        () ->
            worker.reads.readOnWorker(
                request.memory, (store, meter) -> attempt(worker, request, store, meter)));
  }

  private <T> T attempt(Worker worker, Request<T> request, MvccStore store, ResultMeter meter) {
    long[] reserved = {0};
    WorkMeter.Listener listener =
        (bytes, steps) -> {
          if (request.gone.getAsBoolean()) {
            throw EtcdError.REQUEST_CANCELED.asException();
          } else if (worker.isShort
              && (bytes > MemoryBudget.MEDIUM_BYTES || steps > SHORT_STEPS_MAX)) {
            throw new NotShort();
          } else if (steps > STEPS_MAX) {
            throw EtcdError.TOO_LARGE_TO_PROCESS.asException();
          } else if (bytes > reserved[0]) {
            meter.add(bytes - reserved[0]);
            reserved[0] = bytes;
          }
        };
    listener.progressed(0, 0);
    try {
      return PinnedView.retrying(
          () ->
              WorkMeter.run(
                  request.bytesMax, listener, () -> request.work.apply(PinnedView.of(store))));
    } catch (WorkMeter.Exceeded tooLarge) {
      budget.countRefusal();
      throw EtcdError.TOO_LARGE_TO_PROCESS.asException();
    }
  }
}
