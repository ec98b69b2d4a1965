package io.holdfast.server.cli.bench;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.grpc.StatusRuntimeException;
import io.holdfast.api.etcdserverpb.MaintenanceGrpc;
import io.holdfast.api.etcdserverpb.MoveLeaderRequest;
import io.holdfast.api.etcdserverpb.StatusRequest;
import io.holdfast.api.etcdserverpb.StatusResponse;
import io.holdfast.driver.Bytes;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.admin.Administration;
import io.holdfast.driver.admin.Permission;
import io.holdfast.server.cli.access.Access;
import io.holdfast.server.cli.access.Action;
import io.holdfast.server.cli.access.MemberHttpClient;
import io.holdfast.server.pem.KeyFiles;
import java.io.PrintStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.TimeUnit;

/**
 * A bit of every load on a cluster, with its first member as leader and then as follower, with and
 * without TLS and authentication. Nothing is measured: the members load the classes that each load
 * needs, and the JVM notes which methods are called often.
 */
public final class Rehearsal {
  /** The user that the certificate of {@code user} in {@link #run} names. */
  public static final String USER = "application";

  /** The user that the certificate of {@code root} in {@link #run} names. */
  public static final String ROOT = "root";

  private static final String TOKEN_USER = "person";
  private static final String PREFIX = "rehearsal/";
  private static final String APPLICATION = "config/rehearsal/";
  private static final String UNCHECKED_APPLICATION = "config/unchecked/";
  private static final int KEYS = 200;
  private static final int KEY_BYTES = 18;
  private static final int VALUE_BYTES = 256;
  private static final int CLIENTS = 64;
  private static final int REQUESTS_OF_ONE = 20;

  /** In each of two rounds: together more than the 256 calls after which a method is noted. */
  private static final int REQUESTS_TO_FIRST = 150;

  /** In each round, because a leader and a follower run different code. */
  private static final int CHANGES = 300;

  private static final int CONNECTIONS = 6;
  private static final double LIGHT_RATE = 400;
  private static final double LIGHT_SECONDS = 2.5;
  private static final Duration TIMEOUT = Duration.ofSeconds(20);
  private static final List<String> PAGES =
      List.of("/health", "/livez", "/readyz?verbose", "/version", "/metrics");
  private static final String PUT_AS_JSON = "{\"key\":\"cmVoZWFyc2Fs\",\"value\":\"eWVz\"}";
  private static final String SCHEMA =
      """
      {"holdfastSchema": 1, "application": "rehearsal", "properties": [
        {"name": "limit.0", "type": "int", "constraints": [{"rule": "minimum", "limit": "1"}]}]}
      """;

  private final List<String> endpoints;
  private final Access user;
  private final Target admin;
  private final String password = UUID.randomUUID().toString();
  private final Loads many = new Loads(PREFIX, KEYS, KEY_BYTES, VALUE_BYTES, CLIENTS);
  private final Loads one = new Loads(PREFIX, KEYS, KEY_BYTES, VALUE_BYTES, 1);

  private Rehearsal(List<String> endpoints, Access user, Target admin) {
    this.endpoints = endpoints;
    this.user = user;
    this.admin = admin;
  }

  /**
   * @param plain the members' endpoints without TLS, {@code host:port}
   * @param secure the same members' endpoints with mutual TLS
   */
  public static void run(
      List<String> plain, List<String> secure, Path ca, KeyFiles root, KeyFiles user) {
    Access asRoot = access(secure, ca, root);
    try (Target admin = new Target(ROOT, asRoot, List.of(), secure.size())) {
      Rehearsal rehearsal = new Rehearsal(plain, access(secure, ca, user), admin);
      // Through the first member, which has then applied each change before its next load.
      first(asRoot)
          .use(
              new Action("prepare", "the AOT training run", ""),
              store -> rehearsal.rounds(Administration.of(store)));
    }
  }

  private static Access access(List<String> endpoints, Path ca, KeyFiles identity) {
    return new Access(
        Access.plain(endpoints).endpoints(),
        true,
        Optional.of(ca),
        Optional.of(identity.certificate()),
        Optional.of(identity.key()),
        Optional.empty(),
        TIMEOUT,
        TIMEOUT);
  }

  private static Access first(Access access) {
    return access.toOne(access.endpoints().get(0).toString());
  }

  private int rounds(Administration store) {
    addUsers(store);
    store.schemas().set(APPLICATION, Bytes.utf8(SCHEMA));
    for (int leader = 0; leader < 2; leader++) {
      lead(leader);
      plainLoads();
      store.users().enableAuthentication();
      securedLoads();
      store.users().disableAuthentication();
    }
    return 0;
  }

  private void addUsers(Administration store) {
    store.users().addWithoutPassword(ROOT);
    store.roles().add(ROOT);
    store.users().grantRole(ROOT, ROOT);
    store.roles().add(USER);
    List<String> prefixes = new ArrayList<>(List.of(PREFIX, APPLICATION, UNCHECKED_APPLICATION));
    prefixes.addAll(InstanceStarts.prefixes());
    for (String prefix : prefixes) {
      store.roles().grantPermission(USER, Permission.readWrite(KeyRange.prefix(prefix)));
    }
    store.users().addWithoutPassword(USER);
    store.users().grantRole(USER, USER);
    store.users().add(TOKEN_USER, password.toCharArray());
    store.users().grantRole(TOKEN_USER, USER);
  }

  private void plainLoads() {
    Access access = Access.plain(endpoints.subList(0, 1));
    try (Target first = new Target("plain", access, List.of(), 1);
        LightLoad.Client gateway = new GatewayClient(access)) {
      load(first, many.put(), REQUESTS_TO_FIRST);
      one.light().run(first, gateway, LIGHT_RATE / 2, 1);
      try (LightLoad.Client grpc = new GrpcClient(first, TIMEOUT)) {
        one.light().run(first, grpc, LIGHT_RATE, 0.5);
      }
    }
    pages();
  }

  private void securedLoads() {
    try (Target cluster = new Target("certificate", user, List.of(), CONNECTIONS);
        LightLoad.Client grpc = new GrpcClient(cluster, TIMEOUT)) {
      load(cluster, many.put(), 4 * CLIENTS);
      load(cluster, one.put(), REQUESTS_OF_ONE);
      load(cluster, many.get(false), 2 * CLIENTS);
      load(cluster, one.get(false), REQUESTS_OF_ONE);
      load(cluster, many.range(KEYS / 2, false), CLIENTS);
      load(cluster, many.txn(), 2 * CLIENTS);
      load(cluster, one.watch(100, 0, 10, false), REQUESTS_OF_ONE);
      one.light().run(cluster, grpc, LIGHT_RATE, LIGHT_SECONDS);
    }
    try (Target first = new Target("token", first(user).as(TOKEN_USER, password), List.of(), 1)) {
      load(first, property("${base:42}").put(), REQUESTS_TO_FIRST);
      Loads checked = property("42");
      load(first, checked.put(), REQUESTS_TO_FIRST);
      load(first, checked.get(false), REQUESTS_TO_FIRST);
      // The history records a changed value with other code than one that is written again.
      load(first, new Loads(UNCHECKED_APPLICATION, 10, 0, 0, 1).change(), CHANGES);
    }
    InstanceStarts.run(first(user), REQUESTS_TO_FIRST);
    configServerLoads();
    new MemberHttpClient(user, new Action("check", "the member's health", "")).text("/health");
  }

  /** Requests a file, which unlike JSON needs no mapper. Both are sent by the same code. */
  private void configServerLoads() {
    HttpClient client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    String basic =
        Base64.getEncoder().encodeToString(Bytes.utf8(TOKEN_USER + ":" + password).toByteArray());
    for (int i = 0; i < REQUESTS_TO_FIRST; i++) {
      send(
          client,
          request("/api/v1/config-server/unchecked-default.properties")
              .header("Authorization", "Basic " + basic));
    }
  }

  private static Loads property(String value) {
    return new Loads(APPLICATION + "limit/", 1, 0, ByteString.copyFromUtf8(value), 4);
  }

  private static void load(Target target, Workload workload, int requests) {
    Runner runner = new Runner(new PrintStream(PrintStream.nullOutputStream()), false);
    runner.run(List.of(target), workload, 0, 1, () -> Limit.operations(requests));
  }

  /** Makes a member the leader; where that fails, the rehearsal goes on with the one there is. */
  private void lead(int member) {
    StatusResponse heir = status(member);
    for (int i = 0; i < endpoints.size(); i++) {
      StatusResponse status = status(i);
      boolean leads = status.getLeader() == status.getHeader().getMemberId();
      if (leads && i != member) {
        try {
          maintenance(i)
              .moveLeader(
                  MoveLeaderRequest.newBuilder()
                      .setTargetID(heir.getHeader().getMemberId())
                      .build());
        } catch (StatusRuntimeException e) {
          System.err.println("leadership transfer failed: " + e.getStatus());
        }
      }
    }
  }

  private StatusResponse status(int member) {
    return maintenance(member).status(StatusRequest.getDefaultInstance());
  }

  private MaintenanceGrpc.MaintenanceBlockingStub maintenance(int member) {
    Channel channel = admin.channel(member);
    return MaintenanceGrpc.newBlockingStub(channel)
        .withDeadlineAfter(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
  }

  private void pages() {
    HttpClient client = HttpClient.newHttpClient();
    PAGES.forEach(page -> send(client, request(page)));
    send(client, request("/v3/kv/put").POST(HttpRequest.BodyPublishers.ofString(PUT_AS_JSON)));
    // No JSON response of the REST API: the mapper's classes would add 3 MB to every member.
    send(client, request("/api/v1/keys/rehearsal").PUT(HttpRequest.BodyPublishers.ofString("yes")));
    send(client, request("/api/v1/keys/rehearsal"));
  }

  private static void send(HttpClient client, HttpRequest.Builder request) {
    client.sendAsync(request.build(), HttpResponse.BodyHandlers.discarding()).join();
  }

  private HttpRequest.Builder request(String path) {
    return HttpRequest.newBuilder(URI.create("http://" + endpoints.get(0) + path)).timeout(TIMEOUT);
  }
}
