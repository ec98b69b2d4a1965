package io.holdfast.rollouts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.holdfast.harness.Await;
import io.holdfast.harness.Cluster;
import io.holdfast.harness.Etcdctl;
import io.holdfast.harness.Flavor;
import io.holdfast.harness.OperationsGuide;
import io.holdfast.harness.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the guide to the libraries on etcd, with authentication and a real application. */
@Tag("process")
@Tag("application-rollouts")
class ExistingEtcdGuideIT {
  private static final String PAGE = "migrate/etcd.md";
  private static final Duration PATIENCE = Duration.ofMinutes(3);

  @TempDir private Path folder;

  @Test
  void anApplicationWithTheGuidesRoleGetsTheChange() throws IOException {
    assumeTrue(
        Programs.available("etcd") && Programs.available("etcdctl"), "needs etcd and etcdctl");
    Path data = Files.createDirectory(folder.resolve("store"));
    try (Cluster etcd = Cluster.start(Flavor.ETCD, 1, data, "--bcrypt-cost=4");
        OperationsGuide guide = new OperationsGuide(folder)) {
      prepare(new Etcdctl(etcd.endpoints()));
      Map<String, String> root =
          Map.of(
              "ETCDCTL_ENDPOINTS",
              etcd.endpoints(),
              "ETCDCTL_USER",
              "root:secret",
              "ETCDCTL_DIAL_TIMEOUT",
              "60s",
              "ETCDCTL_COMMAND_TIMEOUT",
              "60s");
      guide.walk(PAGE, "Grant access", root);
      Map<String, String> settings =
          Map.of(
              "HOLDFAST_CONFIG_PROFILE",
              "prod",
              "HOLDFAST_CONFIG_PUBLISH_SCHEMA",
              "",
              "HOLDFAST_CONFIG_DRIVER_PASSWORD",
              "secret");
      try (ShopProcess shop =
          new ShopProcess(folder.resolve("shop"), "shop@" + etcd.endpoints(), settings)) {
        Await.until(() -> shop.has("normal"), PATIENCE, shop::log);
        guide.walk(PAGE, "Change a value", root);
        Await.until(() -> shop.has("fast"), PATIENCE, shop::log);
        assertFalse(shop.log().contains("permission"), shop::log);
      }
    }
  }

  private static void prepare(Etcdctl etcdctl) {
    for (String command :
        List.of(
            "put config/shop/mode normal",
            "user add root:secret",
            "user add shop:secret",
            "user grant-role root root",
            "auth enable")) {
      Programs.Outcome outcome = etcdctl.run(command.split(" ", -1));
      assertEquals(0, outcome.exitCode(), outcome.err());
    }
  }
}
