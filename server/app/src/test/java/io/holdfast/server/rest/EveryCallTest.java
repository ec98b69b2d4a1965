package io.holdfast.server.rest;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.grpc.MethodDescriptor;
import io.grpc.ServiceDescriptor;
import io.holdfast.api.etcdserverpb.AuthGrpc;
import io.holdfast.api.etcdserverpb.ClusterGrpc;
import io.holdfast.api.etcdserverpb.KVGrpc;
import io.holdfast.api.etcdserverpb.LeaseGrpc;
import io.holdfast.api.etcdserverpb.MaintenanceGrpc;
import io.holdfast.api.etcdserverpb.WatchGrpc;
import io.holdfast.api.holdfastpb.ActivityGrpc;
import io.holdfast.api.holdfastpb.AlertsGrpc;
import io.holdfast.api.holdfastpb.ApplicationsGrpc;
import io.holdfast.api.holdfastpb.AuditGrpc;
import io.holdfast.api.holdfastpb.EncryptionGrpc;
import io.holdfast.api.holdfastpb.ErasureGrpc;
import io.holdfast.api.holdfastpb.HistoryGrpc;
import io.holdfast.api.holdfastpb.PreviewsGrpc;
import io.holdfast.api.holdfastpb.RolesGrpc;
import io.holdfast.api.holdfastpb.RolloutsGrpc;
import io.holdfast.api.holdfastpb.SchemasGrpc;
import io.holdfast.api.holdfastpb.StartsGrpc;
import io.holdfast.api.holdfastpb.TenantsGrpc;
import io.holdfast.api.v3electionpb.ElectionGrpc;
import io.holdfast.api.v3lockpb.LockGrpc;
import io.holdfast.driver.testing.GeneratedPage;
import io.holdfast.server.grpc.LiveMember;
import io.quarkus.test.junit.QuarkusTest;
import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Every call there is, by everybody there is, through every door: the answers are the table in
 * {@code docs/reference/rest.md}. A call that is new fails here until {@link SampleRequests} knows
 * what to ask it for.
 */
@QuarkusTest
@Tag("unit")
@Tag("quarkus")
@Timeout(300)
class EveryCallTest {
  private static final String INTRODUCTION =
      """
      ## Permissions

      With [authentication](../operate/access.md), gRPC, the JSON gateway and the REST API check the same permissions. The table is for keys
      under `own/`. There, `reader` may read, `writer` may write, and `owner` may do both. `other` has permissions only elsewhere, and `revoked`
      lost them after signing in. `operator` has every admin privilege but no keys. Root wrote the sample draft, and so cannot review it. Callers
      that a row omits get `permission denied`, except that `nobody`, the anonymous caller, is asked to authenticate.

      Some calls in root's row, such as `Rollouts/Join` and Config Server's, need only permissions on an application's keys, which these callers
      lack. Every user may change their own password and sign out.

      """;

  /** Root is last: it may turn users off. */
  private static final List<String> CALLERS =
      List.of("nobody", "revoked", "reader", "writer", "owner", "other", "operator", "root");

  private static final List<ServiceDescriptor> SERVICES =
      List.of(
          KVGrpc.getServiceDescriptor(),
          WatchGrpc.getServiceDescriptor(),
          LeaseGrpc.getServiceDescriptor(),
          LockGrpc.getServiceDescriptor(),
          ElectionGrpc.getServiceDescriptor(),
          ClusterGrpc.getServiceDescriptor(),
          MaintenanceGrpc.getServiceDescriptor(),
          AuditGrpc.getServiceDescriptor(),
          RolesGrpc.getServiceDescriptor(),
          TenantsGrpc.getServiceDescriptor(),
          EncryptionGrpc.getServiceDescriptor(),
          SchemasGrpc.getServiceDescriptor(),
          RolloutsGrpc.getServiceDescriptor(),
          PreviewsGrpc.getServiceDescriptor(),
          AlertsGrpc.getServiceDescriptor(),
          StartsGrpc.getServiceDescriptor(),
          HistoryGrpc.getServiceDescriptor(),
          ActivityGrpc.getServiceDescriptor(),
          ApplicationsGrpc.getServiceDescriptor(),
          ErasureGrpc.getServiceDescriptor(),
          AuthGrpc.getServiceDescriptor());

  @TempDir static Path directory;
  private static LiveMember member;
  private static Doors doors;
  private static SampleRequests requests;

  @BeforeAll
  static void start() throws Exception {
    member = LiveMember.start(directory);
    doors = new Doors(member);
    requests = new SampleRequests(doors);
    requests.addUsers(CALLERS);
  }

  @AfterAll
  static void stop() throws Exception {
    member.close();
  }

  /** Everybody may ask whether a member is healthy, and what it offers. */
  @Test
  void noServiceIsForgotten() {
    Set<String> served = new TreeSet<>(member.serviceNames());
    SERVICES.forEach(service -> served.remove(service.getName()));
    assertEquals(
        Set.of(
            "grpc.health.v1.Health",
            "grpc.reflection.v1.ServerReflection",
            "grpc.reflection.v1alpha.ServerReflection"),
        served);
  }

  @Test
  void everyCallHasAPath() {
    Set<String> without = new TreeSet<>();
    methods().forEach(method -> without.add(method.getFullMethodName()));
    GatewayRoutes.all().values().forEach(method -> without.remove(method.getFullMethodName()));
    assertEquals(Set.of("etcdserverpb.KV/RangeStream"), without, "etcd has no path for it either");
  }

  /** HEAD is answered as GET is, and the description to everybody. */
  @Test
  void noAddressIsForgotten() throws Exception {
    JsonObject paths = doors.get("/api/v1/openapi.json", "").getJsonObject("paths");
    Set<String> rows = requests.ofApiForPeople().keySet();
    Set<String> without = new TreeSet<>();
    for (String path : paths.fieldNames()) {
      for (String method : paths.getJsonObject(path).fieldNames()) {
        String call = method.toUpperCase(Locale.ROOT) + " " + path;
        String row = "`" + call.replace("{name}", "\\w+").replaceAll("\\{.*}", ".+") + "(\\?.*)?`";
        if (!Set.of("head", "parameters").contains(method)
            && rows.stream().noneMatch(known -> known.matches(row))) {
          without.add(call);
        }
      }
    }
    // Two routes would revoke the callers' tokens; ConsoleRoutesTest covers them.
    assertEquals(
        Set.of("GET /api/v1/openapi.json", "POST /api/v1/password", "POST /api/v1/sign-out"),
        without);
  }

  static Stream<MethodDescriptor<?, ?>> methods() {
    return SERVICES.stream().flatMap(service -> service.getMethods().stream());
  }

  @Test
  void everybodyIsAnsweredAsThePageSays() throws Exception {
    new GeneratedPage("rest.md", "(?s)## Permissions\\n.*")
        .check(INTRODUCTION + table(), Boolean.getBoolean("holdfast.docs.update"));
  }

  private static String table() throws Exception {
    Map<String, List<String>> table = new LinkedHashMap<>();
    List<MethodDescriptor<?, ?>> last = new ArrayList<>();
    for (MethodDescriptor<?, ?> method : methods().toList()) {
      if (method == AuthGrpc.getAuthDisableMethod()) {
        last.add(method);
      } else {
        append(table, method);
      }
    }
    for (Map.Entry<String, Doors.Question> question : requests.ofApiForPeople().entrySet()) {
      row(table, question.getKey().replace("/api/v1", ""), question.getValue());
    }
    for (MethodDescriptor<?, ?> method : last) {
      append(table, method);
    }
    StringBuilder text = new StringBuilder("| Allowed callers | Calls |\n|---|---|\n");
    table.forEach(
        (callers, calls) ->
            text.append("| " + callers + " | " + String.join("<br> ", calls) + " |\n"));
    return text.toString();
  }

  private static void append(Map<String, List<String>> table, MethodDescriptor<?, ?> method)
      throws Exception {
    String name = method.getFullMethodName().replaceAll(".*\\.", "");
    for (SampleRequests.Sample sample : requests.of(method)) {
      row(table, name + sample.note(), token -> answer(method, sample, token));
    }
  }

  /** What gRPC and JSON answer, which has to be the same. */
  private static String answer(
      MethodDescriptor<?, ?> method, SampleRequests.Sample sample, String token) throws Exception {
    Set<String> answers = new TreeSet<>();
    for (String request : sample.requests().call()) {
      answers.add(doors.byGrpc(method, request, token));
    }
    for (Map.Entry<String, MethodDescriptor<?, ?>> route : GatewayRoutes.current().entrySet()) {
      if (route.getValue() == method) {
        for (String request : sample.requests().call()) {
          answers.add(doors.byJson(route.getKey(), request, token));
        }
      }
    }
    assertEquals(
        1, answers.size(), () -> method.getFullMethodName() + sample.note() + ": " + answers);
    return answers.iterator().next();
  }

  /** Adds the call to the row of the callers that may make it. All others must be refused. */
  private static void row(Map<String, List<String>> table, String call, Doors.Question question)
      throws Exception {
    List<String> allowed = new ArrayList<>();
    for (String caller : CALLERS) {
      String answer = question.ask(requests.tokenOf(caller));
      if (answer.equals("yes")) {
        allowed.add(caller);
      } else {
        assertEquals(caller.equals("nobody") ? "sign in" : "no", answer, call + " by " + caller);
      }
    }
    table.computeIfAbsent(String.join(", ", allowed), callers -> new ArrayList<>()).add(call);
  }
}
