package io.holdfast.runtimes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.holdfast.driver.PutRequest;
import io.holdfast.driver.admin.Administration;
import io.holdfast.driver.admin.Plan;
import io.holdfast.driver.admin.Schemas;
import io.holdfast.driver.rollout.KeyChange;
import jakarta.json.JsonObject;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The application on Quarkus, with the plain dependency and without the extension. */
@Tag("process")
@Tag("framework-changes")
class OnQuarkusIT extends MappingCases {
  private final PriceService legacy = new PriceService("42");

  OnQuarkusIT() {
    super(ServerRuntime.QUARKUS);
  }

  @AfterAll
  void stopService() {
    legacy.close();
  }

  @Override
  Map<String, String> firstKeys() {
    Map<String, String> keys = new HashMap<>(super.firstKeys());
    keys.put(OWN + "legacy/mp-rest/url", legacy.url());
    keys.put(OWN + "io.holdfast.ways.quarkus.Stock/count/Retry/maxRetries", "4");
    return keys;
  }

  @Override
  Set<String> readOnce() {
    Set<String> all = new HashSet<>(super.readOnce());
    all.addAll(
        List.of("the constructor of Bell", "Extensions.started()", "the constructor of Taxed"));
    return all;
  }

  @Override
  void checkWrites(JsonObject schema) {
    // Quarkus 3.15 has most settings in classes that are not mappings.
    if (schema.toString().matches(".*the settings in [^\"]* more: not a config mapping.*")) {
      return;
    }
    Schemas schemas = Administration.of(connection).schemas();
    String expected =
        """
        quarkus.http.port=eighty: refused
        quarkus.http.port=80: stored
        quarkus.registry.paging.size=many: refused
        quarkus.http.prot=eighty: stored
        ways.parameters=many: refused
        quarkus.datasource.jdbc.min-size=two: refused
        quarkus.datasource."x".jdbc.min-size=two: refused
        quarkus.log.level=LOUD: refused
        quarkus.log.category."a.b".level=LOUD: refused
        quarkus.rest-client.legacy.read-timeout=long: refused
        legacy/mp-rest/readTimeout=long: refused
        quarkus.rest-client.unused.read-timeout=long: stored
        sweep.every=soon: refused
        sweep.every=Disabled: stored
        sweep.delay=off: refused
        sweep.cron=0 0 2 * * *: refused
        sweep.cron=0 0 2 * * ?: stored
        bare=${UNDEFINED}: refused
        site.routes.b.url=x: refused
        site.packaged.a.url=x: stored
        site.packaged.b.url=x: refused
        site.regions.a.b.url=x: refused
        site.chains.b[0].url=x: refused
        quarkus.datasource.db-kind=mysql: fixed
        quarkus.smallrye-health.root-path=alive: fixed
        """;
    assertEquals(
        expected,
        expected
            .lines()
            .map(line -> line.substring(0, line.lastIndexOf(':')))
            .map(write -> write + ": " + verdict(schemas, write.split("=", 2)) + "\n")
            .collect(Collectors.joining()));
    new QuarkusVerdicts(application, schemas).compare(schema);
    checkSettingInAField(schemas);
    if (declaresAllSettings()) {
      checkOwnPropertiesInSchema(schema);
    }
  }

  private void checkSettingInAField(Schemas schemas) {
    String name = "quarkus.http.body.uploads-directory";
    Plan plan = schemas.plan(List.of(KeyChange.put(OWN + name, "other")), Plan.Options.DEFAULT);
    assertTrue(plan.toString().contains("restartRequired=true"), plan::toString);
    String before = application.read("extensions", "uploads");
    put(OWN + name, "other");
    awaitEvent("restart required " + name);
    assertEquals(before, application.read("extensions", "uploads"));
  }

  /** Earlier releases have settings outside mappings, so any name may be one of theirs. */
  private static boolean declaresAllSettings() {
    return !System.getProperty("runtimes.quarkus.version", "").matches("3\\.(15|20)\\..*");
  }

  private void checkOwnPropertiesInSchema(JsonObject schema) {
    String own = schema.get("properties").toString();
    assertTrue(
        own.contains("quarkus.registry.paging.size") && own.contains("quarkus.catalog.title"), own);
  }

  @Test
  void ownPropertiesThatLookLikeSettingsOfQuarkusAreLive() {
    assumeTrue(declaresAllSettings());
    awaitCurrent(
        put(
            Map.of(
                OWN + "quarkus.registry.paging.size", "20", OWN + "quarkus.catalog.title", "new")));
    application.await("registry", "all", "[start, start, 20, new]");

    put(OWN + "quarkus.registry.path", "other");
    awaitRestartRequired("quarkus.registry.path");
    assertEquals("[start, start, 20, new]", application.read("registry", "all"));
    assertEquals(
        1, application.logLines("only once by Registry.addRoute(). It").size(), application::log);

    put(OWN + "quarkus.registry.paging.size", "many");
    awaitRejection("Settings");
  }

  private static String verdict(Schemas schemas, String[] write) {
    Schemas.Verdict verdict = schemas.check(List.of(PutRequest.of(OWN + write[0], write[1])));
    if (!verdict.isValid()) {
      return "refused";
    }
    return verdict.findings().toString().contains("fixed at build time") ? "fixed" : "stored";
  }

  @Test
  void theRestClientFindsItsUrl() {
    assertEquals("42", application.read("extensions", "legacy"), application::log);
  }

  @Test
  void faultToleranceFindsItsSetting() {
    assertEquals("out of stock after 5 attempts", application.read("extensions", "attempts"));
  }

  @Test
  void aFieldWithoutInjectFollows() {
    assertEquals("start", application.read("extensions", "bare"));
    put(OWN + "bare", "new");
    application.await("extensions", "bare", "new");
  }

  @Test
  void aScheduledMethodRunsOnTheNewRefreshScopedInstance() {
    application.await("extensions", "tick", "start");
    put(OWN + "ticker/text", "new");
    application.await("extensions", "tick", "new");
  }

  @ParameterizedTest
  @ValueSource(strings = {"bell.tone", "welcome"})
  void parametersThatOnlyQuarkusInjectsNeedARestart(String name) {
    assertEquals("start", application.read("extensions", name));
    put(OWN + name, "other");
    awaitRestartRequired(name);
  }

  @ParameterizedTest
  @ValueSource(strings = {"sweep.every", "quarkus.http.idle-timeout"})
  void schedulesAndSettingsOfQuarkusNeedARestart(String name) {
    put(OWN + name, "5m");
    awaitRestartRequired(name);
  }

  @ParameterizedTest
  @ValueSource(strings = {"card.enabled", "card.role", "account.role", "tax"})
  void annotationsAndConstructorsOfDecoratorsNeedARestart(String name) {
    assertEquals("card", application.read("particulars", "card"));
    assertEquals("10+1", application.read("particulars", "invoice"));
    put(OWN + name, "other");
    awaitRestartRequired(name);
  }

  @Test
  void whatOnlyStartupCodeReadsNeedsARestart() {
    assertEquals("[start, PT1S, 2, 1, {}]", application.read("beginnings", "all"));
    String[] once = {
      "broker.servers",
      "pool.spare",
      "pool.timeout",
      "pool.workers",
      "quarkus.datasource.\"x\".jdbc.min-size",
      "queue.size"
    };
    Map<String, String> keys = new HashMap<>(Map.of(OWN + "pool.name", "new"));
    Stream.of(once).forEach(name -> keys.put(OWN + name, "2"));

    put(keys);

    awaitRestartRequired(once);
    application.await("beginnings", "all", "[new, PT1S, 2, 1, {}]");
  }

  @Test
  void aPropertyThatOnlyTheBuildReadsIsReported() {
    put(OWN + "quarkus/arc/remove-unused-beans", "none");

    awaitRejection("quarkus.arc.remove-unused-beans");
    Map<String, String> health = application.health();
    assertEquals(
        "it is fixed at build time; build the application with the new value",
        health.get("quarkus.arc.remove-unused-beans"));
    assertEquals(null, health.get(RESTART_REQUIRED));
  }

  @Test
  void aSetterIsCalledWithoutTheInterceptorsOfItsBean() {
    assertEquals("start", application.read("particulars", "gate"));
    put(OWN + "gate/code", "new");
    application.await("particulars", "gate", "new");
  }

  @Test
  void aFailedPostConstructThrowsWhatItDoesWithoutTheLibrary() {
    assertEquals(
        "CreationException of java.io.IOException: missing",
        application.read("particulars", "broken"));
  }

  @Test
  void aPropertyThatIsFixedAtBuildTimeIsReportedIfItDiffers() {
    awaitCurrent(put(OWN + "quarkus/datasource/db-kind", "h2"));
    put(OWN + "quarkus/datasource/db-kind", "postgresql");
    awaitRejection("quarkus.datasource.db-kind");
  }

  @Test
  void twoNamesOfOneCategoryDoNotDisturbEachOther() {
    String unquoted = OWN + "quarkus/log/category/twice/level";
    put(Map.of(OWN + "quarkus/log/category/\"twice\"/level", "WARN", unquoted, "DEBUG"));
    application.await("levels", "twice", "WARNING");
    awaitCurrent(connection.delete(unquoted).revision());
    assertEquals("WARNING", application.read("levels", "twice"));
  }

  @Test
  void aListWinsWholeOverOneInTheApplicationsYaml() {
    assertEquals("[1, 2, 3]", application.read("lookups", "list ports"));
    put(OWN + "ports", "9");
    application.await("lookups", "list ports", "[9]");
  }

  @Test
  void debugMessagesReachTheLogUntilTheLevelOfTheFileIsRestored() {
    String key = OWN + "quarkus/log/category/\"ways.quiet\"/level";
    String message = "details from ways.quiet";
    assertEquals("WARNING", application.read("levels", "ways.quiet"));
    assertEquals(List.of(), application.logLines(message));
    put(key, "DEBUG");
    application.await("levels", "ways.quiet", "FINE");
    application.read("levels", "ways.quiet");
    application.await(() -> application.logLines(message), lines -> !lines.isEmpty(), message);
    connection.delete(key);
    application.await("levels", "ways.quiet", "WARNING");
  }

  /** Quarkus sets the level itself at the start, so there is no earlier one to remember. */
  @Test
  @Order(RESTARTS)
  void aLevelThatTheStoreHadAtTheStartIsRestoredToo() throws IOException {
    String key = OWN + "quarkus.log.category.\"ways.early\".level";
    put(key, "DEBUG");
    restartApplication();
    assertEquals("FINE", application.read("levels", "ways.early"));
    connection.delete(key);
    application.await("levels", "ways.early", "INFO");
  }

  @Test
  void storingTheUnchangedFilesLeavesNoFinding() throws IOException {
    Properties files = new Properties();
    for (String file :
        List.of(
            "quarkus/src/main/resources/application.properties",
            "src/main/resources/META-INF/microprofile-config.properties")) {
      files.load(new StringReader(Files.readString(Path.of(file))));
    }
    Set<String> names = new HashSet<>(files.stringPropertyNames());
    names.removeIf(name -> name.contains("holdfast.config."));
    put(names.stream().collect(Collectors.toMap(OWN::concat, files::getProperty)));
    awaitCurrent(settle());
    // The elements of a newly stored list count as changed, so they are unread until a lookup.
    assertEquals("[a, b, c]", application.read("lookups", "list mirrors"));
    awaitApplied(names);

    restartApplication();
    awaitApplied(names);
  }

  /** The report of a killed process may still be there, so the latest instance counts. */
  private void awaitApplied(Set<String> names) {
    awaitReport(
        report ->
            report.containsKey("states")
                && report
                    .getJsonObject("states")
                    .getString("others", "")
                    .matches("applied|unchanged")
                && names.stream()
                    .noneMatch(
                        name -> findingsOf(report).contains(name.replace("\"", "\\\"") + '"')),
        "no finding for " + names);
  }

  /** The report as text, with only the properties that have a finding. */
  private static String findingsOf(Object report) {
    return report
        .toString()
        .replaceAll("\"readOnce\":\\[.*?\"]", "")
        .replaceAll("\\{\"state\":\"(?:applied|unchanged)\",\"names\":\\[.*?\"]}", "");
  }
}
