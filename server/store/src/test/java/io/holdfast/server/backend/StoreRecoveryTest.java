package io.holdfast.server.backend;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.server.disk.InterceptedDisk;
import io.holdfast.server.disk.SimulatedDisk;
import io.holdfast.server.error.StartupException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntPredicate;
import java.util.random.RandomGenerator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Store files as particular power cuts leave them. */
@Tag("unit")
class StoreRecoveryTest {
  private static final Path ROOT = Path.of("/disk");
  private static final Path FILE = ROOT.resolve("store");
  private static final BackendOptions OPTIONS = new BackendOptions(1 << 20, 0);
  private static final RandomGenerator NOTHING_UNSYNCED_SURVIVES = () -> 0;
  private static final int SECTOR_BYTES = 512;
  private static final int BLOCK_BYTES = 4096;
  private static final int HEADER_BYTES = 2 * BLOCK_BYTES;
  private static final int FOOTER_BYTES = 128;
  private static final Pattern CHUNK_HEADER =
      Pattern.compile("chunk:\\w+,[^\n]*?len:(\\w+),[^\n]*?toc:(\\w+)");

  /** Each commit appends this many revisions, and removes those of the third commit before it. */
  private static final int REVISIONS_PER_COMMIT = 100;

  private static final int LIVE_COMMITS = 3;
  private static final int SYNCED_COMMITS = 12;

  private SimulatedDisk disk = new SimulatedDisk(ROOT);

  /** Which sectors reached the disk, of those that were written after the last sync. */
  enum Survivors {
    ALL,
    /** The header names a chunk that is not there. */
    FILE_HEADER,
    /** The header names a chunk whose place may have been used again. */
    CHUNKS,
    /** Chunks look whole, and are not. */
    ENDS_OF_BLOCKS;

    boolean include(int position) {
      return switch (this) {
        case ALL -> true;
        case FILE_HEADER -> position < HEADER_BYTES;
        case CHUNKS -> position >= HEADER_BYTES;
        case ENDS_OF_BLOCKS -> (position + SECTOR_BYTES) % BLOCK_BYTES <= SECTOR_BYTES;
      };
    }
  }

  @ParameterizedTest
  @EnumSource(Survivors.class)
  void opensAtTheLastSyncAndCanBeTidied(Survivors survivors) throws IOException {
    Backend backend = Backend.open(disk, FILE, OPTIONS);
    for (int index = 1; index <= SYNCED_COMMITS; index++) {
      commit(backend, index);
      backend.sync();
    }
    byte[] synced = disk.content(FILE);
    // Nothing of the synced version is live after these, and they fill every free place.
    for (int index = SYNCED_COMMITS + 1; index <= 2 * SYNCED_COMMITS; index++) {
      commit(backend, index);
    }
    byte[] written = disk.content(FILE);
    assertTrue(
        Arrays.mismatch(synced, HEADER_BYTES, synced.length, written, HEADER_BYTES, synced.length)
            >= 0,
        "places in the file were used again");
    disk = disk.powerCut(NOTHING_UNSYNCED_SURVIVES);
    disk.overwrite(FILE, mix(synced, written, survivors::include));

    try (Backend reopened = Backend.open(disk, FILE, OPTIONS)) {
      assertEquals(SYNCED_COMMITS, reopened.appliedIndex());
      assertEquals(liveAfter(SYNCED_COMMITS), load(reopened));
      tidy(reopened);
    }
    try (Backend tidied = Backend.open(disk, FILE, OPTIONS)) {
      assertEquals(liveAfter(SYNCED_COMMITS), load(tidied));
    }
  }

  /**
   * Without a mark the chunks are found by their ends, and only live pages are checked. Tidying
   * would read more of them: first of all their tables of contents.
   */
  @Test
  void tidyingDoesNotReadChunksThatWereFoundWithoutAMark() throws IOException {
    try (Backend backend = Backend.open(disk, FILE, OPTIONS)) {
      for (int index = 1; index <= SYNCED_COMMITS; index++) {
        commit(backend, index);
      }
    }
    Backend.forgetSynced(disk, FILE);
    overwriteTablesOfContents();

    try (Backend reopened = Backend.open(disk, FILE, OPTIONS)) {
      assertEquals(liveAfter(SYNCED_COMMITS), load(reopened));
      tidy(reopened);
    }
    try (Backend tidied = Backend.open(disk, FILE, OPTIONS)) {
      assertEquals(liveAfter(SYNCED_COMMITS), load(tidied));
    }
  }

  /** The files that a killed process has created exist, but their names are not durable yet. */
  @Test
  void aSyncIsDurableInAFileWhoseCreatorWasKilled() {
    int calls = 0;
    while (isKilledWhileCreating(calls)) {
      disk = disk.processKill();
      Backend backend = Backend.open(disk, FILE, OPTIONS);
      commit(backend, 1);
      backend.sync();
      disk = disk.powerCut(NOTHING_UNSYNCED_SURVIVES);
      try (Backend reopened = Backend.open(disk, FILE, OPTIONS)) {
        assertEquals(liveAfter(1), load(reopened), "killed after " + calls + " calls to the disk");
      }
      calls++;
    }
    assertTrue(calls > 0);
  }

  private boolean isKilledWhileCreating(int calls) {
    disk = new SimulatedDisk(ROOT);
    AtomicInteger left = new AtomicInteger(calls);
    InterceptedDisk mortal =
        new InterceptedDisk(
            disk,
            (call, path) -> {
              if (left.getAndDecrement() <= 0) {
                throw new IOException("killed");
              }
            });
    try {
      Backend.open(mortal, FILE, OPTIONS);
      return false;
    } catch (StartupException e) {
      assertTrue(left.get() < 0, e.toString());
      return true;
    }
  }

  private void overwriteTablesOfContents() throws IOException {
    byte[] content = disk.content(FILE);
    Matcher header = CHUNK_HEADER.matcher(new String(content, StandardCharsets.ISO_8859_1));
    int chunks = 0;
    while (header.find()) {
      if (header.start() % BLOCK_BYTES == 0) {
        int end = header.start() + Integer.parseInt(header.group(1), 16) * BLOCK_BYTES;
        int table = header.start() + Integer.parseInt(header.group(2), 16);
        // Each entry then names a place where no page begins.
        for (int at = table; at + Long.BYTES <= end - FOOTER_BYTES; at += Long.BYTES) {
          ByteBuffer bytes = ByteBuffer.wrap(content);
          bytes.putLong(at, bytes.getLong(at) ^ (1 << 6));
        }
        chunks++;
      }
    }
    assertTrue(chunks >= LIVE_COMMITS, chunks + " chunks");
    disk.overwrite(FILE, content);
  }

  private static byte[] mix(byte[] synced, byte[] written, IntPredicate survives) {
    byte[] left = Arrays.copyOf(synced, written.length);
    for (int at = 0; at < written.length; at += SECTOR_BYTES) {
      if (survives.test(at)) {
        System.arraycopy(written, at, left, at, SECTOR_BYTES);
      }
    }
    return left;
  }

  private static void commit(Backend backend, long index) {
    for (long main = (index - 1) * REVISIONS_PER_COMMIT + 1;
        main <= index * REVISIONS_PER_COMMIT;
        main++) {
      backend.revisions().append(main, 0, new byte[200]);
      backend.revisions().remove(main - LIVE_COMMITS * REVISIONS_PER_COMMIT, 0);
    }
    backend.commit(index, 1);
  }

  /** Asks for a file that is all in use, so that every chunk with a dead page is rewritten. */
  private static void tidy(Backend backend) {
    for (int step = 0; step < 10; step++) {
      backend.tidy(1 << 20, 100);
      backend.commit(backend.appliedIndex(), 1);
      backend.sync();
    }
  }

  private static List<Long> liveAfter(long index) {
    long first = Math.max(0, index - LIVE_COMMITS) * REVISIONS_PER_COMMIT + 1;
    return LongStream.rangeClosed(first, index * REVISIONS_PER_COMMIT).boxed().toList();
  }

  private static List<Long> load(Backend backend) {
    List<Long> found = new ArrayList<>();
    backend.loadRevisions((main, sub, record) -> found.add(main));
    return found;
  }
}
