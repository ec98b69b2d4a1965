package io.holdfast.server.backupfile.archive;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.server.disk.RealDisk;
import io.holdfast.server.raft.log.Entry;
import io.holdfast.server.raft.log.EntryType;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** Which chain is chosen when clocks disagree, or one cluster id has several histories. */
@Tag("unit")
class RestorePointTest {
  private static final String OLD = "old";
  private static final String RESTORED = "restored";
  private static final long FUTURE_MILLIS = 1_000_000;

  @TempDir Path directory;

  private final List<Chain> chains = new ArrayList<>();

  @Test
  void aClockThatRanAheadHidesNoLaterEntries() throws IOException {
    chain(OLD, new Position(3, 1, FUTURE_MILLIS), 5);
    chain(OLD, new Position(3, 1, 100), 20);
    Chain last = chain(OLD, new Position(23, 21, 120), 10);
    RestorePoint point = RestorePoint.latest(chains);
    assertEquals(last.end(), point.position());
    assertEquals(List.of(last), point.chains());
  }

  @Test
  void laterEntriesOfUnknownOriginAreNeitherTakenNorHidden() throws IOException {
    chain(OLD, new Position(3, 1, FUTURE_MILLIS), 5);
    chain(OLD, new Position(30, 25, 100), 10);
    asksForAChain(() -> RestorePoint.latest(chains));
  }

  @Test
  void theLatestOfARestoredClusterIsItsOwn() throws IOException {
    chain(OLD, new Position(3, 1, 100), 20);
    chain(OLD, new Position(23, 21, 120), 80);
    chain(OLD, new Position(103, 101, 200), 10);
    Chain restored = chain(RESTORED, new Position(3, 10, 500), 4);
    assertEquals(List.of(restored), RestorePoint.latest(chains).chains());
  }

  @Test
  void twoHistoriesAtTheSameTimeAreNotMixed() throws IOException {
    chain(OLD, new Position(3, 1, 100), 50);
    chain(RESTORED, new Position(3, 10, 120), 10);
    asksForAChain(() -> RestorePoint.latest(chains));
    asksForAChain(() -> RestorePoint.ofTime(chains, Instant.ofEpochMilli(125)));
  }

  @Test
  void aRevisionInAGapOfTheRestoredHistoryIsAmbiguous() throws IOException {
    Chain old = chain(OLD, new Position(3, 1, 100), 50);
    chain(RESTORED, new Position(3, 10, 500), 4);
    chain(RESTORED, new Position(15, 20, 600), 4);
    asksForAChain(() -> RestorePoint.ofRevision(chains, 17));
    asksForAChain(() -> RestorePoint.ofRevision(chains, 20));
    assertEquals(17, RestorePoint.ofRevision(List.of(old), 17).position().revision());
    for (long unambiguous : new long[] {5, 9, 10, 40}) {
      assertEquals(List.of(old), RestorePoint.ofRevision(chains, unambiguous).chains());
    }
  }

  @Test
  void aRevisionBeforeTheFirstBaseOfTheRestoredHistoryIsAmbiguous() throws IOException {
    Chain old = chain(OLD, new Position(3, 1, 100), 50);
    chain(RESTORED, new Position(13, 20, 600), 4);
    asksForAChain(() -> RestorePoint.ofRevision(chains, 17));
    assertEquals(List.of(old), RestorePoint.ofRevision(chains, 5).chains());
  }

  @Test
  void aGapOfOneMemberIsCoveredByAnother() throws IOException {
    Chain whole = chain(OLD, new Position(3, 1, 100), 50);
    chain(OLD, new Position(3, 1, 100), 4);
    chain(OLD, new Position(30, 28, 127), 4);
    assertEquals(List.of(whole), RestorePoint.ofRevision(chains, 17).chains());
  }

  /** Archives a chain in which each entry makes a revision and takes a millisecond. */
  private Chain chain(String history, Position start, int writes) throws IOException {
    ArchiveStore store = new ArchivePlace.Folder(directory).open(new RealDisk());
    ChainName name = ChainName.of(1, history, start.time(), chains.size());
    List<ArchivedEntry> entries = new ArrayList<>();
    for (int i = 1; i <= writes; i++) {
      long index = start.index() + i;
      byte[] data = (history + index).getBytes(StandardCharsets.UTF_8);
      entries.add(
          new ArchivedEntry(
              new Entry(index, 2, EntryType.NORMAL, data),
              start.revision() + i,
              start.millis() + i));
    }
    Piece piece = new Piece(1, entries.get(writes - 1).position());
    store.put(name.text(), piece.name(), PieceFormat.encode(name.text(), piece, entries));
    Chain chain = new Chain(store, name, List.of(), List.of(new Piece(0, start), piece));
    chains.add(chain);
    return chain;
  }

  private static void asksForAChain(Executable search) {
    String failure = assertThrows(IOException.class, search).toString();
    assertTrue(failure.contains("--chain"), failure);
  }
}
