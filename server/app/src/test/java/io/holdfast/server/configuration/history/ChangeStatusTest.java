package io.holdfast.server.configuration.history;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.holdfast.formats.text.Octets;
import io.holdfast.formats.text.WorkMeter;
import io.holdfast.server.backend.Backend;
import io.holdfast.server.backend.BackendOptions;
import io.holdfast.server.member.replica.PinnedView;
import io.holdfast.server.mvcc.Key;
import io.holdfast.server.mvcc.MvccOptions;
import io.holdfast.server.mvcc.MvccStore;
import io.holdfast.server.mvcc.WriteTxn;
import io.holdfast.server.undo.UndoEntry;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("unit")
class ChangeStatusTest {
  private static final String LAYER = "config/shop/";

  @TempDir Path directory;
  private Backend backend;
  private MvccStore store;

  @BeforeEach
  void open() {
    backend = Backend.open(directory.resolve("store"), new BackendOptions(1 << 20, 0));
    store = MvccStore.open(backend, new MvccOptions(1 << 20));
  }

  @AfterEach
  void close() {
    backend.close();
  }

  @Test
  void onlyTheChangedKeysAreCompared() {
    KeyVersions before =
        write("1", IntStream.range(0, 1_000).mapToObj(one -> "p" + one).toArray(String[]::new));
    KeyVersions after = write("2", "p7");
    assertEquals(ChangeStatus.IN_EFFECT, statusOf(before, after, write("3", "p8")));
    assertEquals(ChangeStatus.REPLACED, statusOf(before, after, write("3", "p7")));
    assertEquals(ChangeStatus.UNDONE, statusOf(before, after, write("1", "p7")));
  }

  private static ChangeStatus statusOf(KeyVersions before, KeyVersions after, KeyVersions now) {
    UndoEntry write = new UndoEntry(3, 3, "", null);
    Set<Octets> keys = Set.of(Octets.utf8(LAYER + "p7"));
    return WorkMeter.run(
        10_000,
        (bytes, steps) -> {},
        () -> ChangeStatus.of(write, Set.of(LAYER), keys, before, after, now));
  }

  private KeyVersions write(String value, String... names) {
    WriteTxn txn = store.beginWrite();
    for (String name : names) {
      txn.put(Key.of(LAYER + name), value.getBytes(StandardCharsets.UTF_8), 0);
    }
    txn.end();
    return new KeyVersions(PinnedView.of(store), Set.of(LAYER));
  }
}
