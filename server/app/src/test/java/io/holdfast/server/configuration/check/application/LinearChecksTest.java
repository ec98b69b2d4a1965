package io.holdfast.server.configuration.check.application;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import io.holdfast.api.internal.Spelling;
import io.holdfast.formats.keys.StoredValue;
import io.holdfast.formats.layers.Application;
import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.formats.schema.SchemaJson;
import io.holdfast.formats.text.Octets;
import io.holdfast.formats.text.WorkMeter;
import io.holdfast.server.configuration.check.SchemaStore;
import java.lang.management.ManagementFactory;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks take steps in proportion to their input, and their indexes find what a scan finds. */
@Tag("unit")
@Tag("slow")
class LinearChecksTest {
  private static final ApplicationKeys SHOP = new ApplicationKeys("config/", "shop");

  /** Counts allocated bytes, which also shows work that does not report to the meter. */
  private static long cost(int count, String declared, String written) {
    String[] properties =
        IntStream.range(0, count)
            .mapToObj(i -> declared.replace("#", word(i)) + ",'type':'int'")
            .toArray(String[]::new);
    Declarations version =
        Declarations.of(
            SchemaJson.read(SchemaStore.shop("'mappings':['app']", properties)).orElseThrow());
    SortedMap<Octets, StoredValue> values = new TreeMap<>();
    for (int i = 0; i < count; i++) {
      values.put(
          Octets.utf8(SHOP.target() + written.replace("#", word(i))),
          StoredValue.of(Octets.utf8("1"), Optional.empty()));
    }
    ApplicationRule rule = new ApplicationRule(SHOP, version, List.of(), List.of());
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    long before = threads.getCurrentThreadAllocatedBytes();
    AtomicLong taken = new AtomicLong();
    WorkMeter.run(
        Long.MAX_VALUE,
        (bytes, steps) -> taken.set(steps),
        () ->
            rule.check(
                Optional.empty(),
                new Application(SHOP, values),
                values.keySet(),
                name -> false,
                new Findings()));
    return taken.get() + threads.getCurrentThreadAllocatedBytes() - before;
  }

  private static String word(int number) {
    return Integer.toString(10_000 + number);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "'name':'app.property-#'|app.undeclar-#",
        "'name':'app.p#.timeout'|app.p#.retries",
        "'name':'app.*.property-#'|app.a.undeclar-#",
        "'name':'app.*.property-#'|app.\"a.b\".property-#",
        "'name':'app.g#.port','required':true,'group':'app.g#'|app.g#.port"
      })
  void eightTimesTheNamesCostLessThanSixteenTimesAsMuch(String declared, String written) {
    long large = cost(3_200, declared, written);
    long small = cost(400, declared, written);

    assertTrue(large < 16 * small, () -> small + " and " + large);
  }

  private static String joined(Random random, String separator, String... parts) {
    return random
        .ints(random.nextInt(1, 6), 0, parts.length)
        .mapToObj(i -> parts[i])
        .collect(Collectors.joining(separator));
  }

  @Test
  void indexedPatternsMatchAsInSmallRyeConfig() {
    Random random = new Random(1);
    List<String> patterns =
        Stream.generate(
                () ->
                    joined(
                        random, ".", "a", "b", "*", "*", "a[*]", "*[*]", "a[1]", "\"a.b\"", "a*"))
            .limit(300)
            .toList();
    NamePatterns<String> index = new NamePatterns<>();
    patterns.forEach(pattern -> index.add(pattern, pattern));
    for (int i = 0; i < 3_000; i++) {
      String name =
          joined(
              random, ".", "a", "a", "b", "b", "ab", "a[1]", "b[20]", "\"a.b\"", "\"a\"", "*", "");
      assertEquals(
          patterns.stream()
              .filter(one -> io.smallrye.config.PropertyName.equals(one, name))
              .toList(),
          index.matching(name),
          name);
    }
  }

  @Test
  void theNearestWordIsTheFirstWithTheFewestEdits() {
    Random random = new Random(1);
    for (int i = 0; i < 3_000; i++) {
      List<String> words =
          Stream.generate(() -> joined(random, "", "a", "b", "c", "ab")).limit(6).toList();
      String name = joined(random, "", "a", "b", "c", "ba");
      assertEquals(
          words.stream()
              .filter(word -> edits(name, word) <= 2)
              .min(Comparator.comparingInt(word -> edits(name, word))),
          Spelling.nearest(name, words, 2),
          name + " in " + words);
    }
  }

  private static int edits(String from, String to) {
    int[][] edits = new int[from.length() + 1][to.length() + 1];
    for (int i = 0; i <= from.length(); i++) {
      for (int j = 0; j <= to.length(); j++) {
        edits[i][j] =
            i == 0 || j == 0
                ? i + j
                : Math.min(
                    edits[i - 1][j - 1] + (from.charAt(i - 1) == to.charAt(j - 1) ? 0 : 1),
                    Math.min(edits[i][j - 1], edits[i - 1][j]) + 1);
        if (i > 1
            && j > 1
            && from.charAt(i - 1) == to.charAt(j - 2)
            && from.charAt(i - 2) == to.charAt(j - 1)) {
          edits[i][j] = Math.min(edits[i][j], edits[i - 2][j - 2] + 1);
        }
      }
    }
    return edits[from.length()][to.length()];
  }
}
