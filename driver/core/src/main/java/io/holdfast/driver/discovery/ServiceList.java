package io.holdfast.driver.discovery;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The instances of one service, kept current by one watch until the list is closed. Thread-safe.
 * Keep and reuse it: reading it sends no request.
 *
 * <p>While the store is unreachable, the list keeps the last known instances, because they may
 * still be running; see {@link #staleSince()}. After an outage in which leases may have expired,
 * the instances stay listed for one more TTL, so that they can register again. If the store refuses
 * the watch, the list keeps retrying.
 */
public interface ServiceList extends AutoCloseable {
  /** Returns the current instances in key order; empty until the list is first loaded. */
  List<ServiceInstance> instances();

  /** Returns the time since which the list may be stale; empty while it is current. */
  Optional<Instant> staleSince();

  /**
   * Waits up to {@code timeout} for the list to be loaded for the first time.
   *
   * @return whether it is loaded
   */
  boolean awaitListing(Duration timeout) throws InterruptedException;

  /** Returns the next instance in round-robin order; empty if there is none. */
  Optional<ServiceInstance> next();

  /**
   * Returns the instance whose last reported failure is the oldest. Instances without a failure in
   * the last ten seconds come first, in round-robin order.
   */
  Optional<ServiceInstance> leastRecentlyFailed();

  /** Records a failure of an instance, for {@link #leastRecentlyFailed()}. */
  void reportFailure(ServiceInstance instance);

  /** Closes the watch. The last known instances remain readable. */
  @Override
  void close();
}
