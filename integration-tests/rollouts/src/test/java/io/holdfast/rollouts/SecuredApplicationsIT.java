package io.holdfast.rollouts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.driver.Connection;
import io.holdfast.driver.Drivers;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.Lease;
import io.holdfast.driver.PutRequest;
import io.holdfast.driver.admin.Administration;
import io.holdfast.driver.rollout.Draft;
import io.holdfast.driver.rollout.KeyChange;
import io.holdfast.driver.rollout.Plan;
import io.holdfast.driver.rollout.Rollout;
import io.holdfast.driver.rollout.Rollouts;
import io.holdfast.harness.Await;
import io.holdfast.harness.OperationsGuide;
import io.holdfast.harness.Ports;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The security guides, with mTLS and two real applications that have only their instance roles. */
@Tag("process")
@Tag("library-features")
class SecuredApplicationsIT {
  private static final Duration PATIENCE = Duration.ofMinutes(3);
  private static final String PAGE = "operate/access.md";
  private static final String APPROVED_ROLLOUT =
      """
      as() {
        HOLDFAST_CERT="$CERTS/clients/$1.pem" HOLDFAST_KEY="$CERTS/clients/$1.key" holdfast "${@:2}"
      }
      ID=$(as ann draft create faster --application orders --profile prod --set mode=fast -w json |
        jq -r .draft_id)
      as bob draft diff "faster@$ID"
      as bob draft approve "faster@$ID"
      as ann rollout start faster --stages 100% --bake 1s --wait
      """;

  @TempDir private Path folder;
  private final List<Integer> ports = Ports.free(2);
  private final String endpoint = "127.0.0.1:" + ports.get(0);

  @Test
  void twoApplicationsWorkWithTheLeastPermissions() throws IOException {
    String password = Files.writeString(folder.resolve("root"), "secret\n").toString();
    Map<String, String> anybody =
        Map.of(
            "CERTS",
            folder.toString(),
            "DATA_DIR",
            folder.resolve("data").toString(),
            "ROOT_PASSWORD",
            password,
            "CLIENT_URL",
            "https://" + endpoint,
            "PEER_URL",
            "https://127.0.0.1:" + ports.get(1),
            "HOLDFAST_ENDPOINTS",
            "https://" + endpoint,
            "HOLDFAST_CACERT",
            file("ca.pem"));
    Map<String, String> admin = new HashMap<>(anybody);
    admin.putAll(
        Map.of(
            "HOLDFAST_USER",
            "root",
            "HOLDFAST_PASSWORD_FILE",
            password,
            "HOLDFAST_CERT",
            file("admin.pem"),
            "HOLDFAST_KEY",
            file("admin.key")));
    try (OperationsGuide guide = new OperationsGuide(folder)) {
      guide.walk("operate/install.md", "Use client certificates instead", anybody);
      guide.walk("changes/roll-out.md", "Prepare the application", admin);
      guide.walk(PAGE, "Limit a team to one profile", admin);
      try (Connection root = Drivers.connect(url("admin") + "&user=root&passwordFile=" + password);
          Connection ann = Drivers.connect(url("ann"))) {
        root.put("config/application/mode", "normal");
        try (ShopProcess shop = start("shop");
            ShopProcess orders = start("orders")) {
          awaitSchemaAndReport(root, shop);
          awaitSchemaAndReport(root, orders);
          root.put("config/shop/mode", "open");
          ann.put("config/orders,prod/mode", "slow");
          Await.until(
              () -> shop.has("open") && orders.has("slow"),
              PATIENCE,
              () -> shop.log() + orders.log());

          guide.walk(PAGE, "Name the approvers", admin);
          String printed = guide.run("an approved rollout", APPROVED_ROLLOUT, anybody);
          assertTrue(printed.endsWith("faster: completed\n"), printed);
          assertEquals(List.of("normal", "slow", "fast"), orders.modes());
          neverGetsAnEffectThatWasNotApproved(root, ann, orders);

          Rollouts rollouts = Administration.of(root).rollouts();
          rollouts.create(
              Draft.of("close", "config/shop/", "", KeyChange.put("config/shop/mode", "closed")));
          rollouts.start("close", new Plan("1", Duration.ofHours(1), PATIENCE));
          Await.until(() -> shop.has("closed"), PATIENCE, shop::log);
          assertEquals(List.of("normal", "open", "closed"), shop.modes());
          assertFalse(
              (shop.log() + orders.log()).contains("permission"), shop.log() + orders.log());
          orders.terminate();
          startsWithAChange(Administration.of(ann).rollouts());
        }
      }
      assertDenied("shop", store -> store.get("config/orders,prod/mode"));
      assertDenied("shop", store -> store.put("config/shop/mode", "own"));
      assertDenied("orders", store -> store.get("config/orders,dev/mode"));
    }
  }

  /** The draft removes prod's override. The base value then changes, and later its lease ends. */
  private void neverGetsAnEffectThatWasNotApproved(
      Connection root, Connection ann, ShopProcess orders) {
    Rollouts rollouts = Administration.of(ann).rollouts();
    String base = "config/orders/mode";
    Lease lease = root.lease(Duration.ofHours(1), (lost, cause) -> {});
    root.put(PutRequest.of(base, "approved").withLease(lease.id()));
    rollouts.create(
        Draft.of("inherit", "config/orders/", "", KeyChange.delete("config/orders,prod/mode")));
    try (Connection bob = Drivers.connect(url("bob"))) {
      Administration.of(bob)
          .rollouts()
          .approve(
              "inherit",
              Administration.of(bob).rollouts().get("inherit").orElseThrow().draft().id());
    }
    List<Runnable> changes = List.of(() -> root.put(base, "unseen"), lease::close);
    for (Runnable change : changes) {
      root.put(PutRequest.of(base, "approved").withLease(lease.id()));
      rollouts.start("inherit", new Plan("1", Duration.ofHours(1), PATIENCE));
      Await.until(() -> orders.has("approved"), PATIENCE, orders::log);
      change.run();
      Await.until(() -> !orders.has("approved"), PATIENCE, orders::log);
    }
    assertEquals(
        List.of("normal", "slow", "fast", "approved", "fast", "approved", "fast"), orders.modes());
  }

  /** Its role is for one profile. */
  private void startsWithAChange(Rollouts rollouts) throws IOException {
    KeyChange change = KeyChange.put("config/orders,prod/workers", "8");
    String id = rollouts.create(Draft.of("more", "config/orders/", "", change)).draft().id();
    try (Connection bob = Drivers.connect(url("bob"))) {
      Administration.of(bob).rollouts().approve("more", id);
    }
    rollouts.start("more", new Plan("1", Duration.ZERO, PATIENCE).withRestart(PATIENCE));
    try (ShopProcess orders = start("orders")) {
      Await.until(
          () -> !rollouts.get("more").orElseThrow().state().isActive(), PATIENCE, orders::log);
      Rollout ended = rollouts.get("more").orElseThrow();
      assertEquals(Rollout.State.COMPLETED, ended.state(), ended::toString);
      Await.until(() -> orders.hasStartedWith(8), PATIENCE, orders::log);
    }
  }

  private void assertDenied(String user, Consumer<Connection> request) {
    try (Connection store = Drivers.connect(url(user))) {
      assertEquals(
          "PERMISSION_DENIED",
          assertThrows(HoldfastException.class, () -> request.accept(store)).status());
    }
  }

  private static void awaitSchemaAndReport(Connection root, ShopProcess instance) {
    KeyRange reports = KeyRange.prefix("holdfast/instances/" + instance.name() + "/");
    Await.until(
        () ->
            instance.has("normal")
                && instance.log().contains("published the schema")
                && root.range(reports).keyValues().stream()
                    .anyMatch(report -> report.value().asUtf8().contains("\"id\":")),
        PATIENCE,
        instance::log);
  }

  private ShopProcess start(String application) throws IOException {
    return new ShopProcess(
        folder.resolve(application),
        endpoint,
        Map.of(
            "HOLDFAST_CONFIG_URL",
            url(application),
            "HOLDFAST_CONFIG_APPLICATION",
            application,
            "HOLDFAST_CONFIG_PUBLISH_SCHEMA",
            "true",
            "MP_CONFIG_PROFILE",
            "prod"));
  }

  private String url(String client) {
    return "etcd://%s?connectTimeout=1m&requestTimeout=1m&tls=verify-full&rootcert=%s&cert=%s&key=%s"
        .formatted(endpoint, file("ca.pem"), file(client + ".pem"), file(client + ".key"));
  }

  private String file(String name) {
    return folder.resolve("clients").resolve(name).toString();
  }
}
