package io.holdfast.benchmarks;

import io.holdfast.driver.Bytes;
import io.holdfast.driver.Connection;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.admin.Administration;
import io.holdfast.driver.rollout.Draft;
import io.holdfast.driver.rollout.KeyChange;
import io.holdfast.driver.rollout.Rollouts;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** A team that keeps sending heavy requests, for applications whose names start with "heavy". */
final class HeavyTeam {
  private static final int CALLERS_PER_KIND_AND_MEMBER = 2;
  private static final int PROPERTIES = 3000;
  private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  private final Map<String, Integer> outcomes = new ConcurrentSkipListMap<>();
  private final AtomicInteger drafts = new AtomicInteger();
  private final List<KeyChange> undeclared =
      changes(PROPERTIES, "config/heavy-schema/pool.undeclared-property-", "1");
  private final KeyChange[] largestDraft =
      changes(Rollouts.KEYS_MAX, "config/heavy-drafts/k", "v".repeat(750))
          .toArray(KeyChange[]::new);

  private final List<Connection> members;

  /** Stores its documents and its schema; takes one connection for each member. */
  HeavyTeam(List<Connection> members) {
    this.members = members;
    Connection first = members.get(0);
    for (int document = 0; document < 15; document++) {
      String start = Character.toString('a' + document);
      first.put(
          "config/heavy-documents/" + start + ".properties",
          joined(90_000, "\n", line -> start + line + "=1"));
    }
    String schema =
        "{'holdfastSchema':1,'application':'heavy-schema','mappings':['pool'],'properties':["
            + joined(
                PROPERTIES, ",", n -> "{'name':'pool.declared-property-" + n + "','type':'string'}")
            + "]}";
    Administration.of(first)
        .schemas()
        .set("config/heavy-schema/", Bytes.utf8(schema.replace('\'', '"')));
  }

  /** Adds callers for these kinds of requests. */
  void start(String... added) {
    Map<String, Consumer<Connection>> kinds =
        Map.of(
            "properties",
            store ->
                Administration.of(store)
                    .schemas()
                    .properties("config/", "heavy-documents", List.of(), false),
            "import",
            store -> Administration.of(store).rollouts().apply(undeclared),
            "draft",
            store -> draft(Administration.of(store).rollouts()),
            "range",
            store -> store.range(KeyRange.prefix("config/heavy-documents/")));
    for (Connection member : members) {
      for (int caller = 0; caller < CALLERS_PER_KIND_AND_MEMBER; caller++) {
        for (String kind : added) {
          new Thread(() -> repeat(kind, kinds.get(kind), member), kind).start();
        }
      }
    }
  }

  private static String joined(int count, String separator, IntFunction<String> part) {
    return IntStream.range(0, count).mapToObj(part).collect(Collectors.joining(separator));
  }

  private static List<KeyChange> changes(int count, String start, String value) {
    return IntStream.range(0, count).mapToObj(n -> KeyChange.put(start + n, value)).toList();
  }

  private void draft(Rollouts rollouts) {
    String name = "heavy-" + drafts.incrementAndGet();
    rollouts.create(Draft.of(name, "config/heavy-drafts/", "", largestDraft));
    try {
      rollouts.diff(name, false);
    } finally {
      rollouts.delete(name);
    }
  }

  private void repeat(String kind, Consumer<Connection> request, Connection member) {
    while (true) {
      try {
        request.accept(member);
        outcomes.merge(kind + " served", 1, Integer::sum);
      } catch (HoldfastException refused) {
        outcomes.merge(kind + " " + refused.errorState(), 1, Integer::sum);
        LockSupport.parkNanos(PAUSE_NANOS);
      }
    }
  }

  /** How many requests of each kind have ended in each way. */
  Map<String, Integer> outcomes() {
    return outcomes;
  }
}
