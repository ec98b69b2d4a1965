package io.holdfast.runtimes;

import static io.holdfast.runtimes.WithApplication.OWN;
import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.holdfast.driver.Connection;
import io.holdfast.driver.DeleteRequest;
import io.holdfast.driver.Drivers;
import io.holdfast.driver.ErrorState;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.Operation;
import io.holdfast.driver.PutRequest;
import io.holdfast.driver.TxnRequest;
import io.holdfast.driver.admin.Administration;
import io.holdfast.driver.admin.Schemas;
import io.holdfast.ways.typed.TypedSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Compares the store's verdict on a write with the application's. The write is then forced, and the
 * application judges it twice: the library updates the beans, and the runtime injects a new one.
 *
 * <p>{@code -Dholdfast.seed=N} selects the writes, and {@code -Dholdfast.verdict.writes=N} how
 * many.
 */
final class PortableVerdicts {
  /** The application must be started with this option, after {@link #REQUIRED} is stored. */
  static final String OPTION = "-D" + TypedSource.STORE_ONLY + "=true";

  static final Map<String, String> REQUIRED =
      Map.of(
          OWN + "typed.required",
          "1",
          OWN + "typed.requiredList",
          "1",
          OWN + "members.required",
          "1");

  private static final int WRITES = Integer.getInteger("holdfast.verdict.writes", 100);
  private static final String INTS = "2|-1| 4 |ten|2147483648";
  private static final String LISTS = "2|1,2|1, 2|1,,2|1,|,|1, ,2|1,ten|1\\,2";
  private static final Pattern BOOLEAN = Pattern.compile("(?i)true|on|1|\\s*(false|no)\\s*");

  /** Each line has properties, and values at the borders of their type. */
  private static final String VALUES =
      """
      typed.string typed.text typed.custom=abc|a$$b|\\${x}
      typed.bool typed.flag=true|ON|no| false| true|ture|oui
      typed.flags=true,no|true,ture|true, true|true,,no
      typed.tiny typed.small=127|128|32768| 1
      typed.large typed.bigInteger=+3|9223372036854775808|1L| 1|\u0663
      typed.single typed.real typed.decimal=.5|1e99|1f|NaN|1,5| 1
      typed.letter=x|xy| x|$|$$
      typed.mode=FAST|fast| FAST|READ_ONLY|read_only|read-only|READ-ONLY|readOnly|Read_Only|readonly
      typed.duration=PT1S|pt1m|10s| PT1S
      typed.instant typed.date=2024-01-01T00:00:00Z|2024-02-29|2023-02-29| 2024-02-29
      typed.uri=a/b|a b| a
      typed.integer typed.optionalInt typed.withDefault typed.packaged typed.required=INTS
      typed.provider typed.supplier members.required members.initial members.optional members.renamed=INTS
      typed.list typed.requiredList typed.set typed.array members.list=LISTS
      """
          .replace("INTS", INTS)
          .replace("LISTS", LISTS);

  /**
   * One write.
   *
   * @param text the value that it gives the property, as far as it is known
   * @param keys the properties that it puts; it deletes the property if that is not among them
   */
  private record Write(String name, String text, Map<String, String> keys) {}

  private final WithApplication test;
  private final Schemas schemas;
  private final Random random = new Random(Long.getLong("holdfast.seed", 0));
  private final Map<String, Integer> counts = new TreeMap<>();
  private final List<String> differences = new ArrayList<>();

  PortableVerdicts(WithApplication test) {
    this.test = test;
    this.schemas = Administration.of(test.connection).schemas();
  }

  void check() {
    try {
      assertAll(this::checkExamples, this::compare);
    } finally {
      test.application.read("injections", "end");
    }
  }

  private void checkExamples() {
    String expected =
        """
        typed.withDefault=ten: refused
        typed.provider=ten: refused
        members.initial=ten: refused
        typed.custom=weekly: stored
        typed.flag=ture: refused
        typed.flag=off: stored
        io.holdfast.ways.typed.Guarded/call/Timeout/value=ten: refused
        io/holdfast/ways/typed/Guarded/call/Timeout/value=ten: refused
        io.holdfast.ways.typed.Guarded/call/Timeout/value=10: stored
        io.holdfast.ways.typed.Guarded/call/Timeout/unit=SECS: refused
        io.holdfast.ways.typed.Guarded/call/Timeout/unit=SECONDS: stored
        io.holdfast.ways.typed.Guarded/call/Retry/enabled=ture: refused
        io.holdfast.ways.typed.Guarded/Retry/maxRetries=1.5: refused
        io.holdfast.ways.typed.Guarded/Timeout/value=ten: stored
        Timeout/value=ten: refused
        """;
    assertEquals(
        expected,
        expected
            .lines()
            .map(line -> line.substring(0, line.lastIndexOf(':')))
            .map(write -> write + ": " + put(write.split("=", 2)) + "\n")
            .collect(Collectors.joining()));
  }

  private String put(String[] write) {
    try {
      test.put(OWN + write[0], write[1]);
      test.connection.delete(OWN + write[0]);
      return "stored";
    } catch (HoldfastException refused) {
      assertEquals(ErrorState.SCHEMA_VIOLATION, refused.errorState());
      return "refused";
    }
  }

  private List<Write> writes() {
    List<Write> all = new ArrayList<>();
    for (String line : VALUES.lines().toList()) {
      String[] parts = line.split("=", 2);
      for (String name : parts[0].split(" ", -1)) {
        addWrites(name, List.of(parts[1].split("\\|", -1)), all);
      }
    }
    Collections.shuffle(all, random);
    return all.subList(0, Math.min(WRITES, all.size()));
  }

  private void addWrites(String name, List<String> values, List<Write> all) {
    values.forEach(value -> all.add(new Write(name, value, Map.of(name, value))));
    String any = values.get(random.nextInt(values.size()));
    all.add(new Write(name, any, Map.of(name, "${base}", "base", any)));
    all.add(new Write(name, "", Map.of(name, "${" + name + "}")));
    all.add(new Write(name, "", Map.of()));
    if (values.contains("1,2")) {
      for (String element : List.of("2", "ten", "")) {
        all.add(new Write(name, "", Map.of(name + "[0]", "1", name + "[1]", element)));
      }
    }
    // The application may never call a Provider or a Supplier, so the store lets it have no value.
    if (!name.equals("typed.provider") && !name.equals("typed.supplier")) {
      all.add(new Write(name, "", Map.of(name, "")));
      all.add(new Write(name, " ", Map.of(name, " ")));
      if (listsAllNames()) {
        all.add(new Write(name, "", Map.of(name, "${undefined}")));
        all.add(new Write(name, "1", Map.of(name, "${undefined:1}")));
      }
    }
  }

  /** The others have config sources that cannot list their names, as their schemas report. */
  private boolean listsAllNames() {
    return test.runtime != ServerRuntime.PAYARA && test.runtime != ServerRuntime.WILDFLY;
  }

  private void compare() {
    List<Write> writes = writes();
    // A problem that the keys already have is no violation, so the store judges all writes first.
    List<Boolean> verdicts =
        writes.stream()
            .map(write -> schemas.check(List.copyOf(operations(write).values())).isValid())
            .toList();
    try (Connection forcing =
        Drivers.connect(test.store.url() + "?requestTimeout=60s&overrideSchema=true")) {
      Map<String, Operation> pending = new TreeMap<>();
      for (int i = 0; i < writes.size(); i++) {
        Map<String, Operation> own = operations(writes.get(i));
        pending.putAll(own);
        pending.put(OWN + "mark", PutRequest.of(OWN + "mark", "write " + i));
        compare(writes.get(i), verdicts.get(i), commit(forcing, pending));
        pending.clear();
        own.keySet()
            .forEach(
                key ->
                    pending.put(
                        key,
                        REQUIRED.containsKey(key)
                            ? PutRequest.of(key, REQUIRED.get(key))
                            : deletion(key)));
      }
      commit(forcing, pending);
    }
    System.out.println("verdicts on " + test.runtime.title() + ": " + counts);
    assertEquals("", differences.stream().sorted().collect(Collectors.joining("\n")));
  }

  private void compare(Write write, boolean stored, long revision) {
    RunningApplication application = test.application;
    String injection =
        application.await(
            () -> application.read("injections", Long.toString(revision)),
            text -> text.startsWith("accepted") || text.startsWith("rejected"),
            "a verdict");
    boolean injected = injection.startsWith("accepted");
    boolean updated =
        application.health().keySet().stream().noneMatch(one -> one.matches("(?i).*typed.*"));
    boolean same;
    String outcome = stored ? "accepted" : "refused";
    if (injected && updated && hasUnknownBoolean(write)) {
      outcome = "unknown boolean";
      same = !stored;
    } else if (write.name().equals("typed.provider") || write.name().equals("typed.supplier")) {
      // Payara discards an invalid value, and returns the default.
      same = stored == (injected && (write.keys().isEmpty() || !injection.equals("accepted 7 7")));
    } else {
      same =
          stored == updated
              && (stored == injected || (injected && hidesInvalidValue(write.name())));
    }
    same &= !injection.endsWith("a new bean fails");
    counts.merge(same ? outcome : "different", 1, Integer::sum);
    if (!same) {
      differences.add("%s: stored %s, updated %s, %s".formatted(write, stored, updated, injection));
    }
  }

  /**
   * SmallRye Config fills a group, and rejects an empty array, only at startup. Payara injects the
   * default, or skips an element.
   */
  private boolean hidesInvalidValue(String name) {
    return test.runtime == ServerRuntime.PAYARA
        ? name.matches(".*\\.(withDefault|initial|renamed|list|requiredList|array)")
        : test.runtime.hasSmallRyeConfig()
            && (name.startsWith("members.") || name.equals("typed.array"));
  }

  /** The application reads such a word as false, and the store refuses it. */
  private boolean hasUnknownBoolean(Write write) {
    boolean helidon = test.runtime == ServerRuntime.HELIDON;
    return write.name().matches("typed\\.(bool|flags?)")
        && !write.text().isEmpty()
        && Stream.of(write.text().split(",", -1))
            .filter(word -> helidon || !word.isEmpty())
            .filter(word -> !(test.runtime.hasSmallRyeConfig() && word.matches(" |oui")))
            .anyMatch(word -> !BOOLEAN.matcher(helidon ? word : word.trim()).matches());
  }

  private static Map<String, Operation> operations(Write write) {
    Map<String, Operation> byKey = new TreeMap<>();
    byKey.put(OWN + write.name(), deletion(OWN + write.name()));
    write.keys().forEach((name, value) -> byKey.put(OWN + name, PutRequest.of(OWN + name, value)));
    return byKey;
  }

  private static Operation deletion(String key) {
    return DeleteRequest.of(KeyRange.single(key));
  }

  private static long commit(Connection connection, Map<String, Operation> operations) {
    return connection.txn(TxnRequest.of(operations.values().toArray(Operation[]::new))).revision();
  }
}
