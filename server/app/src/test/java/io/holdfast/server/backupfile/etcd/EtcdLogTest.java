package io.holdfast.server.backupfile.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.UnknownFieldSet;
import io.holdfast.server.disk.Disk;
import io.holdfast.server.disk.RealDisk;
import io.holdfast.server.snapshot.SnapshotDamagedException;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Whether etcd's log has something that the store beside it has not. */
@Tag("unit")
class EtcdLogTest {
  private static final int PUT = 4;
  private static final int LEASE_GRANT = 8;
  private static final int CLUSTER_VERSION = 1300;
  private static final int OLD_STORE = 2;

  @TempDir Path directory;

  private final Disk disk = new RealDisk();
  private Path log;
  private int checksum;
  private ByteArrayOutputStream segment = new ByteArrayOutputStream();

  @BeforeEach
  void choosePlace() throws IOException {
    log = Files.createDirectories(directory.resolve("member/wal"));
  }

  @Test
  void onlyChangesThatTheStoreLacksCount() throws Exception {
    entry(1, 0, PUT);
    entry(2, 0, LEASE_GRANT);
    entry(3, 0, CLUSTER_VERSION);
    entry(4, 1, PUT);
    entry(5, 0, 0);
    entry(6, 0, OLD_STORE);
    finish(0, 0);
    assertEquals(List.of(PUT, LEASE_GRANT), missing(0));
    assertEquals(List.of(LEASE_GRANT), missing(1));
    assertEquals(List.of(), missing(2));
  }

  @Test
  void whatWasReplacedDoesNotCount() throws Exception {
    entry(1, 0, PUT);
    entry(2, 0, PUT);
    entry(3, 0, PUT);
    finish(0, 0);
    entry(2, 0, CLUSTER_VERSION);
    finish(1, 4);
    assertEquals(List.of(), missing(1));
    entry(3, 0, LEASE_GRANT);
    finish(2, 3);
    assertEquals(List.of(LEASE_GRANT), missing(1));
  }

  @Test
  void aLogThatIsCutIsNoAnswer() throws Exception {
    entry(1, 0, PUT);
    byte[] whole = segment.toByteArray();
    Files.write(segment(0, 0), Arrays.copyOf(whole, whole.length - 9));
    assertThrows(SnapshotDamagedException.class, () -> missing(0));
  }

  @Test
  void aFlippedBitOrAGapIsNoAnswer() throws Exception {
    entry(1, 0, PUT);
    byte[] whole = segment.toByteArray();
    for (int at = 8; at < whole.length - 8; at++) {
      byte[] flipped = whole.clone();
      flipped[at] ^= 4;
      Files.write(segment(0, 0), flipped);
      assertThrows(SnapshotDamagedException.class, () -> missing(0), "byte " + at);
    }
    entry(3, 0, PUT);
    finish(0, 0);
    assertThrows(SnapshotDamagedException.class, () -> missing(0));
  }

  @Test
  void itIsLookedForOnlyWhereAMemberHasIt() {
    assertEquals(
        Optional.of(directory.resolve("member/wal").toAbsolutePath().normalize()),
        EtcdLog.placeBeside(directory.resolve("member/snap/db")));
    assertTrue(EtcdLog.placeBeside(directory.resolve("member/db")).isEmpty());
    assertTrue(EtcdLog.placeBeside(directory.resolve("other/snap/db")).isEmpty());
  }

  /** The fields of the requests that the store lacks. */
  private List<Integer> missing(long storedIndex) throws IOException {
    EtcdLog found = EtcdLog.read(disk, directory.resolve("member/wal"), storedIndex);
    List<Integer> requests = new ArrayList<>();
    found.forEach(
        request ->
            requests.add(Collections.max(UnknownFieldSet.parseFrom(request).asMap().keySet())));
    assertEquals(requests.size(), found.changes());
    return requests;
  }

  private void entry(long index, long type, int field) {
    checksum = EtcdFixture.logEntry(segment, checksum, index, type, field);
  }

  /** Segments are made longer than what is in them. */
  private void finish(int number, long firstIndex) throws IOException {
    segment.writeBytes(new byte[4_096]);
    Files.write(segment(number, firstIndex), segment.toByteArray());
    segment = new ByteArrayOutputStream();
    EtcdFixture.logChecksum(segment, checksum);
  }

  private Path segment(int number, long firstIndex) {
    return log.resolve(String.format("%016x-%016x.wal", number, firstIndex));
  }
}
