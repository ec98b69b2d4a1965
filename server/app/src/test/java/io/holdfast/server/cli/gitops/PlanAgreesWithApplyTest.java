package io.holdfast.server.cli.gitops;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.holdfast.driver.Bytes;
import io.holdfast.driver.admin.Administration;
import io.holdfast.driver.admin.Tenant;
import io.holdfast.driver.admin.TenantQuotas;
import io.holdfast.driver.rollout.KeyChange;
import io.holdfast.driver.rollout.KeyDiff;
import io.holdfast.driver.rollout.Rollout;
import io.holdfast.driver.rollout.Rollouts;
import io.holdfast.server.configuration.check.SchemaStore;
import io.holdfast.server.seed.Seeds;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * For generated folders, unmanaged properties, users, rules, schemas, quotas and sizes, apply
 * succeeds exactly when the plan names no refusal. It then changes what the plan showed, and
 * otherwise nothing. {@code -Dholdfast.plan.seeds=1000} runs more seeds.
 */
@Tag("unit")
@Tag("slow")
@Tag("command-features")
class PlanAgreesWithApplyTest extends GitOpsFixture {
  private static final String SHARED = "application";
  private static final int FIRST_LARGE_SEED = 7;
  private static final List<String> NAMES = List.of("size", "region", "pool.max");
  private static final List<String> PROFILES = List.of("", "prod");

  private final Set<String> outcomes = new TreeSet<>();
  private SplittableRandom random;
  private SplittableRandom lists;

  /** A regular expression for the keys that the folder does not manage. */
  private String unmanaged;

  @Test
  void applyDoesWhatThePlanSaid() throws IOException {
    Administration.of(store).roles().add("owners");
    long seeds = Long.getLong("holdfast.plan.seeds", 40);
    for (long seed : Seeds.first(seeds, seeds).toArray()) {
      try {
        List<String> options = generate(seed);
        addUnmanaged();
        check(options);
      } catch (AssertionError | RuntimeException failed) {
        throw new AssertionError("seed " + seed, failed);
      }
    }
    if (Seeds.asked().isEmpty()) {
      assertEquals(
          "[approval, drafted, hidden value, permission, quota, reserved_key, schema, shared layer, size of a revision,"
              + " size of a value, unmanaged, written, written in steps]",
          outcomes.toString());
    }
  }

  /** Prepares the store and the folder, and returns the options of both commands. */
  private List<String> generate(long seed) throws IOException {
    random = new SplittableRandom(seed);
    lists = new SplittableRandom(~seed);
    prefix = (chance(8) && seed != FIRST_LARGE_SEED ? "frozen/" : "") + "seed" + seed + "/";
    folder = Files.createDirectory(work.resolve("seed" + seed));
    List<String> applications = new ArrayList<>(chance(60) ? List.of(SHARED) : List.of());
    IntStream.range(0, chance(10) ? 20 : 1 + random.nextInt(3))
        .forEach(number -> applications.add((number % 2 == 0 ? "a" : "z") + number));
    List<KeyChange> stored = new ArrayList<>();
    for (String application : applications) {
      for (String profile : PROFILES) {
        String layer = prefix + application + (profile.isEmpty() ? "/" : "," + profile + "/");
        values().forEach((name, value) -> stored.add(KeyChange.put(layer + name, value)));
        file(
            application + "/application" + (profile.isEmpty() ? "" : "-" + profile) + ".properties",
            text(values()));
      }
    }
    if (!stored.isEmpty() && !prefix.startsWith("frozen/")) {
      rollouts().apply(stored);
    }
    if (!prefix.startsWith("frozen/")) {
      useSharedLayer(applications);
    }
    List<String> options = new ArrayList<>();
    Map.of("--prune", 60, "--draft=d", 25, "--emergency", 10, "--override-schema", 10)
        .entrySet()
        .stream()
        .sorted(Map.Entry.comparingByKey())
        .filter(option -> chance(option.getValue()))
        .forEach(option -> options.add(option.getKey()));
    addSizes(seed, pick(applications), options);
    if (seed == FIRST_LARGE_SEED) {
      // No chance refusal may keep the only large revision of a short run from being written.
      return List.of("--in-steps", "--prune");
    }
    addLimits(seed, applications);
    // Each grant takes a connection.
    if (chance(30) && applications.size() < 10) {
      options.add(user("user" + seed, SHARED, chance(60) ? "editor" : "viewer", "*"));
      for (String application : applications) {
        grant("user" + seed, application, "viewer", "*");
        grant("user" + seed, application, "editor", chance(80) ? "*" : "prod");
      }
    }
    return options;
  }

  /** In about every other seed, one application is a shared layer of some of the others. */
  private void useSharedLayer(List<String> applications) {
    List<String> named = applications.stream().filter(name -> !name.equals(SHARED)).toList();
    if (named.size() > 1 && lists.nextBoolean()) {
      String layer = named.get(lists.nextInt(named.size()));
      put(layer + "/", "");
      for (String user : named) {
        if (!user.equals(layer) && lists.nextInt(3) > 0) {
          put(user + "/", "");
          admin("application use " + user + " " + layer + " --prefix=" + prefix).exits(0);
          outcomes.add("shared layer");
        }
      }
    }
  }

  private void addUnmanaged() throws IOException {
    unmanaged = "";
    if (chance(50)) {
      int choice = random.nextInt(4);
      file(
          ".holdfast-unmanaged",
          List.of("size", "a0/pool.*", "*,prod/region", "a0,/*").get(choice));
      unmanaged = List.of(".*/size", "a0(,prod)?/pool.max", ".*,prod/region", "a0/.*").get(choice);
    }
  }

  /** Large revisions take seconds, so few seeds have one. */
  private void addSizes(long seed, String application, List<String> options) throws IOException {
    String path = application + "/application-large.properties";
    if (seed % 20 == FIRST_LARGE_SEED) {
      Map<String, String> values = new TreeMap<>();
      IntStream.range(0, 9).forEach(one -> values.put("large" + one, "x".repeat(940_000)));
      file(path, seed % 200 < 160 ? text(values) : lines(10_001));
      if (seed % 40 == FIRST_LARGE_SEED) {
        options.add("--in-steps");
      }
    } else if (seed % 20 == 13) {
      file(path, "large=" + "x".repeat(2_000_000));
    } else if (chance(5)) {
      // Around the limit of a request, 1.5 MiB.
      file(path, "large=" + "x".repeat(1_572_500 + random.nextInt(1_000)));
    }
  }

  private void addLimits(long seed, List<String> applications) {
    Administration admin = Administration.of(store);
    if (chance(20)) {
      String layer = prefix + pick(applications) + "/";
      admin.schemas().set(layer + "size", Bytes.utf8("{\"enum\":[1,2,3]}"));
    }
    String last = applications.get(applications.size() - 1);
    if (chance(30)) {
      String schema =
          SchemaStore.shop(
              "", "'name':'region','type':'string','required':true", "'name':'size','type':'int'");
      admin.schemas().set(prefix + last + "/", Bytes.utf8(schema.replace("shop", last)));
    }
    if (chance(30)) {
      Map<String, String> keys = keys();
      int bytes = keys.keySet().stream().mapToInt(key -> prefix.length() + key.length() + 1).sum();
      TenantQuotas quotas =
          chance(50)
              ? new TenantQuotas(keys.size() + 1 + random.nextInt(3), 0, 0, 0, 0)
              : new TenantQuotas(0, bytes + 1 + random.nextInt(60), 0, 0, 0);
      admin
          .tenants()
          .set(new Tenant("team" + seed, Bytes.utf8(prefix), "owners", quotas, Duration.ZERO));
    }
    if (chance(20)) {
      requireApproval(pick(applications) + pick(List.of("/", ",prod/", "/pool/")));
    }
  }

  private Map<String, String> values() {
    Map<String, String> values = new TreeMap<>();
    for (String name : NAMES) {
      if (chance(50)) {
        values.put(name, chance(10) ? "x" : Integer.toString(1 + random.nextInt(4)));
      }
    }
    return values;
  }

  private static String text(Map<String, String> values) {
    return values.entrySet().stream()
        .map(one -> one.getKey() + "=" + one.getValue() + "\n")
        .collect(Collectors.joining());
  }

  private boolean chance(int percent) {
    return random.nextInt(100) < percent;
  }

  private String pick(List<String> some) {
    return some.get(random.nextInt(some.size()));
  }

  private void check(List<String> options) {
    long revision = revision();
    Map<String, String> before = keys();
    Result planned =
        plan(
            Stream.concat(options.stream(), Stream.of("-w=json", "--reveal", "--fail-on-refusal"))
                .toArray(String[]::new));
    assertTrue(planned.out().endsWith("}\n"), planned.err());
    JsonObject report = JsonParser.parseString(planned.out()).getAsJsonObject();
    List<JsonObject> entries = objects(report, "applications").toList();
    List<String> refusals = new ArrayList<>();
    entries.stream()
        .flatMap(entry -> objects(entry, "findings"))
        .filter(finding -> finding.get("refusal").getAsBoolean())
        .forEach(finding -> refusals.add(outcome(finding)));
    if (report.get("refusals").getAsInt() > refusals.size()) {
      assertTrue(planned.err().contains("hides the files' value"), planned.err());
      refusals.add("hidden value");
    }
    Map<List<String>, Map<String, String>> promised =
        refusals.isEmpty() ? promisedProperties(entries) : Map.of();
    assertEquals(revision, revision());

    Result applied = apply(options.toArray(String[]::new));

    String story = options + "\nplan:\n" + planned.err() + "\napply:\n" + applied.err();
    assertEquals(refusals.isEmpty(), planned.exit() == 0, story);
    assertEquals(refusals.isEmpty(), applied.exit() == 0, story);
    outcomes.addAll(refusals);
    Map<String, String> shown = new TreeMap<>();
    entries.stream()
        .flatMap(entry -> objects(entry, "keys"))
        .forEach(key -> shown.put(string(key, "key"), string(key, "action")));
    shown.keySet().forEach(key -> assertFalse(key.matches(prefix + unmanaged), key + story));
    if (refusals.isEmpty()
        && options.contains("--prune")
        && before.keySet().stream().anyMatch(key -> key.matches(unmanaged))) {
      outcomes.add("unmanaged");
    }
    if (!refusals.isEmpty()) {
      assertEquals(revision, revision(), story);
    } else if (options.contains("--draft=d")) {
      assertEquals(before, keys(), story);
      assertEquals(shown, draftedKeys(), story);
      outcomes.add("drafted");
    } else {
      assertEquals(shown, changedKeys(before, keys()), story);
      promised.forEach((reader, values) -> assertEquals(values, resolved(reader), reader + story));
      outcomes.add(revision() - revision > entries.size() ? "written in steps" : "written");
    }
  }

  private static String outcome(JsonObject finding) {
    String kind = string(finding, "kind");
    return kind.equals("size")
        ? "size of a " + (string(finding, "key").endsWith("/large") ? "value" : "revision")
        : kind;
  }

  /** By application and profile: the present properties, with the changes that the plan shows. */
  private Map<List<String>, Map<String, String>> promisedProperties(List<JsonObject> entries) {
    Map<String, JsonObject> plans = new HashMap<>();
    entries.stream()
        .flatMap(entry -> objects(entry.getAsJsonObject("plan"), "applications"))
        .forEach(plan -> plans.put(string(plan, "application"), plan));
    Set<String> present =
        keys().keySet().stream().map(key -> key.split("[,/]", 2)[0]).collect(Collectors.toSet());
    Map<List<String>, Map<String, String>> promised = new HashMap<>();
    for (JsonObject entry : entries) {
      String name = string(entry, "application");
      // The plan of the shared layer stands for the applications without keys.
      boolean own = present.contains(name) || objects(entry, "keys").findAny().isPresent();
      JsonObject plan = plans.getOrDefault(name, own ? null : plans.get(SHARED));
      for (String profile : PROFILES) {
        Map<String, String> values = resolved(List.of(name, profile));
        for (JsonObject change : changes(plan, profile)) {
          assertEquals(values.get(string(change, "name")), value(change, "before"), name);
          values.compute(string(change, "name"), (same, old) -> value(change, "after"));
        }
        promised.put(List.of(name, profile), values);
      }
    }
    return promised;
  }

  /** A profile that the plan does not list has the changes of none. */
  private static List<JsonObject> changes(JsonObject plan, String profile) {
    Map<String, List<JsonObject>> byProfile = new HashMap<>();
    objects(plan, "profiles")
        .forEach(
            one -> byProfile.put(one.get("profiles").toString(), objects(one, "changes").toList()));
    return byProfile.getOrDefault("[\"" + profile + "\"]", byProfile.getOrDefault("[]", List.of()));
  }

  private static String value(JsonObject change, String side) {
    return change.has(side) ? string(change.getAsJsonObject(side), "value") : null;
  }

  private Map<String, String> resolved(List<String> reader) {
    Map<String, String> values = new TreeMap<>();
    List<String> profiles = reader.get(1).isEmpty() ? List.of() : List.of(reader.get(1));
    Administration.of(store)
        .schemas()
        .properties(prefix, reader.get(0), profiles, true)
        .properties()
        .forEach(
            one ->
                one.source().ifPresent(held -> values.put(one.name(), held.value().orElseThrow())));
    return values;
  }

  private Map<String, String> changedKeys(Map<String, String> before, Map<String, String> after) {
    Map<String, String> actions = new TreeMap<>();
    Stream.concat(before.keySet().stream(), after.keySet().stream())
        .filter(key -> !Objects.equals(before.get(key), after.get(key)))
        .forEach(
            key ->
                actions.put(prefix + key, action(before.containsKey(key), after.containsKey(key))));
    return actions;
  }

  private Map<String, String> draftedKeys() {
    Map<String, String> actions = new TreeMap<>();
    for (Rollout one :
        rollouts().list("").stream().filter(any -> any.name().equals("d")).toList()) {
      String reference = "d@" + one.draft().id();
      for (KeyDiff key : rollouts().diff(reference, false)) {
        actions.put(key.key().asUtf8(), action(key.before().isPresent(), key.after().isPresent()));
      }
      rollouts().delete(reference);
    }
    return actions;
  }

  private static String action(boolean before, boolean after) {
    return after ? (before ? "update" : "create") : "delete";
  }

  private static Stream<JsonObject> objects(JsonObject parent, String field) {
    return parent == null
        ? Stream.empty()
        : parent.getAsJsonArray(field).asList().stream().map(JsonElement::getAsJsonObject);
  }

  private static String string(JsonObject parent, String field) {
    return parent.has(field) ? parent.get(field).getAsString() : "";
  }

  private static Rollouts rollouts() {
    return Administration.of(store).rollouts();
  }
}
