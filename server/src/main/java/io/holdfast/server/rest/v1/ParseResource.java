package io.holdfast.server.rest.v1;

import com.google.protobuf.ByteString;
import io.holdfast.server.input.SavedText;
import io.holdfast.server.input.keys.KeyFormat;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.SortedMap;

/**
 * {@code POST /api/v1/parse}: the keys that {@code holdfast import} finds in a file. Nothing is
 * stored.
 */
final class ParseResource {
  static final String ALLOW = "POST, OPTIONS";
  private static final int KEYS_MAX = 10_000;

  private final Exchange exchange;
  private final KeyFormat format;

  ParseResource(Exchange exchange) {
    this.exchange = exchange;
    format = Parameters.of(exchange.query(), List.of("format")).format();
  }

  void handle() {
    exchange.body(file -> exchange.asUser(status -> answer(file)));
  }

  private void answer(ByteString file) {
    exchange.work(() -> keysOf(file), keys -> exchange.json(ContentTypes.JSON, 200, keys));
  }

  private String keysOf(ByteString file) {
    SortedMap<String, byte[]> values;
    try {
      values = format.parse(SavedText.of(file.toByteArray()));
    } catch (IllegalArgumentException wrong) {
      throw new Problem(
          422, "invalid-file", "The file cannot be read as " + format, wrong.getMessage());
    }
    if (values.size() > KEYS_MAX) {
      throw new Problem(
          413,
          "file-too-large",
          "The file has more than " + KEYS_MAX + " keys",
          "Use holdfast import.");
    }
    JsonArray keys = new JsonArray();
    values.forEach(
        (name, value) ->
            keys.add(
                Entries.bytes(
                    new JsonObject().put("key", name), "value", ByteString.copyFrom(value))));
    return new JsonObject().put("keys", keys).encode();
  }
}
