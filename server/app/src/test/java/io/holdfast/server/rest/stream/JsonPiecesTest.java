package io.holdfast.server.rest.stream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import io.holdfast.api.etcdserverpb.LeaseTimeToLiveResponse;
import io.holdfast.api.etcdserverpb.RangeResponse;
import io.holdfast.api.etcdserverpb.TxnResponse;
import io.holdfast.api.etcdserverpb.WatchResponse;
import io.holdfast.server.rest.http.JsonBodies;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The pieces together are what the libraries write in one go, and none of them is long. */
@Tag("unit")
class JsonPiecesTest {
  private static final int PIECE_CHARACTERS_MAX = 150_000;
  private static final List<String> CHARACTERS =
      List.of("a", "\0", "\"", "\\", "\n", "\u00e9", "\ud83d\ude00", "/");

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5})
  void messagesAreWhatProtobufPrints(long seed) throws Exception {
    Random random = new Random(seed);
    RangeResponse.Builder range =
        RangeResponse.newBuilder().setMore(true).setCount(random.nextLong());
    range.getHeaderBuilder().setClusterId(-1).setRevision(7);
    WatchResponse.Builder watch =
        WatchResponse.newBuilder().setFragment(true).setCancelReason("a \"<b>\"");
    LeaseTimeToLiveResponse.Builder lease =
        LeaseTimeToLiveResponse.newBuilder().setID(5).setTTL(-1);
    for (int i = 0; i < 8; i++) {
      range.addKvsBuilder().setKey(bytes(random)).setValue(bytes(random)).setVersion(i);
      watch
          .addEventsBuilder()
          .setTypeValue(i % 2)
          .setKv(range.getKvs(i))
          .setPrevKv(range.getKvs(0));
      lease.addKeys(bytes(random));
    }
    TxnResponse.Builder txn = TxnResponse.newBuilder();
    txn.addResponsesBuilder().setResponseRange(range);
    txn.addResponsesBuilder().getResponsePutBuilder();
    JsonFormat.Printer printer =
        JsonFormat.printer().preservingProtoFieldNames().omittingInsignificantWhitespace();
    for (Message message : List.of(range.build(), watch.build(), lease.build(), txn.build())) {
      assertEquals(printer.print(message), join(JsonPieces.ofMessage(message)));
    }
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5})
  void objectsAreWhatVertxEncodes(long seed) throws Exception {
    Random random = new Random(seed);
    StringBuilder text = new StringBuilder();
    while (text.length() < 300_000) {
      text.append(CHARACTERS.get(random.nextInt(CHARACTERS.size())));
    }
    JsonObject object =
        new JsonObject()
            .put("a \"name\"", text.toString())
            .put("empty", "")
            .putNull("nothing")
            .put(
                "list",
                new JsonArray(
                    List.of(1, -2L, 0.5, true, Map.of("x", List.of()), new JsonObject())));
    assertEquals(object.encode(), chunked(new ObjectMapper().readTree(object.encode())));
    ByteString utf8 = ByteString.copyFromUtf8(text.toString());
    assertEquals(
        new JsonArray()
            .add(text.toString())
            .add(Base64.getEncoder().encodeToString(utf8.toByteArray()))
            .encode(),
        chunked(List.of(new JsonPieces.Utf8Value(utf8), utf8)));
    ByteString tiny = ByteString.copyFromUtf8("\"");
    assertEquals("[\"\\\"\",\"Ig==\"]", chunked(List.of(new JsonPieces.Utf8Value(tiny), tiny)));
  }

  @Test
  void aSmallValueIsWrittenLikeALargeOne() {
    for (String character : CHARACTERS) {
      ByteString bytes = ByteString.copyFromUtf8(character + "\u001f\u007f/");
      assertEquals(
          "[" + join(JsonPieces.ofUtf8(bytes)) + "," + join(JsonPieces.ofBytes(bytes)) + "]",
          chunked(List.of(new JsonPieces.Utf8Value(bytes), bytes)));
    }
  }

  /** Decodes each chunk by itself, which shows one that ends inside a character. */
  private static String chunked(Object body) {
    StringBuilder json = new StringBuilder();
    PacedWriter.chunks(JsonBodies.text(body).pieces()).forEachRemaining(json::append);
    return json.toString();
  }

  private static ByteString bytes(Random random) {
    byte[] bytes = new byte[random.nextBoolean() ? random.nextInt(4) : random.nextInt(400_000)];
    random.nextBytes(bytes);
    return ByteString.copyFrom(bytes);
  }

  /** Each piece goes through UTF-8 by itself, as it may end a chunk. */
  private static String join(Iterator<String> pieces) {
    StringBuilder all = new StringBuilder();
    pieces.forEachRemaining(
        piece -> {
          assertTrue(piece.length() < PIECE_CHARACTERS_MAX, () -> piece.length() + " characters");
          all.append(new String(piece.getBytes(StandardCharsets.UTF_8), StandardCharsets.UTF_8));
        });
    return all.toString();
  }
}
