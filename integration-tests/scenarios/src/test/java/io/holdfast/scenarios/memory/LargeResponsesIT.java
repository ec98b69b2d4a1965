package io.holdfast.scenarios.memory;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.protobuf.ByteString;
import io.holdfast.api.etcdserverpb.RequestOp;
import io.holdfast.api.etcdserverpb.TxnRequest;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A large response is served whole or refused, on every API. */
@Tag("process")
@Tag("overload")
@Isolated("it needs the processors and the disk for itself")
class LargeResponsesIT {
  private static final int CLIENTS = 20;
  private static final int EXPORTS = 6;

  /** Above a quarter of the heap. */
  private static final DataSet TEXTS = new DataSet("texts/", 56, DataSet.LARGEST_VALUE);

  /** Just below a fifth of the heap. */
  private static final DataSet SERVED = TEXTS.first(35);

  /** Filled with zero bytes, each of which takes six characters in JSON. */
  private static final DataSet ZEROS = new DataSet("zeros/", 5, DataSet.LARGEST_VALUE);

  @TempDir static Path directory;

  @RegisterExtension static final SmallMember MEMBER = new SmallMember(() -> directory);

  @BeforeEach
  void fill() {
    if (MEMBER.fill(TEXTS)) {
      ByteString zeros = ByteString.copyFrom(new byte[ZEROS.valueBytes()]);
      // Five keys and five versions of the first one: more than fits on a page.
      for (int index : List.of(0, 0, 0, 0, 0, 1, 2, 3, 4)) {
        assertTrue(MEMBER.grpc().kv().put(TEXTS.put(index)).hasHeader());
        assertTrue(
            MEMBER
                .grpc()
                .kv()
                .put(ZEROS.put(index).toBuilder().setValue(zeros).build())
                .hasHeader());
      }
    }
  }

  @Test
  void grpcServesAFifthOfTheHeap() {
    SERVED.assertPairs(MEMBER.grpc().kv().range(SERVED.range().build()).getKvsList());
  }

  @Test
  void gatewayServesAFifthOfTheHeap() {
    SERVED.assertPairs(
        Json.pairs(MEMBER.web().post("/v3/kv/range", SERVED.range().build()).json()));
  }

  @Test
  void grpcRefusesMoreThanAQuarterOfTheHeap() {
    assertAdvisesALimit(
        GrpcClient.assertRefused(() -> MEMBER.grpc().kv().range(TEXTS.range().build())));
    assertAdvisesALimit(
        GrpcClient.assertRefused(() -> MEMBER.grpc().kv().txn(readInTransaction())));
  }

  @Test
  void gatewayRefusesMoreThanAQuarterOfTheHeap() {
    assertAdvisesALimit(MEMBER.web().post("/v3/kv/range", TEXTS.range().build()).assertRefused());
    assertAdvisesALimit(MEMBER.web().post("/v3/kv/txn", readInTransaction()).assertRefused());
  }

  @ParameterizedTest
  @EnumSource
  void restServesAPageToOneClient(Page page) {
    for (DataSet data : List.of(TEXTS, ZEROS)) {
      page.assertValues(MEMBER.web().get(page.path(data)).json(), data);
    }
  }

  @Test
  void restServesOrRefusesPagesForManyClients() {
    List<CompletableFuture<WebClient.Response>> responses =
        IntStream.range(0, CLIENTS)
            .mapToObj(client -> MEMBER.web().getAsync(pageOf(client).path(dataOf(client))))
            .toList();
    int served = 0;
    for (int client = 0; client < CLIENTS; client++) {
      WebClient.Response response = Waiting.result(responses.get(client));
      if (response.servedOr(429)) {
        pageOf(client).assertValues(response.json(), dataOf(client));
        served++;
      }
    }
    assertTrue(served > 0, "every client was refused");
  }

  @Test
  void restServesOrRefusesExports() {
    String export = "/api/v1/export?reveal=true&format=json&prefix=";
    assertFalse(MEMBER.web().get(export + TEXTS.prefix()).servedOr(413));
    WebClient.Response alone = MEMBER.web().get(export + ZEROS.prefix());
    if (alone.servedOr(413)) {
      assertEquals(ZEROS.count(), alone.json().size());
    }
    List<CompletableFuture<WebClient.Response>> responses =
        IntStream.range(0, EXPORTS)
            .mapToObj(client -> MEMBER.web().getAsync(export + dataOf(client).prefix()))
            .toList();
    for (CompletableFuture<WebClient.Response> pending : responses) {
      WebClient.Response response = Waiting.result(pending);
      if (response.servedOr(413, 429)) {
        assertEquals(ZEROS.count(), response.json().size());
      }
    }
  }

  private static Page pageOf(int client) {
    return Page.values()[client % Page.values().length];
  }

  private static DataSet dataOf(int client) {
    return client % 2 == 0 ? ZEROS : TEXTS;
  }

  private static TxnRequest readInTransaction() {
    return TxnRequest.newBuilder()
        .addSuccess(RequestOp.newBuilder().setRequestRange(TEXTS.range()))
        .build();
  }

  private static void assertAdvisesALimit(String message) {
    assertTrue(message.contains("set a limit"), message);
  }

  /** The REST resources that return pages of values. */
  enum Page {
    KEYS,
    SEARCH,
    FOLDERS,
    HISTORY,
    CHANGES;

    String path(DataSet data) {
      return "/api/v1/"
          + switch (this) {
            case KEYS -> "keys?values=true&prefix=" + data.prefix();
            case SEARCH -> "search?values=true&text=000&prefix=" + data.prefix();
            case FOLDERS -> "folders?values=true&prefix=" + data.prefix();
            case HISTORY -> "history/" + data.key(0) + "?values=true";
            case CHANGES -> "changes?prefix=" + data.prefix();
          };
    }

    void assertValues(JsonNode page, DataSet data) {
      JsonNode entries =
          switch (this) {
            case KEYS, SEARCH, FOLDERS -> page.path("keys");
            case HISTORY -> page.path("versions");
            case CHANGES -> page.at("/changes/0/keys");
          };
      assertFalse(entries.isEmpty(), "the page is empty");
      for (JsonNode entry : entries) {
        String key = entry.path("key").asText(data.key(0));
        String expected =
            data.equals(ZEROS)
                ? "\0".repeat(data.valueBytes())
                : DataSet.valueOf(key, data.valueBytes()).toStringUtf8();
        String value = (this == CHANGES ? entry.path("after") : entry).path("value").asText();
        assertTrue(expected.equals(value), "wrong value of " + key);
      }
    }
  }
}
