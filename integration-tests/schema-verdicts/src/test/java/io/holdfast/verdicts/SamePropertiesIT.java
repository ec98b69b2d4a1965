package io.holdfast.verdicts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.api.holdfastpb.ApplicationUseRequest;
import io.holdfast.api.holdfastpb.ApplicationUseResponse;
import io.holdfast.api.holdfastpb.ApplicationsGrpc;
import io.holdfast.driver.Connection;
import io.holdfast.driver.Drivers;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.KeyValue;
import io.holdfast.driver.RangeRequest;
import io.holdfast.driver.admin.Administration;
import io.holdfast.driver.admin.Plan;
import io.holdfast.driver.internal.ProtocolCalls;
import io.holdfast.driver.internal.wire.PlanMessages;
import io.holdfast.driver.rollout.Draft;
import io.holdfast.driver.rollout.KeyChange;
import io.holdfast.formats.parse.Section;
import io.holdfast.harness.Flavor;
import io.holdfast.harness.RealStore;
import io.holdfast.server.cli.access.CommandFailure;
import io.holdfast.server.cli.admin.EncryptionCommand;
import io.holdfast.server.cli.admin.RolloutCommand;
import io.holdfast.server.cli.content.CopyCommand;
import io.holdfast.server.cli.content.ExportCommand;
import io.holdfast.server.cli.content.ImportCommand;
import io.holdfast.server.cli.content.RollbackCommand;
import io.holdfast.server.input.CommaList;
import io.smallrye.config.PropertiesConfigSource;
import io.smallrye.config.SmallRyeConfig;
import io.smallrye.config.SmallRyeConfigBuilder;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.eclipse.microprofile.config.spi.ConfigSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/**
 * With a real ConfigSource as the judge, a plan is what then changes, and each tool leaves the
 * properties that it promises or refuses without changing a key.
 *
 * <p>{@code -Dholdfast.seed=N} runs one seed, and {@code -Dholdfast.properties.seeds=N} that many.
 */
@Tag("process")
@Tag("library-features")
class SamePropertiesIT {
  private static final int SEEDS = Integer.getInteger("holdfast.properties.seeds", 3);
  private static final List<List<String>> PROFILES =
      List.of(List.of(), List.of("dev"), List.of("prod"), List.of("dev", "prod"));

  /** The named shared layers of shop, by the seed. */
  private static final List<String> USES = List.of("kafka,db", "db", "", "db,kafka");

  /** Held, so that its level stays. */
  private static final Logger LOGGER = Logger.getLogger("io.holdfast.config");

  private static final Map<String, String> LISTS = new HashMap<>();
  private static RealStore process;
  private static Connection store;

  @TempDir Path directory;
  private String out;
  private String err;

  @BeforeAll
  static void startStore() {
    LOGGER.setLevel(Level.SEVERE);
    process = RealStore.borrow();
    store = Drivers.connect(process.url() + "?requestTimeout=60s");
  }

  @AfterAll
  static void stopStore() {
    store.close();
    process.close();
  }

  private static long[] seeds() {
    Long one = Long.getLong("holdfast.seed");
    return one == null ? LongStream.range(0, SEEDS).toArray() : new long[] {one};
  }

  @Test
  void aPlanIsWhatThenChanges() throws Exception {
    for (long seed : seeds()) {
      RandomLayers random = new RandomLayers(seed);
      String root = fill(random, "plan/" + seed, 8);
      use(root, listOf(seed));
      Map<List<String>, Map<String, String>> expected = read(root);
      for (int round = 0; round < 2; round++) {
        List<KeyChange> changes = random.revision(root, RandomLayers.ALL);
        Plan plan =
            Administration.of(store)
                .schemas()
                .plan(
                    changes,
                    Plan.Options.DEFAULT.withApplications(List.of("shop")).withProfiles(PROFILES));
        for (Plan.Application application : plan.applications()) {
          application.profiles().stream()
              .filter(one -> expected.containsKey(one.profiles()))
              .forEach(
                  one ->
                      one.changes()
                          .forEach(change -> apply(change, expected.get(one.profiles()), root)));
        }
        Administration.of(store).rollouts().apply(changes);
        Map<List<String>, Map<String, String>> actual = read(root);
        assertEquals(withoutJoinedLists(expected), withoutJoinedLists(actual), root + ": " + plan);
        expected.putAll(actual);
      }
    }
  }

  @Test
  void thePlanOfANewListOfSharedLayersIsWhatThenChanges() throws Exception {
    for (long seed : seeds()) {
      String root = fill(new RandomLayers(seed), "list/" + seed, 12);
      for (String list : USES) {
        Map<List<String>, Map<String, String>> expected = read(root);
        ApplicationUseResponse response = use(root, list);
        Plan plan = PlanMessages.allPages(Plan.Options.DEFAULT, options -> response.getPlan());
        Map<List<String>, List<Plan.Change>> changes = new HashMap<>();
        plan.applications()
            .forEach(one -> one.profiles().forEach(of -> changes.put(of.profiles(), of.changes())));
        // This plan has no further profiles, so one that no key names has the changes of none.
        expected.remove(List.of("dev", "prod"));
        expected.forEach(
            (profiles, values) ->
                changes
                    .getOrDefault(profiles, changes.getOrDefault(List.of(), List.of()))
                    .forEach(change -> apply(change, values, root)));
        Map<List<String>, Map<String, String>> actual = read(root);
        actual.remove(List.of("dev", "prod"));
        assertEquals(
            withoutJoinedLists(expected), withoutJoinedLists(actual), root + list + ": " + plan);
      }
    }
  }

  /** Sets the list in the store, and in the settings with which {@link #read} reads that root. */
  private static ApplicationUseResponse use(String root, String list) {
    LISTS.put(root, list);
    return store
        .unwrap(ProtocolCalls.class)
        .change(
            "use",
            ApplicationsGrpc.getUseMethod(),
            ApplicationUseRequest.newBuilder()
                .setPrefix(root)
                .setName("shop")
                .addAllSharedLayers(CommaList.of(list))
                .build());
  }

  private static String listOf(long seed) {
    return USES.get(Math.floorMod(seed, USES.size()));
  }

  private static void apply(Plan.Change change, Map<String, String> properties, String root) {
    if (Section.isCondition(change.name())) {
      return;
    }
    change
        .before()
        .ifPresent(old -> assertEquals(properties.get(change.name()), valueOf(old), root + change));
    properties.compute(
        change.name(), (name, old) -> change.after().map(SamePropertiesIT::valueOf).orElse(null));
  }

  private static String valueOf(Plan.Value value) {
    return value.expanded().or(value::value).orElseThrow();
  }

  /** A plan shows a list by its elements, without their comma-separated form. */
  private static List<Map<String, String>> withoutJoinedLists(
      Map<List<String>, Map<String, String>> all) {
    List<Map<String, String>> reduced = new ArrayList<>();
    for (Map<String, String> properties : all.values()) {
      Map<String, String> copy = new TreeMap<>(properties);
      copy.remove("l");
      reduced.add(copy);
    }
    return reduced;
  }

  @Test
  void copiesImportsAndRollbacksGiveThePropertiesOfTheirSource() throws Exception {
    for (long seed : seeds()) {
      RandomLayers random = new RandomLayers(seed);
      String root = fill(random, "source/" + seed, 12);
      Stream.of("source/", "copy/", "import/")
          .forEach(place -> LISTS.put(place + seed + "/config/", listOf(seed)));
      Object expected = read(root);
      long revision = store.range(RangeRequest.of(KeyRange.single(root))).revision();

      String copy = fill(random, "copy/" + seed, 4);
      inOneRevisionOrInSteps(copy, CopyCommand::new, root, copy, "--replace", "--with-secrets");
      assertEquals(expected, read(copy), copy);

      String imported = fill(random, "import/" + seed, 4);
      assertEquals(0, run(new ExportCommand(), root, "--style=exact", "--reveal"), err);
      String file = Files.writeString(directory.resolve("export.yaml"), out).toString();
      inOneRevisionOrInSteps(imported, ImportCommand::new, imported, file, "--replace");
      assertEquals(expected, read(imported), imported);

      fill(random, "source/" + seed, 4);
      inOneRevisionOrInSteps(root, RollbackCommand::new, root, Long.toString(revision));
      assertEquals(expected, read(root), root);
    }
  }

  private void inOneRevisionOrInSteps(String root, Supplier<Object> command, String... words) {
    List<KeyValue> before = keys(root);
    if (run(command.get(), words) != 0) {
      assertTrue(err.contains("must stay newer than"), root + ": " + err);
      assertEquals(before, keys(root), root);
      List<String> inSteps = new ArrayList<>(List.of(words));
      inSteps.add("--in-steps");
      assertEquals(0, run(command.get(), inSteps.toArray(String[]::new)), root + ": " + err);
    }
  }

  @Test
  void rewritesAndRevertsKeepTheProperties() throws Exception {
    for (long seed : seeds()) {
      RandomLayers random = new RandomLayers(seed);
      String root = fill(random, "revert/" + seed, 12);
      use(root, listOf(seed));
      Object expected = read(root);
      rewrite(root);
      assertEquals(expected, read(root), root);

      List<KeyChange> changes = new ArrayList<>(random.revision(root, RandomLayers.OWN));
      changes.add(KeyChange.put(root + "shop/mark", "1"));
      String name = "change-" + seed;
      Administration.of(store)
          .rollouts()
          .create(new Draft(name, root + "shop/", "", changes, false));
      assertEquals(0, run(new RolloutCommand(), "start", name), err);
      if (random.flip()) {
        rewrite(root);
      }
      List<KeyValue> before = keys(root);
      if (run(new RolloutCommand(), "revert", name) == 0) {
        assertEquals(expected, read(root), root);
      } else {
        assertTrue(err.contains("both set"), root + ": " + err);
        assertEquals(before, keys(root), root);
      }
    }
  }

  /** Each key with a value is rewritten or named. */
  private void rewrite(String root) {
    long start = store.range(RangeRequest.of(KeyRange.single(root))).revision();
    int code = run(new EncryptionCommand(), "rewrite", root);
    List<String> left =
        keys(root).stream()
            .filter(pair -> pair.modRevision() <= start)
            .map(pair -> pair.key().asUtf8().split("\0", -1)[0])
            .toList();
    left.forEach(key -> assertTrue(err.contains(key + " was not rewritten"), key + ": " + err));
    assertTrue(code == 0 || err.contains("must stay newer than"), root + ": " + err);
  }

  /** One mirror starts with a listing, and the other gets many revisions in each batch. */
  @Test
  void aMirrorGivesThePropertiesOfItsSource() throws Exception {
    for (long seed : seeds()) {
      fill(new RandomLayers(seed), "mirror/" + seed, 12);
      Stream.of("mirror/", "listed/", "replayed/")
          .forEach(place -> LISTS.put(place + seed + "/config/", listOf(seed)));
    }
    store.put("mirror/~end", "");
    mirror("listed/");
    mirror("replayed/", "--rev=1");
    for (long seed : seeds()) {
      Object expected = read("mirror/" + seed + "/config/");
      for (String destination : List.of("listed/", "replayed/")) {
        assertEquals(expected, read(destination + seed + "/config/"), destination + seed);
      }
    }
  }

  private void mirror(String destination, String... more) throws IOException {
    List<String> command = new ArrayList<>(List.of(Flavor.launcher().toString()));
    command.addAll(
        List.of(
            "make-mirror",
            process.endpoint(),
            "--endpoints=" + process.endpoint(),
            "--prefix=mirror/",
            "--dest-prefix=" + destination,
            "--dial-timeout=60s",
            "--command-timeout=60s"));
    command.addAll(List.of(more));
    Process mirror =
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(directory.resolve("mirror.log").toFile())
            .start();
    try {
      RunningShop.await(() -> store.get(destination + "~end").isPresent());
    } finally {
      mirror.destroyForcibly().onExit().join();
    }
  }

  /** Returns the root of the layers. */
  private static String fill(RandomLayers random, String place, int revisions) {
    String root = place + "/config/";
    // An application and its layers must exist before it can use them.
    Stream.of("shop/", "kafka/", "db/").forEach(layer -> store.put(root + layer, ""));
    for (int count = 0; count < revisions; count++) {
      Administration.of(store).rollouts().apply(random.revision(root, RandomLayers.ALL));
    }
    return root;
  }

  private static List<KeyValue> keys(String root) {
    return store.range(RangeRequest.of(KeyRange.prefix(root))).keyValues();
  }

  /** What the application reads under each list of profiles, with references expanded. */
  private static Map<List<String>, Map<String, String>> read(String root) throws Exception {
    Map<String, String> settings =
        Map.of(
            "holdfast.config.url",
            process.url() + "?connectTimeout=60s&requestTimeout=60s",
            "holdfast.config.application",
            "shop",
            "holdfast.config.prefix",
            root,
            "holdfast.config.shared-layers",
            LISTS.getOrDefault(root, ""));
    Map<List<String>, Map<String, String>> all = new LinkedHashMap<>();
    for (List<String> profiles : PROFILES) {
      SmallRyeConfig config =
          new SmallRyeConfigBuilder()
              .withProfiles(profiles)
              .addDefaultInterceptors()
              .addDiscoveredInterceptors()
              .addDiscoveredSources()
              .withSources(new PropertiesConfigSource(settings, "settings", 400))
              .build();
      Map<String, String> properties = new TreeMap<>();
      for (ConfigSource source : config.getConfigSources()) {
        if (source instanceof AutoCloseable holdfast) {
          source.getPropertyNames().stream()
              .filter(name -> !name.startsWith("%") && !Section.isCondition(name))
              .forEach(name -> properties.put(name, config.getConfigValue(name).getValue()));
          holdfast.close();
          all.put(profiles, properties);
        }
      }
    }
    assertEquals(PROFILES.size(), all.size(), "a ConfigSource for each list of profiles");
    return all;
  }

  private int run(Object command, String... words) {
    List<String> arguments = new ArrayList<>(List.of(words));
    arguments.addAll(
        List.of(
            "--endpoints=" + process.endpoint(), "--dial-timeout=60s", "--command-timeout=60s"));
    StringWriter errors = new StringWriter();
    ByteArrayOutputStream data = new ByteArrayOutputStream();
    PrintStream original = System.out;
    System.setOut(new PrintStream(data, true, StandardCharsets.UTF_8));
    try {
      return new CommandLine(command)
          .setErr(new PrintWriter(errors, true))
          .setExecutionExceptionHandler(
              (thrown, line, parsed) -> {
                if (!(thrown instanceof CommandFailure failure)) {
                  throw thrown;
                }
                errors.append(failure.getMessage());
                return failure.exitCode();
              })
          .execute(arguments.toArray(String[]::new));
    } finally {
      System.setOut(original);
      out = data.toString(StandardCharsets.UTF_8);
      err = errors.toString();
    }
  }
}
