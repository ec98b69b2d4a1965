package io.holdfast.server.rest;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.grpc.MethodDescriptor;
import io.holdfast.api.etcdserverpb.AuthGrpc;
import io.holdfast.server.audit.RecordedAudit;
import io.holdfast.server.crypto.KeyRing;
import io.holdfast.server.grpc.LiveMember;
import io.holdfast.server.member.Member;
import io.holdfast.server.member.config.MemberConfig;
import io.holdfast.server.port.FreePort;
import io.quarkus.test.junit.QuarkusTest;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.Route;
import io.vertx.ext.web.Router;
import jakarta.inject.Inject;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Every RPC and route leaves a record with its caller, unless it is listed here as changing
 * nothing. {@link EveryCallTest} checks that the samples cover all services and REST resources.
 */
@QuarkusTest
@Tag("unit")
@Tag("quarkus")
@Timeout(300)
class EveryChangeIsAuditedTest {
  /** Has the root role. The samples are prepared by the user root, whose records do not count. */
  private static final String USER = "operator";

  private static final String LOG_LEVEL = "/config/local/log";

  /** A lease renewal changes nothing that is stored. Signing in has no caller yet. */
  private static final Pattern READING_RPCS =
      Pattern.compile(
          "KV/Range(Stream)?|Watch/Watch|Lease/Lease(KeepAlive|TimeToLive|Leases)"
              + "|Election/(Leader|Observe)|Cluster/MemberList|Maintenance/(Status|Snapshot)|Audit/Authors"
              + "|Roles/(Get|List)|Tenants/List|Encryption/(Status|Ranges)|Schemas/(List|Check|CheckVersion|Properties|Plan|Layers|Instances)"
              + "|Rollouts/(Get|List|Diff|Plan|Overlay|LastingValues|ListApprovalRules)"
              + "|Previews/(Preview|PreviewInParts|MaskedKeys)|Alerts/List|History/(List|PlanRollback)"
              + "|Activity/List|Applications/(Describe|List|Coordination)"
              + "|Auth/(AuthStatus|Authenticate|UserGet|UserList|RoleGet|RoleList)");

  private static final Pattern READING_RESOURCES =
      Pattern.compile(
          "`(GET .*|POST /api/v1/((layer|property)-update|parse|masks|check|plan|preview|schemas/check.*))`");
  private static final Pattern READING_PAGES =
      Pattern.compile(
          "/(health|version|(livez|readyz)(/.*)?|console/?|console/sso.json|swagger|v3/openapi.json)");

  @TempDir static Path directory;
  private static final RecordedAudit AUDIT = new RecordedAudit();

  private final SortedMap<String, List<String>> peers = new TreeMap<>();
  @Inject Router router;

  private Doors doors;
  private SampleRequests samples;

  private Member learner;
  private final Set<String> unaudited = new TreeSet<>();

  @Test
  void noPageIsForgotten() {
    assertEquals(
        Set.of(LOG_LEVEL),
        router.getRoutes().stream()
            .filter(route -> !Set.of(HttpMethod.GET).equals(route.methods()))
            .map(Route::getPath)
            .filter(Objects::nonNull)
            .filter(
                path ->
                    !GatewayRoutes.all().containsKey(path) && !path.matches("/(api/v1|v3\\w*)/?"))
            .filter(READING_PAGES.asMatchPredicate().negate())
            .collect(Collectors.toSet()));
  }

  @Test
  void everyChangeIsRecordedWithItsCaller() throws Exception {
    try (LiveMember member =
        LiveMember.startConfigured(
            directory.resolve("data"), AUDIT, config -> configure(config, "default"))) {
      doors = new Doors(member);
      samples = new SampleRequests(doors);
      samples.addUsers(
          List.of("nobody", "revoked", "reader", "writer", "owner", "other", USER, "root"));
      asRoot("auth/user/grant", "{'user':'operator','role':'root'}");

      String level = doors.get(LOG_LEVEL, "").encode();
      for (String user : List.of(USER, "reader")) {
        check(LOG_LEVEL, user, token -> doors.byAddress("PUT", LOG_LEVEL, level, token));
      }
      for (Map.Entry<String, Doors.Question> route : samples.ofApiForPeople().entrySet()) {
        if (!READING_RESOURCES.matcher(route.getKey()).matches()) {
          check(route.getKey(), USER, effective(route.getKey(), route.getValue()));
        }
      }
      Comparator<MethodDescriptor<?, ?>> disableLast =
          Comparator.comparing(method -> method.equals(AuthGrpc.getAuthDisableMethod()));
      for (MethodDescriptor<?, ?> method : EveryCallTest.methods().sorted(disableLast).toList()) {
        String name = method.getFullMethodName().replaceAll(".*\\.", "");
        if (!READING_RPCS.matcher(name).matches()) {
          String request = effective(name, method).replace('\'', '"');
          check(name, USER, token -> doors.byGrpc(method, request, token));
        }
      }
    } finally {
      if (learner != null) {
        learner.close();
      }
    }
    assertEquals(Set.of(), unaudited);
  }

  private void check(String name, String user, Doors.Question call) throws Exception {
    asRoot("kv/put", "{'key':'" + SampleRequests.base64("own/absent") + "'}");
    int before = AUDIT.records().size();

    // Repeated, because a learner must catch up first. The leader's later steps have no address.
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(10);
    while (AUDIT.records().stream()
        .skip(before)
        .noneMatch(one -> one.user().equals(user) && !one.origin().address().isEmpty())) {
      if (System.nanoTime() - deadline > 0) {
        unaudited.add(name + " by " + user);
        return;
      }
      call.ask(samples.tokenOf(user));
      TimeUnit.MILLISECONDS.sleep(20);
    }
  }

  /** Replaces the samples that change nothing. */
  private Doors.Question effective(String route, Doors.Question sample) throws Exception {
    String path = route.substring(route.indexOf(' ') + 1, route.length() - 1);
    if (path.matches(".*/(pause|resume|promote|abort)")) {
      running(path.endsWith("resume"));
      return token -> doors.byAddress("POST", path, "", token);
    }
    if (path.endsWith("/restarts")) {
      String request = "{\"allowDowntime\":true,\"layer\":\"" + layerThatWaits("rest") + "\"}";
      return token -> doors.byAddress("POST", path, request, token);
    }
    return path.endsWith("/batch")
        ? token ->
            doors.byAddress(
                "POST", path, "[{\"key\":\"own/new\",\"modRevision\":0,\"value\":\"\"}]", token)
        : sample;
  }

  private String effective(String name, MethodDescriptor<?, ?> method) throws Exception {
    String key = "{'key':'" + SampleRequests.base64("own/absent") + "'}";
    return switch (name) {
      case "KV/Txn" -> "{'success':[{'request_put':" + key + "}]}";
      case "Lock/Unlock" -> key;
      case "Election/Proclaim", "Election/Resign" ->
          asRoot("election/campaign", "{'name':'" + SampleRequests.base64(name) + "'}").encode();
      case "Cluster/MemberAdd" -> "{'isLearner':true,'peerURLs':['" + urlOf("unstarted") + "']}";
      case "Cluster/MemberRemove", "Cluster/MemberPromote" -> "{'ID':'" + learnerId() + "'}";
      case "Cluster/MemberUpdate" -> startLearner();

      case "Maintenance/MoveLeader" ->
          "{'targetID':'" + asRoot("maintenance/status", "{}").getString("leader") + "'}";
      case "Maintenance/Downgrade" -> "{'action':'ENABLE','version':'3.5'}";
      case "Rollouts/Pause", "Rollouts/Resume", "Rollouts/Promote", "Rollouts/Abort" ->
          running(name.endsWith("Resume"));
      case "Rollouts/Restart" -> "{'allow_downtime':true,'layer':'" + layerThatWaits("rpc") + "'}";
      case "Rollouts/Join" -> samples.joining();
      default -> {
        List<SampleRequests.Sample> all = samples.of(method);
        yield all.get(all.size() - 1).requests().call().get(0);
      }
    };
  }

  /** Returns the layer of a new application, whose instance waits for a restart. */
  private String layerThatWaits(String application) throws Exception {
    String layer = "waiting/" + application + "/";
    String report =
        "{'format':1,'id':'1','revision':1,'restart':{},'restartRequired':['a'],'prefixes':['%s']}"
            .formatted(layer);
    asRoot(
        "kv/put",
        "{'key':'%s','value':'%s'}"
            .formatted(
                SampleRequests.base64("holdfast/instances/" + application + "/1"),
                SampleRequests.base64(report.replace('\'', '"'))));
    return layer;
  }

  private String running(boolean paused) throws Exception {
    String named = samples.startedByRoot("1");
    if (paused) {
      asRoot("holdfast/rollout/pause", named);
    }
    return named;
  }

  private JsonObject asRoot(String path, String request) throws Exception {
    return doors.ask("/v3/" + path, request.replace('\'', '"'), samples.tokenOf("root"));
  }

  private String urlOf(String name) {
    return peers
        .computeIfAbsent(name, absent -> List.of("http://127.0.0.1:" + FreePort.next()))
        .get(0);
  }

  private MemberConfig.Builder configure(MemberConfig.Builder config, String name) {
    List<String> urls = List.of(urlOf(name));
    return config
        .listenPeerUrls(urls)
        .initialAdvertisePeerUrls(urls)
        .initialCluster(new TreeMap<>(peers))
        .strictReconfigCheck(false)
        .electionTimeoutMillis(5_000)
        .encryptionKeys(KeyRing.open(() -> "ab".repeat(32).getBytes(StandardCharsets.UTF_8)));
  }

  /** Returns a request that sets its URL again. */
  private String startLearner() throws Exception {
    peers.remove("unstarted");
    String urls = "'peerURLs':['" + urlOf("learner") + "']";
    asRoot("cluster/member/add", "{'isLearner':true," + urls + "}");
    learner =
        Member.start(
            configure(MemberConfig.builder("learner", directory.resolve("learner")), "learner")
                .foundsCluster(false)
                .build());
    learner.joined().toCompletableFuture().get();
    return "{'ID':'" + learnerId() + "'," + urls + "}";
  }

  private String learnerId() throws Exception {
    return asRoot("cluster/member/list", "{}").getJsonArray("members").stream()
        .map(JsonObject.class::cast)
        .filter(one -> one.getBoolean("isLearner", false))
        .findAny()
        .orElseThrow()
        .getString("ID");
  }
}
