package io.holdfast.scenarios.faults;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.driver.Bytes;
import io.holdfast.driver.Connection;
import io.holdfast.driver.Drivers;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.KeyValue;
import io.holdfast.driver.Operation;
import io.holdfast.driver.PutRequest;
import io.holdfast.driver.TxnRequest;
import io.holdfast.harness.Await;
import io.holdfast.harness.Cluster;
import io.holdfast.harness.Flavor;
import io.holdfast.harness.MemberProcess;
import io.holdfast.harness.Programs;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs {@code defrag --erase} on three members under writes, kills the leader halfway through its
 * erasure, and runs the command again. {@code drill.sh erase} does this with 1 GB of values.
 */
@Tag("process")
class ErasureIT {
  private static final String SIZE_PROPERTY = "holdfast.erase.megabytes";
  private static final long DATA_BYTES = Long.getLong(SIZE_PROPERTY, 16) * 1_000_000;
  private static final int VALUE_BYTES = 50_000;
  private static final int VALUES_PER_BATCH = 20;
  private static final int BATCHES = (int) (DATA_BYTES / VALUE_BYTES / VALUES_PER_BATCH);
  private static final String SECRET = "a-leaked-secret";
  private static final Duration PATIENCE = Duration.ofMinutes(10);
  private static final Duration WRITE_PAUSE = Duration.ofMillis(20);

  @TempDir Path directory;

  private final Set<String> acknowledged = ConcurrentHashMap.newKeySet();
  private final AtomicLong slowestWriteNanos = new AtomicLong();
  private volatile boolean stopped;

  @Test
  void losesNoWriteAndLeavesNoSecret() throws Exception {
    Cluster cluster = Cluster.prepare(Flavor.HOLDFAST, 3, directory);
    if (System.getProperty(SIZE_PROPERTY) != null) {
      Map<String, String> production = Map.of("HOLDFAST_OPTS", "-Xmx512m " + Flavor.FULL_JIT);
      cluster.members().forEach(member -> member.withVariables(production));
    }
    try (cluster;
        Connection store = connect(cluster.start().endpoints())) {
      fillAndRemoveSecrets(store);
      for (MemberProcess member : cluster.members()) {
        assertFalse(filesWithSecret(member).isEmpty(), "a compaction alone erases nothing");
      }
      Thread writer = new Thread(() -> write(store));
      writer.start();
      try {
        killHalfway(cluster);
        eraseAndMeasure(cluster);
      } finally {
        stopped = true;
        writer.join();
      }
      for (MemberProcess member : cluster.members()) {
        assertEquals("", filesWithSecret(member));
        member.kill();
      }
      cluster.start();
      cluster.members().forEach(this::verify);
      System.out.println(acknowledged.size() + " acknowledged writes are on every member");
    }
  }

  private static void fillAndRemoveSecrets(Connection store) {
    for (int batch = 0; batch < BATCHES; batch++) {
      List<Operation> puts = new ArrayList<>();
      values(batch).forEach((key, value) -> puts.add(PutRequest.of(key, value)));
      puts.add(PutRequest.of(Bytes.utf8("password"), Bytes.utf8(SECRET + batch)));
      store.txn(TxnRequest.of(puts.toArray(Operation[]::new)));
    }
    store.compact(store.put(Bytes.utf8("password"), Bytes.utf8("changed")).revision());
  }

  private void killHalfway(Cluster cluster) throws Exception {
    MemberProcess victim = cluster.awaitLeader(PATIENCE);
    CompletableFuture<Programs.Outcome> run = CompletableFuture.supplyAsync(() -> erase(cluster));
    Await.until(() -> victim.log().contains("erasing removed"), PATIENCE, cluster::logTails);
    long half = figure(victim, "io", "wchar") + DATA_BYTES / 2;
    Await.until(() -> figure(victim, "io", "wchar") >= half, PATIENCE, cluster::logTails);
    victim.kill();
    Programs.Outcome outcome = run.get();
    assertEquals(1, outcome.exitCode(), outcome.toString());
    assertTrue(
        outcome.err().contains("member " + victim.name() + " may still have plaintext"),
        outcome.err());
    assertEquals(2, outcome.out().lines().count(), "the other two are erased: " + outcome);
    victim.start().awaitReady(PATIENCE);
  }

  private void eraseAndMeasure(Cluster cluster) throws IOException {
    List<Long> before = memory(cluster, "VmRSS");
    for (MemberProcess member : cluster.members()) {
      // This resets VmHWM, the peak of the resident memory.
      Files.writeString(Path.of("/proc/" + member.pid() + "/clear_refs"), "5");
    }
    int writes = acknowledged.size();
    slowestWriteNanos.set(0);
    long startNanos = System.nanoTime();
    Programs.Outcome outcome = erase(cluster);
    Duration took = Duration.ofNanos(System.nanoTime() - startNanos);
    assertEquals(0, outcome.exitCode(), outcome.toString());
    assertTrue(acknowledged.size() > writes, "the cluster serves meanwhile");
    System.out.printf(
        "erased 3 members with %d MB in %d s, beside %d writes (slowest %d ms);"
            + " resident MB before %s, at the peak %s%n",
        DATA_BYTES / 1_000_000,
        took.toSeconds(),
        acknowledged.size() - writes,
        Duration.ofNanos(slowestWriteNanos.get()).toMillis(),
        before,
        memory(cluster, "VmHWM"));
  }

  private void write(Connection store) {
    for (long number = 0; !stopped; number++) {
      String key = "load/" + number;
      long startNanos = System.nanoTime();
      try {
        store.put(Bytes.utf8(key), Bytes.utf8(key));
        acknowledged.add(key);
      } catch (HoldfastException unknown) {
        System.out.println(key + " was not acknowledged: " + unknown.getMessage());
      }
      slowestWriteNanos.accumulateAndGet(System.nanoTime() - startNanos, Math::max);
      LockSupport.parkNanos(WRITE_PAUSE.toNanos());
    }
  }

  private void verify(MemberProcess member) {
    try (Connection store = connect(member.endpoint())) {
      Set<String> missing = new HashSet<>(acknowledged);
      store
          .range(KeyRange.prefix("load/"))
          .keyValues()
          .forEach(found -> missing.remove(found.value().asUtf8()));
      assertEquals(Set.of(), missing, member.name());
      for (int batch = 0; batch < BATCHES; batch++) {
        Map<Bytes, Bytes> found =
            store.range(KeyRange.prefix("data/" + batch + "/")).keyValues().stream()
                .collect(Collectors.toMap(KeyValue::key, KeyValue::value));
        assertTrue(values(batch).equals(found), member.name() + ", batch " + batch);
      }
    }
  }

  private static Map<Bytes, Bytes> values(int batch) {
    SplittableRandom random = new SplittableRandom(batch);
    Map<Bytes, Bytes> values = new HashMap<>();
    for (int number = 0; number < VALUES_PER_BATCH; number++) {
      byte[] value = new byte[VALUE_BYTES];
      random.nextBytes(value);
      values.put(Bytes.utf8("data/" + batch + "/" + number), Bytes.of(value));
    }
    return values;
  }

  private static Connection connect(String endpoints) {
    return Drivers.connect("etcd://" + endpoints + "/?requestTimeout=30s");
  }

  private static Programs.Outcome erase(Cluster cluster) {
    return Programs.run(
        List.of(
            Flavor.launcher().toString(), "defrag", "--erase", "--endpoints", cluster.endpoints()),
        Flavor.HOLDFAST.environment(),
        PATIENCE);
  }

  private static String filesWithSecret(MemberProcess member) {
    Programs.Outcome found =
        Programs.run(
            List.of("grep", "-rlaF", SECRET, member.flag("data-dir").orElseThrow()),
            Map.of("LC_ALL", "C"),
            PATIENCE);
    // A running member may rename a file between its listing and its reading.
    assertTrue(found.err().lines().allMatch(line -> line.contains("No such file")), found.err());
    return found.out();
  }

  private static List<Long> memory(Cluster cluster, String name) {
    return cluster.members().stream().map(one -> figure(one, "status", name) / 1024).toList();
  }

  private static long figure(MemberProcess member, String file, String name) {
    try (Stream<String> lines = Files.lines(Path.of("/proc/" + member.pid(), file))) {
      String line = lines.filter(one -> one.startsWith(name + ":")).findFirst().orElseThrow();
      return Long.parseLong(line.replaceAll("\\D", ""));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
