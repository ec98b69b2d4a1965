package io.holdfast.scenarios.faults;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.driver.Connection;
import io.holdfast.driver.Drivers;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.PutRequest;
import io.holdfast.driver.TxnRequest;
import io.holdfast.driver.TxnResult;
import io.holdfast.driver.election.Candidacy;
import io.holdfast.driver.election.Election;
import io.holdfast.driver.election.Term;
import io.holdfast.harness.Cluster;
import io.holdfast.harness.Flavor;
import io.holdfast.harness.Machine;
import io.holdfast.harness.MemberProcess;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * Applications elect a leader among themselves on a store of three members, whose own leader is
 * killed meanwhile. The application's leader goes on leading; one that resigns just then is
 * followed by the next; and no write of an older term is accepted after one of a newer term.
 */
@Tag("process")
@Isolated("leases must not run out because the machine is busy")
class ElectionFailoverIT {
  private static final int CANDIDATES = 3;

  /** Longer than any pause of the store, so that only a fault would end a term. */
  private static final Duration TTL = Duration.ofSeconds(30);

  private static final Duration PATIENCE = Duration.ofSeconds(60);

  /** A write under the condition of a term, at the revision it made. */
  private record Write(long revision, long token) {}

  private final List<Write> writes = new CopyOnWriteArrayList<>();

  @TempDir Path directory;

  @Test
  void termsOutliveTheStoresLeader() throws Exception {
    Cluster prepared = Cluster.prepare(Flavor.underTest(), 3, directory);
    prepared.members().forEach(member -> member.withVariables(CountingLoad.QUICK_START));
    List<Connection> connections = new ArrayList<>();
    List<Candidacy> candidates = new ArrayList<>();
    List<Long> pausesMillis = new ArrayList<>();
    try (Cluster cluster = prepared.start()) {
      try {
        for (int candidate = 0; candidate < CANDIDATES; candidate++) {
          Connection connection = Drivers.connect("etcd://" + cluster.endpoints() + "/");
          connections.add(connection);
          Election election = Election.of(connection, "applications").withTtl(TTL);
          candidates.add(election.run("c" + candidate, term -> write(connection, term)));
        }
        while (!candidates.isEmpty()) {
          long token = awaitWriteAfter(0);
          MemberProcess first = cluster.awaitLeader(PATIENCE);
          pausesMillis.add(kill(first));
          assertEquals(token, newest().token(), "the term did not outlive the store's leader");
          first.start().awaitReady(PATIENCE);
          MemberProcess second = cluster.awaitLeader(PATIENCE);
          second.kill();
          Candidacy leading = leading(candidates);
          leading.close();
          candidates.remove(leading);
          second.start().awaitReady(PATIENCE);
          if (!candidates.isEmpty()) {
            awaitTermAfter(token);
          }
        }
      } catch (RuntimeException | AssertionError e) {
        throw new AssertionError(
            e.getMessage() + "; " + writes.size() + " writes\n" + cluster.logTails(), e);
      } finally {
        connections.forEach(Connection::close);
      }
    }
    System.out.printf(
        "%d guarded writes in %d terms; the first one after a kill of the store's leader took %s"
            + " ms; %s%n",
        writes.size(),
        writes.stream().mapToLong(Write::token).distinct().count(),
        pausesMillis,
        Machine.load());
    judge();
  }

  private void write(Connection connection, Term term) throws InterruptedException {
    while (term.isLeading()) {
      try {
        TxnResult result =
            connection.txn(TxnRequest.when(term.guard()).then(PutRequest.of("written", "by me")));
        if (result.succeeded()) {
          writes.add(new Write(result.revision(), term.fencingToken()));
        }
      } catch (HoldfastException interrupted) {
        // The store has no leader for a moment, or this term is over.
        if (!interrupted.isTransient()) {
          throw interrupted;
        }
      }
      TimeUnit.MILLISECONDS.sleep(5);
    }
  }

  private Write newest() {
    return writes.get(writes.size() - 1);
  }

  private static Candidacy leading(List<Candidacy> candidates) {
    return candidates.stream().filter(Candidacy::isLeading).findFirst().orElseThrow();
  }

  /** How many milliseconds until a further write is accepted. */
  private long kill(MemberProcess leader) throws InterruptedException {
    leader.kill();
    int before = writes.size();
    long killed = System.nanoTime();
    // One may have been accepted before the kill and be told only now.
    awaitWriteAfter(before + 1);
    return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - killed);
  }

  private long awaitWriteAfter(int count) throws InterruptedException {
    long end = System.nanoTime() + PATIENCE.toNanos();
    while (writes.size() <= count) {
      assertTrue(System.nanoTime() < end, "no leader writes any more");
      TimeUnit.MILLISECONDS.sleep(2);
    }
    return newest().token();
  }

  private void awaitTermAfter(long token) throws InterruptedException {
    long end = System.nanoTime() + PATIENCE.toNanos();
    while (newest().token() == token) {
      assertTrue(System.nanoTime() < end, "nobody follows a leader that has resigned");
      TimeUnit.MILLISECONDS.sleep(2);
    }
  }

  private void judge() {
    List<Write> ordered = new ArrayList<>(writes);
    ordered.sort(Comparator.comparingLong(Write::revision));
    long newest = 0;
    for (Write write : ordered) {
      assertTrue(write.token() >= newest, write + " was accepted after one of term " + newest);
      newest = write.token();
    }
    assertEquals(CANDIDATES, ordered.stream().mapToLong(Write::token).distinct().count());
  }
}
