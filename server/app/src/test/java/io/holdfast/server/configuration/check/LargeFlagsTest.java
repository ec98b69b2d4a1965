package io.holdfast.server.configuration.check;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.api.holdfastpb.ApplicationPlan;
import io.holdfast.formats.keys.StoredValue;
import io.holdfast.formats.text.Octets;
import io.holdfast.formats.text.WorkMeter;
import io.holdfast.server.auth.AuthStore;
import io.holdfast.server.auth.Caller;
import io.holdfast.server.backend.Backend;
import io.holdfast.server.backend.BackendOptions;
import io.holdfast.server.member.replica.PinnedView;
import io.holdfast.server.mvcc.Key;
import io.holdfast.server.mvcc.MvccOptions;
import io.holdfast.server.mvcc.MvccStore;
import io.holdfast.server.mvcc.WriteTxn;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The plan for changing one of many feature flags. */
@Tag("unit")
class LargeFlagsTest {
  private static final String KEY = "config/shop/flagd";

  private final SchemaCache cache = new SchemaCache(1 << 20, key -> false);
  @TempDir Path directory;
  private Backend backend;
  private MvccStore store;
  private long spent;

  @BeforeEach
  void open() {
    backend = Backend.open(directory.resolve("store"), new BackendOptions(1 << 20, 0));
    store = MvccStore.open(backend, new MvccOptions(1 << 20));
    put(KEY, flags(1_000, "old"));
  }

  @AfterEach
  void close() {
    backend.close();
  }

  @Test
  void thePlanHasTheChangedFlagInsteadOfAllDefinitions() {
    ApplicationPlan plan = plan(flags(1_000, "new"));
    assertEquals("flag-0", plan.getChanges(0).getFlags().getChanges(0).getName());
    assertEquals(KEY, plan.getChanges(0).getAfter().getKey());
    assertTrue(plan.getSerializedSize() < 1_000, () -> plan.getSerializedSize() + " bytes");
  }

  @Test
  void definitionsStayIfTheyAreSmallOrMalformedOrHaveASecretOrAReference() {
    put("config/shop/color", "green");
    for (String next :
        List.of(
            flags(1_000, "new") + "}", flags(1_000, "db://a:hunter@b"), flags(1_000, "${color}"))) {
      assertTrue(next.equals(plan(next).getChanges(0).getAfter().getValue()));
    }
    put(KEY, flags(10, "old"));
    assertEquals(flags(10, "new"), plan(flags(10, "new")).getChanges(0).getAfter().getValue());
  }

  @Test
  void theDefinitionsAreSearchedForSecretsOnceForAllProfiles() {
    put(
        "holdfast/schemas/config/shop/@application/one",
        SchemaStore.shop("", "'name':'flagd','type':'unchecked'"));
    String next = flags(1_000, "new");
    plan(next);
    long withoutProfiles = spent;
    for (int number = 0; number < 10; number++) {
      put("config/shop,p" + number + "/color", "green");
    }
    assertEquals(11, plan(next).getProfilesCount());
    long perCharacter = (spent - withoutProfiles) / 10 / next.length();
    assertTrue(perCharacter < 30, () -> perCharacter + " steps for each character and profile");
  }

  private static String flags(int count, String firstValue) {
    return IntStream.range(0, count)
        .mapToObj(
            number ->
                "'flag-%d':{'state':'ENABLED','variants':{'a':'%s'},'defaultVariant':'a'}"
                    .formatted(number, number == 0 ? firstValue : "same"))
        .collect(Collectors.joining(",", "{'flags':{", "}}"))
        .replace('\'', '"');
  }

  private ApplicationPlan plan(String value) {
    cache.index().reload(PinnedView.of(store));
    Viewer viewer = new Viewer(AuthStore.read(List.of()), Caller.CLUSTER);
    Planner planner =
        new Planner(
            new FullCheck(PinnedView.of(store), cache, viewer),
            PlanService.under("config/", true, ""));
    Map<Octets, Optional<StoredValue>> write =
        Map.of(Octets.utf8(KEY), Optional.of(StoredValue.of(Octets.utf8(value), Optional.empty())));
    return PlanMessages.application(
        WorkMeter.run(
                Long.MAX_VALUE,
                (bytes, steps) -> spent = steps,
                () -> planner.ofChanges(List.of(write)))
            .applications()
            .get(0));
  }

  private void put(String key, String value) {
    WriteTxn txn = store.beginWrite();
    txn.put(Key.of(key), value.getBytes(StandardCharsets.UTF_8), 0);
    txn.end();
  }
}
