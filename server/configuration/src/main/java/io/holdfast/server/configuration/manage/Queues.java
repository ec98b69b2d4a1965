package io.holdfast.server.configuration.manage;

import io.holdfast.api.holdfastpb.CoordinationQueue;
import io.holdfast.api.holdfastpb.QueueContender;
import io.holdfast.driver.shared.internal.CoordinationKeys;
import io.holdfast.server.mvcc.KeyValue;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Derives holders and waiters from the keys of locks and elections, by the rules of the driver's
 * {@code LockQueue} and {@code Election}: keys with a lease take turns in the order of their
 * creation.
 */
final class Queues {
  private static final Pattern SEMAPHORE =
      Pattern.compile("(.+)/semaphore/(\\d{1,10})/(waiting|holding)", Pattern.DOTALL);
  private static final Pattern READ_WRITE = Pattern.compile("(.+)/(read|write)", Pattern.DOTALL);

  /**
   * Identifies a lock, semaphore or election, with its queue of holders and waiters. Two of
   * different kinds are independent even if they have the same name.
   */
  private record Identity(String name, String kind, long permits) {}

  private final SortedMap<Identity, CoordinationQueue.Builder> queues =
      new TreeMap<>(
          Comparator.comparing(Identity::name)
              .thenComparing(Identity::kind)
              .thenComparingLong(Identity::permits));

  private Queues() {}

  /**
   * Reconstructs the locks, read-write locks and semaphores, with their holders and waiters, from
   * the keys under a folder.
   */
  static List<CoordinationQueue> ofLocks(String folder, List<KeyValue> keys) {
    Queues found = new Queues();
    for (KeyValue key : byArrival(keys)) {
      String name = queueOf(folder, key);
      if (!name.isEmpty()) {
        found.addToLock(name, key);
      }
    }
    return found.all();
  }

  private void addToLock(String name, KeyValue key) {
    QueueContender.Builder contender = contender(key, StoredText.instanceIn(key));
    boolean exclusive = StoredText.fieldsOf(key).contains(CoordinationKeys.EXCLUSIVE);
    Matcher semaphore = SEMAPHORE.matcher(name);
    Matcher readWrite = READ_WRITE.matcher(name);
    if (!exclusive && semaphore.matches()) {
      CoordinationQueue.Builder queue =
          queue(semaphore.group(1), "semaphore", Long.parseLong(semaphore.group(2)));
      add(queue, contender, semaphore.group(3).equals("holding"));
    } else if (!exclusive && readWrite.matches()) {
      CoordinationQueue.Builder queue = queue(readWrite.group(1), "read-write-lock", 0);
      contender.setMode(readWrite.group(2));
      boolean onlyReaders =
          queue.getHoldersCount() > 0
              && queue.getHolders(0).getMode().equals("read")
              && queue.getWaitersCount() == 0;
      add(
          queue,
          contender,
          queue.getHoldersCount() == 0 || (onlyReaders && contender.getMode().equals("read")));
    } else {
      CoordinationQueue.Builder queue = queue(name, "lock", 0);
      add(queue, contender, queue.getHoldersCount() == 0);
    }
  }

  /**
   * Reconstructs the elections, with their leaders and candidates, from the keys under a folder.
   */
  static List<CoordinationQueue> ofElections(String folder, List<KeyValue> keys) {
    Map<Long, String> instances = new HashMap<>();
    keys.stream()
        .filter(key -> queueOf(folder, key).isEmpty())
        .forEach(key -> instances.put(key.leaseId(), StoredText.instanceIn(key)));
    Queues found = new Queues();
    for (KeyValue key : byArrival(keys)) {
      String name = queueOf(folder, key);
      if (!name.isEmpty()) {
        CoordinationQueue.Builder queue = found.queue(name, "election", 0);
        QueueContender.Builder candidate =
            contender(key, instances.getOrDefault(key.leaseId(), ""))
                .setProclamation(StoredText.shortened(StoredText.valueOf(key)));
        add(queue, candidate, queue.getHoldersCount() == 0);
      }
    }
    return found.all();
  }

  /**
   * Sorts the keys of holders and waiters by creation revision. Keys without a lease are omitted,
   * because they take no part in a lock or election.
   */
  private static List<KeyValue> byArrival(List<KeyValue> keys) {
    return keys.stream()
        .filter(key -> key.leaseId() != 0)
        .sorted(Comparator.comparingLong(KeyValue::createRevision))
        .toList();
  }

  /**
   * Returns the name of the lock or election that a key belongs to, or an empty string for a key
   * directly in the folder.
   */
  private static String queueOf(String folder, KeyValue key) {
    String name = StoredText.nameIn(folder, key);
    return name.substring(0, Math.max(0, name.lastIndexOf('/')));
  }

  private static QueueContender.Builder contender(KeyValue key, String instance) {
    return QueueContender.newBuilder()
        .setInstance(instance)
        .setLease(Long.toHexString(key.leaseId()));
  }

  private CoordinationQueue.Builder queue(String name, String kind, long permits) {
    return queues.computeIfAbsent(
        new Identity(name, kind, permits),
        first ->
            CoordinationQueue.newBuilder()
                .setName(StoredText.shortened(name))
                .setKind(kind)
                .setPermits(permits));
  }

  private static void add(
      CoordinationQueue.Builder queue, QueueContender.Builder contender, boolean holds) {
    if (holds) {
      queue.addHolders(contender);
    } else {
      queue.addWaiters(contender);
    }
  }

  private List<CoordinationQueue> all() {
    return queues.values().stream().map(CoordinationQueue.Builder::build).toList();
  }
}
