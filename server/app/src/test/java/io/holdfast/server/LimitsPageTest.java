package io.holdfast.server;

import static java.util.Map.entry;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.holdfast.driver.DriverProperty;
import io.holdfast.driver.testing.GeneratedPage;
import io.holdfast.server.app.flag.FlagType;
import io.holdfast.server.app.flag.Flags;
import io.holdfast.server.disk.SpacePlan;
import io.holdfast.server.grpc.listener.ListenerOptions;
import io.holdfast.server.lease.LessorOptions;
import io.holdfast.server.member.config.MemberConfig;
import io.holdfast.server.memory.MemoryBudget;
import io.holdfast.server.memory.MemoryPlan;
import io.holdfast.server.memory.OpenCalls;
import io.holdfast.server.undo.UndoBounds;
import io.vertx.core.json.JsonObject;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.file.Path;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Generates {@code docs/reference/limits.md} from {@code limits.template}, whose placeholders are:
 *
 * <ul>
 *   <li>{@code {{Change.BYTES_MAX}}} or {@code {{api.js.KEYS_MAX}}}: a constant;
 *   <li>{@code {{--max-txn-ops}}} and {@code {{max --max-txn-ops}}}: a flag's default and maximum;
 *   <li>{@code {{driver pageSize}}} or {@code {{holdfast.config.keys-max}}}: a setting's default;
 *   <li>a name in {@link #computed}.
 * </ul>
 *
 * <p>A name that contains a unit, such as {@code BYTES} or {@code MILLIS}, is shown with one.
 */
@Tag("unit")
class LimitsPageTest {
  private static final Path TEMPLATE =
      Path.of("src/test/resources/io/holdfast/server/limits.template");
  private static final Path CONSOLE = Path.of("src/main/resources/io/holdfast/server/console");
  private static final Pattern PLACEHOLDER = Pattern.compile("\\{\\{(.+?)}}");
  private static final Pattern DURATION = Pattern.compile("Duration.of(\\w+)\\((\\d+)\\)");

  /** Divisible by all shares, and too small for their upper bounds. */
  private static final long WHOLE = 288 << 20;

  private static final long EXAMPLE_HEAP_BYTES = 256 << 20;

  @Test
  void thePageIsCurrent() throws Exception {
    Map<String, Object> computed = computed();
    String page =
        PLACEHOLDER
            .matcher(GeneratedPage.read(TEMPLATE))
            .replaceAll(
                found -> {
                  String name = found.group(1);
                  return format(
                      name, computed.containsKey(name) ? computed.get(name) : valueOf(name));
                });
    new GeneratedPage("limits.md").check(page, Boolean.getBoolean("holdfast.docs.update"));
  }

  @ParameterizedTest
  @CsvSource({
    "KEYS_MAX, 10_000, '10,000'",
    "FILE_BYTES_MAX, 1.5 * 1024 * 1024, 1.5 MiB",
    "BYTES_MAX, 8 << 10, 8 KiB",
    "MEBIBYTES_MAX, 256, 256 MiB",
    "PATH_BYTES_MAX, 106, 106 bytes",
    "WAIT_MILLIS, 900, 900 ms",
    "TTL_SECONDS, 300, 5 minutes",
    "GIVE_UP, Duration.ofHours(1), 1 hour"
  })
  void showsAConstantInItsUnit(String name, String initializer, String shown) {
    assertEquals(shown, format(name, evaluate(initializer)));
  }

  /** The limits that the code computes, or keeps in a record. */
  private static Map<String, Object> computed() throws ReflectiveOperationException {
    MemoryPlan plan = new MemoryPlan(WHOLE);
    MemoryPlan example = new MemoryPlan(EXAMPLE_HEAP_BYTES);
    MemoryBudget budget = new MemoryBudget(WHOLE, 0, () -> 0);
    MemberConfig defaults = MemberConfig.builder("default", Path.of("unused")).build();
    LessorOptions leases = LessorOptions.forElectionTimeout(defaults.electionTimeoutMillis());
    JsonObject audit = new JsonObject(flagDefault("audit-log-rotation-config-json"));
    Method json = type("JsonGateway", "bodyBytesMax").getDeclaredMethod("bodyBytesMax", int.class);
    json.setAccessible(true);
    long operations = Long.parseLong(flagDefault("max-txn-ops"));
    long copies = ((Number) valueOf("Exchange.TEXT_COPIES")).longValue();
    return Map.ofEntries(
        entry("json bytes", json.invoke(null, Integer.parseInt(flagDefault("max-request-bytes")))),
        entry("nested operations", operations * operations),
        entry("request nanos", defaults.requestTimeoutNanos()),
        entry("opening millis", ListenerOptions.Limits.DEFAULT.openingTimeoutMillis()),
        entry("shortest TTL seconds", leases.minimumTtlSeconds()),
        entry("longest TTL", LessorOptions.TTL_SECONDS_MAX),
        entry("lease expiries", leases.revokesPerSecond()),
        entry("watermark share", share(SpacePlan.of(WHOLE).watermarkBytes())),
        entry("least watermark bytes", SpacePlan.of(0).watermarkBytes()),
        entry("most watermark bytes", SpacePlan.of(1L << 50).watermarkBytes()),
        entry("budget share", share(plan.budgetBytes(0))),
        entry("least budget share", share(plan.budgetBytes(WHOLE))),
        entry("response share", share(budget.largestBytes())),
        entry("revision share", share(budget.largestBytes() / 2)),
        entry("check share", share(budget.workBytesMax())),
        entry("export share", share(budget.workBytesMax() / copies)),
        entry("index share", share(plan.indexBytes())),
        entry("watcher share", share(plan.watcherBytes())),
        entry("rules share", share(plan.rulesBytes())),
        entry("rule share", share(plan.ruleBytes())),
        entry("window share", share(plan.writeWindowBytes())),
        entry("window bytes", new MemoryPlan(1L << 50).writeWindowBytes()),
        entry("lag share", share(plan.catchUpBytes())),
        entry("lag bytes", new MemoryPlan(1L << 50).catchUpBytes()),
        entry("snapshot lag share", share(plan.catchUpBehindSnapshotBytes())),
        entry("archive share", share(plan.archiveBytes())),
        entry("archive bytes", new MemoryPlan(1L << 50).archiveBytes()),
        entry("example heap bytes", EXAMPLE_HEAP_BYTES),
        entry("example index bytes", example.clusterIndexBytes()),
        entry("example connections", example.clientConnections()),
        entry("example streams", room(example, OpenCalls.Kind.WATCH)),
        entry("example requests", room(example, OpenCalls.Kind.REQUEST)),
        entry("layer changes", UndoBounds.DEFAULT.layerEntries()),
        entry("layer bytes", UndoBounds.DEFAULT.layerBytes()),
        entry("history layers", UndoBounds.DEFAULT.layers()),
        entry("history bytes", UndoBounds.DEFAULT.totalBytes()),
        entry("audit megabyte count", audit.getInteger("maxsize")),
        entry("audit files", audit.getInteger("maxbackups")));
  }

  /** Counts the calls that an idle member admits. */
  private static int room(MemoryPlan plan, OpenCalls.Kind kind) {
    OpenCalls calls = new OpenCalls();
    calls.limit(plan, 0, 0);
    int count = 0;
    while (calls.tryOpen(kind, false)) {
      count++;
    }
    return count;
  }

  private static Object valueOf(String name) {
    if (name.startsWith("--")) {
      return setting(flagDefault(name.substring(2)));
    } else if (name.startsWith("max --")) {
      return ((FlagType.Whole) Flags.find(name.substring(6)).orElseThrow().type()).max();
    } else if (name.startsWith("driver ")) {
      return Stream.of(DriverProperty.values())
          .filter(property -> name.equals("driver " + property.propertyName()))
          .map(property -> setting(property.defaultValue()))
          .findFirst()
          .orElseThrow();
    } else if (name.startsWith("holdfast.")) {
      return setting(find(source("ConfigSetting", name), '"' + name + "\",\\s*\"([^\"]+)\""));
    }
    String owner = name.substring(0, name.lastIndexOf('.'));
    String constant = name.substring(owner.length() + 1);
    if (owner.endsWith(".js")) {
      return initializer(CONSOLE.resolve(owner), constant);
    }
    try {
      Field field = type(owner, constant).getDeclaredField(constant);
      field.setAccessible(true);
      return field.get(null);
    } catch (ReflectiveOperationException inALibraryOrANestedClass) {
      return initializer(source(owner, constant), constant);
    }
  }

  private static String flagDefault(String name) {
    return Flags.find(name).orElseThrow().defaultValue();
  }

  private static Object setting(String text) {
    return text.matches("\\d+") ? new BigDecimal(text) : "`" + text + "`";
  }

  /** Returns the only source file of this simple name that mentions the word. */
  private static Path source(String type, String word) {
    Pattern mention = Pattern.compile("\\b" + Pattern.quote(word) + "\\b");
    List<Path> files =
        SourceFilesTest.SOURCES.stream()
            .filter(file -> file.endsWith(type + ".java"))
            .filter(file -> mention.matcher(GeneratedPage.read(file)).find())
            .toList();
    assertEquals(1, files.size(), () -> "files with " + type + "." + word + ": " + files);
    return files.get(0);
  }

  private static Class<?> type(String name, String word) throws ClassNotFoundException {
    return Class.forName(find(source(name, word), "(?m)^package (.+);") + "." + name);
  }

  private static Object initializer(Path file, String constant) {
    return evaluate(find(file, "\\b" + constant + " =\\s*([^;]+);"));
  }

  private static String find(Path file, String pattern) {
    return Pattern.compile(pattern)
        .matcher(GeneratedPage.read(file))
        .results()
        .findFirst()
        .orElseThrow(() -> new AssertionError(file + " lacks " + pattern))
        .group(1);
  }

  /**
   * Understands {@code Duration.ofSeconds(1)}, products and shifts, and fails for anything else.
   */
  private static Object evaluate(String initializer) {
    Matcher duration =
        DURATION.matcher(initializer.replace("TimeUnit.MILLISECONDS.toNanos", "Duration.ofMillis"));
    if (duration.matches()) {
      return Duration.of(
          Long.parseLong(duration.group(2)),
          ChronoUnit.valueOf(duration.group(1).toUpperCase(Locale.ROOT)));
    }
    String[] operands = initializer.replaceAll("[_L]", "").split(" << ", 2);
    return Stream.of(operands[0].split(" [*] ", -1))
        .map(BigDecimal::new)
        .reduce(
            BigDecimal.valueOf(operands.length == 1 ? 1 : 1L << Integer.parseInt(operands[1])),
            BigDecimal::multiply);
  }

  private static String format(String name, Object value) {
    if (value instanceof Duration duration) {
      return time(duration.toMillis());
    } else if (value instanceof List<?> parts) {
      return format(name, parts.stream().mapToInt(Integer.class::cast).sum());
    } else if (!(value instanceof Number number)) {
      return value.toString();
    } else {
      String unit = name.substring(name.lastIndexOf('.') + 1).toUpperCase(Locale.ROOT);
      long amount = number.longValue();
      if (unit.contains("BYTES")) {
        return size(unit.contains("MEBIBYTES") ? amount << 20 : amount);
      } else if (unit.contains("NANOS")) {
        return time(amount / 1_000_000);
      } else if (unit.contains("MILLIS")) {
        return time(amount);
      } else if (unit.contains("SECONDS")) {
        return time(amount * 1000);
      }
      return unit.endsWith("_SHARE") && value instanceof Double share
          ? Math.round(share * 100) + "%"
          : count(amount);
    }
  }

  private static String size(long bytes) {
    int power = (Long.SIZE - 1 - Long.numberOfLeadingZeros(bytes)) / 10;
    BigDecimal amount = BigDecimal.valueOf(bytes).divide(BigDecimal.valueOf(1L << (10 * power)));
    return amount.toPlainString() + " " + List.of("bytes", "KiB", "MiB", "GiB").get(power);
  }

  private static String time(long millis) {
    for (ChronoUnit unit : List.of(ChronoUnit.DAYS, ChronoUnit.HOURS, ChronoUnit.MINUTES)) {
      long amount = millis / unit.getDuration().toMillis();
      if (amount * unit.getDuration().toMillis() == millis) {
        String plural = unit.name().toLowerCase(Locale.ROOT);
        return count(amount) + " " + (amount == 1 ? plural.replaceFirst("s$", "") : plural);
      }
    }
    return millis % 1000 == 0 ? count(millis / 1000) + " s" : count(millis) + " ms";
  }

  private static String count(long amount) {
    return String.format(Locale.ROOT, "%,d", amount);
  }

  private static String share(long part) {
    long divisor = BigInteger.valueOf(part).gcd(BigInteger.valueOf(WHOLE)).longValue();
    return part / divisor + "/" + WHOLE / divisor;
  }
}
