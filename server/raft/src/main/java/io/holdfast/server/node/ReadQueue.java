package io.holdfast.server.node;

import io.holdfast.server.error.EtcdError;
import io.holdfast.server.raft.ReadState;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Linearizable reads between their caller and the state machine: all that wait share one question
 * to the core; what arrives while it is under way shares the next one, and wakes nobody. A question
 * that stays unanswered is asked again under a new id, never under the old one, because an answer
 * to the old one says nothing about reads that joined later.
 *
 * <p>Who was answered mostly has the next read at once. So the next question waits a moment for
 * most of them: it costs the same for one read and for a hundred.
 *
 * <p>Used within turns, but for what says that any thread may call it.
 */
final class ReadQueue {
  /** Beyond what a question usually takes; a pause of a peer's process is mostly longer. */
  private static final long LATE_NANOS = 2_000_000;

  /** How long a question waits at most for those who were answered. */
  private static final long GATHER_NANOS = 200_000;

  /** The part that the newest duration has in the usual one. */
  private static final int SMOOTHING = 8;

  private final int countMax;
  private final long retryNanos;
  private final AtomicInteger count = new AtomicInteger();

  /** What no turn has looked at yet. */
  private final Mailbox<PendingRead> arrivals = new Mailbox<>();

  /** Whether a turn comes in any case that looks at the arrivals. */
  private volatile boolean attended;

  /** With so many the next question is worth asking; 0 = with any. */
  private volatile int enough;

  /** Who took part in the last round or came meanwhile. */
  private int crowd;

  /** Until when the next question waits for them; 0 = no turn has ended since. */
  private long gatherUntilNanos;

  private final ArrayDeque<PendingRead> arrived = new ArrayDeque<>();
  private List<PendingRead> waiting = new ArrayList<>();
  private final ArrayDeque<Answered> answered = new ArrayDeque<>();
  private List<PendingRead> asked = List.of();
  private long askedId;
  private long askedAtNanos;
  private long lastId;
  private boolean late;
  private long usualNanos;

  /** A read that waits, and until when. */
  static final class PendingRead extends CompletableFuture<Long> {
    private final long deadlineNanos;

    PendingRead(long deadlineNanos) {
      this.deadlineNanos = deadlineNanos;
    }
  }

  private record Answered(long index, List<PendingRead> reads) {}

  /**
   * @param firstId where ids begin; must differ from run to run of the process
   */
  ReadQueue(NodeOptions options, long firstId) {
    countMax = options.readsPendingMax();
    retryNanos = options.readRetryNanos();
    lastId = firstId;
  }

  /** How many wait; any thread. */
  int size() {
    return count.get();
  }

  /**
   * Puts a read, or refuses it when too many wait; any thread.
   *
   * @return whether the caller has to see to it that there is a turn
   */
  boolean put(PendingRead read) {
    int waitingWithIt = count.incrementAndGet();
    if (waitingWithIt > countMax) {
      refuse(read, EtcdError.TOO_MANY_REQUESTS);
      return false;
    }
    arrivals.add(read);
    return !attended || waitingWithIt == enough;
  }

  /** Whether a question should be asked now. */
  boolean wantsToAsk(long nowNanos) {
    takeArrivals();
    if (askedId != 0) {
      return nowNanos - askedAtNanos >= retryNanos;
    }
    if (gatherUntilNanos == 0) {
      gatherUntilNanos = nowNanos + GATHER_NANOS;
    }
    boolean worthIt = waiting.size() >= crowd * 3 / 4 || gatherUntilNanos - nowNanos <= 0;
    enough = worthIt ? 0 : crowd * 3 / 4;
    return worthIt && !waiting.isEmpty();
  }

  /**
   * When to look again at what gathers, or whether the question is late.
   *
   * @param leading only a leader can do something about a late question
   */
  long nanosUntilDue(long nowNanos, boolean leading) {
    if (askedId == 0) {
      return waiting.isEmpty() ? Long.MAX_VALUE : gatherUntilNanos - nowNanos;
    }
    return late || !leading
        ? Long.MAX_VALUE
        : askedAtNanos + LATE_NANOS + 2 * usualNanos - nowNanos;
  }

  private void takeArrivals() {
    arrivals.drainTo(arrived);
    waiting.addAll(arrived);
    arrived.clear();
  }

  /**
   * A turn ends. Whoever comes from now on asks for another one, unless that comes anyway.
   *
   * @return false when somebody has come who relied on this turn
   */
  boolean leave() {
    attended = askedId != 0 || !waiting.isEmpty();
    return attended || arrivals.isEmpty();
  }

  /** Whether the question waits for longer than usual; said once of each. */
  boolean isLate(long nowNanos) {
    boolean noticed = askedId != 0 && !late && nanosUntilDue(nowNanos, true) <= 0;
    late |= noticed;
    return noticed;
  }

  /** Starts a round with everything that waits and gives its fresh id. */
  long ask(long nowNanos) {
    if (askedId != 0) {
      asked.addAll(waiting);
      waiting.clear();
    } else {
      asked = waiting;
      waiting = new ArrayList<>();
    }
    asked.removeIf(this::releaseIfDone);
    askedId = ++lastId;
    askedAtNanos = nowNanos;
    late = false;
    return askedId;
  }

  /** The round got its index; reads complete once that is applied. */
  void answered(ReadState state, long appliedIndex, long nowNanos) {
    if (state.requestId() != askedId) {
      return;
    }
    usualNanos += (nowNanos - askedAtNanos - usualNanos) / SMOOTHING;
    List<PendingRead> reads = asked;
    endRound();
    takeArrivals();
    crowd = reads.size() + waiting.size();
    gatherUntilNanos = 0;
    if (state.index() <= appliedIndex) {
      complete(reads, state.index());
    } else {
      answered.addLast(new Answered(state.index(), reads));
    }
  }

  /** The core will not answer this round: its reads wait for the next one. */
  void rejected(long requestId) {
    if (requestId != askedId) {
      return;
    }
    List<PendingRead> reads = asked;
    endRound();
    reads.addAll(waiting);
    waiting = reads;
  }

  /** Completes the reads whose index is applied now. */
  void applied(long appliedIndex) {
    Answered next;
    while ((next = answered.peekFirst()) != null && next.index() <= appliedIndex) {
      answered.pollFirst();
      complete(next.reads(), next.index());
    }
  }

  /**
   * Fails the reads whose time is over and forgets those that nobody waits for any more.
   *
   * @return how many failed
   */
  int expire(long nowNanos) {
    int failed = expire(waiting, nowNanos, EtcdError.TIMEOUT);
    if (askedId != 0) {
      failed += expire(asked, nowNanos, EtcdError.TIMEOUT);
    }
    for (Answered round : answered) {
      failed += expire(round.reads(), nowNanos, EtcdError.TIMEOUT_APPLIED_INDEX);
    }
    return failed;
  }

  private int expire(List<PendingRead> reads, long nowNanos, EtcdError reason) {
    int failed = 0;
    for (PendingRead read : reads) {
      boolean late = nowNanos - read.deadlineNanos >= 0;
      if (late && read.completeExceptionally(reason.asException())) {
        failed++;
      }
    }
    reads.removeIf(this::releaseIfDone);
    return failed;
  }

  private void refuse(PendingRead read, EtcdError reason) {
    count.decrementAndGet();
    read.completeExceptionally(reason.asException());
  }

  /** Refuses what nobody will look at any more; any thread. */
  void refuseArrivals(EtcdError reason) {
    ArrayDeque<PendingRead> left = new ArrayDeque<>();
    arrivals.drainTo(left);
    left.forEach(read -> refuse(read, reason));
  }

  /** After this no turn comes. */
  void refuseAll(EtcdError reason) {
    attended = false;
    refuseArrivals(reason);
    List<PendingRead> all = new ArrayList<>(asked);
    all.addAll(waiting);
    answered.forEach(round -> all.addAll(round.reads()));
    waiting.clear();
    answered.clear();
    endRound();
    all.forEach(read -> refuse(read, reason));
  }

  private boolean releaseIfDone(PendingRead read) {
    if (read.isDone()) {
      count.decrementAndGet();
      return true;
    }
    return false;
  }

  private void complete(List<PendingRead> reads, long index) {
    Long boxed = index;
    for (int i = 0; i < reads.size(); i++) {
      count.decrementAndGet();
      reads.get(i).complete(boxed);
    }
  }

  private void endRound() {
    asked = List.of();
    askedId = 0;
  }
}
