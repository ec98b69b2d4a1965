package io.holdfast.runtimes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.driver.PutRequest;
import io.holdfast.driver.admin.Schemas;
import jakarta.json.JsonObject;
import jakarta.json.JsonString;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Compares the store's verdicts on generated values of Quarkus's settings with Quarkus's own.
 *
 * <p>{@code -Dholdfast.seed=N} chooses the seed, and {@code -Dholdfast.verdict.values=N} how many.
 */
final class QuarkusVerdicts {
  private static final int VALUES = Integer.getInteger("holdfast.verdict.values", 30);
  private static final Pattern NODE = Pattern.compile("([^={} ]*)(?:=([^{} ]*))?(\\{?)(}*) ?");
  private static final List<String> KEYS = List.of("a", "\"a\"", "\"a.b\"", "jdbc", "metrics");
  private static final String ANY = "| |two|1|true|a,b|,|${undefined}|${undefined:1}";
  private static final Map<String, String> TEXTS =
      Map.of(
          "int", "0|-1|+3| 4 |2147483648|1.0|0x1",
          "long", "2147483648|9223372036854775808|1L",
          "float", "0.5|1f|NaN|1,5",
          "quarkus-duration", "10s|500ms|1.5h|1h30m|2d|1w|PT1S|-5|1 s|off",
          "memory-size", "10M|1k|1MB|1.5G|-1",
          "log-level", "debug|FINE|Warn|WARNING|fatal|OFF|all|LOUD|800| INFO|inherit",
          "category-log-level", "debug|TRACE|Inherit|inherited| INFO|LOUD|800",
          "charset", "utf8|ISO-8859-15| UTF-16 |Shift_JIS|UTF-9|a b",
          "socket-address", "host:514|:514|[::1]:514|host|host:port|host:65536",
          "uri", "a b");
  private static final List<String> CRON_FIELDS =
      List.of(
          "*", "*", "*", "?", "?", "1", "0", "*/5", "1,12", "1-5", "23", "31", "60", "L", "MON");

  private final RunningApplication application;
  private final Schemas schemas;
  private final Random random = new Random(Long.getLong("holdfast.seed", 0));
  private final List<String> mismatches = new ArrayList<>();
  private final Map<String, Integer> counts = new TreeMap<>();

  QuarkusVerdicts(RunningApplication application, Schemas schemas) {
    this.application = application;
    this.schemas = schemas;
  }

  void compare(JsonObject schema) {
    Map<String, String> types = typesIn(schema.getJsonObject("runtimeV1"));
    Set<String> overridden =
        Set.copyOf(schema.getJsonArray("overridden").getValuesAs(JsonString::getString));
    // Each type is as likely as another, although most settings are strings.
    List<List<String>> byType =
        List.copyOf(
            types.keySet().stream()
                .filter(name -> !overridden.contains(name))
                // The application judges only the mappings of Quarkus and their aliases.
                .filter(name -> name.startsWith("quarkus.") || types.get(name).contains("#"))
                .filter(name -> !types.get(name).matches("(fixed|unchecked).*"))
                .collect(
                    Collectors.groupingBy(
                        name -> types.get(name).replaceAll("\\(.*\\)|\\d", ""),
                        TreeMap::new,
                        Collectors.toList()))
                .values());
    for (int i = 0; i < VALUES; i++) {
      String pattern = pick(pick(byType));
      String name = pattern.replace("[*]", "[0]").replace("*", pick(KEYS));
      String value = pick(valuesOf(types.get(pattern)));
      if (types.get(pattern).startsWith("boolean") && value.matches("two|a,b|,")) {
        record("boolean", name, value, "read as false", false);
      } else {
        compareSetting(name, value);
      }
      compareCron();
    }
    System.out.println("verdicts: " + counts);
    assertEquals("", String.join("\n", mismatches));
    assertTrue(
        counts.keySet().containsAll(List.of("setting accepted", "setting refused")),
        counts::toString);
  }

  private static Map<String, String> typesIn(JsonObject sections) {
    Map<String, String> types = new TreeMap<>();
    for (String section : sections.keySet()) {
      List<String> path = new ArrayList<>();
      Matcher node = NODE.matcher(section + sections.getString(section));
      while (node.find() && !node.group().isEmpty()) {
        path.add(node.group(1));
        if (node.group(2) != null) {
          types.put(String.join(".", path), node.group(2));
        }
        int closed = node.group(3).isEmpty() ? 1 + node.group(4).length() : 0;
        path.subList(path.size() - closed, path.size()).clear();
      }
    }
    return types;
  }

  private List<String> valuesOf(String type) {
    String constants = type.replaceFirst("^enum\\((.*)\\).*|.*", "$1").replace(',', '|');
    String own =
        constants.isEmpty()
            ? TEXTS.getOrDefault(type.replaceFirst("[^a-z-].*", ""), ANY)
            : constants + "|" + constants.toLowerCase(Locale.ROOT).replace('_', '-');
    return List.of((random.nextInt(3) == 0 ? ANY : own).split("\\|", -1));
  }

  /** The store cannot know what is missing in a group that a value brings into being. */
  private void compareSetting(String name, String value) {
    String ofQuarkus = application.read("verdicts", name + "=" + value);
    boolean incomplete =
        ofQuarkus.contains("SRCFG00014")
            && ofQuarkus.lines().noneMatch(line -> line.contains(name.replace("\"", "") + " "));
    // Releases of SmallRye Config differ in what they make of an entry without a value.
    boolean blank = value.matches("[ ,]*|\\$\\{undefined}");
    record("setting", name, value, ofQuarkus, incomplete || blank);
  }

  /** The store checks only the number of fields and their ranges. */
  private void compareCron() {
    List<String> fields = new ArrayList<>(List.of("0", "30", "2", "*", "*", "?", "*"));
    random.ints(2, 0, fields.size()).forEach(field -> fields.set(field, pick(CRON_FIELDS)));
    String value = String.join(" ", fields.subList(0, pick(List.of(5, 6, 6, 6, 7))));
    record("cron", "sweep.cron", value, application.read("verdicts", "QUARTZ=" + value), true);
  }

  private void record(String kind, String name, String value, String ofQuarkus, boolean mayPass) {
    Schemas.Verdict ofStore =
        schemas.check(List.of(PutRequest.of(WithApplication.OWN + name, value)));
    boolean same = ofStore.isValid() == ofQuarkus.equals("accepted");
    counts.merge(
        kind + (!ofStore.isValid() ? " refused" : same ? " accepted" : " missed"), 1, Integer::sum);
    if (!same && !(ofStore.isValid() && mayPass)) {
      mismatches.add(
          "%s=%s; the store: %s; Quarkus: %s"
              .formatted(name, value, ofStore.findings(), ofQuarkus));
    }
  }

  private <T> T pick(List<T> all) {
    return all.get(random.nextInt(all.size()));
  }
}
