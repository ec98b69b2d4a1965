package io.holdfast.runtimes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.holdfast.driver.Bytes;
import io.holdfast.driver.Connection;
import io.holdfast.driver.DeleteRequest;
import io.holdfast.driver.Drivers;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.KeyValue;
import jakarta.json.JsonObject;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What holds on every runtime. Each subclass runs it on one. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
abstract class PortableCases extends WithApplication {
  /** For tests that start the application again: those of the first start come before. */
  static final int RESTARTS = Integer.MAX_VALUE - 1;

  private static final Path PAGE = Path.of("../../docs/applications/setup.md");
  private static final String YAML = "application.yaml";
  private static final String NO_INHERITANCE = "its loggers inherit no level";

  PortableCases(ServerRuntime runtime) {
    super(runtime);
  }

  /** The constructors and methods of the application that read configuration once. */
  Set<String> readOnce() {
    return Set.of("the constructor of Engine", "Workshop.label()", "ReadOnce.started()");
  }

  @Test
  void theManualListsTheRuntime() throws IOException {
    String row = "\\| " + runtime.title() + "[^|]*\\|[^|]+\\|";
    assertTrue(Files.readAllLines(PAGE).stream().anyMatch(line -> line.matches(row)), row);
  }

  @Test
  void everyWayFollows() {
    assertEquals(Set.of("start"), Set.copyOf(application.ways().values()));
    putForEveryWay("hello");
  }

  private void putForEveryWay(String value) {
    put(Map.of(OWN + "greeting", value, OWN + "mail/host", value, OWN + "signal", value));
    Map<String, String> ways =
        application.await(application::ways, now -> value.equals(now.get("event")), "the event");
    assertEquals(Set.of(value), Set.copyOf(ways.values()), ways::toString);
  }

  @Test
  void theStartNamesStoreProfilesAndLayers() {
    List<String> lines = application.logLines("Holdfast config source");
    assertEquals(1, lines.size(), application::log);
    String line = lines.get(0);
    assertTrue(line.contains("INFO"), line);
    assertTrue(line.contains("source: store " + store.endpoint() + ", profiles [prod]"), line);
    assertTrue(
        line.contains("layers config/ways,prod/ > config/ways/ > config/application,prod/"), line);
  }

  /** The application's name is only in {@code microprofile-config-prod.properties}. */
  @Test
  void settingsAreReadFromTheProfileFile() {
    assertEquals("north", application.read("lookups", "value region"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"vault", "drawer", "safe"})
  void anInterceptorRunsOnceAndItsFieldFollows(String bean) {
    assertEquals("refused", application.read("guards", bean));
    put(OWN + "guard/open", "true");
    application.await("guards", bean, "checked gold");
    connection.delete(OWN + "guard/open");
    application.await("guards", bean, "refused");
  }

  @Test
  void anInterceptedBeanFollows() {
    assertEquals("refused", application.read("guards", "safe"));
    put(Map.of(OWN + "guard/open", "true", OWN + "safe/content", "silver"));
    application.await("guards", "safe", "checked silver");
  }

  @Test
  void aDecoratorRunsOnceAndItsFieldFollows() {
    assertEquals("regards, start", application.read("guards", "letter"));
    put(OWN + "signature", "Ada");
    application.await("guards", "letter", "regards, Ada");
  }

  @Test
  void filtersFollow() {
    assumeTrue(runtime != ServerRuntime.JAVA_SE, "needs Jakarta REST");
    assertEquals("north", application.header("Region"));
    assertEquals("start", application.header("Zone"));
    put(Map.of(OWN + "region", "south", OWN + "zone", "b"));
    application.await(() -> application.header("Region"), "south"::equals, "the new region");
    application.await(() -> application.header("Zone"), "b"::equals, "the new zone");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "inherited field",
        "subclass of a library class",
        "final class",
        "refresh-scoped producer",
        "ConfigValue field"
      })
  void beansOfAnyShapeFollow(String shape) {
    assertEquals("start", application.read("shapes", shape));
    put(OWN + "shape", "round");
    application.await("shapes", shape, "round");
  }

  @Test
  void configPropertiesFollowThroughASetter() {
    assertEquals("start", application.read("groups", "paper"));
    put(OWN + "printer/paper", "A4");
    application.await("groups", "paper", "A4");
  }

  @ParameterizedTest
  @CsvSource({"application.yaml, 'hosts: [x]', [x]", "hosts, x, [x]", "hosts, 'x,y', '[x, y]'"})
  void theListOfTheStrongestLayerWinsWhole(String key, String value, String expected) {
    put(OWN + YAML, "hosts: [a, b, c]");
    awaitHosts("[a, b, c]");
    put(OWN_PROD + key, value);
    awaitHosts(expected);
    connection.delete(OWN_PROD + key);
    awaitHosts("[a, b, c]");
  }

  @Test
  void anEmptyListHidesThatOfAWeakerLayer() {
    put(OWN + YAML, "tags: [a, b, c]");
    application.await("lookups", "list tags", "[a, b, c]");
    put(OWN_PROD + YAML, "tags: []");
    application.await("lookups", "list tags", "[]");
  }

  @Test
  void aKeyWinsOverTheListOfADocumentInItsLayer() {
    put(OWN + YAML, "hosts: [a, b, c]");
    awaitHosts("[a, b, c]");
    put(OWN + "hosts", "x");
    awaitHosts("[x]");
  }

  private void awaitHosts(String expected) {
    application.await("lookups", "list hosts", expected);
    application.await("fields", "hosts", expected);
  }

  @ParameterizedTest
  @CsvSource({"application.yaml, 'relays: [x]'", "relays, x"})
  void aListWinsWholeOverACommaSeparatedOneInAFile(String key, String value) {
    assertEquals("[a, b, c]", application.read("fields", "relays"));
    put(OWN + key, value);
    application.await("lookups", "list relays", "[x]");
    application.await("fields", "relays", "[x]");
  }

  @ParameterizedTest
  @CsvSource({
    "application.yaml, 'mirrors: [x]', [x]",
    "application.yaml, 'mirrors: []', []",
    "mirrors, x, [x]",
    "mirrors[0], x, [x]"
  })
  void aListWinsWholeOverAnIndexedOneInAFile(String key, String value, String expected) {
    assumeTrue(runtime.hasSmallRyeConfig(), "indexed properties are SmallRye's");
    assertEquals("[a, b, c]", application.read("lookups", "list mirrors"));
    put(OWN + key, value);
    application.await("lookups", "list mirrors", expected);
  }

  @Test
  void aDocumentNamedForAProfileAppliesOnlyUnderIt() {
    put(OWN + YAML, "motto: always");
    put(OWN + "application-dev.yaml", "motto: development");
    settle();
    assertMotto("always");
    put(OWN + "application-prod.yaml", "motto: production");
    put(OWN + YAML, "motto: written last");
    settle();
    assertMotto("production");
  }

  @ParameterizedTest
  @CsvSource({"dev, always", "prod, section"})
  void aSectionOnAProfileAppliesOnlyUnderIt(String profile, String expected) {
    put(
        OWN + YAML,
        """
        motto: always
        ---
        spring.config.activate.on-profile: %s
        motto: section
        """
            .formatted(profile));
    settle();
    assertMotto(expected);
  }

  @ParameterizedTest
  @ValueSource(strings = {OWN_PROD, OWN})
  void aStrongerLayerWinsOverAProfileSectionOfAWeakerOne(String layer) {
    put(SHARED + YAML, "\"%prod\":\n  motto: shared");
    application.await("fields", "motto", "shared");
    put(layer + "motto", "own");
    settle();
    assertMotto("own");
  }

  /** No other change follows it, which would hide the fault. */
  @ParameterizedTest
  @ValueSource(strings = {"%prod.motto", "%prod,test.motto"})
  void aNewKeyWithAProfileAppliesAtOnce(String key) {
    assertEquals("start", application.read("fields", "motto"));
    put(OWN + key, "new");
    awaitValue("motto", "new");
    application.await("fields", "motto", "new");
  }

  private void assertMotto(String expected) {
    assertEquals(expected, application.read("lookups", "value motto"));
    assertEquals(expected, application.read("fields", "motto"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"billing/mp-rest/url", "com.acme.Stock/count/Retry/maxRetries"})
  void namesOfSpecificationsKeepTheirSlashes(String name) {
    put(OWN + name, "7");
    awaitValue(name.replace('/', '.'), "7");
    application.await(
        () -> application.health().getOrDefault(RESTART_REQUIRED, ""),
        names -> names.contains(name),
        "restart required for " + name);
  }

  @Test
  void thePasswordOfAUrlIsShownNowhere() {
    put(OWN + "db/url", "postgres://shop:v4l1d@db/valid");
    application.await("fields", "db.url", "/valid");
    put(OWN + "db/url", "postgres://shop:s3c r3t@db/invalid");
    awaitRejection("db.url");
    JsonObject report = awaitReport(one -> one.containsKey("rejected"), "a rejection");
    settle();
    assertEquals("/valid", application.read("fields", "db.url"));
    assertTrue(events().contains("changed db.url"), this::events);
    for (Object shown : List.of(events(), application.health(), report, application.log())) {
      assertFalse(
          Pattern.compile("v4l1d|s3c|r3t").matcher(shown.toString()).find(), shown::toString);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"motto: [unclosed", "motto: café"})
  void anUnreadableDocumentKeepsItsEntriesAndIsReported(String latin1) {
    put(OWN + YAML, "motto: former");
    application.await("fields", "motto", "former");
    try (Connection forcing = Drivers.connect(store.url() + "?overrideSchema=true")) {
      forcing.put(Bytes.utf8(OWN + YAML), Bytes.of(latin1.getBytes(StandardCharsets.ISO_8859_1)));
    }
    awaitRejection(OWN + YAML);
    settle();
    assertMotto("former");
    awaitCurrent(put(OWN + YAML, "motto: repaired"));
    application.await("fields", "motto", "repaired");
  }

  @Test
  void theReportKeepsTheRevisionInEffectAndNamesTheRejection() {
    long good = put(OWN + "pool/size", "5");
    awaitReport(report -> revision(report) >= good, "revision " + good);
    application.await("fields", "pool.size", "5");
    long bad = put(OWN + "pool/size", "many");
    awaitRejection("pool.size");
    JsonObject report = awaitReport(one -> one.containsKey("rejected"), "a rejection");
    assertTrue(revision(report) >= good && revision(report) < bad, report::toString);
    JsonObject rejected = report.getJsonArray("rejected").getJsonObject(0);
    assertEquals(
        application.health().get(rejected.getString("target")), rejected.getString("reason"));
    assertEquals("5", application.read("fields", "pool.size"));
    long repaired = put(OWN + "pool/size", "6");
    JsonObject after = awaitReport(one -> revision(one) >= repaired, "revision " + repaired);
    assertFalse(
        after.containsKey("rejected") || after.containsKey("restartRequired"), after::toString);
  }

  private static long revision(JsonObject report) {
    return report.getJsonNumber("revision").longValue();
  }

  @Test
  void theStartWarnsOfExactlyWhatTheApplicationReadsOnce() {
    List<String> warnings = application.logLines("read configuration once");
    assertEquals(1, warnings.size(), application::log);
    String warning = warnings.get(0);
    assertTrue(warning.contains("WARN"), warning);
    Set<String> named =
        Pattern.compile("the constructor of \\w+|\\w+\\.\\w+\\(\\)")
            .matcher(warning)
            .results()
            .map(MatchResult::group)
            .collect(Collectors.toSet());
    assertEquals(readOnce(), named, warning);
  }

  @ParameterizedTest
  @CsvSource({"engine.name, engine basic", "label, start", "banner, start"})
  void whatIsReadOnceNeedsARestart(String name, String first) {
    assertEquals(first, application.read("once", name));
    put(Map.of(OWN + name, "other", OWN + "motto", "follows"));
    awaitRestartRequired(name);
    assertEquals(first, application.read("once", name));
    application.await("fields", "motto", "follows");
    awaitCurrent(connection.delete(OWN + name).revision());
  }

  @Test
  void whatIsReadOnceThroughAnExpressionNeedsARestart() {
    assertEquals("engine basic", application.read("once", "engine.name"));
    put(OWN + "engine/model", "turbo");
    awaitRestartRequired("engine.model");
  }

  @Test
  void settingsOfTheRuntimeNeedARestart() {
    put(Map.of(OWN + "mp/openapi/scan/disable", "true", OWN + "mp.jwt.verify.issuer", "shop"));
    awaitRestartRequired("mp.jwt.verify.issuer", "mp.openapi.scan.disable");
  }

  @ParameterizedTest
  @ValueSource(strings = {"ways.audit", "ways.audit.orders"})
  void theLevelOfACategoryFollowsAndIsRestored(String logger) {
    assumeTrue(logger.equals("ways.audit") || runtime.loggersInheritLevels(), NO_INHERITANCE);
    String key = logSettings() + "category.\"ways.audit\".level";
    assertEquals("INFO", application.read("levels", logger));
    long revision = put(key, "FINE");
    application.await("levels", logger, "FINE");
    assertEquals("INFO", application.read("levels", "ways.other"));
    awaitCurrent(revision);
    connection.delete(key);
    application.await("levels", logger, "INFO");
  }

  @Test
  void theRootLevelFollowsAndIsRestored() {
    assumeTrue(runtime.loggersInheritLevels(), NO_INHERITANCE);
    assertEquals("INFO", application.read("levels", "ways.other"));
    long revision = put(logSettings() + "level", "WARNING");
    application.await("levels", "ways.other", "WARNING");
    awaitCurrent(revision);
    connection.delete(logSettings() + "level");
    application.await("levels", "ways.other", "INFO");
  }

  @Test
  void aGoodRolloutCompletes() {
    assertEquals(OneStage.COMPLETED, rollOut("motto", "staged").result());
    assertMotto("staged");
  }

  @Test
  void aRolloutThatTakesReadinessDownIsRolledBack() {
    rollOut("mode", "bad").assertRolledBack("the readiness check mode is down");
    application.awaitHealthy();
  }

  @Test
  void aRolloutNamesTheCheckThatWasDownBeforeIt() {
    put(OWN + "mode", "bad");
    settle();
    rollOut("motto", "staged").assertRolledBack("the readiness check mode is down");
    application.await("fields", "motto", "start");
  }

  private OneStage rollOut(String name, String value) {
    awaitReport(report -> report.containsKey("id"), "an ID for rollouts");
    return new OneStage(connection, application, OWN + name, value, Duration.ZERO);
  }

  private String logSettings() {
    return OWN + (runtime.isQuarkus() ? "quarkus.log." : "holdfast.log.");
  }

  @Test
  @Order(RESTARTS)
  void theSchemaIsPublished() throws IOException {
    KeyRange schemas = KeyRange.prefix("holdfast/schemas/" + OWN + "@application/");
    put(PortableVerdicts.REQUIRED);
    restartApplication("-Dholdfast.config.publish-schema=true", PortableVerdicts.OPTION);
    try {
      KeyValue stored =
          application
              .await(() -> connection.range(schemas).keyValues(), all -> !all.isEmpty(), "a schema")
              .get(0);
      JsonObject schema = RunningApplication.json(stored.value().asUtf8());
      new PortableVerdicts(this).check();
      assertEquals(List.of(), application.logLines("every property as unchecked"));
      checkWrites(schema);
    } finally {
      // Other tests write values that the application rejects.
      connection.delete(DeleteRequest.of(schemas));
    }
  }

  /** Called while the store enforces the application's schema. */
  void checkWrites(JsonObject schema) {}

  /** The second start has only the saved values, and shows what the first one showed live. */
  @Test
  @Order(RESTARTS + 1)
  void aStartWithoutTheStoreEqualsLiveAndARedeploymentLeavesNothing() throws IOException {
    put(
        Map.of(
            SHARED + YAML, "hosts: [a, b, c]\n\"%prod\":\n  motto: shared",
            OWN_PROD + YAML, "hosts: [x]",
            OWN + "motto", "own",
            OWN + "zone", "b",
            OWN + "shape", "round",
            OWN + "guard/open", "true",
            logSettings() + "category.\"ways.audit\".level", "FINE"));
    putForEveryWay("farewell");
    List<Object> live = observed();
    // The application is killed, and values are saved only twice a second.
    application.await(this::saved, saved -> saved.contains("farewell"), "the saved values");
    store.kill();
    try {
      assertEquals(live, observed());
      application.close();
      startApplication();
      assertEquals(live, observed());
    } finally {
      store.restart();
    }
    putForEveryWay("again");
    Set<String> threads = application.threads();
    if (runtime.redeploy(serverFolder())) {
      application.awaitWay("event start");
      putForEveryWay("redeployed");
      application.await(
          application::threads, now -> Collections.disjoint(now, threads), "none of " + threads);
    }
  }

  private List<Object> observed() {
    Map<String, String> ways = application.ways();
    ways.remove("event");
    return List.of(
        ways,
        application.header("Zone"),
        application.read("fields", "hosts"),
        application.read("fields", "motto"),
        application.read("guards", "vault"),
        application.read("shapes", "inherited field"),
        application.read("levels", "ways.audit"));
  }

  private String saved() {
    try {
      return Files.exists(savedValues())
          ? Files.readString(savedValues(), StandardCharsets.ISO_8859_1)
          : "";
    } catch (IOException unreadable) {
      throw new UncheckedIOException(unreadable);
    }
  }
}
