package io.holdfast.server.wal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.holdfast.server.raft.HardState;
import io.holdfast.server.raft.log.Entry;
import io.holdfast.server.raft.log.EntryType;
import io.holdfast.server.raft.log.SnapshotMetadata;
import io.holdfast.server.raft.membership.ConfState;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("unit")
class WalErasureTest {
  private static final WalIdentity SELF = new WalIdentity(0xa1, 0xc1);
  private static final WalOptions SMALL = WalOptions.defaults().withSegmentBytesMax(16 << 10);
  private static final ConfState CONF = ConfState.ofVoters(List.of(1L, 2L, 3L));

  @TempDir Path directory;

  @Test
  void entriesGoOnlyWhenAMarkCoversThemAndReplacedOnesGoToo() throws Exception {
    HardState state = new HardState(2, 3, 0);
    try (Wal wal = Wal.open(directory, SMALL, SELF).wal()) {
      for (int index = 1; index <= 60; index++) {
        wal.append(Optional.empty(), List.of(entry(index, 1, "SECRET".repeat(100))));
      }
      wal.append(Optional.of(state), List.of(entry(10, 2, "SECRET")));
      CompletableFuture<Void> erased = wal.erase();

      cutAt(wal, new SnapshotMetadata(9, 1, CONF));
      assertFalse(erased.isDone());

      wal.append(Optional.empty(), List.of(entry(11, 2, "public")));
      cutAt(wal, new SnapshotMetadata(10, 2, CONF));
      erased.get(1, TimeUnit.MINUTES);
      assertFalse(hasSecret());
    }
    Wal.Opened again = Wal.open(directory, SMALL, SELF);
    again.wal().close();
    assertEquals(state, again.recovered().hardState());
    assertEquals(List.of(11L), again.recovered().entries().stream().map(Entry::index).toList());
  }

  private static void cutAt(Wal wal, SnapshotMetadata mark) {
    wal.snapshotSaved(mark);
    wal.truncatePrefix(mark.index() + 1);
  }

  private static Entry entry(long index, long term, String data) {
    return new Entry(index, term, EntryType.NORMAL, data.getBytes(StandardCharsets.US_ASCII));
  }

  private boolean hasSecret() throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      for (Path file : files.filter(one -> !one.endsWith("lock")).toList()) {
        if (Files.readString(file, StandardCharsets.ISO_8859_1).contains("SECRET")) {
          return true;
        }
      }
    }
    return false;
  }
}
