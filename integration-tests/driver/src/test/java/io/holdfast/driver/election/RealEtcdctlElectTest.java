package io.holdfast.driver.election;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.driver.Connection;
import io.holdfast.driver.Drivers;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.testing.TalkingProcess;
import io.holdfast.harness.RealStore;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** {@code etcdctl elect} and this driver in one election. */
@Tag("process")
@Tag("etcd")
@Tag("driver-features")
class RealEtcdctlElectTest {
  @Test
  void bothWaitForEachOther() throws Exception {
    boolean installed =
        Arrays.stream(System.getenv("PATH").split(File.pathSeparator))
            .anyMatch(folder -> Files.isExecutable(Path.of(folder, "etcdctl")));
    Assumptions.assumeTrue(installed, "no etcdctl on the path");
    try (RealStore store = RealStore.borrow();
        Connection connection = Drivers.connect(store.url())) {
      Election election = Election.of(connection, "jobs");
      Term ours = election.campaign("ours");
      List<String> command =
          List.of("etcdctl", "--endpoints=" + store.endpoint(), "elect", "jobs", "theirs");
      try (TalkingProcess etcdctl = TalkingProcess.start(command, Map.of("ETCDCTL_API", "3"))) {
        awaitCandidates(connection, 2);
        CompletableFuture<Term> last = election.campaignAsync("last");
        awaitCandidates(connection, 3);
        ours.close();
        String key = etcdctl.line();
        assertTrue(key.startsWith("jobs/"), key);
        assertEquals("theirs", etcdctl.line());
        assertEquals("theirs", election.leader().orElseThrow().proclamation());
        assertFalse(last.isDone());
        etcdctl.terminate();
        last.get(30, TimeUnit.SECONDS).close();
      }
    }
  }

  private static void awaitCandidates(Connection connection, int count)
      throws InterruptedException {
    long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(30);
    while (connection.range(KeyRange.prefix("jobs/")).count() != count) {
      assertTrue(System.nanoTime() < end, "not " + count + " candidates within 30 s");
      TimeUnit.MILLISECONDS.sleep(5);
    }
  }
}
