package io.holdfast.config.core;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.holdfast.formats.saved.StartRecord;
import io.holdfast.formats.saved.StartRecord.Decision;
import io.holdfast.formats.saved.StartRecord.Verdict;
import io.holdfast.formats.saved.StartValues;
import io.holdfast.formats.text.Octets;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Interleaves the steps of instances that share one record, as they do in the store. */
@Tag("simulation")
class ConcurrentStartsSimulationTest {
  private static final class Instance {
    private long id;
    private long round;
    private Verdict verdict = Verdict.WAIT;
  }

  private StartRecord record = StartRecord.NONE;
  private StartValues current = StartValues.NONE;
  private long ids;

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("io.holdfast.config.core.AccidentSimulationTest#seeds")
  void eachFailureGivesOneFallbackAndNoRunningNeighborDoes(long seed) {
    Random random = new Random(seed);
    beginAtOnce(1, random).forEach(this::succeed);
    for (int change = 1; change <= 10; change++) {
      Octets value = Octets.utf8("v" + change);
      current = new StartValues(change, List.of(new StartValues.Entry(value, value, change)));
      int count = 1 + random.nextInt(12);
      for (int crashes = random.nextInt(3); crashes > 0; crashes--) {
        String good = record.good();
        expect(Verdict.TRY_CURRENT, beginAtOnce(count, random));
        if (random.nextBoolean()) {
          // This one is killed while it waits.
          record = record.begin(-1, current, 0, false).next();
        }
        List<Instance> successors = beginAtOnce(count, random);
        expect(Verdict.FALL_BACK, successors);
        successors.forEach(this::succeed);
        assertEquals(good, record.good());
      }
      List<Instance> last = beginAtOnce(count, random);
      expect(Verdict.TRY_CURRENT, last);
      succeed(last.get(random.nextInt(count)));
      expect(Verdict.KNOWN_GOOD, beginAtOnce(count, random));
    }
  }

  /** All earlier instances are gone. Those that run respond before anybody's wait is over. */
  private List<Instance> beginAtOnce(int count, Random random) {
    List<Instance> all = Stream.generate(Instance::new).limit(count).toList();
    all.forEach(instance -> instance.id = ids++);
    while (all.stream().anyMatch(instance -> instance.verdict == Verdict.WAIT)) {
      Instance own = all.get(random.nextInt(count));
      if (own.verdict != Verdict.WAIT) {
        record = record.starting(own.id);
        continue;
      }
      boolean waited = own.round > 0 && random.nextInt(4) == 0;
      if (waited) {
        all.forEach(neighbor -> record = record.starting(neighbor.id));
      }
      Decision decision = record.begin(own.id, current, own.round, waited);
      record = decision.next();
      own.round = decision.round();
      own.verdict = decision.verdict();
    }
    return all;
  }

  private void succeed(Instance instance) {
    record = record.find(instance.id).map(record::started).orElse(record);
  }

  private static void expect(Verdict expected, List<Instance> instances) {
    instances.forEach(instance -> assertEquals(expected, instance.verdict));
  }
}
