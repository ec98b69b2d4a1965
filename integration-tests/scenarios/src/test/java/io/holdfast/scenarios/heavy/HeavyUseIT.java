package io.holdfast.scenarios.heavy;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.api.etcdserverpb.HashKVRequest;
import io.holdfast.api.etcdserverpb.HashKVResponse;
import io.holdfast.api.etcdserverpb.MaintenanceGrpc;
import io.holdfast.harness.Cluster;
import io.holdfast.harness.Flavor;
import io.holdfast.harness.Machine;
import io.holdfast.harness.MemberProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * Heavy but valid use of three members with a small heap. No member exits, only restarts cause
 * elections, and a light client gets every response and event.
 *
 * <p>System properties:
 *
 * <ul>
 *   <li>{@code holdfast.seed}: the data and the sequence of actions.
 *   <li>{@code holdfast.heavy.mebibytes} (150) and {@code holdfast.heavy.seconds} (40): the size of
 *       the store and the duration of the load. The long form has 1024 and 600.
 *   <li>{@code holdfast.heavy.restarts}: by default one for each 90 seconds, and at least one.
 *   <li>{@code holdfast.heavy.jvm} ({@code -Xmx256m} with the C2 compiler): the members' JVM
 *       options.
 *   <li>{@code holdfast.heavy.only} and {@code holdfast.heavy.skip}: comma-separated names from
 *       {@link Kind}.
 *   <li>{@code holdfast.heavy.trace=true}: prints each heavy action as it starts.
 * </ul>
 */
@Tag("process")
@Tag("overload")
@Isolated("it needs the processors and the disk for itself")
class HeavyUseIT {
  private static final long QUOTA_BYTES = 64L << 30;

  @TempDir Path directory;

  private final Settings settings = Settings.fromProperties();
  private final Findings findings = new Findings();

  @Test
  @Timeout(value = 1, unit = TimeUnit.HOURS)
  void membersSurviveAndALightClientIsServed() throws IOException {
    findings.log(
        "seed "
            + settings.seed()
            + ", "
            + settings.mebibytes()
            + " MiB, "
            + settings.seconds()
            + " s, "
            + settings.jvmOptions());
    try (Cluster cluster = startCluster()) {
      Restarts restarts = new Restarts(cluster, findings);
      try {
        run(cluster, restarts);
      } catch (RuntimeException | AssertionError e) {
        findings.add("the run ended early", e.toString());
      }
      cluster.members().forEach(restarts::checkLog);
      System.out.println(restarts.report());
      List<String> failures = findings.all();
      assertTrue(
          failures.isEmpty(),
          () ->
              "seed "
                  + settings.seed()
                  + "; "
                  + Machine.load()
                  + "\n"
                  + String.join("\n", failures)
                  + "\n"
                  + cluster.logTails());
    }
  }

  private Cluster startCluster() throws IOException {
    byte[] key = new byte[32];
    new Random(settings.seed()).nextBytes(key);
    Path keyFile = Files.createTempFile(directory, "encryption", ".keys");
    Files.writeString(keyFile, Base64.getEncoder().encodeToString(key) + "\n");
    Cluster cluster =
        Cluster.prepare(
            Flavor.HOLDFAST,
            3,
            directory,
            "--quota-backend-bytes=" + QUOTA_BYTES,
            "--encryption-key-file=" + keyFile);
    cluster
        .members()
        .forEach(member -> member.withVariables(Map.of("HOLDFAST_OPTS", settings.jvmOptions())));
    return cluster.start();
  }

  private void run(Cluster cluster, Restarts restarts) {
    Store store = new Store(new Dataset(settings.seed(), settings.mebibytes()));
    try (Connection leader = new Connection(cluster.awaitLeader(Connection.TIMEOUT))) {
      findings.log("filling: small and leased keys");
      store.fill(leader, findings);
    }
    try (LightClient light = new LightClient(cluster, restarts, findings);
        HeavyClients heavy = new HeavyClients(settings, cluster, store, restarts, findings)) {
      findings.log("starting the load");
      light.start();
      heavy.start(light::watched);
      try {
        supervise(restarts);
        findings.log("finishing the load");
        heavy.finish();
        restarts.checkMembers();
        light.finish();
      } finally {
        System.out.println(heavy.report());
        System.out.println(light.report());
      }
    }
    compareHashes(cluster);
    restarts.checkMembers();
  }

  /** Checks the members during the load. Restarts pause the writes, so their time is added. */
  private void supervise(Restarts restarts) {
    int periods = settings.restarts() + 1;
    for (int period = 1; period <= periods; period++) {
      long end = Time.after(Duration.ofSeconds(settings.seconds()).dividedBy(periods));
      while (!Time.passed(end)) {
        restarts.checkMembers();
        Time.pause(500);
      }
      if (period < periods) {
        restarts.restartNext();
      }
    }
  }

  private void compareHashes(Cluster cluster) {
    List<String> hashes = cluster.members().parallelStream().map(HeavyUseIT::hash).toList();
    findings.log("hashkv: " + hashes.get(0));
    if (hashes.stream().distinct().count() > 1) {
      findings.add("the members differ", hashes.toString());
    }
  }

  private static String hash(MemberProcess process) {
    try (Connection member = new Connection(process)) {
      // The linearizable read makes the member apply everything that is committed.
      HashKVRequest request =
          HashKVRequest.newBuilder().setRevision(Store.revision(member)).build();
      HashKVResponse response = member.stub(MaintenanceGrpc::newBlockingStub).hashKV(request);
      return Integer.toUnsignedString(response.getHash())
          + " for revisions "
          + response.getCompactRevision()
          + " to "
          + response.getHashRevision();
    }
  }
}
