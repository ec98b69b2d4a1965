package io.holdfast.server.rest.http;

import io.holdfast.server.error.EtcdError;
import io.holdfast.server.memory.MemoryBudget;
import io.holdfast.server.memory.Reservation;
import io.holdfast.server.rest.stream.RequestMemory;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Accounts for the data that one request has collected for its response over several reads. Such
 * requests hold memory while they wait for more and could block each other, so together they may
 * hold only a third of the memory budget.
 */
public final class PageMemory {
  /**
   * The size limit of one page of a listing. The page ends with the first entry that exceeds it.
   */
  public static final int PAGE_BYTES_MAX = 4 << 20;

  private final RequestMemory request;
  private final AtomicLong heldByAll;
  private Reservation reservation;
  private long bytes;

  PageMemory(RequestMemory request, AtomicLong heldByAll) {
    this.request = request;
    this.heldByAll = heldByAll;
  }

  /**
   * Reserves memory for the page of results collected so far. The reservation is made even if
   * memory is short. So the new data must already be accounted for, as part of a gRPC response
   * whose memory is still reserved.
   *
   * @return whether the page has to end: it is full, or memory is short
   */
  public boolean isFull(long pageBytes) {
    return !hold(pageBytes) || pageBytes >= PAGE_BYTES_MAX;
  }

  /**
   * Like {@link #isFull}, for a response that cannot end early.
   *
   * @throws Problem 429 if memory is short
   */
  public void require(long totalBytes) {
    if (!hold(totalBytes)) {
      request.budget().countRefusal();
      throw Problem.of(EtcdError.TOO_MANY_REQUESTS, false);
    }
  }

  /** Reserves memory for a finished page of results, even if memory is short. */
  public void keep(long totalBytes) {
    hold(totalBytes);
  }

  private boolean hold(long totalBytes) {
    if (request.isClosed()) {
      return false;
    }
    if (reservation == null) {
      reservation = request.open();
    }
    reservation.resize(totalBytes);
    long all = heldByAll.addAndGet(totalBytes - bytes);
    bytes = totalBytes;
    return totalBytes <= MemoryBudget.SMALL_BYTES || all <= request.budget().limitBytes() / 3;
  }

  /**
   * Marks the page as complete, so that it no longer counts against the limit shared by the
   * requests that still collect data. Its memory stays reserved until the request ends.
   */
  public void collected() {
    heldByAll.addAndGet(-bytes);
    bytes = 0;
  }
}
