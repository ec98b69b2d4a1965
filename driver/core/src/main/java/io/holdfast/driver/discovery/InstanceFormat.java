package io.holdfast.driver.discovery;

import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonToken;
import io.holdfast.driver.Bytes;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.KeyValue;
import io.holdfast.driver.shared.internal.CoordinationKeys;
import io.holdfast.driver.shared.internal.JsonText;
import java.io.IOException;
import java.io.StringReader;
import java.net.URLDecoder;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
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
    JsonReader json = new JsonReader(new StringReader(text));
    try {
      return read(json);
    } catch (IOException | NumberFormatException malformed) {
      // Gson's message advises programmers to parse leniently.
      throw HoldfastException.invalidArgument("it is not valid JSON");
    }
  }

  /** Uses only Gson's streaming reader, which gRPC already brings into the shaded jars. */
  private static ServiceInstance read(JsonReader json) throws IOException {
    String id = "";
    String address = "";
    int port = 0;
    Map<String, String> metadata = new LinkedHashMap<>();
    Set<String> names = new HashSet<>();
    for (beginObject(json, "it"); json.hasNext(); ) {
      switch (uniqueName(json, names)) {
        case "id" -> id = text(json, "id");
        case "address" -> address = text(json, "address");
        case "port" -> port = port(json);
        case "metadata" -> readMetadata(json, metadata);
        default -> json.skipValue();
      }
    }
    json.endObject();
    if (json.peek() != JsonToken.END_DOCUMENT) {
      throw new IOException("text after the object");
    }
    for (String required : List.of("id", "address", "port")) {
      if (!names.contains(required)) {
        throw HoldfastException.invalidArgument("its " + required + " is missing");
      }
    }
    return new ServiceInstance(id, address, port, metadata);
  }

  private static void readMetadata(JsonReader json, Map<String, String> metadata)
      throws IOException {
    Set<String> names = new HashSet<>();
    for (beginObject(json, "its metadata"); json.hasNext(); ) {
      String name = uniqueName(json, names);
      metadata.put(name, text(json, "metadata " + JsonText.of(name)));
    }
    json.endObject();
  }

  private static void beginObject(JsonReader json, String what) throws IOException {
    if (json.peek() != JsonToken.BEGIN_OBJECT) {
      throw HoldfastException.invalidArgument(what + " is not a JSON object");
    }
    json.beginObject();
  }

  private static String uniqueName(JsonReader json, Set<String> earlier) throws IOException {
    String name = json.nextName();
    if (!earlier.add(name)) {
      throw HoldfastException.invalidArgument("duplicate field " + JsonText.of(name));
    }
    return name;
  }

  private static String text(JsonReader json, String name) throws IOException {
    if (json.peek() != JsonToken.STRING) {
      throw HoldfastException.invalidArgument("its " + name + " is not a string");
    }
    return json.nextString();
  }

  private static int port(JsonReader json) throws IOException {
    String number = json.peek() == JsonToken.NUMBER ? json.nextString() : "";
    if (!number.matches("[0-9]{1,9}")) {
      throw HoldfastException.invalidArgument("its port is not an integer");
    }
    return Integer.parseInt(number);
  }
}
