package io.holdfast.driver.lock;

import io.holdfast.driver.Bytes;
import io.holdfast.driver.Compare;
import io.holdfast.driver.Consistency;
import io.holdfast.driver.ErrorState;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.KeyValue;
import io.holdfast.driver.Operation;
import io.holdfast.driver.OperationResult;
import io.holdfast.driver.RangeRequest;
import io.holdfast.driver.RangeResult;
import io.holdfast.driver.shared.internal.Contenders;
import io.holdfast.driver.shared.internal.CoordinationKeys;
import io.holdfast.driver.shared.internal.InstanceName;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Describes the wait queue of a lock or semaphore: how its keys are named, and which of them block
 * a waiter. Each key ends in the lease ID of its holder or waiter. The queue is ordered by create
 * revision.
 *
 * <pre>
 * lock             NAME/LEASE
 * read-write lock  NAME/read/LEASE   NAME/write/LEASE
 * semaphore        NAME/semaphore/PERMITS/waiting/LEASE, then .../holding/LEASE
 * </pre>
 *
 * <p>Only a semaphore's first waiter may take a permit, so no two waiters count the holders at
 * once.
 *
 * @param title the name used in messages
 * @param keys the prefix under which a new waiter writes its key
 * @param rivals the key prefixes whose older keys block a waiter; for example, a reader is blocked
 *     by those under {@code NAME/write/}
 * @param seats a semaphore's number of permits and the location of its holders' keys; empty for a
 *     lock, which a waiter holds as soon as no older key blocks it
 */
record LockQueue(String title, String keys, List<String> rivals, Optional<Seats> seats) {
  /**
   * The holders of a semaphore.
   *
   * @param base the prefix of all keys of the semaphore, whatever the number of permits
   * @param permits the maximum number of holders
   */
  record Seats(String base, int permits) {
    String keys() {
      return base + permits + "/holding/";
    }

    Bytes key(long leaseId) {
      return Bytes.utf8(keys() + Long.toHexString(leaseId));
    }
  }

  /**
   * The result of reading a lock's queue to find out whether a waiter is blocked.
   *
   * @param revision the revision of the read
   * @param obstacle the key range in which the waiter must wait for a deletion; empty if the read
   *     found nothing that blocks it
   * @param searchedTo 0 if the result is conclusive. Otherwise the read hit its limit after
   *     examining only the keys created since this revision, and the older keys must still be read
   */
  record Sight(long revision, Optional<KeyRange> obstacle, long searchedTo) {}

  // The keys of a lock's queue are read with their values, although only their names, revisions and
  // leases matter. Some servers omit the lease in a keys-only read, and the values are short.

  /**
   * How many keys the first read of the lock's queue returns. The newest key is usually the one to
   * wait for; more reads are needed only if unrelated keys share the prefix.
   */
  private static final int FIRST_PAGE = 4;

  private static final int FURTHER_PAGE = 100;

  static LockQueue lock(String name) {
    String keys = checked(name) + "/";
    return new LockQueue("lock \"" + name + "\"", keys, List.of(keys), Optional.empty());
  }

  static LockQueue readLock(String name) {
    String base = checked(name) + "/";
    return new LockQueue(
        "read lock \"" + name + "\"", base + "read/", List.of(base + "write/"), Optional.empty());
  }

  static LockQueue writeLock(String name) {
    String base = checked(name) + "/";
    return new LockQueue(
        "write lock \"" + name + "\"",
        base + "write/",
        List.of(base + "write/", base + "read/"),
        Optional.empty());
  }

  static LockQueue semaphore(String name, int permits) {
    if (permits < 1) {
      throw HoldfastException.invalidArgument(
          "the semaphore \"" + name + "\" needs at least 1 permit, but has " + permits);
    }
    Seats seats = new Seats(checked(name) + "/semaphore/", permits);
    String keys = seats.base() + permits + "/waiting/";
    return new LockQueue("semaphore \"" + name + "\"", keys, List.of(keys), Optional.of(seats));
  }

  private static String checked(String name) {
    if (name.isEmpty()) {
      throw HoldfastException.invalidArgument("a lock needs a name");
    }
    return name;
  }

  Bytes key(long leaseId) {
    return Bytes.utf8(keys + Long.toHexString(leaseId));
  }

  /**
   * Returns the value for a holder's or a waiter's key: the name of the application instance, if
   * known, and a marker if the lock is exclusive.
   */
  Bytes value(Optional<String> instance) {
    if (instance.isEmpty()) {
      return Bytes.EMPTY;
    }
    boolean exclusive = seats.isEmpty() && rivals.equals(List.of(keys));
    return Bytes.utf8(
        InstanceName.field(instance.get()) + (exclusive ? " " + CoordinationKeys.EXCLUSIVE : ""));
  }

  /**
   * Returns the conditions for the transaction that joins a semaphore's queue. They hold if no
   * current holder or waiter uses a different number of permits. For a lock, the array is empty.
   */
  Compare[] conditions() {
    if (seats.isEmpty()) {
      return new Compare[0];
    }
    String base = seats.get().base();
    String own = base + seats.get().permits();
    return new Compare[] {
      missing(KeyRange.of(base, own + "/")), missing(KeyRange.of(after(own + "/"), after(base)))
    };
  }

  private static Compare missing(KeyRange range) {
    return Compare.number(range, Compare.Target.CREATE_REVISION, Compare.Relation.EQUAL, 0);
  }

  /** Returns the exclusive end of the key range of a prefix that ends in a slash. */
  private static String after(String prefix) {
    return prefix.substring(0, prefix.length() - 1) + (char) ('/' + 1);
  }

  /**
   * Returns the read to run if a client cannot join a semaphore because others use a different
   * number of permits. It fetches one key of the semaphore, whose name contains that number, for
   * the error message. For a lock, the array is empty.
   */
  Operation[] question() {
    return seats.stream()
        .map(all -> RangeRequest.of(KeyRange.prefix(all.base())).limit(1).keysOnly())
        .toArray(Operation[]::new);
  }

  HoldfastException refusal(List<OperationResult> answers) {
    Seats wanted = seats.orElseThrow();
    String key = ((RangeResult) answers.get(0)).keyValues().get(0).key().asUtf8();
    String rest = key.substring(wanted.base().length());
    return new HoldfastException(
        ErrorState.WRONG_STATE,
        title
            + " is in use with "
            + rest.substring(0, Math.max(0, rest.indexOf('/')))
            + " permits, not "
            + wanted.permits()
            + ": all clients must use the same number, which can change only while it has no"
            + " holders or waiters");
  }

  /**
   * Returns the read operations that show whether a waiter is blocked. They fetch the newest keys
   * ahead of it in the lock's queue and, for a semaphore, count the holders. Pass their results to
   * {@link #sight}.
   *
   * @param before only keys created before this revision count; 0 for all
   */
  List<Operation> looks(long before) {
    List<Operation> looks = new ArrayList<>();
    for (String rival : rivals) {
      looks.add(
          RangeRequest.of(KeyRange.prefix(rival))
              .createRevisionBetween(0, Math.max(0, before - 1))
              .sortBy(RangeRequest.SortTarget.CREATE_REVISION, RangeRequest.SortOrder.DESCENDING)
              .limit(before == 0 ? FIRST_PAGE : FURTHER_PAGE)
              .consistency(Consistency.LINEARIZABLE));
    }
    seats.ifPresent(
        all ->
            looks.add(
                RangeRequest.of(KeyRange.prefix(all.keys()))
                    .countOnly()
                    .consistency(Consistency.LINEARIZABLE)));
    return looks;
  }

  /**
   * Finds out what a waiter must wait for: the nearest key ahead of it in the lock's queue, or a
   * free permit of a semaphore.
   *
   * @param revision the revision at which the queue was read
   * @param answers the results of the reads that {@link #looks} returned, in order; further results
   *     at the end of the list are ignored
   */
  Sight sight(long revision, List<OperationResult> answers) {
    List<KeyValue> inTheWay = new ArrayList<>();
    long searchedTo = 0;
    for (int index = 0; index < rivals.size(); index++) {
      RangeResult found = (RangeResult) answers.get(index);
      String prefix = rivals.get(index);
      Optional<KeyValue> rival =
          found.keyValues().stream().filter(each -> Contenders.isOfLock(prefix, each)).findFirst();
      rival.ifPresent(inTheWay::add);
      if (rival.isEmpty() && found.more()) {
        List<KeyValue> seen = found.keyValues();
        searchedTo = Math.max(searchedTo, seen.get(seen.size() - 1).createRevision());
      }
    }
    Optional<KeyRange> newest =
        inTheWay.stream()
            .max(Comparator.comparingLong(KeyValue::createRevision))
            .map(rival -> KeyRange.single(rival.key()));
    if (newest.isPresent()) {
      return new Sight(revision, newest, 0);
    }
    return new Sight(revision, searchedTo > 0 ? Optional.empty() : fullSeats(answers), searchedTo);
  }

  private Optional<KeyRange> fullSeats(List<OperationResult> answers) {
    return seats
        .filter(all -> ((RangeResult) answers.get(rivals.size())).count() >= all.permits())
        .map(all -> KeyRange.prefix(all.keys()));
  }
}
