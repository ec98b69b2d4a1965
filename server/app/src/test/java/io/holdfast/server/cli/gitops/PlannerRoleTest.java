package io.holdfast.server.cli.gitops;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.TextFormat;
import io.grpc.MethodDescriptor;
import io.holdfast.api.holdfastpb.HistoryGrpc;
import io.holdfast.api.holdfastpb.HistoryListRequest;
import io.holdfast.api.holdfastpb.LastingValuesRequest;
import io.holdfast.api.holdfastpb.MaskedKeysRequest;
import io.holdfast.api.holdfastpb.PreviewRequest;
import io.holdfast.api.holdfastpb.PreviewsGrpc;
import io.holdfast.api.holdfastpb.RolloutsGrpc;
import io.holdfast.driver.Connection;
import io.holdfast.driver.Drivers;
import io.holdfast.driver.ErrorState;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.admin.Administration;
import io.holdfast.driver.internal.ProtocolCalls;
import io.holdfast.driver.rollout.Draft;
import io.holdfast.driver.rollout.KeyChange;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/** A pipeline's role can plan, and never receives a secret. */
@Tag("unit")
@Tag("slow")
class PlannerRoleTest extends GitOpsFixture {
  private String name;
  private String planner;
  private Connection pipeline;

  @BeforeEach
  void applyAFolderWithSecrets() throws IOException {
    name = prefix.replace("/", "");
    prefix += "config/";
    file("pay/application.yaml", "size: 1\nold: 1\n");
    file("pay/application-prod.yaml", "db.password: ${pg}\npg: hunter-pg\npin: hunter-pin\n");
    admin("schema secrets " + prefix + "pay/ pin").exits(0);
    apply().exits(0);
    planner = user(name, "pay", "planner", "*");
    Properties login = new Properties();
    login.putAll(Map.of("user", name, "password", "pw"));
    pipeline = Drivers.connect("etcd://" + endpoint() + "?requestTimeout=60s", login);
  }

  @AfterEach
  void disconnect() {
    pipeline.close();
  }

  @Test
  void unchangedSecretsAreNoDrift() {
    plan(planner, "--exit-code", "--prune").exits(0).says("Nothing to change");
  }

  @Test
  void thePlanIsThatOfRootAndCanBeApplied() throws IOException {
    file("pay/application.yaml", "size: 5\n");
    file("pay/application-prod.yaml", "db.password: ${pg}\npg: hunter-pg\npin: other\n");
    Path saved = work.resolve("reviewed.plan");
    Result planned = plan(planner, "-w", "markdown", "--out=" + saved).exits(0);
    planned.says("1 -> 5", "old", "pin").omits("hunter").omits("may not").omits("would fail");
    assertEquals(plan("-w", "markdown").out(), planned.out());
    applySaved(saved).exits(0);
    assertEquals("other", properties("pay", "prod").get("pin"));
    assertFalse(properties("pay").containsKey("old"));
  }

  @Test
  void aSchemaViolationFailsThePlan() throws IOException {
    Path schema = Files.writeString(work.resolve("size.json"), "{\"type\": \"integer\"}");
    admin("schema set " + prefix + "pay/size " + schema).exits(0);
    file("pay/application.yaml", "size: five\n");
    plan(planner).exits(1).says("size");
  }

  @Test
  void noOptionOrFileMakesThePlanShowASecret() throws IOException {
    put("pay,prod/secrets.yaml", "token: hunter-document\n");
    file("pay/application.yaml", "a: ${pin}\nb: ${c.${pin}}\nd: ${token}\n");
    file("pay/application-prod.yaml", "other: 1\n");
    plan(planner, "--reveal", "--prune").says("pin", "pg").omits("hunter");
    plan(planner, "--reveal", "-w", "json").says("pin").omits("hunter");
  }

  @Test
  void noPreviewShowsASecret() throws IOException {
    put("pay,prod/secrets/x/y", "hunter-nested");
    String layer = prefix + "pay,prod/";
    for (String request :
        List.of(
            // The reference that makes pg a secret is gone before pg is.
            "assumed{changes{key:'L/db.password'}} revisions{changes{key:'L/pg'}} options{prefix:'P/'}",
            // Under this prefix, the key is the ordinary property y of an application x.
            "revisions{changes{key:'L/secrets/x/y'}} options{prefix:'L/secrets/' reveal:true}",
            "revisions{changes{key:'L/a' put{value:'${pin}'}}} options{prefix:'P/' reveal:true}",
            "revisions{changes{key:'L/a' put{value:'${b.${pin}}'}}} options{prefix:'P/' reveal:true}")) {
      String text = request.replace("L/", layer).replace("P/", prefix);
      String response =
          call(PreviewsGrpc.getPreviewMethod(), TextFormat.parse(text, PreviewRequest.class));
      assertTrue(response.contains("changes {"), response);
      assertFalse(response.contains("hunter"), response);
    }
  }

  @Test
  void keysAndHistoryComeWithoutSecrets() {
    put("pay,prod/url", "pg://app:hunter-url@db");
    String keys = maskedKeys(prefix + "pay,");
    assertTrue(keys.contains("pay,prod/url"), keys);
    assertFalse(keys.contains("hunter"), keys);

    HistoryListRequest.Builder request = HistoryListRequest.newBuilder().setReveal(true);
    request.getScopeBuilder().setPrefix(prefix).setApplication("pay");
    String history = call(HistoryGrpc.getListMethod(), request.build());
    assertTrue(history.contains("[apply "), history);
    assertFalse(history.contains("hunter"), history);
  }

  @Test
  void theRemedyForANewApplicationGrantsNoKey() throws IOException {
    file("till/application.yaml", "size: 1\n");
    plan(planner)
        .exits(5)
        .says("grant-application ROLE till --as planner")
        .omits("grant-permission");
  }

  @Test
  void aFolderForAllApplicationsNeedsNoPermissionOfItsOwn() throws IOException {
    file("common/application.yml", "region: north\n");
    plan(planner, "--search-paths={application},common", "--dialect=spring").exits(0).says("north");
  }

  @Test
  void aTemporaryChangeRevealsNoSecret() {
    Administration.of(store)
        .rollouts()
        .createTemporary(
            Draft.of(
                name,
                prefix + "pay/",
                "",
                KeyChange.put(prefix + "pay,prod/pin", "1"),
                KeyChange.put(prefix + "pay/size", "2")),
            Duration.ofHours(1));
    admin("rollout start " + name).exits(0);
    String lasting =
        call(
            RolloutsGrpc.getLastingValuesMethod(),
            LastingValuesRequest.newBuilder().addPrefixes(prefix).build());
    assertTrue(lasting.contains("pay/size"), lasting);
    assertFalse(lasting.contains("hunter"), lasting);
  }

  @Test
  void everythingElseIsDenied() {
    Administration admin = Administration.of(pipeline);
    assertDenied(() -> pipeline.get(prefix + "pay,prod/pin"));
    assertDenied(() -> pipeline.put(prefix + "pay/size", "2"));
    assertDenied(() -> admin.schemas().properties(prefix, "pay", List.of("prod"), true));
    assertDenied(() -> maskedKeys(prefix + "other/"));
    pull(planner, "--with-secrets", "--force").omits("hunter");
    apply(planner).exits(5);
  }

  @Test
  void aWiderPermissionOnTheReservedKeysPlansNothing() {
    admin("user revoke-role " + name + " " + name).exits(0);
    admin("role add wide").exits(0);
    admin("role grant-permission wide read holdfast/ --prefix").exits(0);
    admin("role grant-permission wide read holdfast/planners/ --prefix").exits(0);
    admin("user grant-role " + name + " wide").exits(0);
    assertDenied(() -> maskedKeys(prefix + "pay/"));
  }

  @Test
  void theNextApplicationOfTheNameIsNotPlanned() {
    admin("application delete pay --yes --prefix=" + prefix).exits(0);
    assertDenied(() -> maskedKeys(prefix + "pay/"));
  }

  private String maskedKeys(String under) {
    return call(
        PreviewsGrpc.getMaskedKeysMethod(),
        MaskedKeysRequest.newBuilder().setPrefix(under).build());
  }

  private <Q> String call(MethodDescriptor<Q, ?> method, Q request) {
    return pipeline.unwrap(ProtocolCalls.class).read("test", method, request).toString();
  }

  private static void assertDenied(Executable call) {
    assertEquals(
        ErrorState.PERMISSION_DENIED, assertThrows(HoldfastException.class, call).errorState());
  }
}
