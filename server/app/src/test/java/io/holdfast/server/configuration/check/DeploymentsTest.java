package io.holdfast.server.configuration.check;

import static io.holdfast.server.configuration.check.SchemaStore.deletionOf;
import static io.holdfast.server.configuration.check.SchemaStore.putOf;
import static io.holdfast.server.configuration.check.SchemaStore.shop;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.driver.Bytes;
import io.holdfast.driver.Connection;
import io.holdfast.driver.DeleteRequest;
import io.holdfast.driver.ErrorState;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.admin.Administration;
import io.holdfast.driver.admin.Permission;
import io.holdfast.driver.admin.Schema;
import io.holdfast.driver.admin.SchemaFinding;
import io.holdfast.driver.admin.Schemas;
import io.holdfast.server.cli.access.ExitCodes;
import io.holdfast.server.cli.admin.SchemaCommand;
import io.holdfast.server.cli.application.ConfigCommand;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.logging.Logger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import picocli.CommandLine;

/** Version 2 of an application is deployed without an override, and version 1 can still start. */
@Tag("unit")
@Timeout(120)
@Isolated("it replaces System.out")
class DeploymentsTest {
  private static final String SHOP = "config/shop/";
  private static final String LEVEL = SHOP + "cache/level";
  private static final String MIN_AGE = SHOP + "cache/min-age";
  private static final String PROD = "'profiles':['prod'],'mappings':['cache'],";
  private static final String MAX_AGE = "'name':'cache.max-age','type':'int'";
  private static final String FIRST =
      shop(PROD + "'version':'1.0'", "'name':'cache.level','type':'int'", MAX_AGE);
  private static final String SECOND =
      shop(
          PROD + "'version':'2.0','runtimeProfiles':['v2','prod']",
          "'name':'cache.level','type':'enum','values':['LOW','HIGH']",
          MAX_AGE,
          "'name':'cache.min-age','type':'int','required':true");

  @TempDir static Path directory;
  private static SchemaStore store;

  @BeforeAll
  static void start() throws Exception {
    store = new SchemaStore(directory.resolve("data"));
  }

  @AfterAll
  static void stop() throws IOException {
    store.close();
  }

  /** Version 1 has no running mark, as if a pipeline had registered it. */
  @BeforeEach
  void runTheFirstVersion() {
    store.txn(DeleteRequest.of(KeyRange.prefix("")));
    store.set(SHOP, FIRST);
    store.put(LEVEL, "3");
  }

  private static Schemas.Version version(String schema, String... environment) {
    return new Schemas.Version(Bytes.utf8(schema), List.of(), List.of(environment));
  }

  private static void register(String schema) {
    store.schemas().setNext(SHOP, version(schema), Duration.ofHours(1));
  }

  private static List<String> enforced() {
    return store.schemas().get(SHOP).stream().filter(Schema::active).map(Schema::version).toList();
  }

  private static void assertContains(String expected, String actual) {
    assertTrue(actual.contains(expected), actual);
  }

  @Test
  void theGuidePrintsWhatItShows() throws IOException {
    String page = Files.readString(Path.of("../../docs/applications/schemas.md"));
    Path file = Files.writeString(directory.resolve("schema.json"), SECOND);
    int start = page.indexOf("\n## Deploy a new version\n");
    String section = page.substring(start, page.indexOf("\n## ", start + 1));
    Matcher examples =
        Pattern.compile("(?m)^\\$ holdfast (.*)\\n((?:[^$`].*\\n)*)").matcher(section);
    List<Integer> exitCodes = new ArrayList<>();
    while (examples.find()) {
      List<String> words = new ArrayList<>(List.of(examples.group(1).split(" ", -1)));
      words.replaceAll(word -> word.equals("target/schema.json") ? file.toString() : word);
      words.addAll(List.of("--endpoints=" + store.endpoint(), "--command-timeout=60s"));
      String command = words.remove(0);
      if (command.equals("put")) {
        store.put(words.get(0), words.get(1));
        continue;
      }
      ByteArrayOutputStream printed = new ByteArrayOutputStream();
      PrintStream original = System.out;
      System.setOut(new PrintStream(printed, true, UTF_8));
      try {
        exitCodes.add(
            new CommandLine(command.equals("config") ? new ConfigCommand() : new SchemaCommand())
                .execute(words.toArray(String[]::new)));
      } finally {
        System.setOut(original);
      }
      assertEquals(examples.group(2), printed.toString(UTF_8));
    }
    assertEquals(List.of(ExitCodes.WOULD_NOT_START, 0, 0, 0), exitCodes);

    store.set(SHOP, SECOND);
    List<String> notes = new ArrayList<>();
    Logger logger = Logger.getLogger("io.holdfast.driver.notes");
    logger.setFilter(record -> !notes.add(record.getMessage()));
    try {
      // The first write fills the caches that the quick check needs.
      store.put(SHOP + "cache/max-age", "60");
      store.put(LEVEL, "HIGH");
    } finally {
      logger.setFilter(null);
    }
    assertEquals(1, notes.size(), notes::toString);
    assertContains("```text\n" + notes.get(0) + "\n", section);
  }

  @Test
  void eachVersionIsCheckedAgainstItsOwnValue() {
    assertContains("did you mean cache.max-age?", store.refusal(MIN_AGE, "5"));
    register(SECOND);
    store.txn(putOf(MIN_AGE, "5"), putOf(SHOP + "%v2.cache.level", "HIGH"));
    store.put(LEVEL, "4");
    assertContains("shop 1.0", store.refusal(LEVEL, "HIGH"));
    assertContains("shop 2.0", store.refusal(SHOP + "%v2.cache.level", "4"));
    assertContains(
        "shop 2.0", store.refusal(() -> store.txn(deletionOf(SHOP + "%v2.cache.level"))));
    for (List<String> profiles : List.of(List.of("prod"), List.of("prod", "v2"))) {
      assertTrue(
          store.schemas().properties("config/", "shop", profiles, false).properties().stream()
              .allMatch(one -> one.problem().isEmpty()));
    }
  }

  @Test
  void aNameOfAnyEnforcedSchemaIsNotAMisspelling() {
    register(SECOND);
    for (int other = 0; other < 8; other++) {
      store.set(SHOP, shop("'mappings':['cache'],'profiles':['p" + other + "']", MAX_AGE));
    }
    store.put(MIN_AGE, "5");
    assertContains("did you mean", store.refusal(SHOP + "cache/max-agr", "5"));
  }

  @Test
  void aRegistrationEndsWithItsLeaseItsSuccessorOrItsDeployment() {
    register(SECOND);
    assertEquals(List.of("2.0", "1.0"), enforced());
    register(SECOND.replace("2.0", "2.1"));
    assertEquals(List.of("2.1", "1.0"), enforced());
    store.set(SHOP, SECOND.replace("\"2.0\"", "\"2.1\",\"overridden\":[\"PATH\"]"));
    assertEquals(List.of("2.1"), enforced());

    runTheFirstVersion();
    register(SECOND);
    assertContains("shop 2.0", store.refusal(LEVEL, "4"));
    String key = "holdfast/schemas/" + SHOP + "@application/" + store.schemas().list().get(0).id();
    long lease = store.connection().get(key).orElseThrow().leaseId();
    Administration.of(store.connection()).leases().revoke(lease);
    store.put(LEVEL, "4");
  }

  @Test
  void theCheckKnowsTheEnvironmentAndTheProfilesAndIgnoresUnknownNames() {
    store.schemas().delete(SHOP);
    store.txn(deletionOf(LEVEL), putOf("config/shop,dev/cache/min-age", "5"));
    assertFalse(store.schemas().check(SHOP, version(SECOND)).isValid());
    assertTrue(store.schemas().check(SHOP, version(SECOND, "CACHE_MIN_AGE")).isValid());
    Schemas.Verdict inDev =
        store
            .schemas()
            .check(SHOP, new Schemas.Version(Bytes.utf8(SECOND), List.of("dev"), List.of()));
    assertTrue(inDev.isValid());
    assertContains("written for other profiles", inDev.findings().get(0).message());

    store.put(SHOP + "cache/max-age", "60");
    String renamed = FIRST.replace("max-age", "min-age");
    assertEquals(
        List.of(false),
        store.schemas().check(SHOP, version(renamed)).findings().stream()
            .map(SchemaFinding::violation)
            .toList());
    assertContains(
        "not an application's schema",
        assertThrows(HoldfastException.class, () -> store.schemas().check(SHOP, version("{}")))
            .getMessage());
  }

  @Test
  void theCheckNeedsToReadAllLayersAndNothingElse() {
    Administration all = Administration.of(store.connection());
    for (String user : List.of("root", "viewer", "partial")) {
      all.users().add(user, user.toCharArray());
      all.roles().add(user);
      all.users().grantRole(user, user);
    }
    all.roles().grantPermission("viewer", Permission.read(KeyRange.prefix("config/")));
    all.roles().grantPermission("partial", Permission.read(KeyRange.prefix(SHOP)));
    all.users().enableAuthentication();
    try (Connection root = store.connect("root", "");
        Connection viewer = store.connect("viewer", "");
        Connection partial = store.connect("partial", "")) {
      try {
        Schemas ofViewer = Administration.of(viewer).schemas();
        assertEquals(2, ofViewer.check(SHOP, version(SECOND)).findings().size());
        assertDenied(() -> ofViewer.setNext(SHOP, version(SECOND), Duration.ofHours(1)));
        assertDenied(() -> Administration.of(partial).schemas().check(SHOP, version(SECOND)));
      } finally {
        Administration.of(root).users().disableAuthentication();
      }
    }
  }

  private static void assertDenied(Runnable call) {
    assertEquals(
        ErrorState.PERMISSION_DENIED,
        assertThrows(HoldfastException.class, call::run).errorState());
  }
}
