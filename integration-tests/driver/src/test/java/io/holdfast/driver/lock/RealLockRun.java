package io.holdfast.driver.lock;

import io.holdfast.driver.Compare;
import io.holdfast.driver.Connection;
import io.holdfast.driver.Drivers;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.KeyValue;
import io.holdfast.driver.PutRequest;
import io.holdfast.driver.TxnRequest;
import io.holdfast.driver.Watch;
import io.holdfast.driver.WatchRequest;
import io.holdfast.harness.RealStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * Some clients fight for one lock, read-write lock or semaphore while a saboteur ends their leases.
 * Some sleep past the end of theirs and write when they wake; sometimes one dies.
 */
final class RealLockRun {
  private static final int ROUNDS = 4;
  private static final int PERMITS = 2;

  private final RealStore store;
  private final RealLine line;
  private final List<Connection> connections;
  private final ExecutorService threads;
  private final long seed;
  private final String name;
  private final int kind;
  private final RealLockHistory history;
  private volatile boolean over;
  private int revocations;

  RealLockRun(
      RealStore store,
      RealLine line,
      List<Connection> connections,
      ExecutorService threads,
      long seed) {
    this.store = store;
    this.line = line;
    this.connections = connections;
    this.threads = threads;
    this.seed = seed;
    this.name = "run" + seed;
    this.kind = new Random(seed).nextInt(3);
    this.history = new RealLockHistory(kind == 2 ? PERMITS : Integer.MAX_VALUE);
  }

  RealLockHistory history() {
    return history;
  }

  int revocations() {
    return revocations;
  }

  void run() throws Exception {
    Connection first = connections.get(0);
    long begin = first.put(name, "").revision();
    WatchRequest all = WatchRequest.of(KeyRange.prefix(name + "/")).fromRevision(begin);
    try (Watch watch = first.watch(all, history)) {
      Future<?> saboteur = threads.submit(this::sabotage);
      List<Future<?>> clients = new ArrayList<>();
      for (int client = 0; client < connections.size(); client++) {
        Connection own = connections.get(client);
        Random random = new Random(seed * 31 + client);
        clients.add(threads.submit(() -> fight(own, random)));
      }
      if (seed % 10 == 0) {
        clients.add(threads.submit(this::dieInLine));
      }
      for (Future<?> client : clients) {
        client.get(2 * RealLine.PATIENCE_SECONDS, TimeUnit.SECONDS);
      }
      over = true;
      saboteur.get(RealLine.PATIENCE_SECONDS, TimeUnit.SECONDS);
      RealLine.await(() -> endUnlessLeased(first));
      history.check();
    }
  }

  /** This is one transaction, because the last write of a client that died can arrive late. */
  private boolean endUnlessLeased(Connection connection) {
    Compare noLease =
        Compare.number(
            KeyRange.prefix(name + "/"), Compare.Target.LEASE, Compare.Relation.EQUAL, 0);
    return connection
        .txn(TxnRequest.when(noLease).then(PutRequest.of(name + RealLockHistory.END, "")))
        .succeeded();
  }

  private List<KeyValue> leased() {
    return line.keys(name + "/").stream().filter(key -> key.leaseId() != 0).toList();
  }

  private Void sabotage() throws InterruptedException {
    Random random = new Random(~seed);
    while (!over) {
      TimeUnit.MILLISECONDS.sleep(random.nextInt(30));
      List<KeyValue> victims = leased();
      if (!victims.isEmpty()) {
        line.revoke(victims.get(random.nextInt(victims.size())).leaseId());
        revocations++;
      }
    }
    return null;
  }

  private Void fight(Connection connection, Random random) throws Exception {
    try (Locks locks = Locks.of(connection, Duration.ofSeconds(20))) {
      for (int round = 0; round < ROUNDS; round++) {
        boolean shared = kind == 2 || kind == 1 && random.nextBoolean();
        Optional<Hold> taken = acquire(wanted(locks, shared), random);
        if (taken.isPresent()) {
          use(connection, taken.get(), shared, random);
        }
      }
    }
    return null;
  }

  private Acquirable wanted(Locks locks, boolean shared) {
    return switch (kind) {
      case 0 -> locks.lock(name);
      case 1 ->
          shared ? locks.readWriteLock(name).readLock() : locks.readWriteLock(name).writeLock();
      default -> locks.semaphore(name, PERMITS);
    };
  }

  private static Optional<Hold> acquire(Acquirable wanted, Random random) throws Exception {
    return switch (random.nextInt(5)) {
      case 0 -> wanted.tryAcquire();
      case 1 -> wanted.tryAcquire(Duration.ofMillis(random.nextInt(50)));
      case 2 -> {
        CompletableFuture<Hold> stage = wanted.acquireAsync().toCompletableFuture();
        TimeUnit.MILLISECONDS.sleep(random.nextInt(50));
        yield stage.cancel(false) ? Optional.empty() : Optional.of(stage.get());
      }
      default -> Optional.of(wanted.acquire());
    };
  }

  private void use(Connection connection, Hold hold, boolean shared, Random random)
      throws InterruptedException {
    history.held(hold, shared);
    if (!shared) {
      write(connection, hold);
    }
    if (random.nextInt(3) == 0) {
      // Sleeps until the lease is gone and somebody else may hold, then goes on as if nothing was.
      connection.get(hold.guard().range().key()).ifPresent(key -> line.revoke(key.leaseId()));
      TimeUnit.MILLISECONDS.sleep(random.nextInt(30));
      if (!shared) {
        write(connection, hold);
      }
    }
    hold.close();
  }

  private void write(Connection connection, Hold hold) {
    String token = Long.toString(hold.fencingToken());
    history.register(hold.fencingToken());
    connection.txn(
        TxnRequest.when(hold.guard()).then(PutRequest.of(name + RealLockHistory.WRITTEN, token)));
  }

  /** A process that ends without a word, in the line or holding: its lease ends by itself. */
  private Void dieInLine() throws InterruptedException {
    try (Connection dying = Drivers.connect(store.url())) {
      Locks locks = Locks.of(dying, Duration.ofSeconds(1));
      CompletableFuture<Hold> stage = wanted(locks, false).acquireAsync().toCompletableFuture();
      TimeUnit.MILLISECONDS.sleep(new Random(seed).nextInt(60));
      dying.close();
      try {
        history.held(stage.join(), kind == 2);
      } catch (CompletionException died) {
        if (!(died.getCause() instanceof HoldfastException)) {
          throw died;
        }
      }
    }
    return null;
  }
}
