package io.holdfast.server.rest;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.OneofDescriptor;
import io.holdfast.server.mvcc.KeyRange;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Generates requests from the protobuf descriptors and the OpenAPI document. A field gets a value
 * by its name, so a new route or RPC is covered as soon as it exists.
 */
final class GeneratedRequests {
  private static final List<String> OWN =
      List.of(
          "config/shop/probe",
          "config/shop/probe",
          "config/shop/size",
          "config/shop/pool/size",
          "config/shop/pool/sise",
          "config/shop/application.yaml",
          "config/shop,dev/size");
  private static final List<String> SHARED =
      List.of(
          "config/application/size",
          "config/application/probe",
          "config/shop,prod/pool/size",
          "config/inbox/pin",
          "config/inbox/application.yaml");
  static final List<String> WATCHED =
      List.of("config/shop/", "holdfast/", "holdfast/", "config/", "config/shop,prod/");
  private static final List<String> PREFIXES =
      List.of(
          "config/shop/",
          "config/shop/",
          "config/",
          "config/billing/",
          "config/inbox/",
          "config/shop,prod/",
          "config/application/",
          "holdfast/",
          "holdfast/rollouts/");
  private static final int DEPTH_MAX = 5;

  private final Random random;
  private final SharedStore store;
  private final JsonObject components;
  private final String operation;

  /** A preview takes one of two fields. */
  private final String leftOutOfPreview;

  private String key = "";

  /** For one request; {@code operation} is the name of an RPC, or a method and a path. */
  GeneratedRequests(Random random, SharedStore store, JsonObject openApi, String operation) {
    this.random = random;
    this.store = store;
    this.components = openApi.getJsonObject("components");
    this.operation = operation.toLowerCase(Locale.ROOT);
    this.leftOutOfPreview = isFor("/preview") ? anyOf("changes", "revisions") : "";
  }

  static String base64(String text) {
    return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
  }

  static String endOf(String prefix) {
    return new String(KeyRange.prefix(prefix).end(), StandardCharsets.UTF_8);
  }

  <T> T any(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  private String anyOf(String... choices) {
    return any(List.of(choices));
  }

  private boolean isFor(String pattern) {
    return Pattern.compile(pattern).matcher(operation).find();
  }

  /** Empty to leave the field out. */
  private String valueOf(String field) {
    return switch (field.replace("_", "").toLowerCase(Locale.ROOT)) {
      case "key" -> {
        key = any(any(List.of(OWN, OWN, OWN, SHARED, SHARED, SharedStore.UNREADABLE)));
        yield key;
      }
      case "value" ->
          key.endsWith(".yaml")
              ? any(SharedStore.DOCUMENTS)
              : anyOf("${mail.token}", any(SharedStore.VALUES), any(SharedStore.VALUES));
      case "prefix" ->
          isFor(
                  "properties|alerts|/applications?$|[.]applications/|promotions|shared-layers|application-history|history/(list|planrollback|purge)|grants|starts?/report")
              ? "config/"
              : isFor("tree") ? anyOf("config/shop", "config/application") : any(PREFIXES);
      case "draft" -> isFor("applications/promote|promotions") ? store.nameOf("new") : "";
      case "target" ->
          isFor("abort")
              ? ""
              : anyOf("config/shop/", "config/shop/", "config/shop/", any(PREFIXES));
      case "name" -> name();
      case "application" -> anyOf("shop", "shop", "billing", "application");
      case "profile", "profiles" ->
          isFor("export") && random.nextInt(4) > 0 ? "" : anyOf("prod", "dev");
      case "path" ->
          isFor("config-server")
              ? anyOf("shop", "shop", "billing,shop")
                  + anyOf("/dev", "/default/main", "/prod", "-dev.properties", "-dev.yml")
              : "";
      case "document" -> SharedStore.SCHEMA.replace("s.*", anyOf("s.*", "[0-9]+"));
      case "text" -> anyOf("secret", "ten", "size");
      case "draftid" -> isFor("overlay") ? any(store.draftIds()) : "";
      case "id" -> isFor("lease") ? anyOf("8", "9") : isFor("join") ? "ab" : "";
      case "lease" -> isFor("lock|election|join") ? "7" : "";
      case "ttl" -> "9000";
      case "durationmillis" -> isFor("temporary") ? "3600000" : "";
      case "revision" ->
          isFor("history.*rollback|planrollback|renames") ? anyOf("1", "5", "20") : "";
      case "limit" -> isFor("^(get|head) .*/changes") ? "" : "1000";
      case "message" -> isFor("reject") ? "no" : "";
      case "dialectsof" -> anyOf("", any(PREFIXES));
      case "as" -> "owner";
      case "status" -> "firing";
      case "currentpassword", "newpassword" -> "not-the-password";
      case "sharedlayers" -> isFor("/use") ? anyOf("billing", "inbox") : "";
      case "source", "layer" ->
          isFor("/share$")
              ? anyOf("shop", "billing")
              : isFor("property-update") ? anyOf("", "config/application/") : any(PREFIXES);
      case "set", "copy" -> isFor("property-update") ? anyOf("", "", "size", "mail.token") : "";
      case "from" -> isFor("property-update") ? anyOf("", "prod", "dev") : "";
      case "prefixes" -> isFor("join|lasting") ? any(PREFIXES) : "";
      case "keys" -> isFor("layer-update") ? anyOf("size", "pool.size", "application.yaml") : "";
      case "role", "user", "password" -> "editor";
      default -> "";
    };
  }

  private String name() {
    if (isFor("/applications?$|[.]applications/|shared-layers")) {
      return anyOf("shop", "shop", "billing", "inbox");
    }
    if (isFor("rollouts") && !isFor("join")) {
      String usual =
          isFor("pause|resume|promote|abort")
              ? "staged"
              : isFor("revert") ? "done" : isFor("create|rollouts$") ? "new" : "open";
      return store.nameOf(anyOf(usual, usual, "mixed", anyOf("new", "done", "theirs")));
    }
    return isFor("lock|election") ? "locks/a" : isFor("parse") ? "application.yaml" : "editor";
  }

  private boolean flag(String field) {
    // With fewer flags, a generated start or revert is more likely to be valid.
    boolean rare = field.matches("ignore.*|.*_only|deleted|conditional") || isFor("/start|/revert");
    return random.nextInt(rare ? 8 : 2) == 0;
  }

  JsonObject message(Descriptor type, int depth) {
    JsonObject json = new JsonObject();
    List<FieldDescriptor> fields = new ArrayList<>(type.getFields());
    for (OneofDescriptor choice : type.getRealOneofs()) {
      fields.removeAll(choice.getFields());
      fields.add(isFor("check") ? choice.getField(any(List.of(1, 1, 2))) : any(choice.getFields()));
    }
    for (FieldDescriptor field : fields) {
      if (!field.isMapField()
          && depth < DEPTH_MAX
          && (!field.isRepeated() || random.nextInt(4) > 0)) {
        fieldValue(field, depth)
            .ifPresent(
                value ->
                    json.put(field.getName(), field.isRepeated() ? JsonArray.of(value) : value));
      }
    }
    if (type.findFieldByName("range_end") != null && random.nextBoolean()) {
      String prefix = any(PREFIXES);
      json.put("key", base64(prefix)).put("range_end", base64(endOf(prefix)));
    }
    if (json.getBoolean("ignore_value", false)) {
      json.remove("value");
    }
    return json;
  }

  private Optional<?> fieldValue(FieldDescriptor field, int depth) {
    return switch (field.getJavaType()) {
      case MESSAGE -> Optional.of(message(field.getMessageType(), depth + 1));
      case BOOLEAN -> Optional.of(flag(field.getName()));
      case ENUM ->
          Optional.of(
              any(List.of(
                      field.getEnumType().getValues().get(0), any(field.getEnumType().getValues())))
                  .getName());
      case BYTE_STRING -> text(field.getName()).map(GeneratedRequests::base64);
      default -> text(field.getName());
    };
  }

  private Optional<String> text(String field) {
    return Optional.of(valueOf(field)).filter(value -> !value.isEmpty());
  }

  /** The path of an OpenAPI operation, with its parameters. */
  String path(String template, JsonObject described) {
    String path = template;
    Map<String, Object> query = new TreeMap<>();
    for (Object one : described.getJsonArray("parameters", new JsonArray())) {
      JsonObject parameter = resolved((JsonObject) one);
      String name = parameter.getString("name");
      JsonObject schema = parameter.getJsonObject("schema");
      if (parameter.getString("in").equals("path")) {
        path = path.replace("{" + name + "}", valueOf(name));
      } else if (parameter.getString("in").equals("query")
          && (parameter.getBoolean("required", false)
              || !resolved(schema).containsKey("enum")
              || random.nextInt(3) == 0)) {
        json(name, schema).ifPresent(value -> query.put(name, value));
      }
    }
    if (query.containsKey("key") && query.containsKey("prefix")) {
      query.remove(anyOf("key", "prefix"));
    }
    return path
        + "?"
        + query.entrySet().stream()
            .map(one -> one.getKey() + "=" + one.getValue())
            .collect(Collectors.joining("&"));
  }

  String body(JsonObject described) {
    if (!described.containsKey("requestBody")) {
      return "";
    }
    JsonObject content = described.getJsonObject("requestBody").getJsonObject("content");
    if (content.containsKey("application/json")) {
      return json("", content.getJsonObject("application/json").getJsonObject("schema"))
          .orElseThrow()
          .toString();
    }
    return isFor("tree")
        ? JsonObject.of(anyOf("probe", "size"), valueOf("value")).encode()
        : isFor("parse")
            ? any(SharedStore.DOCUMENTS)
            : valueOf(isFor("schemas") ? "document" : "value");
  }

  private JsonObject resolved(JsonObject described) {
    String[] reference = described.getString("$ref", "").split("/", -1);
    return reference.length < 4
        ? described
        : components.getJsonObject(reference[2]).getJsonObject(reference[3]);
  }

  private Optional<?> json(String field, JsonObject described) {
    JsonObject schema = resolved(described);
    if (isFor("/preview") && field.equals(leftOutOfPreview)) {
      return Optional.empty();
    }
    if (schema.containsKey("enum")) {
      return Optional.of(any(schema.getJsonArray("enum").stream().toList()));
    }
    return switch (schema.getString("type", "")) {
      case "boolean" -> Optional.of(flag(field));
      case "array" ->
          json(field, schema.getJsonObject("items")).map(one -> new JsonArray().add(one));
      case "object" -> {
        JsonObject object = new JsonObject();
        schema
            .getJsonObject("properties", new JsonObject())
            .forEach(
                one ->
                    json(one.getKey(), (JsonObject) one.getValue())
                        .ifPresent(value -> object.put(one.getKey(), value)));
        if (object.getBoolean("deleted", false)) {
          object.remove("value");
        }
        yield Optional.of(object).filter(one -> field.isEmpty() || !one.isEmpty());
      }
      default -> field.equals("modRevision") && isFor("batch") ? Optional.of(0) : text(field);
    };
  }
}
