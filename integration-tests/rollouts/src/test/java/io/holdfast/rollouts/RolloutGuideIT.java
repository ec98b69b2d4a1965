package io.holdfast.rollouts;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.holdfast.driver.Connection;
import io.holdfast.driver.Drivers;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.admin.Administration;
import io.holdfast.driver.rollout.Rollouts;
import io.holdfast.harness.Await;
import io.holdfast.harness.Cluster;
import io.holdfast.harness.Flavor;
import io.holdfast.harness.PageExample;
import io.holdfast.harness.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The commands of the guide to rollouts print what it shows, with four real instances. */
@Tag("process")
class RolloutGuideIT {
  private static final Duration PATIENCE = Duration.ofMinutes(3);
  private static final Path ROOT = Path.of(System.getProperty("holdfast.root"));
  private static final int INSTANCES = 4;
  private static final String DELETE_POD = "kubectl delete pod ";

  @TempDir private Path folder;

  private final List<ShopProcess> shops = new ArrayList<>();

  @AfterEach
  void stop() {
    shops.forEach(ShopProcess::close);
  }

  @Test
  void theExamplesPrintWhatThePageSays() throws IOException {
    List<PageExample> examples =
        PageExample.allOf(Files.readString(ROOT.resolve("docs/getting-started/rollouts.md")));
    assertEquals(20, examples.size());
    try (Cluster cluster = Cluster.start(Flavor.HOLDFAST, 1, folder.resolve("store"))) {
      startShops(cluster.endpoints());
      Map<String, String> environment =
          Map.of(
              "PATH",
              ROOT + ":" + System.getenv("PATH"),
              "HOLDFAST_ENDPOINTS",
              cluster.endpoints(),
              "HOLDFAST_DIAL_TIMEOUT",
              "60s",
              "HOLDFAST_COMMAND_TIMEOUT",
              "60s");
      for (PageExample example : examples) {
        if (example.command().startsWith(DELETE_POD)) {
          replacePod(example.command().substring(DELETE_POD.length()), cluster.endpoints());
          continue;
        }
        Programs.Outcome outcome =
            Programs.run(List.of("bash", "-c", example.command()), environment, PATIENCE);
        assertEquals(
            stable(example.output()),
            stable(outcome.out()),
            example.command() + "\n" + outcome.err());
      }
    }
  }

  /** Does what a Deployment does, once the rollout waits for it. */
  private void replacePod(String name, String endpoints) throws IOException {
    try (Connection store = Drivers.connect("etcd://" + endpoints + "?requestTimeout=2m")) {
      Rollouts rollouts = Administration.of(store).rollouts();
      Await.until(
          () ->
              rollouts.list("").stream()
                  .filter(one -> one.state().isActive())
                  .flatMap(
                      one ->
                          rollouts.get(one.name()).orElseThrow().findings().waitingFor().stream())
                  .anyMatch(awaited -> awaited.startsWith("1 instance to start")),
          PATIENCE,
          () -> "no stage waits for a pod: " + rollouts.list(""));
    }
    shops.stream().filter(shop -> shop.name().equals(name)).forEach(ShopProcess::terminate);
    ShopProcess next = new ShopProcess(folder.resolve("shop-" + (shops.size() + 1)), endpoints);
    shops.add(next);
    Await.until(() -> next.log().contains("starting with the changes"), PATIENCE, next::log);
  }

  private void startShops(String endpoints) throws IOException {
    try (Connection store = Drivers.connect("etcd://" + endpoints + "?requestTimeout=2m")) {
      store.put("config/shop/mode", "normal");
      for (int number = 1; number <= INSTANCES; number++) {
        shops.add(new ShopProcess(folder.resolve("shop-" + number), endpoints));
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

  /** Without what is random, and without the progress lines, which depend on timing. */
  private static String stable(String output) {
    return output
        .replaceAll("(?m)^holdfast: .*\\n", "")
        .replaceAll("ID \\p{XDigit}+", "ID")
        .replaceAll("shop-\\d", "shop");
  }
}
