package io.holdfast.server.mvcc;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Beside a plain map, over a history by chance. */
@Tag("unit")
class LiveKeySetTest {
  private static final int RECORDS = 50_000;
  private static final int KEYS = 20_000;
  private static final byte[] VALUE = {1};

  @Test
  void keysAndLeasesAreThoseOfTheLatestVersions() {
    long seed = Long.getLong("holdfast.seed", System.nanoTime());
    Random random = new Random(seed);
    LiveKeySet living = new LiveKeySet();
    Map<String, Long> expected = new HashMap<>();
    for (int revision = 2; revision < RECORDS; revision++) {
      String key = "config/service/" + random.nextInt(KEYS);
      byte[] bytes = key.getBytes(StandardCharsets.UTF_8);
      if (random.nextInt(4) == 0) {
        expected.remove(key);
        living.learn(revision, RecordCodec.encodeTombstone(bytes));
      } else {
        long lease = random.nextInt(3) == 0 ? random.nextInt(1_000) : 0;
        expected.put(key, lease);
        living.learn(revision, RecordCodec.encodePut(bytes, revision, 1, 1, lease, VALUE));
      }
    }
    HashSet<Long> leases = new HashSet<>(expected.values());
    leases.remove(0L);
    assertEquals(expected.size(), living.count(), "seed " + seed);
    assertEquals(leases, living.leases(), "seed " + seed);
  }
}
