package io.holdfast.rollouts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.driver.Connection;
import io.holdfast.driver.Drivers;
import io.holdfast.driver.KeyRange;
import io.holdfast.harness.Await;
import io.holdfast.harness.Cluster;
import io.holdfast.harness.Flavor;
import io.holdfast.harness.PageExample;
import io.holdfast.harness.Programs;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The commands of the guide to rollouts print what it shows, for an editor and four real instances.
 */
@Tag("process")
@Tag("application-guides")
class RolloutGuideIT {
  private static final Duration PATIENCE = Duration.ofMinutes(8);
  private static final Path ROOT = Path.of(System.getProperty("holdfast.root"));
  private static final int INSTANCES = 4;

  /** Passes its arguments to this test, which stands in for the Deployment. */
  private static final String KUBECTL =
      """
      #!/bin/sh
      cd "$(dirname "$0")" && [ "$# $1 $2" = "3 delete pod" ] || exit 1
      touch "$3/deleted"
      echo "pod $3 deleted"
      """;

  private static final String SET_UP =
      """
      set -e
      for name in root ann shop; do
        holdfast user add $name --interactive=false <password
        holdfast role add $name
        holdfast user grant-role $name $name
      done
      holdfast role grant-application ann shop --as editor
      holdfast role grant-application shop shop --as instance
      holdfast auth enable
      echo done
      """;

  @TempDir private Path folder;
  private String endpoints;

  private final List<ShopProcess> shops = new ArrayList<>();
  private final List<String> deleted = new ArrayList<>();

  @AfterEach
  void stop() {
    shops.forEach(ShopProcess::close);
  }

  @Test
  void theExamplesPrintWhatThePageSays() throws IOException {
    List<PageExample> examples =
        PageExample.allOf(Files.readString(ROOT.resolve("docs/changes/roll-out.md")));
    assertTrue(Files.writeString(folder.resolve("kubectl"), KUBECTL).toFile().setExecutable(true));
    Files.writeString(folder.resolve("password"), "a long secret\n");
    try (Cluster cluster = Cluster.start(Flavor.HOLDFAST, 1, folder.resolve("store"))) {
      endpoints = cluster.endpoints();
      assertTrue(run(SET_UP).endsWith("done\n"), this::errors);
      startShops();
      for (PageExample example : examples) {
        String printed =
            run("export HOLDFAST_USER=ann HOLDFAST_PASSWORD_FILE=password\n" + example.command());
        assertEquals(
            stable(example.output()), stable(printed), example.command() + "\n" + errors());
        assertEquals(restarts(example.output()), restarts(errors()));
      }
      assertEquals(List.of("shop-1", "shop-2", "shop-3", "shop-7"), deleted);
      ShopProcess last = shops.get(shops.size() - 1);
      Await.until(() -> last.hasStartedWith(8), PATIENCE, last::log);
    }
  }

  /** Acts as the Deployment while a script runs, and returns its standard output. */
  private String run(String script) {
    Map<String, String> environment =
        Map.of(
            "PATH",
            folder + ":" + ROOT + ":" + System.getenv("PATH"),
            "HOLDFAST_ENDPOINTS",
            endpoints,
            "HOLDFAST_DIAL_TIMEOUT",
            "60s",
            "HOLDFAST_COMMAND_TIMEOUT",
            "60s");
    List<String> command =
        List.of("bash", "-c", "cd \"$0\"; exec 2>errors\n" + script, folder.toString());
    CompletableFuture<Programs.Outcome> running =
        CompletableFuture.supplyAsync(() -> Programs.run(command, environment, PATIENCE));
    Await.until(
        () -> {
          List.copyOf(shops).forEach(this::reconcile);
          return running.isDone();
        },
        PATIENCE,
        this::errors);
    return running.join().out();
  }

  private String errors() {
    return ShopProcess.text(folder.resolve("errors"));
  }

  private static List<String> restarts(String output) {
    return output.lines().filter(line -> line.startsWith("holdfast: restarting")).toList();
  }

  /** Replaces a deleted pod. A canary finishes its start once the command has noticed it. */
  private void reconcile(ShopProcess shop) {
    Path home = folder.resolve(shop.name());
    try {
      if (errors().contains(shop.name() + " to become ready")) {
        Files.deleteIfExists(home.resolve(Shop.HOLD_FILE));
      }
      if (Files.deleteIfExists(home.resolve("deleted"))) {
        deleted.add(shop.name());
        shop.terminate();
        startShop(!errors().contains("to roll it back"));
      }
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }

  private void startShop(boolean held) throws IOException {
    Path home = Files.createDirectories(folder.resolve("shop-" + (shops.size() + 1)));
    if (held) {
      Files.createFile(home.resolve(Shop.HOLD_FILE));
    }
    shops.add(new ShopProcess(home, endpoints, Map.of("HOLDFAST_CONFIG_URL", url("shop"))));
  }

  private String url(String user) {
    return "etcd://%s?connectTimeout=1m&requestTimeout=2m&user=%s&passwordFile=%s"
        .formatted(endpoints, user, folder.resolve("password"));
  }

  private void startShops() throws IOException {
    try (Connection store = Drivers.connect(url("root"))) {
      store.put("config/shop/mode", "normal");
      for (int number = 1; number <= INSTANCES; number++) {
        startShop(false);
      }
      Await.until(
          () ->
              store.range(KeyRange.prefix("holdfast/instances/shop/")).keyValues().stream()
                      .filter(report -> report.value().asUtf8().contains("\"id\":"))
                      .count()
                  == INSTANCES,
          PATIENCE,
          () -> "not all instances report: " + shops.get(0).log());
    }
  }

  /**
   * Without the user, without what is random, and without the progress lines, which depend on
   * timing.
   */
  private static String stable(String output) {
    return output
        .replaceAll("(?m)^holdfast: .*\\n", "")
        .replace(" by ann", "")
        .replaceAll("ID \\p{XDigit}+", "ID")
        .replaceAll("shop-\\d", "shop");
  }
}
