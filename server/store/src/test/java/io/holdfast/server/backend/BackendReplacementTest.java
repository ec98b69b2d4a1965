package io.holdfast.server.backend;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.holdfast.server.disk.Disk;
import io.holdfast.server.disk.InterceptedDisk;
import io.holdfast.server.disk.SimulatedDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The exchange in two steps, for platforms that cannot replace an open file. */
@Tag("unit")
class BackendReplacementTest {
  private static final BackendOptions OPTIONS = BackendOptions.defaults();
  private static final Path ROOT = Path.of("/data").toAbsolutePath();
  private static final Path FILE = ROOT.resolve("db");

  @Test
  void aPowerFailureAtAnyStepLeavesTheOldStoreOrTheNewOne() throws IOException {
    SimulatedDisk disk = new SimulatedDisk(ROOT);
    Random random = new Random(1);
    List<SimulatedDisk> crashed = new ArrayList<>();
    Disk observed =
        new InterceptedDisk(
            disk,
            (call, path) -> {
              assertFalse(
                  call == InterceptedDisk.Call.RENAME && disk.exists(path), "replaces " + path);
              for (int i = 0; i < 8; i++) {
                crashed.add(disk.powerCut(random));
              }
            });
    Backend live = Backend.open(disk, FILE, OPTIONS);
    live.commit(1, 1);
    live.sync();
    BackendReplacement.Prepared next =
        new BackendReplacement(observed, FILE, OPTIONS, false).prepare(2, 1, loader -> {});
    next.exchange(live);
    assertEquals(2, recoveredIndex(disk.powerCut(random)));
    next.backend().close();

    Set<Long> recovered = new HashSet<>();
    for (SimulatedDisk state : crashed) {
      recovered.add(recoveredIndex(state));
    }
    assertEquals(Set.of(1L, 2L), recovered);
  }

  private static long recoveredIndex(Disk disk) throws IOException {
    new BackendReplacement(disk, FILE, OPTIONS, false);
    try (Backend backend = Backend.open(disk, FILE, OPTIONS)) {
      assertEquals(
          List.of(), disk.list(ROOT).stream().filter(name -> name.startsWith("db.")).toList());
      return backend.appliedIndex();
    }
  }
}
