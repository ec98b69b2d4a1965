package io.holdfast.server.configuration.model;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.formats.layers.Layer;
import io.holdfast.server.member.replica.StoreView;
import io.holdfast.server.mvcc.Key;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.reserved.RecordKeys;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;

/**
 * The record that an application was created, with its profiles. It is stored under a key such as
 * {@code holdfast/applications/config%2Fshop%2F}. The application's prefix is URL-encoded so that
 * the key is not mistaken for a configuration key.
 */
public record CreationRecord(List<String> profiles) {
  public static final String PREFIX = RecordKeys.FOLDER + "applications/";

  private static final int FORMAT = 1;
  private static final int BYTES_MAX = 64 << 10;
  private static final ObjectMapper JSON = new ObjectMapper();

  public CreationRecord {
    profiles = List.copyOf(profiles);
  }

  public static Key keyOf(ApplicationKeys application) {
    return Key.of(startOf(application.target()));
  }

  /**
   * Returns the common key prefix of the creation records of all applications under a prefix such
   * as {@code config/}.
   */
  public static String startOf(String root) {
    return PREFIX + URLEncoder.encode(root, StandardCharsets.UTF_8);
  }

  /**
   * Returns the application of a record's key, or empty if {@link #keyOf} cannot produce that key.
   */
  public static Optional<ApplicationKeys> applicationOf(Key key) {
    return Lifecycle.applicationOf(PREFIX, key);
  }

  public byte[] encode() {
    ObjectNode record = JSON.createObjectNode().put("format", FORMAT);
    profiles.forEach(record.putArray("profiles")::add);
    return record.toString().getBytes(StandardCharsets.UTF_8);
  }

  /** Reads an application's record without checking any permission. */
  public static Optional<CreationRecord> read(StoreView store, ApplicationKeys application) {
    return KeySearch.first(store, KeyRange.single(keyOf(application)), true, any -> true)
        .flatMap(pair -> decode(pair.value()));
  }

  /**
   * Parses a record, ignoring unknown fields. Returns empty for a value that is not in this format.
   */
  public static Optional<CreationRecord> decode(byte[] value) {
    if (value.length > BYTES_MAX) {
      return Optional.empty();
    }
    JsonNode record;
    try {
      record = JSON.readTree(value);
    } catch (IOException malformed) {
      return Optional.empty();
    }
    if (record.path("format").asInt() != FORMAT || !record.path("profiles").isArray()) {
      return Optional.empty();
    }
    return Optional.of(
        new CreationRecord(
            record
                .path("profiles")
                .valueStream()
                .filter(JsonNode::isTextual)
                .map(JsonNode::asText)
                .filter(Layer::isName)
                .toList()));
  }
}
