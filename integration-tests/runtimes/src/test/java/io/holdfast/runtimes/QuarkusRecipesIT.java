package io.holdfast.runtimes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.driver.admin.Administration;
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
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs the recipes of the manual, whose code has to be that of the application. */
@Tag("process")
@Tag("application-guides")
class QuarkusRecipesIT extends WithApplication {
  private static final Path PAGE = Path.of("../../docs/java/config-recipes.md");
  private static final Path SOURCES = Path.of("quarkus/src/main");
  private static final Pattern PUT =
      Pattern.compile("holdfast put (?:--literal )?config/shop/(\\S+) (\\S+)");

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
  void newConnectionsUseTheRotatedPassword() throws IOException {
    String key = recipe("Rotate a database password", "DatabaseCredentials").key();
    assertEquals("done", application.read("recipes", "rotate"), application::log);
    assertEquals("done", application.read("recipes", "query"), "an open connection stays valid");
    application.read("recipes", "close connections");
    application.await("recipes", "query", "SQL state 28000");
    long revision = put(key, "hush-2");
    application.await("recipes", "query", "done");
    awaitCurrent(revision);
    application.await("recipes", "rotate back", "done");
  }

  @Test
  void aStoredPasswordIsUsedOnceTheDatabaseHasIt() {
    // The first connection creates the database and its user.
    application.await("recipes", "query", "done");
    put(OWN + "db/password", "hush-2");
    awaitRejection("DatabaseCredentials");
    assertEquals("done", application.read("recipes", "connect"));
    application.await("recipes", "rotate", "done");
    assertEquals("done", application.read("recipes", "connect"));
    application.await("recipes", "rotate back", "done");
  }

  @Test
  void aRolloutChecksTheCredentials() {
    application.await("recipes", "create user", "done");
    Rollout wrong = rollOut("wrong", "hush-wrong");
    assertEquals(Rollout.State.ROLLED_BACK, wrong.state());
    String reason = wrong.run().orElseThrow().reason().orElseThrow();
    assertTrue(reason.contains("DatabaseCredentials"), reason);
    assertFalse((reason + application.log() + events()).contains("hush-"));
    assertEquals("done", application.read("recipes", "connect"));

    Rollout right = rollOut("right", "hush-3");
    assertEquals(Rollout.State.COMPLETED, right.state(), right::toString);
    assertEquals(
        List.of("applied", "applied"),
        right.findings().evidence().stream().map(Rollout.Evidence::state).toList());
    application.read("recipes", "close connections");
    application.await("recipes", "query as other", "done");
  }

  private Rollout rollOut(String name, String password) {
    awaitReport(report -> report.containsKey("id"), "an ID");
    Rollouts rollouts = Administration.of(connection).rollouts();
    rollouts.create(
        Draft.of(
            name,
            OWN,
            "",
            KeyChange.put(OWN + "db/user", "other"),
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
        recipe(Path.of("../../docs/guides/feature-flags.md"), "Toggle a feature flag", "Checkout");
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
    return new Put(OWN + command.group(1), command.group(2));
  }

  private static List<String> blocks(String section, String language) {
    return Pattern.compile("(?s)```" + language + "\n(.*?)```")
        .matcher(section)
        .results()
        .map(block -> block.group(1))
        .toList();
  }
}
