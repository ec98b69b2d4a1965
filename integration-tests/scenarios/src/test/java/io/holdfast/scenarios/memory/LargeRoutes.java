package io.holdfast.scenarios.memory;

import static java.util.stream.Collectors.joining;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.holdfast.api.etcdserverpb.KVGrpc;
import io.holdfast.api.etcdserverpb.LeaseGrantRequest;
import io.holdfast.api.etcdserverpb.LeaseGrpc;
import io.holdfast.api.etcdserverpb.LeaseTimeToLiveRequest;
import io.holdfast.api.etcdserverpb.MaintenanceGrpc;
import io.holdfast.api.etcdserverpb.PutRequest;
import io.holdfast.api.etcdserverpb.RequestOp;
import io.holdfast.api.etcdserverpb.SnapshotRequest;
import io.holdfast.api.etcdserverpb.TxnRequest;
import io.holdfast.api.holdfastpb.ChangeSet;
import io.holdfast.api.holdfastpb.CreateDraftRequest;
import io.holdfast.api.holdfastpb.DraftDiffRequest;
import io.holdfast.api.holdfastpb.HistoryGrpc;
import io.holdfast.api.holdfastpb.HistoryListRequest;
import io.holdfast.api.holdfastpb.HistoryScope;
import io.holdfast.api.holdfastpb.KeyChange;
import io.holdfast.api.holdfastpb.MaskedKeysRequest;
import io.holdfast.api.holdfastpb.PlanOptions;
import io.holdfast.api.holdfastpb.PlanRequest;
import io.holdfast.api.holdfastpb.PlanStep;
import io.holdfast.api.holdfastpb.PreviewsGrpc;
import io.holdfast.api.holdfastpb.PropertiesRequest;
import io.holdfast.api.holdfastpb.RolloutsGrpc;
import io.holdfast.api.holdfastpb.SchemaListRequest;
import io.holdfast.api.holdfastpb.SchemaSetRequest;
import io.holdfast.api.holdfastpb.SchemasGrpc;
import io.holdfast.api.v3electionpb.ElectionGrpc;
import io.holdfast.api.v3electionpb.LeaderRequest;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/** A request with a large response for each route that can have one, and the data that it reads. */
final class LargeRoutes {
  /** A GET request, or a POST request if it has a body. */
  record Http(String path, String body) {
    @Override
    public String toString() {
      return (body.isEmpty() ? "GET " : "POST ") + path;
    }
  }

  /** A call with its path in the JSON gateway. */
  record Rpc<Q extends Message>(String path, MethodDescriptor<Q, ?> method, Q request) {
    Http overHttp() {
      return new Http(path, Json.of(request));
    }

    @Override
    public String toString() {
      return method.getFullMethodName();
    }
  }

  static final String MANY_PROPERTIES = "/api/v1/properties?application=many";
  static final String DEEP_NAMES = "/api/v1/config-server/deep-default.yml";
  static final String THOUSAND_PROPERTIES = "/api/v1/config-server/thousand/default";

  private static final int WIDE_BYTES = 30_000;

  /** Few properties with long values, so that large responses take little time to build. */
  private static final DataSet WIDE = new DataSet("config/wide/p", 50, WIDE_BYTES);

  private static final DataSet COPIED = new DataSet("config/copied,dev/p", 5, 10_000);
  private static final DataSet VALUE = new DataSet("value/", 1, DataSet.LARGEST_VALUE);
  private static final DataSet LEASED = new DataSet("leased/" + "x".repeat(2000), 700, 1);
  private static final long LEASE = 7;
  private static final String DRAFT = "large";

  private LargeRoutes() {}

  static void write(SmallMember member) {
    GrpcClient grpc = member.grpc();
    grpc.write(new DataSet("config/many/p", 9_900, 20));
    grpc.write(new DataSet("config/thousand/p", 1_000, 20));
    // Random letters would make each request spend its time on the search for secrets.
    ByteString plain = ByteString.copyFromUtf8("a".repeat(WIDE_BYTES));
    IntStream.range(0, WIDE.count())
        .forEach(i -> grpc.kv().put(WIDE.put(i).toBuilder().setValue(plain).build()));
    grpc.write(VALUE);
    grpc.write(COPIED);
    GrpcClient.withDeadline(LeaseGrpc.newBlockingStub(grpc.channel()))
        .leaseGrant(LeaseGrantRequest.newBuilder().setID(LEASE).setTTL(3600).build());
    grpc.write(LEASED, LEASE);
    putAll(grpc, 9_000, i -> "config/deep/p" + i + ".a".repeat(60), i -> "1");
    putAll(grpc, 500, i -> "config/application-with-a-long-name-" + i + "/a", i -> "1");
    putAll(
        grpc,
        500,
        i -> "holdfast/instances/thousand/" + i,
        i ->
            "{\"format\":1,\"revision\":2,\"id\":\""
                + i
                + "\",\"prefixes\":[\"config/thousand/\"]}");
    String schema =
        "{\"holdfastSchema\":1,\"application\":\"typed\",\"properties\":["
            + list(
                50, i -> "{\"name\":\"p%d\",\"description\":\"%s\"}".formatted(i, "x".repeat(9000)))
            + "]}";
    GrpcClient.withDeadline(SchemasGrpc.newBlockingStub(grpc.channel()))
        .set(
            SchemaSetRequest.newBuilder()
                .setTarget("config/typed/")
                .setDocument(ByteString.copyFromUtf8(schema))
                .build());
    GrpcClient.withDeadline(RolloutsGrpc.newBlockingStub(grpc.channel()))
        .createDraft(
            CreateDraftRequest.newBuilder()
                .setName(DRAFT)
                .setTarget("config/wide/")
                .setChanges(ChangeSet.newBuilder().addAllChanges(deletions()))
                .build());
  }

  private static void putAll(
      GrpcClient grpc, int count, IntFunction<String> keys, IntFunction<String> values) {
    for (int from = 0; from < count; from += 100) {
      TxnRequest.Builder txn = TxnRequest.newBuilder();
      for (int i = from; i < from + 100; i++) {
        txn.addSuccessBuilder()
            .setRequestPut(
                PutRequest.newBuilder()
                    .setKey(ByteString.copyFromUtf8(keys.apply(i)))
                    .setValue(ByteString.copyFromUtf8(values.apply(i))));
      }
      grpc.kv().txn(txn.build());
    }
  }

  private static List<KeyChange> deletions() {
    return WIDE.keys().stream()
        .map(key -> KeyChange.newBuilder().setKey(ByteString.copyFromUtf8(key)).build())
        .toList();
  }

  private static String list(int count, IntFunction<String> element) {
    return IntStream.range(0, count).mapToObj(element).collect(joining(","));
  }

  private static Http get(String path) {
    return new Http(path, "");
  }

  static List<Http> http() {
    String deletions =
        "[" + list(WIDE.count(), i -> "{\"key\":\"" + WIDE.key(i) + "\",\"deleted\":true}") + "]";
    return List.of(
        get("/api/v1/properties?application=wide"),
        get("/api/v1/properties?application=wide&format=properties"),
        get("/api/v1/config-server/wide/default"),
        get("/api/v1/config-server/wide-default.properties"),
        get("/api/v1/export?prefix=config/wide/&format=json&reveal=true"),
        get("/api/v1/keys/" + VALUE.key(0)),
        get("/api/v1/keys?prefix=config/wide/&values=true"),
        get("/api/v1/folders?prefix=config/wide/&values=true"),
        get("/api/v1/search?prefix=config/wide/&text=p"),
        get("/api/v1/history/" + VALUE.key(0)),
        get("/api/v1/changes?prefix=config/wide/"),
        get("/api/v1/activity?reveal=true&limit=100"),
        get("/api/v1/application-history?application=wide&reveal=true"),
        get("/api/v1/application-history/rollback?application=wide&revision=2&reveal=true"),
        get("/api/v1/audit?limit=100"),
        get("/api/v1/applications"),
        get("/api/v1/layers?limit=1000"),
        get("/api/v1/instances?application=thousand"),
        get("/api/v1/schemas?target=config/typed/"),
        get("/api/v1/rollouts/" + DRAFT + "/changes?reveal=true"),
        get("/api/v1/rollouts/" + DRAFT + "/plan?reveal=true"),
        new Http("/api/v1/plan?reveal=true", deletions),
        new Http("/api/v1/preview", "{\"reveal\":true,\"changes\":" + deletions + "}"),
        new Http(
            "/api/v1/promotions",
            "{\"source\":\"config/thousand/\",\"target\":\"config/thousand,prod/\",\"preview\":true}"),
        new Http(
            "/api/v1/property-update",
            "{\"application\":\"copied\",\"profile\":\"prod\",\"from\":\"dev\",\"copy\":["
                + list(
                    COPIED.count(),
                    i -> '"' + COPIED.key(i).replace("config/copied,dev/", "") + '"')
                + "]}"),
        new Http(
            "/api/v1/parse?format=json&prefix=" + "x".repeat(500) + "/",
            "{" + list(2000, i -> "\"p" + i + "\":1") + "}"),
        get("/api/v1/openapi.json"),
        get("/v3/openapi.json"),
        get("/console/codemirror.js"),
        get("/metrics"));
  }

  /** Responses without an end. */
  static List<Http> streams() {
    return List.of(
        get("/api/v1/watch?prefix=config/&revision=2"),
        new Http(
            "/v3/watch",
            "{\"create_request\":" + Json.of(WIDE.watch().setStartRevision(2).build()) + "}"),
        new Http("/v3/election/observe", Json.of(leader())));
  }

  private static LeaderRequest leader() {
    return LeaderRequest.newBuilder().setName(ByteString.copyFromUtf8("value")).build();
  }

  static List<Rpc<?>> rpcs() {
    RequestOp range = RequestOp.newBuilder().setRequestRange(WIDE.range()).build();
    HistoryScope scope =
        HistoryScope.newBuilder().setPrefix("config/").setApplication("wide").build();
    PlanOptions reveal = PlanOptions.newBuilder().setReveal(true).build();
    return List.of(
        new Rpc<>("/v3/kv/range", KVGrpc.getRangeMethod(), WIDE.range().build()),
        new Rpc<>(
            "/v3/kv/txn", KVGrpc.getTxnMethod(), TxnRequest.newBuilder().addSuccess(range).build()),
        new Rpc<>(
            "/v3/maintenance/snapshot",
            MaintenanceGrpc.getSnapshotMethod(),
            SnapshotRequest.getDefaultInstance()),
        new Rpc<>(
            "/v3/lease/timetolive",
            LeaseGrpc.getLeaseTimeToLiveMethod(),
            LeaseTimeToLiveRequest.newBuilder().setID(LEASE).setKeys(true).build()),
        new Rpc<>("/v3/election/leader", ElectionGrpc.getLeaderMethod(), leader()),
        new Rpc<>(
            "/v3/holdfast/schema/properties",
            SchemasGrpc.getPropertiesMethod(),
            PropertiesRequest.newBuilder().setPrefix("config/").setApplication("wide").build()),
        new Rpc<>(
            "/v3/holdfast/schema/list",
            SchemasGrpc.getListMethod(),
            SchemaListRequest.newBuilder().setTarget("config/typed/").build()),
        new Rpc<>(
            "/v3/holdfast/schema/plan",
            SchemasGrpc.getPlanMethod(),
            PlanRequest.newBuilder()
                .setOptions(reveal)
                .addSteps(PlanStep.newBuilder().addAllChanges(deletions()))
                .build()),
        new Rpc<>(
            "/v3/holdfast/preview/keys",
            PreviewsGrpc.getMaskedKeysMethod(),
            MaskedKeysRequest.newBuilder().setPrefix("config/wide/").build()),
        new Rpc<>(
            "/v3/holdfast/rollout/diff",
            RolloutsGrpc.getDiffMethod(),
            DraftDiffRequest.newBuilder().setName(DRAFT).setReveal(true).build()),
        new Rpc<>(
            "/v3/holdfast/history/list",
            HistoryGrpc.getListMethod(),
            HistoryListRequest.newBuilder().setScope(scope).setReveal(true).build()));
  }

  static Rpc<?> rangeStream() {
    return new Rpc<>("", KVGrpc.getRangeStreamMethod(), WIDE.range().build());
  }
}
