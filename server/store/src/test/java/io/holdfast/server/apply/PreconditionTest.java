package io.holdfast.server.apply;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.server.apply.codec.CommandCodec;
import io.holdfast.server.auth.Caller;
import io.holdfast.server.mvcc.Key;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.undo.Annotation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("unit")
class PreconditionTest {
  private static final List<KeyRange> READ =
      List.of(KeyRange.prefix("layer/"), KeyRange.single(Key.of("single")));
  private static final Command WRITE = Command.Put.of(Key.of("written"), new byte[1]);

  @TempDir Path directory;

  /** As a member that has not proposed the entry applies it. */
  private static boolean isApplied(StateFixture state, long readRevision) {
    long before = state.applier.store().currentRevision();
    byte[] entry =
        state.format.encode(
            1, Caller.CLUSTER, Annotation.NONE, Precondition.unchanged(READ, readRevision), WRITE);
    state.applier.apply(List.of(StateFixture.entry(state.applier.appliedIndex() + 1, entry)));
    return state.applier.store().currentRevision() > before;
  }

  @Test
  void putsAndDeletesInTheRangesFailIt() {
    try (StateFixture state = new StateFixture(directory)) {
      long read = state.put("layer/a", "1").revision();
      state.put("layer0", "1");
      assertTrue(isApplied(state, read));

      long put = state.put("single", "1").revision();
      assertFalse(isApplied(state, read));
      assertTrue(isApplied(state, put));

      long deleted = state.delete(KeyRange.prefix("layer/")).revision();
      assertFalse(isApplied(state, put));
      assertTrue(isApplied(state, deleted));
    }
  }

  @Test
  void aMemberFromASnapshotComesToTheSameResults() throws IOException {
    try (StateFixture sender = new StateFixture(Files.createDirectory(directory.resolve("a")));
        StateFixture receiver = new StateFixture(Files.createDirectory(directory.resolve("b")))) {
      long read = sender.put("layer/a", "1").revision();
      long deleted = sender.delete(KeyRange.prefix("layer/")).revision();
      receiver.applier.install(receiver.applier.prepare(new MemorySnapshot(sender.applier)));
      for (StateFixture state : List.of(sender, receiver)) {
        assertFalse(isApplied(state, read));
        state.run(new Command.Compact(deleted, false));
        assertFalse(isApplied(state, read));
        assertTrue(isApplied(state, deleted));
      }
    }
  }

  @Test
  void anEntryHasItOnlyIfItWasGiven() {
    CommandFormat format = new CommandCodec();
    Precondition given = Precondition.unchanged(READ, 7);
    byte[] entry = format.encode(1, Caller.CLUSTER, Annotation.of("why"), given, WRITE);
    assertEquals(given, format.precondition(entry));
    assertEquals(1, format.requestId(entry));
    assertEquals(Precondition.NONE, format.precondition(format.encode(1, WRITE)));
  }
}
