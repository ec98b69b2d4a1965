package io.holdfast.server.member;

import static io.holdfast.server.member.TestCluster.await;
import static io.holdfast.server.member.TestCluster.awaitTrue;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.server.error.StoreException;
import io.holdfast.server.service.ClusterService;
import java.nio.file.Path;
import java.util.List;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** The server log shows member ids in hexadecimal, as the command-line tools do. */
@Tag("unit")
@Timeout(120)
@Isolated("it changes log levels")
class MemberIdsInLogTest {
  private final Logger logger = Logger.getLogger("io.holdfast.server");
  private final Level levelBefore = logger.getLevel();
  private final Lines lines = new Lines();

  @TempDir Path directory;

  @BeforeEach
  void listen() {
    logger.setLevel(Level.INFO);
    logger.addHandler(lines);
  }

  @AfterEach
  void stopListening() {
    logger.removeHandler(lines);
    logger.setLevel(levelBefore);
  }

  @Test
  void fromTheAdditionOfAMemberToItsRemoval() throws Exception {
    long first;
    long second;
    try (GrowingCluster cluster =
        GrowingCluster.start(directory, 31_840, config -> config.strictReconfigCheck(false))) {
      ClusterService members = cluster.member(0).cluster();
      first = cluster.id(0);
      second = cluster.grow(1, false).memberId();
      assertThrows(StoreException.class, () -> await(members.memberPromote(second)));
      await(members.memberUpdate(second, List.of(cluster.url(1))));
      await(cluster.member(cluster.leader()).maintenance().moveLeader(second));
      await(members.memberRemove(second));
      await(cluster.member(1).removed());
      String removal = "remove member " + Long.toHexString(second);
      awaitTrue("the removal in the log", () -> lines.text().contains(removal));
    }
    String log = lines.text();
    String id = Long.toHexString(second);
    for (String line :
        List.of("add member " + id, "promote member " + id, "move member " + id, "leader " + id)) {
      assertTrue(log.contains(line), () -> line + " is missing in:\n" + log);
    }
    for (long member : List.of(first, second)) {
      assertFalse(log.contains(Long.toString(member)), log);
      assertFalse(log.contains(Long.toUnsignedString(member)), log);
    }
  }

  @Test
  void whenAPeerIsLostAndRegained() throws Exception {
    try (GrowingCluster cluster = GrowingCluster.start(directory, 31_585, config -> config)) {
      String peer = "peer " + Long.toHexString(cluster.grow(1, true).memberId());
      String lost = "lost " + peer + " at [" + cluster.url(1) + "]: the connection was closed";

      cluster.stop(1);
      awaitTrue("the loss in the log", () -> lines.text().contains(lost));
      cluster.restart(1);

      awaitTrue(
          "the return in the log",
          () -> lines.text().indexOf("connected to " + peer, lines.text().indexOf(lost)) > 0);
    }
  }

  private static final class Lines extends Handler {
    private final StringBuilder text = new StringBuilder();

    @Override
    public synchronized void publish(LogRecord line) {
      text.append(new SimpleFormatter().format(line));
    }

    synchronized String text() {
      return text.toString();
    }

    @Override
    public void flush() {}

    @Override
    public void close() {}
  }
}
