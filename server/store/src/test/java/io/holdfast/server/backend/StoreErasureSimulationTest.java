package io.holdfast.server.backend;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.server.disk.SimulatedDisk;
import io.holdfast.server.seed.SeedSource;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;

/** Erases a store file under writes and power cuts, and then searches its bytes. */
@Tag("simulation")
class StoreErasureSimulationTest {
  private static final Path ROOT = Path.of("/disk");
  private static final Path FILE = ROOT.resolve("store");
  private static final BackendOptions OPTIONS = new BackendOptions(1 << 20, 0);
  private static final String SECRET = "SECRET";
  private static final long GROWTH_BYTES_MAX = 1 << 20;
  private static final int STEPS_MAX = 2_000;

  private SplittableRandom random = new SplittableRandom(1);
  private SimulatedDisk disk = new SimulatedDisk(ROOT);
  private Backend backend = Backend.open(disk, FILE, OPTIONS);
  private Map<Long, String> current = new TreeMap<>();
  private Map<Long, String> synced = Map.of();
  private long revision;

  @ParameterizedTest
  @SeedSource(last = 6)
  void removedRecordsAreGoneAndTheOthersSurviveEveryPowerCut(long seed) throws IOException {
    random = new SplittableRandom(seed);
    fillAndRemoveSecrets();
    assertTrue(hasSecret(), "a removal alone leaves the bytes in the file");
    for (int cut = 0; cut < 4; cut++) {
      erase(random.nextInt(25));
      cutPower();
    }
    assertEquals(StoreErasure.Step.DONE, erase(STEPS_MAX));
    cutPower();
    assertFalse(hasSecret(), "seed " + seed);
  }

  @Test
  @Tag("once")
  void aChunkIsNotPaddedWithAnEarlierOne() throws IOException {
    backend.revisions().append(1, 0, bytes(SECRET.repeat(3_000)));
    backend.commit(1, 1);
    backend.revisions().remove(1, 0);
    backend.commit(1, 1);
    int before = (int) backend.sizeBytes();
    backend.commit(1, 1);
    assertTrue(backend.sizeBytes() > before);
    assertFalse(content().substring(before).contains(SECRET));
  }

  @Test
  @Tag("once")
  void anOpenSnapshotDelaysTheErasureAndBoundsTheGrowth() throws IOException {
    fillAndRemoveSecrets();
    long size = backend.sizeBytes();
    try (BackendSnapshot backup = backend.snapshot()) {
      StoreErasure erasure = backend.beginErasure();
      for (int step = 0; step < 30; step++) {
        assertNotEquals(StoreErasure.Step.DONE, erasure.step(0));
        backend.commit(revision, 1);
        backend.sync();
      }
      assertTrue(backend.sizeBytes() < size + 2L * StoreErasure.STEP_BYTES);
      long records = 0;
      for (StoredRecord record : backup) {
        records += record.bucket().equals(RevisionMap.NAME) ? 1 : 0;
      }
      assertEquals(current.size(), records);
    }
    assertEquals(StoreErasure.Step.DONE, erase(STEPS_MAX));
    assertFalse(hasSecret());
  }

  private void fillAndRemoveSecrets() {
    Bucket bucket = backend.bucket("state");
    for (int commit = 0; commit < 60; commit++) {
      for (int i = random.nextInt(60); i >= 0; i--) {
        append(random.nextInt(5) == 0 ? SECRET : "public");
      }
      bucket.put(new byte[] {(byte) (commit % 7)}, bytes(SECRET + commit));
      backend.commit(revision, 1);
      if (random.nextInt(6) == 0) {
        sync();
      }
    }
    for (byte key = 0; key < 7; key++) {
      bucket.put(new byte[] {key}, bytes("public"));
    }
    current.forEach(
        (main, value) -> {
          if (value.startsWith(SECRET)) {
            backend.revisions().remove(main, 0);
          }
        });
    current.values().removeIf(value -> value.startsWith(SECRET));
    backend.commit(revision, 1);
    sync();
  }

  private StoreErasure.Step erase(int stepsMax) {
    StoreErasure erasure = backend.beginErasure();
    StoreErasure.Step step = StoreErasure.Step.WAITING;
    for (int steps = 0; steps < stepsMax && step != StoreErasure.Step.DONE; steps++) {
      step = erasure.step(GROWTH_BYTES_MAX);
      append("public");
      backend.commit(revision, 1);
      if (step != StoreErasure.Step.DONE && random.nextInt(3) == 0) {
        sync();
      }
    }
    return step;
  }

  private void append(String word) {
    String value = word.repeat(1 + random.nextInt(600));
    current.put(++revision, value);
    backend.revisions().append(revision, 0, bytes(value));
  }

  private void sync() {
    backend.sync();
    synced = new TreeMap<>(current);
  }

  private void cutPower() {
    disk = disk.powerCut(random);
    backend = Backend.open(disk, FILE, OPTIONS);
    current = new TreeMap<>();
    backend.loadRevisions(
        (main, sub, record) -> {
          current.put(main, new String(record, StandardCharsets.US_ASCII));
          return true;
        });
    assertTrue(synced.equals(current), "the store opens at the version that was synced last");
  }

  private boolean hasSecret() throws IOException {
    return content().contains(SECRET);
  }

  private String content() throws IOException {
    return new String(disk.content(FILE), StandardCharsets.ISO_8859_1);
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.US_ASCII);
  }
}
