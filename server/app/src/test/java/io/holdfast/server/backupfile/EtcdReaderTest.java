package io.holdfast.server.backupfile;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.sun.management.ThreadMXBean;
import io.holdfast.api.mvccpb.KeyValue;
import io.holdfast.server.backupfile.etcd.BoltWriter;
import io.holdfast.server.backupfile.etcd.EtcdFixture;
import io.holdfast.server.disk.RealDisk;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What is read of etcd's files, and what is refused, by which name. */
@Tag("unit")
class EtcdReaderTest {
  private static final int PAGE_BYTES = 4_096;
  private static final int MUTATIONS = 300;
  private static final long ALLOCATED_BYTES_MAX = 16 << 20;

  @TempDir Path directory;

  @Test
  void bothFormsTellTheSame() throws Exception {
    for (int pageBytes : new int[] {1_024, PAGE_BYTES, 65_536}) {
      BoltWriter file = new EtcdFixture(pageBytes).file();
      for (byte[] bytes : new byte[][] {file.file(), file.snapshot()}) {
        BackupStatus status = BackupStatus.of(new RealDisk(), write(bytes), read -> {});
        assertEquals(EtcdFixture.LAST, status.hashKv().hashRevision());
        assertEquals(EtcdFixture.COMPACTED, status.hashKv().compactRevision());
        // Ten keys and two, less one.
        assertEquals(11, status.keyCount());
        assertEquals(1, status.leaseCount());
        assertEquals("etcd 3.6.0", status.contents().about().product());
        assertEquals(EtcdFixture.APPLIED, status.contents().metadata().index());
        assertEquals(4, status.contents().metadata().term());
        assertEquals(bytes.length, status.contents().fileBytes());
      }
    }
  }

  @Test
  void aLongValueGoesOnOverManyPages() throws Exception {
    BoltWriter file = new EtcdFixture(PAGE_BYTES).file();
    file.put("key", EtcdFixture.revision(500, 0), version(500, new byte[3 << 20]));
    long[] longest = {0};
    reader(write(file.snapshot()), false)
        .read(record -> longest[0] = Math.max(longest[0], record.value().length));
    assertTrue(longest[0] > 3 << 20, "" + longest[0]);
  }

  @Test
  void everyFlippedBitIsFoundByTheHashFirst() throws Exception {
    byte[] good = new EtcdFixture(1_024).file().snapshot();
    Random random = random();
    for (int i = 0; i < 200; i++) {
      byte[] bytes = good.clone();
      int at = i < 64 ? i : random.nextInt(bytes.length);
      bytes[at] ^= (byte) (1 << random.nextInt(8));
      String refused = refused(bytes);
      assertTrue(refused.contains("corrupt in its SHA-256: "), "byte " + at + ": " + refused);
    }
  }

  @Test
  void whatIsWrongIsCalledByItsName() throws Exception {
    BoltWriter writer = new EtcdFixture(PAGE_BYTES).file();
    byte[] good = writer.file();
    byte[] snapshot = writer.snapshot();
    assertRefused(Arrays.copyOf(snapshot, snapshot.length - 1), "it is truncated");
    assertRefused(Arrays.copyOf(good, good.length - PAGE_BYTES), "length: .*it is truncated");
    assertRefused(Arrays.copyOf(good, PAGE_BYTES), "page 1: the file ends before it");
    assertRefused(writer.version(3).file(), "unsupported bbolt format version 3, expected 2");
    writer.version(2);
    assertRefused(
        writer
            .put("cluster", EtcdFixture.bytes("clusterVersion"), EtcdFixture.bytes("3.8.0"))
            .file(),
        "it was written by etcd 3.8.0, and this release reads files up to etcd 3.7");
    assertRefused(
        new BoltWriter(PAGE_BYTES).put("v1", new byte[] {1}, new byte[] {2}).file(),
        "not written by etcd; its buckets are \\[v1\\]");
    assertRefused(changed(good, 16 + 16, 1), "page 0: it fails its checksum");
    assertRefused(changed(good, PAGE_BYTES + 16 + 48, 1), "page 1: it fails its checksum");
    // The first leaf of the history is page 4.
    assertRefused(changed(good, 4 * PAGE_BYTES, 1), "page 4: its header identifies it as page 5");
    assertRefused(changed(good, 4 * PAGE_BYTES + BoltWriter.COUNT_AT, 1), "page 4: ");
    assertRefused(changed(good, 4 * PAGE_BYTES + BoltWriter.OVERFLOW_AT + 2, 1), "past the end");
    assertRefused(
        changed(good, 4 * PAGE_BYTES + BoltWriter.OVERFLOW_AT, 1),
        "page 5: it is in use, but also free or");
    assertRefused(changed(good, 2 * PAGE_BYTES + 16, 7), "page 4: it is in use, but also free or");
    assertTrue(refused(changed(good, 4 * PAGE_BYTES, 1)).contains("copied while etcd was running"));
  }

  @Test
  void pagesThatGoRoundInCirclesAreFound() throws Exception {
    byte[] file = new EtcdFixture(PAGE_BYTES).file().file();
    ByteBuffer bytes = ByteBuffer.wrap(file).order(ByteOrder.LITTLE_ENDIAN);
    int loops = 0;
    for (int page = 4; page < file.length / PAGE_BYTES; page++) {
      if (bytes.getShort(page * PAGE_BYTES + 8) == 1) {
        byte[] looped = file.clone();
        ByteBuffer.wrap(looped)
            .order(ByteOrder.LITTLE_ENDIAN)
            .putLong(page * PAGE_BYTES + 16 + 8, page);
        assertRefused(
            looped, "page " + page + ": it is in use, but also free or referenced elsewhere");
        loops++;
      }
    }
    assertTrue(loops > 1, "the fixture has pages above others");
  }

  /** Without a hash there is only the reader to find what is wrong, or to read on unharmed. */
  @Test
  void nothingInAFileHarmsItsReader() throws Exception {
    Random random = random();
    byte[] good = new EtcdFixture(1_024).file().file();
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    int refused = 0;
    for (int i = 0; i < MUTATIONS; i++) {
      byte[] bytes = mutated(good, random);
      Path file = write(bytes);
      long before = threads.getCurrentThreadAllocatedBytes();
      try {
        reader(file, true).read(record -> {});
      } catch (IOException e) {
        refused++;
      }
      long allocated = threads.getCurrentThreadAllocatedBytes() - before;
      assertTrue(allocated < ALLOCATED_BYTES_MAX, "mutation " + i + " took " + allocated);
    }
    assertTrue(refused > MUTATIONS / 2, refused + " refused");
  }

  private static byte[] mutated(byte[] good, Random random) {
    byte[] bytes = good.clone();
    ByteBuffer buffer = ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
    int pages = good.length / 1_024;
    // Most of what can go wrong is in the first bytes of a page.
    int at = random.nextInt(pages) * 1_024 + random.nextInt(random.nextBoolean() ? 96 : 1_000);
    switch (random.nextInt(6)) {
      case 0 -> bytes[at] ^= (byte) (1 << random.nextInt(8));
      case 1 -> buffer.putInt(at, random.nextInt());
      case 2 -> buffer.putLong(at & ~7, random.nextInt(pages));
      case 3 -> buffer.putInt(at & ~3, -1 >>> random.nextInt(32));
      case 4 -> {
        int from = random.nextInt(pages) * 1_024;
        System.arraycopy(good, from, bytes, random.nextInt(pages) * 1_024, 1_024);
      }
      default -> bytes = Arrays.copyOf(bytes, random.nextInt(pages) * 1_024);
    }
    if (bytes.length > 2_048) {
      BoltWriter.seal(bytes, 16);
      BoltWriter.seal(bytes, 1_024 + 16);
    }
    return bytes;
  }

  private static Random random() {
    long seed = Long.getLong("holdfast.seed", System.nanoTime());
    System.out.println("seed " + seed);
    return new Random(seed);
  }

  private static byte[] version(long revision, byte[] value) {
    return KeyValue.newBuilder()
        .setKey(ByteString.copyFromUtf8("long"))
        .setValue(ByteString.copyFrom(value))
        .setCreateRevision(revision)
        .setModRevision(revision)
        .setVersion(1)
        .build()
        .toByteArray();
  }

  private static byte[] changed(byte[] good, int at, int by) {
    byte[] bytes = good.clone();
    bytes[at] ^= (byte) by;
    return bytes;
  }

  private void assertRefused(byte[] bytes, String why) throws IOException {
    String refused = refused(bytes);
    assertTrue(refused.matches("(?s).*" + why + ".*"), refused);
  }

  private String refused(byte[] bytes) throws IOException {
    SavedState saved = reader(write(bytes), false);
    return assertThrows(IOException.class, () -> saved.read(record -> {})).getMessage();
  }

  private static SavedState reader(Path file, boolean hashSkipped) throws IOException {
    return SavedState.of(new RealDisk(), file, hashSkipped, read -> {});
  }

  private Path write(byte[] bytes) throws IOException {
    return Files.write(directory.resolve("file"), bytes);
  }
}
