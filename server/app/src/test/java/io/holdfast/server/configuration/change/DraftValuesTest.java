package io.holdfast.server.configuration.change;

import static io.holdfast.server.configuration.change.Teams.assertRefused;
import static io.holdfast.server.configuration.change.Teams.draft;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.driver.Bytes;
import io.holdfast.driver.Compare;
import io.holdfast.driver.Connection;
import io.holdfast.driver.DeleteRequest;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.KeyValue;
import io.holdfast.driver.PutRequest;
import io.holdfast.driver.RangeRequest;
import io.holdfast.driver.RangeResult;
import io.holdfast.driver.TxnRequest;
import io.holdfast.driver.Watch;
import io.holdfast.driver.WatchBatch;
import io.holdfast.driver.WatchEvent;
import io.holdfast.driver.WatchListener;
import io.holdfast.driver.WatchRequest;
import io.holdfast.driver.WatchResync;
import io.holdfast.driver.rollout.Draft;
import io.holdfast.driver.rollout.KeyChange;
import io.holdfast.driver.rollout.Rollouts;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Permission on the reserved keys does not reveal the values of drafts. */
@Tag("unit")
@Tag("slow")
@Timeout(120)
class DraftValuesTest {
  private static final String SECRET = "hunter2";
  private static final KeyRange RESERVED = KeyRange.prefix("holdfast/");

  @TempDir static Path directory;
  private static Teams teams;
  private static Rollouts root;

  @BeforeAll
  static void start() throws Exception {
    teams = new Teams(directory);
    root = teams.root().rollouts();
    teams.add("monitor", "holdfast/");
    teams.as("root").put("holdfast/visible", "plain");
  }

  @AfterAll
  static void stop() throws IOException {
    teams.close();
  }

  private static void assertHidden(List<KeyValue> pairs) {
    assertTrue(pairs.stream().anyMatch(one -> one.key().asUtf8().contains("/part/")));
    for (KeyValue pair : pairs) {
      String key = pair.key().asUtf8();
      assertEquals(
          key.equals("holdfast/visible") ? "plain".length() : 0, pair.value().length(), key);
    }
  }

  @Test
  void readsReturnTheKeysWithoutValues() {
    root.create(draft("read", "config/a/password", SECRET));
    Connection monitor = teams.as("monitor");
    RangeRequest all = RangeRequest.of(RESERVED);
    RangeResult whole = teams.as("root").range(all);
    assertTrue(whole.keyValues().stream().anyMatch(one -> one.value().asUtf8().contains(SECRET)));
    assertHidden(monitor.range(all).keyValues());
    try (Stream<KeyValue> streamed = monitor.stream(all)) {
      assertHidden(streamed.toList());
    }
    for (TxnRequest txn :
        List.of(
            TxnRequest.of(all), TxnRequest.of(all, PutRequest.of("holdfast/visible", "plain")))) {
      assertHidden(((RangeResult) monitor.txn(txn).results().get(0)).keyValues());
    }
    assertHidden(monitor.delete(DeleteRequest.of(RESERVED).withPrevious()).previous());
    assertHidden(monitor.range(all.atRevision(whole.revision())).keyValues());
  }

  @Test
  void theyCannotBeComparedOrSortedBy() {
    Connection monitor = teams.as("monitor");
    RangeRequest sorted =
        RangeRequest.of(RESERVED)
            .sortBy(RangeRequest.SortTarget.VALUE, RangeRequest.SortOrder.ASCENDING);
    TxnRequest guess =
        new TxnRequest(
            List.of(Compare.value(RESERVED, Compare.Relation.LESS, Bytes.utf8("m"))),
            List.of(),
            List.of());
    assertRefused("permission denied", () -> monitor.range(sorted));
    assertRefused("permission denied", () -> monitor.txn(TxnRequest.of(sorted)));
    assertRefused("permission denied", () -> monitor.txn(guess));
    assertRefused("permission denied", () -> monitor.txn(TxnRequest.of(guess)));
  }

  /** The larger draft is uploaded in parts, and its revision is not held in memory. */
  @ParameterizedTest
  @ValueSource(ints = {1, 70})
  void watchesReturnTheKeysWithoutValues(int keys) throws Exception {
    long from = teams.as("root").put("other", "").revision();
    WatchRequest request = WatchRequest.of(RESERVED).fromRevision(from).withPrevious();
    Events live = new Events("monitor", request);
    Events unmasked = new Events("root", request);
    List<KeyChange> changes =
        IntStream.range(0, keys)
            .mapToObj(at -> KeyChange.put("config/b/" + at, SECRET.repeat(14_000)))
            .toList();
    root.create(new Draft("watched" + keys, "config/b/", "", changes, false));
    root.delete("watched" + keys);
    teams.as("root").put("holdfast/visible", "plain");
    assertTrue(
        unmasked.untilTheLastPut().stream().anyMatch(one -> one.value().asUtf8().contains(SECRET)));
    assertHidden(live.untilTheLastPut());
    assertHidden(new Events("monitor", request).untilTheLastPut());
  }

  private static final class Events implements WatchListener {
    private final BlockingQueue<WatchEvent> events = new LinkedBlockingQueue<>();
    private final Watch watch;

    Events(String user, WatchRequest request) {
      watch = teams.as(user).watch(request, this);
    }

    List<KeyValue> untilTheLastPut() throws InterruptedException {
      List<KeyValue> pairs = new ArrayList<>();
      WatchEvent event;
      do {
        event = events.take();
        pairs.add(event.keyValue());
        event.previous().ifPresent(pairs::add);
      } while (!event.keyValue().key().asUtf8().equals("holdfast/visible"));
      watch.close();
      return pairs;
    }

    @Override
    public void onEvents(WatchBatch batch) {
      events.addAll(batch.events());
    }

    @Override
    public void onResync(WatchResync resync) {
      throw new AssertionError("nothing was compacted");
    }
  }
}
