package io.holdfast.driver.discovery;

import io.holdfast.driver.Bytes;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.KeyValue;
import io.holdfast.driver.shared.internal.CoordinationKeys;
import io.holdfast.driver.shared.internal.JsonText;
import java.net.URLDecoder;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The storage format of service instances. The key is {@code root/service/id}, with the service and
 * ID URL-encoded. The value is {@code
 * {"id":"...","address":"...","port":1,"metadata":{"name":"value"}}}. An application instance adds
 * its name as {@code "instance"}. Other JSON members are ignored, so that later versions and other
 * programs can add some.
 */
final class InstanceFormat {
  private InstanceFormat() {}

  /** Escapes a name for use as one key segment, which must not contain a slash. */
  static String escape(String name) {
    return CoordinationKeys.escape(name);
  }

  static Bytes write(ServiceInstance instance, Optional<String> name) {
    Map<String, Object> json = JsonText.object("id", instance.id(), "address", instance.address());
    json.put("port", instance.port());
    json.put("metadata", new TreeMap<>(instance.metadata()));
    name.ifPresent(known -> json.put("instance", known));
    return Bytes.utf8(JsonText.of(json));
  }

  /**
   * Parses a stored instance.
   *
   * @param prefix the part of the key before the ID
   * @throws HoldfastException if the value is invalid; the message names the key
   */
  static ServiceInstance read(Bytes prefix, KeyValue stored) {
    try {
      ServiceInstance instance = read(stored.value());
      String id = unescape(stored.key().dropFirst(prefix.length()).asUtf8());
      if (!instance.id().equals(id)) {
        throw HoldfastException.invalidArgument(
            "its id " + JsonText.of(instance.id()) + " does not match its key");
      }
      return instance;
    } catch (HoldfastException unusable) {
      throw HoldfastException.invalidArgument(
          "invalid service instance at " + stored.key() + ": " + unusable.getMessage());
    }
  }

  private static String unescape(String part) {
    try {
      return URLDecoder.decode(part.replace("+", "%2B"), StandardCharsets.UTF_8);
    } catch (IllegalArgumentException malformed) {
      throw HoldfastException.invalidArgument("its key is not URL-encoded");
    }
  }

  private static ServiceInstance read(Bytes value) {
    String text;
    try {
      ByteBuffer bytes = ByteBuffer.wrap(value.toByteArray());
      text = StandardCharsets.UTF_8.newDecoder().decode(bytes).toString();
    } catch (CharacterCodingException malformed) {
      throw HoldfastException.invalidArgument("it is not UTF-8");
    }
    Map<?, ?> members = object(Json.read(text), "it");
    Map<String, String> metadata = new LinkedHashMap<>();
    if (members.containsKey("metadata")) {
      object(members.get("metadata"), "its metadata")
          .forEach(
              (name, entry) ->
                  metadata.put((String) name, text(entry, "metadata " + JsonText.of("" + name))));
    }
    return new ServiceInstance(
        text(members.get("id"), "id"),
        text(members.get("address"), "address"),
        port(members.get("port")),
        metadata);
  }

  private static Map<?, ?> object(Object value, String what) {
    if (value instanceof Map<?, ?> members) {
      return members;
    }
    throw HoldfastException.invalidArgument(what + " is not a JSON object");
  }

  private static String text(Object value, String name) {
    if (value instanceof String text) {
      return text;
    }
    throw HoldfastException.invalidArgument("its " + name + " is missing or not a string");
  }

  private static int port(Object value) {
    if (value instanceof Json.Word word && word.text().matches("[0-9]{1,9}")) {
      return Integer.parseInt(word.text());
    }
    throw HoldfastException.invalidArgument("its port is missing or not an integer");
  }
}
