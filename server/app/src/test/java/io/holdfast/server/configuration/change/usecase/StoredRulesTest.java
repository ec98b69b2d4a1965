package io.holdfast.server.configuration.change.usecase;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.server.apply.Command;
import io.holdfast.server.apply.Operation;
import io.holdfast.server.backend.Backend;
import io.holdfast.server.backend.BackendOptions;
import io.holdfast.server.configuration.change.ApprovalRule;
import io.holdfast.server.configuration.change.ApprovalRule.Policy;
import io.holdfast.server.configuration.change.RolloutKeys;
import io.holdfast.server.configuration.model.LayerRecord;
import io.holdfast.server.configuration.model.NamedLayers;
import io.holdfast.server.member.replica.PinnedView;
import io.holdfast.server.mvcc.Key;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.mvcc.MvccOptions;
import io.holdfast.server.mvcc.MvccStore;
import io.holdfast.server.mvcc.ResultMeter;
import io.holdfast.server.mvcc.WriteTxn;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Rules that are updated from the changed keys equal those that are read in full. */
@Tag("unit")
class StoredRulesTest {
  private static final KeyRange KAFKA = KeyRange.single(Key.of("config/kafka,prod/size"));

  @TempDir Path directory;
  private Backend backend;
  private MvccStore store;
  private int examined;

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
  void aChangeReadsNoOtherRuleOrList() {
    for (int number = 0; number < 50; number++) {
      write(rule(number, Policy.CANARY));
      write(list(number, "kafka"));
    }
    StoredRules before = StoredRules.read(view());
    assertSame(before, before.at(view()));
    write(rule(50, Policy.CANARY));
    write(list(50, "kafka"));

    examined = 0;
    assertEquals(51, before.at(view()).index().all().size());
    assertTrue(examined < 10, () -> examined + " keys were read");
  }

  @Test
  void everyKindOfChangeIsNoticed() {
    Random random = new Random(1);
    StoredRules rules = StoredRules.read(view());
    for (int step = 0; step < 400; step++) {
      int number = random.nextInt(3);
      write(
          switch (random.nextInt(7)) {
            case 0 -> rule(number, Policy.PLAIN);
            case 1 -> rule(number, Policy.CANARY);
            case 2 -> rule(number, new Policy(2, List.of())).subList(1, 2);
            case 3 -> delete(RolloutKeys.approval(application(number).layer("prod")));
            case 4 -> delete(NamedLayers.keyOf(application(number)));
            default -> list(number, random.nextBoolean() ? "kafka" : "db");
          });
      if (random.nextInt(10) == 0) {
        store.compactOrAgree(store.currentRevision());
        store.compactStep(Integer.MAX_VALUE);
      }
      if (random.nextBoolean()) {
        rules = rules.at(view());
        assertEquals(contentOf(StoredRules.read(view())), contentOf(rules), "step " + step);
      }
    }
  }

  private static List<Object> contentOf(StoredRules rules) {
    return List.of(
        rules.index().all(),
        rules.records(),
        rules.index().reachOthers(KAFKA),
        rules.index().resolve(application(0)).uses());
  }

  private static ApplicationKeys application(int number) {
    return new ApplicationKeys("config/", "app" + number);
  }

  private static List<Operation> rule(int number, Policy policy) {
    return new ApprovalRule(application(number).layer("prod"), "", policy).writes();
  }

  private List<Operation> list(int number, String layer) {
    return new NamedLayers(view())
        .replacing(application(number), LayerRecord.NONE.using(List.of(layer)));
  }

  private static List<Operation> delete(Key key) {
    return List.of(new Command.DeleteRange(KeyRange.single(key), false));
  }

  private void write(List<Operation> writes) {
    WriteTxn txn = store.beginWrite();
    for (Operation write : writes) {
      if (write instanceof Command.Put put) {
        txn.put(put.key(), put.value(), 0);
      } else {
        txn.deleteRange(((Command.DeleteRange) write).range(), key -> {});
      }
    }
    txn.end();
  }

  private PinnedView view() {
    return new PinnedView(
        store,
        store.currentRevision(),
        new ResultMeter() {
          @Override
          public void add(long bytes) {}

          @Override
          public void examined(int keys) {
            examined += keys;
          }
        });
  }
}
