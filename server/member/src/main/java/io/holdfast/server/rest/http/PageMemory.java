package io.holdfast.server.rest.http;

import io.holdfast.server.error.EtcdError;
import io.holdfast.server.memory.MemoryBudget;
import io.holdfast.server.memory.Reservation;
import io.holdfast.server.rest.stream.RequestMemory;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Accounts for one request's response: for the data that it collects over several reads, and then
 * for its body. Requests that collect hold memory while they wait for more and could block each
 * other, so together they may hold only a third of the memory budget.
 */
public final class PageMemory {
  /**
   * The size limit of one page of a listing. The page ends with the first entry that exceeds it.
   */
  public static final int PAGE_BYTES_MAX = 4 << 20;

  private final RequestMemory request;
  private final AtomicLong heldByAll;
  private Reservation reservation;
  private long pageBytes;
  private long retainedBytes;
  private long workBytes;

  /** This request's part of {@code heldByAll}. */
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
  public boolean isFull(long totalBytes) {
    return !hold(totalBytes) || totalBytes >= PAGE_BYTES_MAX;
  }

  /**
   * Like {@link #isFull}, for a response that cannot end early.
   *
   * @throws Problem 429 if memory is short
   */
  public void require(long totalBytes) {
    if (!hold(totalBytes)) {
      throw refusal();
    }
  }

  /** Reserves memory for a finished page of results, even if memory is short. */
  public void keep(long totalBytes) {
    hold(totalBytes);
  }

  /**
   * Adds data that the request keeps only until its response body is built. As with {@link
   * #isFull}, the data must already be accounted for.
   */
  public void retain(long moreBytes) {
    retainedBytes += moreBytes;
    hold(pageBytes);
  }

  /** Notes what the results of the request's computations hold in a reservation of their own. */
  void countWork(long totalBytes) {
    workBytes = totalBytes;
    hold(pageBytes);
  }

  /**
   * Checks that the request may keep what it has retained while it waits for more memory.
   *
   * @throws Problem 429 if it and other requests hold too much together
   */
  public void checkRetained() {
    if (retainedBytes + workBytes > MemoryBudget.SMALL_BYTES
        && heldByAll.get() > bytes
        && !hold(pageBytes)) {
      throw refusal();
    }
  }

  private Problem refusal() {
    request.budget().countRefusal();
    return Problem.of(EtcdError.TOO_MANY_REQUESTS, false);
  }

  private boolean hold(long totalPageBytes) {
    if (request.isClosed()) {
      return false;
    }
    pageBytes = totalPageBytes;
    reservation().resize(pageBytes + retainedBytes);
    long total = pageBytes + retainedBytes + workBytes;
    long all = heldByAll.addAndGet(total - bytes);
    bytes = total;
    return total <= MemoryBudget.SMALL_BYTES || all <= request.budget().limitBytes() / 3;
  }

  private Reservation reservation() {
    if (reservation == null) {
      reservation = request.open();
    }
    return reservation;
  }

  /**
   * Reserves the response body in place of the retained data, until the request ends. The body
   * shares its keys and values with the page.
   *
   * @param paidBytes what the request is about to release elsewhere
   * @param executed whether the request may have changed something, so that it is refused only as a
   *     last resort
   * @return empty if the body fits; otherwise the error to send instead of it
   */
  Optional<EtcdError> reserveBody(long bodyBytes, long paidBytes, boolean executed) {
    MemoryBudget budget = request.budget();
    long missing = bodyBytes - paidBytes - reservation().bytes();
    boolean fits =
        bodyBytes <= MemoryBudget.SMALL_BYTES
            || missing <= 0
            || budget.admitsResponse(missing)
            || (executed && !budget.isOverdrawn());
    retainedBytes = 0;
    reservation.resize(fits ? Math.max(pageBytes, bodyBytes) : pageBytes);
    return fits ? Optional.empty() : Optional.of(budget.refuseResponse(bodyBytes, executed));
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
