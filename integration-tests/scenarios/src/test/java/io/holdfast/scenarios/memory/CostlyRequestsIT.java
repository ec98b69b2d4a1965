package io.holdfast.scenarios.memory;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.StatusRuntimeException;
import io.holdfast.api.etcdserverpb.TxnRequest;
import io.holdfast.api.etcdserverpb.TxnResponse;
import io.holdfast.harness.Cluster;
import io.holdfast.harness.Flavor;
import io.holdfast.harness.MemberProcess;
import java.net.http.HttpRequest;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Future;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Requests that examine many keys and return few do not cost the leader its leadership. */
@Tag("process")
@Tag("overload")
@Isolated("it needs the processors and the disk for itself")
class CostlyRequestsIT {
  private static final DataSet KEYS = new DataSet("keys/", 25_600, 10);
  private static final DataSet SMALL = new DataSet("small/", 1, 10);
  private static final int RANGES = 128;
  private static final int REQUESTS = 16;

  @TempDir static Path directory;

  private static Cluster cluster;

  private MemberProcess leader;
  private GrpcClient grpc;
  private WebClient web;

  @BeforeAll
  static void start() {
    cluster = Cluster.prepare(Flavor.HOLDFAST, 3, directory);
    cluster.members().forEach(member -> member.withVariables(SmallMember.SMALL_HEAP));
    try (GrpcClient client = new GrpcClient(cluster.start().awaitLeader(Waiting.TIMEOUT))) {
      client.write(KEYS);
    }
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  @BeforeEach
  void connect() {
    for (MemberProcess member : cluster.members()) {
      if (!member.isAlive()) {
        member.start();
      }
    }
    cluster.members().forEach(member -> member.awaitReady(Duration.ofMinutes(2)));
    leader = cluster.awaitLeader(Waiting.TIMEOUT);
    grpc = new GrpcClient(leader);
    web = new WebClient(leader);
  }

  @AfterEach
  void disconnect() {
    grpc.close();
  }

  @ParameterizedTest(name = "with a put: {0}")
  @ValueSource(booleans = {false, true})
  void grpcTransactions(boolean withPut) {
    List<Future<TxnResponse>> responses =
        whileTheLeaderKeepsServing(() -> grpc.asyncKv().txn(filteredScans(withPut)));
    long served = responses.stream().filter(GrpcClient::servedOrRefused).count();
    assertTrue(withPut || served > 0, "every read was refused");
  }

  @ParameterizedTest(name = "with a put: {0}")
  @ValueSource(booleans = {false, true})
  void gatewayTransactions(boolean withPut) {
    long served =
        countServed(
            whileTheLeaderKeepsServing(() -> web.postAsync("/v3/kv/txn", filteredScans(withPut))));
    assertTrue(withPut || served > 0, "every read was refused");
  }

  @Test
  void restSearches() {
    assertTrue(
        countServed(
                whileTheLeaderKeepsServing(
                    () ->
                        web.getAsync(
                            "/api/v1/search?limit=1&text=no-such-text&prefix=" + KEYS.prefix())))
            > 0);
  }

  /** Each leaf that replaces a subtree deletes all keys below it. */
  @Test
  void restMerges() {
    grpc.write(new DataSet("tree/branch/", KEYS.count(), KEYS.valueBytes()));
    HttpRequest merge =
        web.request("/api/v1/tree/tree")
            .header("Content-Type", "application/merge-patch+json")
            .method("PATCH", HttpRequest.BodyPublishers.ofString("{\"branch\":\"leaf\"}"))
            .build();
    assertTrue(countServed(whileTheLeaderKeepsServing(() -> web.send(merge))) > 0);
  }

  private static long countServed(List<Future<WebClient.Response>> responses) {
    return responses.stream().filter(response -> Waiting.result(response).servedOr(429)).count();
  }

  /** Sends the requests at once, and small puts one after another until all have a response. */
  private <T> List<Future<T>> whileTheLeaderKeepsServing(Supplier<Future<T>> request) {
    long term = termOf(leader);
    List<Future<T>> responses = Stream.generate(request).limit(REQUESTS).toList();
    try (GrpcClient light = new GrpcClient(leader)) {
      Waiting.until(
          () -> {
            assertEquals(
                term, light.kv().put(SMALL.put(0)).getHeader().getRaftTerm(), "the Raft term");
            return responses.stream().allMatch(Future::isDone);
          },
          () -> "not all requests have a response");
    } catch (StatusRuntimeException e) {
      throw new AssertionError(
          "a small put failed in term " + term + ": " + e + "\n" + cluster.logTails(), e);
    }
    for (MemberProcess member : cluster.members()) {
      assertEquals(term, termOf(member), () -> "the Raft term changed\n" + cluster.logTails());
    }
    return responses;
  }

  /** The read is linearizable, so the member has applied all earlier writes when it returns. */
  private static long termOf(MemberProcess member) {
    try (GrpcClient client = new GrpcClient(member)) {
      return client.kv().range(SMALL.range().build()).getHeader().getRaftTerm();
    }
  }

  /** Ranges with a limit of one and a filter that no key passes, so each examines all keys. */
  private static TxnRequest filteredScans(boolean withPut) {
    TxnRequest.Builder txn = TxnRequest.newBuilder();
    if (withPut) {
      txn.addSuccessBuilder().setRequestPut(new DataSet("written/", 1, 10).put(0));
    }
    while (txn.getSuccessCount() < RANGES) {
      txn.addSuccessBuilder().setRequestRange(KEYS.range().setLimit(1).setMinModRevision(1L << 40));
    }
    return txn.build();
  }
}
