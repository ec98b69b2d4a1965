package io.holdfast.server.backupfile;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.server.alarm.Alarm;
import io.holdfast.server.alarm.AlarmBook;
import io.holdfast.server.alarm.AlarmType;
import io.holdfast.server.apply.Applier;
import io.holdfast.server.auth.AccessKind;
import io.holdfast.server.auth.AuthStore;
import io.holdfast.server.auth.Permission;
import io.holdfast.server.auth.Role;
import io.holdfast.server.auth.User;
import io.holdfast.server.backend.StoredRecord;
import io.holdfast.server.disk.RealDisk;
import io.holdfast.server.lease.StoredLease;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.mvcc.KeyValue;
import io.holdfast.server.mvcc.StoredHistory;
import io.holdfast.server.node.port.SnapshotContent;
import io.holdfast.server.node.port.SnapshotRecordConsumer;
import io.holdfast.server.raft.log.SnapshotMetadata;
import io.holdfast.server.raft.membership.ConfState;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * What is written for etcd is read back by what reads etcd's files, which refuses whatever bbolt
 * would not have written. Whether an etcd takes it too is asked by {@link EtcdSnapshotIT}.
 */
@Tag("unit")
class EtcdSnapshotTest {
  private static final SnapshotMetadata AT =
      new SnapshotMetadata(1_234, 5, ConfState.ofVoters(List.of(-3L, 7L)));
  private static final int REVISIONS = 3_000;
  private static final int PAGE_BYTES = 4_096;

  @TempDir Path directory;

  private final Random random = random();

  @Test
  void everythingComesBack() throws IOException {
    List<StoredRecord> records = new ArrayList<>();
    records.add(
        AlarmBook.stored(Applier.ALARM_BUCKET, new Alarm(AlarmType.NO_SPACE, 0xFFFF_0000_0000L)));
    records.addAll(
        AuthStore.stored(
            true,
            42,
            List.of(
                new User("certified", "", true, List.of("reader"), 42),
                new User("root", "$2a$04$hash", false, List.of("reader", "root"), 42)),
            List.of(
                new Role(
                    "reader",
                    List.of(
                        new Permission(KeyRange.single(bytes("a")), AccessKind.READ),
                        new Permission(KeyRange.prefix("b"), AccessKind.WRITE),
                        new Permission(KeyRange.fromKey(bytes("c")), AccessKind.READ_WRITE))),
                new Role("root", List.of()))));
    for (long id : new long[] {1, 1_000, Long.MAX_VALUE, -5}) {
      records.add(new StoredLease(id, 60, id == 1 ? 0 : 7).in(Applier.LEASE_BUCKET));
    }
    records.add(StoredHistory.compacted(17));
    addHistory(records);
    assertSame(records, readBack(records));
  }

  @Test
  void aStoreWithoutAnythingIsOneToo() throws IOException {
    assertEquals(List.of(), readBack(List.of()));
  }

  /** So that nothing that is added to the state is lost in silence. */
  @Test
  void whatHasNoPlaceThereIsRefused() {
    SnapshotContent content = new Content(List.of(new StoredRecord("new", bytes("k"), bytes("v"))));
    String refused =
        assertThrows(
                IOException.class,
                () -> new EtcdSnapshot(content).writeTo(OutputStream.nullOutputStream()))
            .getMessage();
    assertTrue(refused.contains("cannot represent the contents of new"), refused);
  }

  /** Values around the length of a page, and now and then some that need several. */
  private void addHistory(List<StoredRecord> records) {
    for (int revision = 2; revision < REVISIONS; revision++) {
      for (int sub = 0; sub <= random.nextInt(3) / 2; sub++) {
        byte[] key = bytes("key" + random.nextInt(500));
        int length =
            switch (random.nextInt(40)) {
              case 0 -> PAGE_BYTES - 100 + random.nextInt(100);
              case 1 -> random.nextInt(5 * PAGE_BYTES);
              default -> random.nextInt(100);
            };
        byte[] value = new byte[length];
        random.nextBytes(value);
        records.add(
            random.nextInt(10) == 0
                ? StoredHistory.deletion(key, revision, sub)
                : StoredHistory.put(
                    new KeyValue(
                        key,
                        1 + random.nextInt(revision),
                        revision,
                        1 + random.nextInt(1_000),
                        value,
                        random.nextInt(3) - 1),
                    sub));
      }
    }
  }

  private List<StoredRecord> readBack(List<StoredRecord> written) throws IOException {
    EtcdSnapshot snapshot = new EtcdSnapshot(new Content(written));
    Path file = directory.resolve("etcd.db");
    try (OutputStream out = Files.newOutputStream(file)) {
      snapshot.writeTo(out);
    }
    assertEquals(snapshot.sizeBytes(), Files.size(file));
    List<StoredRecord> read = new ArrayList<>();
    SavedState saved = SavedState.of(new RealDisk(), file, false, bytes -> {});
    BackupReader.Contents contents = saved.read(read::add);
    assertEquals("etcd 3.6.0", contents.about().product(), "the storage version");
    assertEquals(AT.index(), contents.metadata().index());
    assertEquals(AT.term(), contents.metadata().term());
    return read;
  }

  private static void assertSame(List<StoredRecord> expected, List<StoredRecord> actual) {
    Map<String, byte[]> missing = byName(expected);
    Map<String, byte[]> found = byName(actual);
    assertEquals(missing.keySet(), found.keySet());
    missing.forEach((name, value) -> assertArrayEquals(value, found.get(name), name));
  }

  private static Map<String, byte[]> byName(List<StoredRecord> records) {
    Map<String, byte[]> values = new TreeMap<>();
    for (StoredRecord record : records) {
      String key = new String(record.key(), StandardCharsets.ISO_8859_1);
      values.put(record.bucket() + " " + key, record.value());
    }
    return values;
  }

  private static Random random() {
    long seed = Long.getLong("holdfast.seed", System.nanoTime());
    System.out.println("seed " + seed);
    return new Random(seed);
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  /** Records as a member's snapshot hands them over. */
  private record Content(List<StoredRecord> records) implements SnapshotContent {
    private static final int KIND_OF_NAMES = 0;

    @Override
    public SnapshotMetadata metadata() {
      return AT;
    }

    @Override
    public void forEach(SnapshotRecordConsumer consumer) throws IOException {
      Map<String, Integer> kinds = new TreeMap<>();
      for (StoredRecord record : records) {
        if (!kinds.containsKey(record.bucket())) {
          kinds.put(record.bucket(), kinds.size() + 1);
          byte[] kind = ByteBuffer.allocate(Integer.BYTES).putInt(kinds.size()).array();
          consumer.accept(KIND_OF_NAMES, bytes(record.bucket()), kind);
        }
        consumer.accept(kinds.get(record.bucket()), record.key(), record.value());
      }
    }

    @Override
    public void close() {
      // Nothing is pinned.
    }
  }
}
