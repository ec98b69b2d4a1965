package io.holdfast.runtimes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.driver.DeleteRequest;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.admin.Administration;
import io.holdfast.driver.admin.Plan.Change;
import io.holdfast.driver.admin.Plan.Options;
import io.holdfast.driver.rollout.Draft;
import io.holdfast.driver.rollout.KeyChange;
import io.holdfast.driver.rollout.Plan;
import io.holdfast.driver.rollout.Rollout;
import io.holdfast.driver.rollout.Rollouts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Runs the recipes of the manual, whose code has to be that of the application, and rotates
 * database passwords.
 */
@Tag("process")
@Tag("application-guides")
class QuarkusRecipesIT extends WithApplication {
  private static final Path PAGE = Path.of("../../docs/applications/microprofile.md");
  private static final Path SOURCES = Path.of("quarkus/src/main");
  private static final String PASSWORD = OWN + "quarkus.datasource.password";
  private static final Pattern PUT = Pattern.compile("holdfast config set shop (\\S+) (\\S+)");

  QuarkusRecipesIT() {
    super(ServerRuntime.QUARKUS);
  }

  @Test
  void aRestClientCallsTheNewUrl() throws IOException {
    String key = recipe("Change a REST client's URL", "Prices").key();
    try (PriceService first = new PriceService("10");
        PriceService second = new PriceService("20")) {
      put(key, first.url());
      settle();
      assertEquals("10", application.read("recipes", "price"), application::log);
      long revision = put(key, second.url());
      application.await("recipes", "price", "20");
      awaitCurrent(revision);
    }
  }

  @Test
  void aJobRunsOnTheNewSchedule() throws IOException {
    Put command = recipe("Change a schedule", "Cleanup");
    // With an interval of an hour it runs once, when it is scheduled.
    application.await("recipes", "cleanups", "1");
    long revision = put(command.key(), command.value());
    application.await(
        () -> Integer.parseInt(application.read("recipes", "cleanups")),
        runs -> runs >= 4,
        "repeated runs");
    awaitCurrent(revision);
  }

  @Test
  void newConnectionsUseTheRotatedPassword() {
    assertEquals("done", database("rotate"), application::log);
    assertEquals("SQL state 28000", database("connect"));
    awaitCurrent(put(PASSWORD, "hush-2"));
    assertEquals("done", database("connect"));
    assertEquals("done", database("rotate back"));
  }

  @Test
  void aStoredPasswordIsUsedOnceTheDatabaseHasIt() {
    // The first connection creates the database and its user.
    assertEquals("WAYS", database("user"));
    long revision = put(OWN + "db/password", "hush-2");
    awaitRejection("the default data source");
    assertEquals("done", database("connect"));
    assertEquals("done", database("rotate"));
    awaitCurrent(revision);
    assertEquals("done", database("connect"));
    assertEquals("done", database("rotate back"));
  }

  @Test
  void aNamedDataSourceGetsANewUser() {
    assertEquals("done", database("create auditor"), application::log);
    String ledger = OWN + "quarkus.datasource.\"ledger\".";
    awaitCurrent(put(Map.of(ledger + "username", "auditor", ledger + "password", "hush-6")));
    application.await("databases", "ledger user", "AUDITOR");
  }

  @Test
  void credentialsForANewUrlNeedARestart() {
    assertEquals("WAYS", database("user"));
    put(Map.of(OWN + "quarkus.datasource.jdbc.url", "jdbc:h2:mem:moved", PASSWORD, "hush-7"));
    awaitRestartRequired("quarkus.datasource.jdbc.url", "quarkus.datasource.password");
    assertEquals("done", database("connect"));
  }

  @Test
  void aCredentialsProviderKeepsItsPool() throws IOException {
    restartApplication("-Dquarkus.datasource.credentials-provider=fixed");
    try {
      put(PASSWORD, "hush-2");
      awaitRestartRequired("quarkus.datasource.password");
      assertEquals("PROVIDED", database("user"));
    } finally {
      restoreFirstKeys();
      restartApplication();
    }
  }

  @Test
  void aRolloutChecksTheCredentials() {
    assertEquals("done", database("create user"));
    Rollout wrong = rollOut("wrong", "hush-wrong");
    assertEquals(Rollout.State.ROLLED_BACK, wrong.state());
    String reason = wrong.run().orElseThrow().reason().orElseThrow();
    assertTrue(reason.contains("cannot open a connection"), reason);
    assertFalse((reason + application.log() + events()).contains("hush-"));
    assertEquals("done", database("connect"));

    Rollout right = rollOut("right", "hush-3");
    assertEquals(Rollout.State.COMPLETED, right.state(), right::toString);
    assertEquals(
        Set.of("applied"),
        right.findings().evidence().stream()
            .map(Rollout.Evidence::state)
            .collect(Collectors.toSet()));
    application.await("databases", "user", "OTHER");
  }

  @Test
  void thePlanAsksForNoRestartForCredentials() throws IOException {
    // The report of a killed process counts in plans until its lease expires.
    application.close();
    connection.delete(DeleteRequest.of(KeyRange.prefix("holdfast/instances/ways/")));
    restartApplication("-Dholdfast.config.publish-schema=true");
    application.await(
        () -> needsRestart("quarkus.datasource.jdbc.url"), restart -> restart, "the schema");
    awaitReport(report -> report.containsKey("readOnce"), "the properties that are read once");
    assertTrue(needsRestart("ways.parameters"));
    for (String name :
        List.of(
            "db.password",
            "quarkus.datasource.username",
            "quarkus.datasource.password",
            "quarkus.datasource.\"ledger\".password")) {
      assertFalse(needsRestart(name), name);
    }
  }

  private boolean needsRestart(String name) {
    return Administration.of(connection)
        .schemas()
        .plan(List.of(KeyChange.put(OWN + name, "7")), Options.DEFAULT)
        .applications()
        .stream()
        .flatMap(one -> one.profiles().stream())
        .flatMap(one -> one.changes().stream())
        .anyMatch(Change::restartRequired);
  }

  private String database(String action) {
    return application.read("databases", action);
  }

  private Rollout rollOut(String name, String password) {
    awaitReport(report -> report.containsKey("id"), "an ID");
    Rollouts rollouts = Administration.of(connection).rollouts();
    rollouts.create(
        Draft.of(
            name,
            OWN,
            "",
            KeyChange.put(OWN + "quarkus.datasource.username", "other"),
            KeyChange.put(OWN + "db/password", password)));
    rollouts.start(name, Plan.staged("1", Duration.ZERO));
    return application.await(
        () -> rollouts.get(name).orElseThrow(),
        one -> !one.state().isActive(),
        "the end of " + name);
  }

  @Test
  void aFeatureIsSwitchedOnAndOff() throws IOException {
    Put command =
        recipe(
            Path.of("../../docs/applications/feature-flags.md"),
            "Toggle a feature flag",
            "Checkout");
    assertEquals("classic", application.read("recipes", "checkout"));
    put(command.key(), command.value());
    application.await("recipes", "checkout", "express");
    connection.delete(command.key());
    application.await("recipes", "checkout", "classic");
  }

  /** The command of a recipe, with the key of this application. */
  private record Put(String key, String value) {}

  private static Put recipe(String title, String className) throws IOException {
    return recipe(PAGE, title, className);
  }

  /** Checks that a section of the page shows this class and the application's settings. */
  private static Put recipe(Path page, String title, String className) throws IOException {
    String section =
        Stream.of(Files.readString(page).split("(?m)^## "))
            .filter(one -> one.startsWith(title + "\n"))
            .findFirst()
            .orElseThrow(() -> new AssertionError("no section " + title));
    String source =
        Files.readString(SOURCES.resolve("java/io/holdfast/ways/recipes/" + className + ".java"));
    assertEquals(List.of(source.substring(source.indexOf("\n@") + 1)), blocks(section, "java"));
    String settings = Files.readString(SOURCES.resolve("resources/application.properties"));
    for (String block : blocks(section, "properties")) {
      assertTrue(settings.contains(block), block);
    }
    Matcher command = PUT.matcher(section);
    assertTrue(command.find(), section);
    return new Put(OWN + command.group(1).replace('.', '/'), command.group(2));
  }

  private static List<String> blocks(String section, String language) {
    return Pattern.compile("(?s)```" + language + "\n(.*?)```")
        .matcher(section)
        .results()
        .map(block -> block.group(1))
        .toList();
  }
}
