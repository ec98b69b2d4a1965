package io.holdfast.server.memory;

import io.holdfast.server.error.EtcdError;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;

/**
 * The bytes that a member may hold for its clients, on the heap and in network buffers together.
 *
 * <p>Reservations come in three sizes, each with a queue of its own, so that large responses cannot
 * starve single values, nor those the small requests: large ones share 12/16 of the budget, medium
 * ones may fill it to 13/16, and small ones wholly. Responses that are ready to be sent cannot
 * wait, and may fill it to 14/16; requests that are arriving may fill it to 15/16. Queued watch
 * events, which can be read again later, get 4/16 and wait behind the others. A crowd of stalled
 * watchers all wait for the same revisions, so the first few streams that wait for each revision go
 * ahead of the rest. While memory is short, clients that have stopped reading or sending are
 * dropped.
 */
public final class MemoryBudget {
  /** The upper end of small reservations. */
  public static final long SMALL_BYTES = 64 << 10;

  /** The upper end of medium reservations: a value with its previous one fits. */
  public static final long MEDIUM_BYTES = 4 << 20;

  /** A client that makes no progress for this long is dropped when memory is short. */
  public static final Duration STALL_TIME = Duration.ofSeconds(2);

  private static final int SMALL = 0;
  private static final int MEDIUM = 1;
  private static final int LARGE = 2;
  private static final int EVENTS = 3;

  /** The queue of the first few streams that wait for a revision; the others are in EVENTS. */
  private static final int FIRST_EVENTS = 4;

  private static final int FIRST_STREAMS = 4;

  /** How long those first streams wait for a large response, so that others can finish reading. */
  private static final long FIRST_YIELD_NANOS = TimeUnit.SECONDS.toNanos(1);

  private record Waiter(
      Reservation reservation,
      long bytes,
      long revision,
      long sinceNanos,
      CompletableFuture<Boolean> outcome) {}

  private final LongSupplier nanoTime;
  private final long bytesMax;
  private final long waitNanos;
  private final AtomicLong reserved = new AtomicLong();
  private final AtomicLong reservedByLarge = new AtomicLong();
  private final AtomicLong reservedByEvents = new AtomicLong();
  private final List<Queue<Waiter>> queues =
      List.of(
          new ArrayDeque<>(),
          new ArrayDeque<>(),
          new ArrayDeque<>(),
          new ArrayDeque<>(),
          new ArrayDeque<>());
  private final Map<Long, Integer> waitersByRevision = new HashMap<>();
  private final Set<Reservation> awaitingClients = ConcurrentHashMap.newKeySet();
  private final OpenCalls calls = new OpenCalls();
  private final LongAdder refusals = new LongAdder();
  private final LongAdder drops = new LongAdder();
  private volatile long limit;

  /** A bit for each size whose queue is not empty. */
  private volatile int queued;

  private volatile boolean wasShort;

  /** A request has had its turn since events last had one. */
  private boolean eventsNext;

  /**
   * Creates a budget with nothing reserved.
   *
   * @param waitNanos how long a reservation waits for room
   */
  public MemoryBudget(long bytesMax, long waitNanos, LongSupplier nanoTime) {
    this.bytesMax = bytesMax;
    this.limit = bytesMax;
    this.waitNanos = waitNanos;
    this.nanoTime = nanoTime;
  }

  /** For what serves before a member runs. */
  public static MemoryBudget unlimited() {
    return new MemoryBudget(Long.MAX_VALUE, 0, () -> 0);
  }

  /** What calls take beside their messages. */
  public OpenCalls calls() {
    return calls;
  }

  /** Opens an empty reservation. */
  public Reservation open() {
    return new Reservation(this, false);
  }

  /** Opens an empty reservation for the events in a watch stream's queue. */
  public Reservation openForEvents() {
    return new Reservation(this, true);
  }

  /** Lowers the limit, or raises it again up to the one at the start. */
  public void limitTo(long bytes) {
    limit = Math.min(bytesMax, bytes);
  }

  public long limitBytes() {
    return limit;
  }

  /** The most that one reservation can get. */
  public long largestBytes() {
    return limit / 4 * 3;
  }

  /** The most that parsing and checking may hold for one request, which leaves room for others. */
  public long workBytesMax() {
    return limit / 3 * 2;
  }

  /** The most that queued watch events can get. */
  public long eventBytesMax() {
    return limit / 4;
  }

  public long reservedBytes() {
    return reserved.get();
  }

  public boolean hasWaiters() {
    return queued != 0;
  }

  /** Whether more is reserved than the limit: bytes that exist already are counted regardless. */
  public boolean isOverdrawn() {
    return reserved.get() > limit;
  }

  /** Whether a response that is ready, and so cannot wait, may take this many more bytes. */
  public boolean admitsResponse(long bytes) {
    boolean fits = reserved.get() + bytes <= limit / 16 * 14;
    if (!fits) {
      wasShort = true;
    }
    return fits;
  }

  /**
   * Counts a response for which there is no room, and returns the error to send instead of it.
   *
   * @param executed whether its request may have changed something
   */
  public EtcdError refuseResponse(long bytes, boolean executed) {
    countRefusal();
    if (executed) {
      return EtcdError.RESPONSE_DROPPED;
    }
    return bytes > largestBytes() ? EtcdError.ANSWER_TOO_LARGE : EtcdError.TOO_MANY_REQUESTS;
  }

  /** Requests that were refused for lack of memory. */
  public long refusalsTotal() {
    return refusals.sum();
  }

  /** Clients that were dropped because they held memory and made no progress. */
  public long dropsTotal() {
    return drops.sum();
  }

  /** Counts a request that is refused for lack of memory. */
  public void countRefusal() {
    refusals.increment();
  }

  /** Drops stalled clients if memory is short, and ends overdue waits. Several times a second. */
  public void tick(long nowNanos) {
    boolean isShort = wasShort || queued != 0 || reserved.get() > limit / 16 * 13;
    wasShort = false;
    if (isShort) {
      for (Reservation holder : awaitingClients) {
        holder.dropIfStalledSince(nowNanos - STALL_TIME.toNanos());
      }
    }
    if (queued != 0) {
      overdue(nowNanos).forEach(waiter -> waiter.outcome.complete(false));
      grant();
    }
  }

  private synchronized List<Waiter> overdue(long nowNanos) {
    List<Waiter> overdue = new ArrayList<>();
    for (Queue<Waiter> queue : queues) {
      for (int left = queue.size(); left > 0; left--) {
        Waiter next = queue.remove();
        (isOver(next, nowNanos) ? overdue : queue).add(next);
      }
    }
    overdue.forEach(this::forgetRevision);
    eventsNext |= overdue.stream().anyMatch(waiter -> !waiter.reservation.holdsEvents());
    noteQueues();
    return overdue;
  }

  /** Events keep their place in the queue, unless the limit has shrunk below what they need. */
  private boolean isOver(Waiter waiter, long nowNanos) {
    return waiter.reservation.isClosed()
        || (waiter.reservation.holdsEvents()
            ? waiter.bytes > eventBytesMax()
            : nowNanos - waiter.sinceNanos >= waitNanos);
  }

  private void forgetRevision(Waiter waiter) {
    if (waiter.reservation.holdsEvents()) {
      waitersByRevision.computeIfPresent(
          waiter.revision, (key, count) -> count > 1 ? count - 1 : null);
    }
  }

  long nanoTime() {
    return nanoTime.getAsLong();
  }

  /** Whether more than half of the limit is reserved. */
  public boolean isHalfUsed() {
    return reserved.get() > limit / 2;
  }

  void countDrop() {
    drops.increment();
  }

  void awaitsClient(Reservation reservation, boolean awaits) {
    if (awaits) {
      awaitingClients.add(reservation);
    } else {
      awaitingClients.remove(reservation);
    }
  }

  /** Whether a reservation may grow now, ahead of nobody of its size. */
  boolean admits(Reservation reservation, long before, long after) {
    int size = sizeOf(reservation, after);
    int ahead = size == EVENTS ? queued >> MEDIUM : queued & (1 << size);
    if (ahead == 0 && fits(reservation, before, after)) {
      return true;
    }
    wasShort = true;
    return false;
  }

  /**
   * Whether a request that is arriving may grow now, ahead of everything that can wait. A tiny one
   * always may, whatever responses hold: the limits on calls and connections bound their sum.
   */
  boolean admitsRequest(long before, long after) {
    boolean fits =
        after <= OpenCalls.CALL_BYTES
            || reserved.get() + after - before <= (after <= SMALL_BYTES ? limit : limit / 16 * 15);
    if (!fits) {
      wasShort = true;
    }
    return fits;
  }

  /** Threads that ask at the same moment may each overdraw the limit by their one step. */
  private boolean fits(Reservation reservation, long before, long after) {
    int size = sizeOf(reservation, after);
    long total = reserved.get() + after - before;
    if (size == SMALL) {
      return total <= limit;
    }
    long growth = after - part(size, reservation, before);
    return total <= limit / 16 * 13
        && (size != LARGE || reservedByLarge.get() + growth <= largestBytes())
        && (size != EVENTS || eventsFit(growth, total));
  }

  /** Events that were sent and not read are medium: they must leave room for single values. */
  private boolean eventsFit(long growth, long total) {
    return reservedByEvents.get() + growth <= eventBytesMax()
        && total - reservedByLarge.get() <= limit / 2;
  }

  /** Records that a reservation has changed. */
  void changed(Reservation reservation, long before, long after) {
    reserved.addAndGet(after - before);
    int size = reservation.holdsEvents() ? EVENTS : LARGE;
    long growth = part(size, reservation, after) - part(size, reservation, before);
    if (growth != 0) {
      (size == EVENTS ? reservedByEvents : reservedByLarge).addAndGet(growth);
    }
  }

  private static long part(int size, Reservation reservation, long bytes) {
    return sizeOf(reservation, bytes) == size ? bytes : 0;
  }

  private static int sizeOf(Reservation reservation, long bytes) {
    if (bytes <= SMALL_BYTES) {
      return SMALL;
    }
    if (reservation.holdsEvents()) {
      return EVENTS;
    }
    return bytes <= MEDIUM_BYTES ? MEDIUM : LARGE;
  }

  CompletableFuture<Boolean> enqueue(Reservation reservation, long bytes, long revision) {
    Waiter waiter = new Waiter(reservation, bytes, revision, nanoTime(), new CompletableFuture<>());
    synchronized (this) {
      int size = sizeOf(reservation, reservation.bytes() + bytes);
      boolean first =
          reservation.holdsEvents()
              && waitersByRevision.merge(revision, 1, Integer::sum) <= FIRST_STREAMS;
      queues.get(size == EVENTS && first ? FIRST_EVENTS : size).add(waiter);
      noteQueues();
    }
    grant();
    return waiter.outcome;
  }

  /** Serves the waiters that fit now. Never called under a reservation's lock. */
  void grant() {
    if (queued != 0) {
      takeFitting().forEach(waiter -> waiter.outcome.complete(!waiter.reservation.isClosed()));
    }
  }

  private synchronized List<Waiter> takeFitting() {
    List<Waiter> granted = new ArrayList<>();
    serve(SMALL, granted);
    boolean medium = serve(MEDIUM, granted);
    serve(FIRST_EVENTS, granted);
    boolean large = serve(LARGE, granted);
    boolean largeWaits = !queues.get(LARGE).isEmpty();
    // Previous values are medium: they must not bring in more events while a large response waits.
    eventsNext |= large || (medium && !largeWaits);
    boolean crowdNext = eventsNext || (!largeWaits && queues.get(MEDIUM).isEmpty());
    if (crowdNext && queues.get(FIRST_EVENTS).isEmpty() && serve(EVENTS, granted)) {
      eventsNext = false;
    }
    noteQueues();
    return granted;
  }

  /** Grants what fits from the head of a queue, and returns whether there was any. */
  private boolean serve(int size, List<Waiter> granted) {
    Queue<Waiter> queue = queues.get(size);
    int before = granted.size();
    while (!queue.isEmpty() && isServable(size, queue.element())) {
      Waiter next = queue.remove();
      forgetRevision(next);
      next.reservation.add(next.bytes);
      granted.add(next);
    }
    return granted.size() > before;
  }

  private boolean isServable(int size, Waiter waiter) {
    long held = waiter.reservation.bytes();
    return waiter.reservation.isClosed()
        || (size == FIRST_EVENTS
            ? firstEventsFit(waiter)
            : fits(waiter.reservation, held, held + waiter.bytes));
  }

  /**
   * They have room that a crowd of watchers cannot fill. While they yield to a large response, they
   * take only the sixteenth that it cannot use.
   */
  private boolean firstEventsFit(Waiter waiter) {
    long others = reserved.get() - reservedByLarge.get();
    boolean yields =
        !queues.get(LARGE).isEmpty() && nanoTime() - waiter.sinceNanos < FIRST_YIELD_NANOS;
    return reserved.get() + waiter.bytes <= limit / 16 * 13
        && (yields ? others <= limit / 16 : others + waiter.bytes <= limit / 16 * 10);
  }

  private void noteQueues() {
    int bits = 0;
    for (int size = SMALL; size <= FIRST_EVENTS; size++) {
      bits |= queues.get(size).isEmpty() ? 0 : 1 << size;
    }
    queued = bits;
  }
}
