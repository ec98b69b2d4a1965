package io.holdfast.rollouts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.driver.Connection;
import io.holdfast.driver.Drivers;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.PutRequest;
import io.holdfast.driver.TxnRequest;
import io.holdfast.harness.Await;
import io.holdfast.harness.PageExample;
import io.holdfast.harness.Programs;
import io.holdfast.harness.RealStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the commands of docs/applications/outages.md beside a pinned application. */
@Tag("process")
@Tag("application-guides")
class AccidentsGuideIT {
  private static final Duration PATIENCE = Duration.ofMinutes(2);
  private static final Path ROOT = Path.of(System.getProperty("holdfast.root"));
  private static final String KEY = "HOLDFAST_CONFIG_SAVED_VALUES_KEY";

  @TempDir private Path folder;

  @Test
  void theExamplesBringTheValuesBack() throws IOException {
    List<PageExample> examples =
        PageExample.allOf(Files.readString(ROOT.resolve("docs/applications/outages.md")));
    assertEquals(5, examples.size());
    try (RealStore store = RealStore.borrow();
        Connection connection = Drivers.connect(store.url() + "?requestTimeout=2m")) {
      connection.put("config/shop/mode", "normal");
      check(store, examples.get(0));
      try (ShopProcess shop = start(store)) {
        store.kill();
        store.replace();
        await(shop, () -> shop.log().contains("is not named production"));
        check(store, examples.get(1));
        check(store, examples.get(2));
        await(shop, () -> shop.log().contains("values are live again"));
        check(store, examples.get(3));
        await(shop, () -> Files.exists(folder.resolve("saved.previous")));
        check(store, examples.get(4));
        await(shop, () -> shop.modes().size() > 1 && shop.has("normal"));
      }
      connection.put("config/application/holdfast-store-name", "staging");
      String command = examples.get(4).command();
      refused(run(store, command), 1, "another name");
      refused(run(store, KEY + "=other " + command), 2, "a different key");
      refused(run(store, command + " --profile prod"), 2, "as they were stored");
      keysReturnAsTheyWere(store, connection);
    }
  }

  private void keysReturnAsTheyWere(RealStore store, Connection connection) throws IOException {
    connection.txn(
        TxnRequest.of(
            PutRequest.of("config/application/holdfast-store-name", "production"),
            PutRequest.of("config/application/mode", "overridden"),
            PutRequest.of("config/shop/application.yaml", "# A comment\nhosts: [a, b]\n"),
            PutRequest.of("config/shop/password", "canary$$"),
            PutRequest.of(
                "config/shop/password\0content-type", "text/plain; charset=utf-8; literal=true")));
    List<String> before = content(connection);
    Files.delete(folder.resolve("saved"));
    start(store).close();
    assertEquals(0, run(store, "holdfast del --prefix config/").exitCode());
    Programs.Outcome outcome = run(store, "holdfast import config saved --saved-values");
    assertEquals(before, content(connection), outcome.err());
    assertFalse(outcome.toString().contains("canary"), outcome::toString);
  }

  private static List<String> content(Connection connection) {
    return connection.range(KeyRange.prefix("config/")).keyValues().stream()
        .map(key -> key.key() + "=" + key.value())
        .toList();
  }

  private ShopProcess start(RealStore store) throws IOException {
    // MODE is a default below the store, so that the state after the deletion is usable and saved.
    ShopProcess shop =
        new ShopProcess(
            folder,
            store.endpoint(),
            Map.of(
                KEY,
                "a passphrase",
                "HOLDFAST_CONFIG_STORE_NAME",
                "production",
                "HOLDFAST_CONFIG_REPORT",
                "false",
                "MODE",
                "default",
                "HOLDFAST_CONFIG_ORDINAL",
                "350"));
    await(shop, () -> shop.has("normal") && Files.exists(shop.savedValues()));
    return shop;
  }

  private static void await(ShopProcess shop, BooleanSupplier condition) {
    Await.until(condition, PATIENCE, shop::log);
  }

  private void check(RealStore store, PageExample example) {
    Programs.Outcome outcome = run(store, example.command());
    assertEquals(example.output(), outcome.out(), example.command() + "\n" + outcome.err());
  }

  private static void refused(Programs.Outcome outcome, int exitCode, String reason) {
    assertEquals(exitCode, outcome.exitCode(), outcome.err());
    assertTrue(outcome.err().contains(reason), outcome.err());
  }

  private Programs.Outcome run(RealStore store, String command) {
    Map<String, String> environment =
        Map.of(
            "PATH",
            ROOT + ":" + System.getenv("PATH"),
            "HOLDFAST_ENDPOINTS",
            store.endpoint(),
            "HOLDFAST_DIAL_TIMEOUT",
            "60s",
            "HOLDFAST_COMMAND_TIMEOUT",
            "60s",
            KEY,
            "a passphrase");
    return Programs.run(
        List.of("bash", "-c", "cd '" + folder + "' && " + command), environment, PATIENCE);
  }
}
