package io.holdfast.server.configuration.change;

import static io.holdfast.server.configuration.change.Teams.WAITING;
import static io.holdfast.server.configuration.change.Teams.assertRefused;
import static io.holdfast.server.configuration.change.Teams.draft;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.MetadataUtils;
import io.holdfast.api.etcdserverpb.AuthGrpc;
import io.holdfast.api.etcdserverpb.AuthenticateRequest;
import io.holdfast.api.holdfastpb.AlertReportRequest;
import io.holdfast.api.holdfastpb.AlertsGrpc;
import io.holdfast.api.holdfastpb.AlertsResponse;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.admin.Administration;
import io.holdfast.driver.rollout.Alerts;
import io.holdfast.driver.rollout.Plan;
import io.holdfast.driver.rollout.Rollout;
import io.holdfast.driver.rollout.Rollouts;
import io.holdfast.server.audit.AuditLog;
import io.holdfast.server.configuration.check.SchemaStore;
import io.holdfast.server.logfile.LogRotation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A firing alert blocks the staged rollouts that it would abort, and no others. */
@Tag("unit")
@Tag("slow")
@Timeout(120)
class FiringAlertsTest {
  private static final String SENDER = "alertmanager";
  private static final Map<String, AlertsGrpc.AlertsBlockingStub> STUBS = new HashMap<>();

  @TempDir static Path directory;
  private static AuditLog audit;
  private static SchemaStore store;
  private static Teams teams;
  private static Rollouts root;

  @BeforeAll
  static void start() throws Exception {
    LogRotation rotation = new LogRotation(1 << 20, 0, Duration.ZERO, false, false);
    audit = AuditLog.open(directory.resolve("audit.log"), rotation);
    store = new SchemaStore(directory.resolve("data"), audit);
    teams = new Teams(store);
    teams.add(SENDER, RolloutKeys.INSTANCES);
    root = teams.root().rollouts();
  }

  @AfterAll
  static void stop() throws IOException {
    teams.close();
    audit.close();
  }

  private static AlertsGrpc.AlertsBlockingStub stubOf(String user) {
    Metadata token = new Metadata();
    token.put(
        Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER),
        AuthGrpc.newBlockingStub(store.member().channel())
            .authenticate(AuthenticateRequest.newBuilder().setName(user).setPassword(user).build())
            .getToken());
    return AlertsGrpc.newBlockingStub(store.member().channel())
        .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(token));
  }

  private static AlertsResponse send(String user, AlertReportRequest.Builder report) {
    return STUBS.computeIfAbsent(user, FiringAlertsTest::stubOf).report(report.build());
  }

  private static AlertReportRequest.Builder firing(String layer, String... names) {
    AlertReportRequest.Builder report = AlertReportRequest.newBuilder().setLayer(layer);
    for (String name : names) {
      report.addFiringBuilder().setFingerprint(name).setName(name);
    }
    return report;
  }

  /** Creates a draft for a layer under config/, and an instance that reads it. */
  private static void prepare(String name, String layer) {
    String report =
        "{\"id\":\"%x\",\"prefixes\":[\"config/%s/\"]}".formatted(name.hashCode(), layer);
    teams
        .as("root")
        .put(RolloutKeys.INSTANCES + layer.replaceFirst(",.*", "") + "/" + name, report);
    root.create(draft(name, "config/" + layer + "/size", name));
  }

  private static Alerts alertsOf(String user) {
    return Administration.of(teams.as(user)).alerts();
  }

  private static List<String> names(List<Alerts.Alert> alerts) {
    return alerts.stream().map(Alerts.Alert::name).toList();
  }

  @Test
  void itBlocksItsProfileAndTheBaseLayerButNotItsFix() throws Exception {
    List.of("shop", "shop,prod", "shop,dev").forEach(one -> prepare(one.replace(',', '-'), one));
    send(SENDER, firing("other/shop/", "OtherRoot"));
    send(SENDER, firing("config/shop,prod/", "Errors"));
    assertRefused(
        "alert Errors is firing for config/shop,prod/", () -> root.start("shop", WAITING));
    assertRefused("--ignore-alerts", () -> root.start("shop-prod", WAITING));
    root.start("shop-dev", WAITING);

    root.start("shop-prod", WAITING.ignoringAlerts());
    AlertsResponse repeated = send(SENDER, firing("config/shop,prod/", "Errors", "New"));
    assertTrue(repeated.getAlerts(0).getIgnored());
    assertFalse(repeated.getAlerts(1).getIgnored());
    while (!Files.readString(directory.resolve("audit.log")).contains("Start+ignore-alerts")) {
      TimeUnit.MILLISECONDS.sleep(20);
    }
    root.abort("shop-prod", "");
    assertRefused("Errors and 1 more", () -> root.start("shop-prod", WAITING));
    assertEquals(Rollout.State.COMPLETED, root.start("shop-prod", Plan.AT_ONCE).state());
  }

  @Test
  void itExpiresUnlessItIsRepeated() throws InterruptedException {
    prepare("mail", "mail");
    send(SENDER, firing("config/mail/", "Repeated", "Silenced").setTtlSeconds(1));
    send(SENDER, firing("config/mail/", "Repeated"));
    while (!names(alertsOf("root").list("config/mail/")).equals(List.of("Repeated"))) {
      TimeUnit.MILLISECONDS.sleep(50);
    }
    assertRefused("alert Repeated is firing", () -> root.start("mail", WAITING));
    send(SENDER, firing("config/mail/").addResolved("Repeated"));
    root.start("mail", WAITING);
    assertEquals(
        0, teams.as("root").range(KeyRange.prefix(LayerAlerts.PREFIX + "config/mail/")).count());
  }

  @Test
  void teamsAndEnvironmentsAreIsolated() {
    teams.add("stranger", "config/other/");
    teams.add("tester", "config/till,dev/");
    teams.add("operator", "config/till,prod/");
    prepare("till", "till");
    prepare("till-dev", "till,dev");
    for (String layer : List.of("config/till/", "config/till,prod/")) {
      assertEquals(
          Status.Code.PERMISSION_DENIED,
          assertThrows(StatusRuntimeException.class, () -> send("tester", firing(layer, "x")))
              .getStatus()
              .getCode());
    }
    send("tester", firing("config/till,dev/", "Dev"));
    assertRefused("alert Dev", () -> root.start("till-dev", WAITING));
    root.start("till", WAITING);

    send(SENDER, firing("config/till/", "All"));
    send(SENDER, firing("config/till,prod/", "Prod"));
    send("operator", firing("config/till,prod/").addResolved("Prod"));
    assertEquals(List.of(), alertsOf("stranger").list(""));
    assertRefused("permission denied", () -> alertsOf("stranger").clear("config/till/", ""));
    assertEquals(List.of("All", "Dev"), names(alertsOf("tester").list("config/till/")));
    assertRefused("permission denied", () -> alertsOf("operator").clear("config/till/", "All"));
    assertEquals(List.of("Prod"), names(alertsOf("operator").clear("config/till/", "")));
    assertEquals(List.of("All", "Dev"), names(alertsOf("root").list("config/till/")));
  }

  @Test
  void oneUsersAlertsAreLimited() {
    String[] many =
        IntStream.range(0, 1000).mapToObj(i -> i + "x".repeat(500)).toArray(String[]::new);
    assertTrue(send(SENDER, firing("config/loud/", many)).getSerializedSize() < 40_000);
    for (int profile = 1; profile < 32; profile++) {
      send(SENDER, firing("config/loud," + profile + "/", "One"));
    }
    assertThrows(
        StatusRuntimeException.class, () -> send(SENDER, firing("config/loud,32/", "One")));
    send(SENDER, firing("config/quiet/", "One"));
    send("root", firing("config/loud,32/", "One"));
  }

  /** The abort that follows an alert's record finds every rollout that started before it. */
  @Test
  void noRolloutStartsAfterAnAlertIsRecorded() {
    prepare("race", "race");
    for (int round = 0; round < 20; round++) {
      CompletableFuture<AlertsResponse> alert =
          CompletableFuture.supplyAsync(() -> send(SENDER, firing("config/race/", "Errors")));
      try {
        root.start("race", WAITING);
        long started =
            teams.as("root").get(RolloutKeys.ACTIVE + "config/race/").orElseThrow().modRevision();
        assertTrue(started < alert.join().getHeader().getRevision());
        root.abort("race", "");
      } catch (HoldfastException refused) {
        assertTrue(refused.getMessage().contains("is firing"), refused::getMessage);
      }
      alert.join();
      alertsOf("root").clear("config/race/", "");
    }
  }
}
