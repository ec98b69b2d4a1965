package io.holdfast.driver.admin;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.driver.Connection;
import io.holdfast.driver.Drivers;
import io.holdfast.driver.ErrorState;
import io.holdfast.driver.HoldfastException;
import io.holdfast.harness.Ports;
import io.holdfast.harness.RealStore;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** What concerns one member, on a real one. */
@Tag("process")
@Tag("etcd")
@Tag("driver-features")
class RealMaintenanceTest {
  /** A busy machine is no reason to fail. */
  private static final String PATIENTLY = "?requestTimeout=60s&connectTimeout=30s";

  private static final int CHECKSUM_BYTES = 32;

  private static RealStore store;
  @TempDir private Path folder;
  private Connection connection;
  private Maintenance maintenance;

  @BeforeAll
  static void startStore() {
    store = RealStore.start();
  }

  @AfterAll
  static void stopStore() {
    if (store != null) {
      store.close();
    }
  }

  @BeforeEach
  void connect() {
    connection = Drivers.connect(store.url() + PATIENTLY);
    maintenance = Administration.of(connection).maintenance();
  }

  @AfterEach
  void disconnect() {
    connection.close();
  }

  @Test
  void tellsHowAMemberIsDoing() {
    long revision = connection.put("a", "1").revision();
    Member member = Administration.of(connection).members().list().get(0);
    MemberStatus status = maintenance.status(store.endpoint());
    assertEquals(member.id(), status.memberId());
    assertTrue(status.isLeader());
    assertFalse(status.learner());
    assertEquals(revision, status.revision());
    assertTrue(status.version().matches("3\\.\\d+\\.\\d+"), status::version);
    assertTrue(status.term() > 0 && status.committedIndex() > 0, status::toString);
    assertTrue(status.appliedIndex() > 0 && status.fileBytes() > 0, status::toString);
    assertEquals(List.of(), status.problems());
    // As the member itself says where it is.
    assertEquals(member.id(), maintenance.status(member.clientUrls().get(0)).memberId());
  }

  @Test
  void hashesTheHistoryUpToARevision() {
    long revision = connection.put("h", "1").revision();
    HistoryHash first = maintenance.hash(store.endpoint(), 0);
    assertEquals(revision, first.revision());
    connection.put("h", "2");
    assertEquals(first.hash(), maintenance.hash(store.endpoint(), revision).hash());
    assertFalse(first.hash() == maintenance.hash(store.endpoint(), 0).hash());
    assertEquals(
        ErrorState.FUTURE_REVISION,
        assertThrows(
                HoldfastException.class, () -> maintenance.hash(store.endpoint(), revision + 1000))
            .errorState());
  }

  /** Answers arrive on other threads, and sometimes before the question is out of the door. */
  @Test
  @Timeout(60)
  void answersOneQuestionAfterTheOther() {
    HistoryHash first = maintenance.hash(store.endpoint(), 1);
    for (int question = 0; question < 50; question++) {
      assertEquals(first.hash(), maintenance.hash(store.endpoint(), 1).hash());
    }
  }

  @Test
  void defragmentsWithoutLosingAnything() {
    connection.put("kept", "1");
    maintenance.defragment(store.endpoint());
    assertEquals("1", connection.get("kept").orElseThrow().value().asUtf8());
  }

  @Test
  void raisesNoAlarmByItself() {
    assertEquals(List.of(), maintenance.alarms());
    // Takes nothing back where there is nothing.
    maintenance.disarm(new Alarm(0, Alarm.Kind.NO_SPACE));
    assertEquals(List.of(), maintenance.alarms());
  }

  @Test
  void savesAWholeSnapshot() throws Exception {
    for (int index = 0; index < 20; index++) {
      connection.put("large" + index, "x".repeat(100_000));
    }
    ByteArrayOutputStream copy = new ByteArrayOutputStream();
    long size = maintenance.snapshot(store.endpoint(), copy);
    byte[] bytes = copy.toByteArray();
    assertEquals(size, bytes.length);
    assertTrue(size > 2_000_000, "only " + size + " bytes");
    int body = bytes.length - CHECKSUM_BYTES;
    assertArrayEquals(
        MessageDigest.getInstance("SHA-256").digest(Arrays.copyOf(bytes, body)),
        Arrays.copyOfRange(bytes, body, bytes.length));

    Path file = Files.writeString(folder.resolve("backup.db"), "an old one");
    long written = maintenance.snapshot(store.endpoint(), file);
    assertEquals(written, Files.size(file));
    assertTrue(written > 2_000_000, "only " + written + " bytes");
  }

  @Test
  void leavesAnOldFileWhenTheSnapshotFails() throws IOException {
    Path file = Files.writeString(folder.resolve("backup.db"), "an old one");
    String nowhere = "127.0.0.1:" + Ports.free();
    assertThrows(HoldfastException.class, () -> maintenance.snapshot(nowhere, file));
    assertEquals("an old one", Files.readString(file));
    try (Stream<Path> files = Files.list(folder)) {
      assertEquals(List.of(file), files.toList());
    }
  }

  @Test
  void saysAtOnceThatNobodyIsThere() {
    String nowhere = "127.0.0.1:" + Ports.free();
    for (Executable call :
        List.<Executable>of(
            () -> maintenance.status(nowhere),
            () -> maintenance.hash(nowhere, 0),
            () -> maintenance.defragment(nowhere),
            () -> maintenance.snapshot(nowhere, OutputStream.nullOutputStream()))) {
      HoldfastException failed = assertThrows(HoldfastException.class, call);
      assertEquals(ErrorState.CONNECTION_FAILED, failed.errorState(), failed::getMessage);
      assertEquals(List.of(nowhere), failed.endpoints());
      assertTrue(failed.getMessage().contains("refused"), failed::getMessage);
    }
  }

  @Test
  @Timeout(60)
  void endsWithItsConnection() throws Exception {
    CountDownLatch begun = new CountDownLatch(1);
    CountDownLatch closed = new CountDownLatch(1);
    for (int index = 0; index < 20; index++) {
      connection.put("large" + index, "x".repeat(100_000));
    }
    OutputStream slow =
        new OutputStream() {
          @Override
          public void write(int one) throws IOException {
            begun.countDown();
            try {
              closed.await();
            } catch (InterruptedException interrupted) {
              throw new IOException(interrupted);
            }
          }

          @Override
          public void write(byte[] part, int offset, int length) throws IOException {
            write(part[offset]);
          }
        };
    FutureTask<HoldfastException> saving =
        new FutureTask<>(
            () ->
                assertThrows(
                    HoldfastException.class, () -> maintenance.snapshot(store.endpoint(), slow)));
    new Thread(saving, "saving").start();
    begun.await();
    connection.close();
    closed.countDown();
    assertEquals(ErrorState.CONNECTION_CLOSED, saving.get(30, TimeUnit.SECONDS).errorState());
    HoldfastException later =
        assertThrows(HoldfastException.class, () -> maintenance.status(store.endpoint()));
    assertEquals(ErrorState.CONNECTION_CLOSED, later.errorState());
  }
}
