package io.holdfast.server.rest;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.MethodDescriptor;
import io.holdfast.api.etcdserverpb.KVGrpc;
import io.quarkus.test.junit.QuarkusTest;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.Route;
import io.vertx.ext.web.Router;
import jakarta.inject.Inject;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Team A sends the same generated requests to two stores that differ only in values that it may not
 * read, and gets the same responses. The routes come from the OpenAPI document and the router, and
 * {@link EveryCallTest} checks that the list of RPCs is complete.
 */
@QuarkusTest
@Tag("unit")
@Tag("quarkus")
@Timeout(900)
class NothingLeaksTest {
  private static final long SEED = Long.getLong("holdfast.seed", 1);
  private static final int ROUNDS = Integer.getInteger("holdfast.rounds", 8);

  /** Random IDs and tokens, times, and store-wide counters. Revisions must be equal. */
  private static final Pattern VARYING =
      Pattern.compile(
          "[0-9a-f]{10,}|\\d{4}-\\d\\d-\\d\\dT[\\d:.]+Z"
              + "|\"(token|TTL|ttl\\w*|dbSize\\w*|raft\\w*|\\w+Index|sizeBytes|sizeInUseBytes)\":\"?[\\w.=-]+");

  private static final Pattern BASE64 =
      Pattern.compile(
          "(?<=\")(?<!token\":\")(?:[A-Za-z0-9+/]{4}){4,}+(?:[A-Za-z0-9+/=]{4})?(?=\")");
  private static final Pattern EVENT_FIELD =
      Pattern.compile("\"(key|value\\w*|cancel_reason|detail)\":\"(?:[^\"\\\\]|\\\\.)*+\"");

  private record Exchange(String operation, String request, String response) {}

  private record Operation(String name, Sender sender) {}

  @FunctionalInterface
  private interface Sender {
    /** Returns the request and the response. */
    List<String> send(GeneratedRequests requests, String token) throws Exception;
  }

  @Inject Router router;

  private int watches;

  @Test
  void noResponseDependsOnAnUnreadableValue(@TempDir Path directory) throws Exception {
    List<Exchange> first = run(directory, 0);
    List<Exchange> second = run(directory, 1);

    Map<String, String> leaks = new LinkedHashMap<>();
    for (int i = 0; i < first.size(); i++) {
      Exchange one = first.get(i);
      if (!one.response.equals(second.get(i).response)) {
        leaks.putIfAbsent(
            one.operation,
            one.operation + " " + one.request + difference(one.response, second.get(i).response));
      }
    }
    assertTrue(leaks.isEmpty(), () -> "seed " + SEED + ":\n" + String.join("\n", leaks.values()));
    Set<String> onlyInvalid =
        first.stream().map(Exchange::operation).collect(Collectors.toCollection(TreeSet::new));
    first.stream()
        .filter(one -> !one.response.matches("(?s)(400|INVALID_ARGUMENT) .*"))
        .forEach(one -> onlyInvalid.remove(one.operation));
    assertEquals(
        Set.of(), onlyInvalid, "give the fields of these operations values in GeneratedRequests");
  }

  @Test
  void aWriteSaysWhatItWasNotCheckedAgainst(@TempDir Path directory) throws Exception {
    try (SharedStore store = new SharedStore(directory, 0)) {
      store.nextRound(new Random(SEED));
      String token = store.tokenOf("editor");
      String key = "config/shop/probe";
      String put =
          JsonObject.of(
                  "key", GeneratedRequests.base64(key), "value", GeneratedRequests.base64("s"))
              .encode();
      String changes =
          JsonObject.of("changes", List.of(JsonObject.of("key", key, "value", "s"))).encode();
      for (String response :
          List.of(
              store.client().send("PUT /api/v1/keys/" + key, "${mail.token}", token, line -> false),
              store.client().send("POST /api/v1/apply", changes, token, line -> false),
              store.client().send("POST /v3/kv/put", put, token, line -> false),
              store.client().call(KVGrpc.getPutMethod(), put, token, line -> false))) {
        assertTrue(
            response.matches(
                "(?s).*holdfast-note=.?not checked against the values in config/shop,prod/.*"),
            response);
      }
    }
  }

  @Test
  void aRoleForOneProfileExportsIt(@TempDir Path directory) throws Exception {
    try (SharedStore store = new SharedStore(directory, 0)) {
      store.asRoot("PUT /api/v1/keys/config/shop,dev/size", "2");
      store.asRoot("PUT /api/v1/keys/config/shop,prod/size", "3");
      String route =
          "GET /api/v1/export?prefix=config/shop&style=application&format=properties&profile=dev";
      assertEquals("%dev.size=2\n", store.client().expect(route, "", store.tokenOf("editor")));
    }
  }

  private static String difference(String one, String other) {
    int start = Math.max(0, Arrays.mismatch(one.toCharArray(), other.toCharArray()) - 100);
    return Stream.of(one, other)
        .map(
            text ->
                "\n    "
                    + text.substring(start, Math.min(text.length(), start + 300))
                        .replace('\n', ' '))
        .collect(Collectors.joining());
  }

  private List<Exchange> run(Path directory, int variant) throws Exception {
    Random random = new Random(SEED);
    watches = 0;
    List<Exchange> exchanges = new ArrayList<>();
    try (SharedStore store = new SharedStore(directory.resolve("store" + variant), variant)) {
      JsonObject openApi = new JsonObject(store.asRoot("GET /api/v1/openapi.json", ""));
      List<Operation> operations = operations(store, openApi);
      for (int round = 0; round < ROUNDS; round++) {
        store.nextRound(random);
        Collections.shuffle(operations, random);
        for (Operation operation : operations) {
          String user = SharedStore.TEAM_A.get(random.nextInt(4) / 3);
          List<String> sent =
              operation.sender.send(
                  new GeneratedRequests(random, store, openApi, operation.name),
                  store.tokenOf(user));
          exchanges.add(
              new Exchange(
                  operation.name,
                  "by " + user + " " + decoded(sent.get(0)),
                  comparable(sent.get(1))));
        }
      }
    }
    return exchanges;
  }

  private List<Operation> operations(SharedStore store, JsonObject openApi) {
    List<Operation> operations = new ArrayList<>();
    EveryCallTest.methods().forEach(method -> operations.add(rpc(store, method, "")));
    GatewayRoutes.current().forEach((path, method) -> operations.add(rpc(store, method, path)));
    for (Map.Entry<String, Object> path : openApi.getJsonObject("paths")) {
      for (Map.Entry<String, Object> method : (JsonObject) path.getValue()) {
        operations.add(
            rest(
                store,
                method.getKey().toUpperCase(Locale.ROOT) + " " + path.getKey(),
                (JsonObject) method.getValue()));
      }
    }
    // It would revoke the token of all later requests, and its response has no body.
    operations.removeIf(one -> one.name.equals("POST /api/v1/sign-out"));
    router.getRoutes().stream()
        .map(Route::getPath)
        .filter(path -> path != null && !GatewayRoutes.all().containsKey(path))
        .distinct()
        .forEach(path -> operations.add(endpoint(store, "GET " + path)));
    // Those that resolve properties get more attempts.
    List<Operation> checks =
        operations.stream()
            .filter(one -> one.name.matches(".*/(Put|Txn|[Cc]heck|[Pp]review)|PUT .*/keys.*"))
            .toList();
    Collections.nCopies(5, checks).forEach(operations::addAll);
    operations.sort(Comparator.comparing(Operation::name));
    return operations;
  }

  /** By the JSON gateway if a path is given. */
  private Operation rpc(SharedStore store, MethodDescriptor<?, ?> method, String path) {
    String name = method.getFullMethodName();
    return new Operation(
        (name + " " + path).strip(),
        (requests, token) -> {
          JsonObject request =
              requests.message(TextClient.prototypeOf(method).getDescriptorForType(), 0);
          Predicate<String> isLast = line -> !name.endsWith("/RangeStream");
          boolean watch = name.endsWith(".Watch/Watch");
          if (watch) {
            String prefix = requests.any(GeneratedRequests.WATCHED);
            request =
                JsonObject.of(
                    "create_request",
                    JsonObject.of(
                        "key",
                        GeneratedRequests.base64(prefix),
                        "range_end",
                        GeneratedRequests.base64(GeneratedRequests.endOf(prefix)),
                        "start_revision",
                        2,
                        "prev_kv",
                        true));
            isLast = markEnd(store, prefix);
          }
          String response =
              path.isEmpty()
                  ? store.client().call(method, request.encode(), token, isLast)
                  : store.client().send("POST " + path, request.encode(), token, isLast);
          return List.of(request.encode(), watch ? events(response) : response);
        });
  }

  private Operation rest(SharedStore store, String name, JsonObject described) {
    return new Operation(
        name,
        (requests, token) -> {
          if (name.endsWith("/watch")) {
            String prefix = requests.any(GeneratedRequests.WATCHED);
            String route = name + "?revision=2&previous=true&prefix=" + prefix;
            return List.of(
                route, events(store.client().send(route, "", token, markEnd(store, prefix))));
          }
          String route = requests.path(name, described);
          String body = requests.body(described);
          return List.of(
              route + " " + body, store.client().send(route, body, token, line -> false));
        });
  }

  /**
   * Health, metrics and the like: their numbers, and the JVM's metrics, are those of the process.
   */
  private static Operation endpoint(SharedStore store, String route) {
    return new Operation(
        route,
        (requests, token) ->
            List.of(
                "",
                store
                    .client()
                    .send(route, "", token, line -> false)
                    .replaceAll(
                        "(?m)^(# \\w+ )?(jvm|http|netty|worker)_.*\n|(?<=\\D)\\d[\\d.E-]*", "")));
  }

  /** Writes the event at which a watch of the whole history ends. */
  private Predicate<String> markEnd(SharedStore store, String prefix) throws Exception {
    String mark = "end of watch " + ++watches + ".";
    store.asRoot("PUT /api/v1/keys/" + prefix + "end", mark);
    return line ->
        line.contains(mark)
            || line.contains(GeneratedRequests.base64(mark))
            || line.contains("\"canceled\":true");
  }

  /** Without the division into messages, which depends on timing. */
  private static String events(String response) {
    return response.lines().findFirst().orElseThrow()
        + EVENT_FIELD.matcher(response).results().map(MatchResult::group).toList();
  }

  private static String decoded(String json) {
    return BASE64
        .matcher(json)
        .replaceAll(
            text ->
                text.group().matches("[0-9a-f]+|[a-z]+(/.*|([A-Z][a-z]+)+)")
                    ? "$0"
                    : Matcher.quoteReplacement(
                        new String(
                            Base64.getDecoder().decode(text.group()),
                            StandardCharsets.ISO_8859_1)));
  }

  private static String comparable(String response) {
    String text = VARYING.matcher(decoded(response)).replaceAll("?");
    // These lists are in the order of random IDs, which also decides what a shortened list shows.
    if (text.contains("would contain secrets")) {
      return text.replaceAll("data/\\?/[\\w/]+", "data/?");
    }
    if (text.contains("{\"ids\":[")) {
      return Stream.of(text.split("[,\\[\\]]", -1)).sorted().collect(Collectors.joining());
    }
    return text.contains("data/?/") || text.contains("\"leases\"")
        ? Stream.of(text.split("[{}\\[\\]\n]", -1)).sorted().collect(Collectors.joining())
        : text;
  }
}
