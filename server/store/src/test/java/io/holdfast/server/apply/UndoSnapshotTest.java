package io.holdfast.server.apply;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.server.auth.Tenant;
import io.holdfast.server.auth.TenantQuotas;
import io.holdfast.server.mvcc.Key;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("unit")
class UndoSnapshotTest {
  @TempDir Path directory;

  @Test
  void aMemberContinuesTheHistoryThatASnapshotBrings() throws Exception {
    try (StateFixture sender = new StateFixture(Files.createDirectory(directory.resolve("a")));
        StateFixture receiver = new StateFixture(Files.createDirectory(directory.resolve("b")))) {
      sender.put("config/shop/size", "1");
      sender.run(new Command.SetClusterLevel(new ClusterLevel(FeatureLevel.HISTORY, "3.6.0")));
      sender.put("config/shop/size", "2");
      receiver.applier.install(receiver.applier.prepare(new MemorySnapshot(sender.applier)));

      for (StateFixture state : List.of(sender, receiver)) {
        state.put("config/shop/size", "3");
        List<Long> revisions = new ArrayList<>();
        state
            .applier
            .undo()
            .table()
            .forEachEntry(Key.of("config/shop/"), entry -> revisions.add(entry.lastRevision()));
        assertEquals(List.of(3L, 4L), revisions);
      }
      assertEquals(sender.applier.undo().totalBytes(), receiver.applier.undo().totalBytes());
    }
  }

  @Test
  void aTenantErasesTheHistoryUpToLevelEightAndKeepsItAfterwards() throws Exception {
    Key layer = Key.of("config/shop/");
    try (StateFixture old = new StateFixture(Files.createDirectory(directory.resolve("a")));
        StateFixture upgraded = new StateFixture(Files.createDirectory(directory.resolve("b")))) {
      old.run(new Command.SetClusterLevel(new ClusterLevel(FeatureLevel.RESERVE, "3.6.0")));
      old.run(new Command.RoleAdd("shop"));
      old.put("config/shop/size", "1");
      upgraded.applier.install(upgraded.applier.prepare(new MemorySnapshot(old.applier)));
      upgraded.run(new Command.SetClusterLevel(new ClusterLevel(FeatureLevel.LATEST, "3.6.0")));
      for (StateFixture state : List.of(old, upgraded)) {
        state.run(new Command.TenantSet(new Tenant("shop", layer, "shop", TenantQuotas.NONE, 0)));
      }
      assertTrue(old.applier.undo().table().newestEntry(layer).isEmpty());
      assertTrue(upgraded.applier.undo().table().newestEntry(layer).isPresent());
    }
  }
}
