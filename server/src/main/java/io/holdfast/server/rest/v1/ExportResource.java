package io.holdfast.server.rest.v1;

import io.holdfast.api.etcdserverpb.RangeResponse;
import io.holdfast.api.mvccpb.KeyValue;
import io.holdfast.server.input.keys.KeyFormat;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * {@code /api/v1/export?prefix=}: the keys of a prefix at one revision, as the file that {@code
 * holdfast export} prints.
 */
final class ExportResource {
  static final String ALLOW = "GET, HEAD, OPTIONS";
  private static final int MEBIBYTES_MAX = 8;
  private static final int KEYS_MAX = 10_000;

  private final Exchange exchange;
  private final PagedRange range;
  private final KeyFormat format;
  private final SortedMap<String, byte[]> values = new TreeMap<>();
  private long bytes;

  ExportResource(Exchange exchange) {
    this.exchange = exchange;
    Parameters parameters =
        Parameters.of(exchange.query(), List.of("prefix", "format", "revision"));
    range = new PagedRange(exchange, parameters, true);
    format = parameters.format();
  }

  void handle() {
    range.scan(this::take);
  }

  private void take(RangeResponse part) {
    for (KeyValue pair : part.getKvsList()) {
      range.skip(pair.getKey());
      if (!KeyName.isCompanion(pair.getKey())) {
        add(pair);
      }
    }
    if (part.getMore()) {
      range.scan(this::take);
    } else {
      exchange.work(this::write, this::send);
    }
  }

  private void add(KeyValue pair) {
    String key = pair.getKey().toStringUtf8();
    if (!pair.getKey().isValidUtf8()) {
      throw unfit("The name of the key " + key + " is no text.");
    }
    values.put(key.substring(range.prefix().length()), pair.getValue().toByteArray());
    bytes += pair.getSerializedSize();
    if (values.size() > KEYS_MAX || bytes > MEBIBYTES_MAX << 20) {
      throw new Problem(
          413,
          "export-too-large",
          "The prefix holds too much",
          "An export has at most "
              + KEYS_MAX
              + " keys and "
              + MEBIBYTES_MAX
              + " MiB. Use holdfast export.");
    }
  }

  private String write() {
    try {
      return format.write(values);
    } catch (IllegalArgumentException binary) {
      throw unfit("Choose YAML: " + binary.getMessage() + ".");
    }
  }

  private static Problem unfit(String detail) {
    return new Problem(422, "not-exportable", "The file cannot hold these keys", detail);
  }

  private void send(String file) {
    String type =
        switch (format) {
          case YAML -> "application/yaml";
          case JSON -> ContentTypes.JSON;
          case PROPERTIES -> "text/x-java-properties";
        };
    exchange.response().putHeader("Holdfast-Revision", Long.toString(range.revision()));
    exchange.send(type, 200, Buffer.buffer(file));
  }
}
