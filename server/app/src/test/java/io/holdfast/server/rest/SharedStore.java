package io.holdfast.server.rest;

import io.holdfast.driver.KeyRange;
import io.holdfast.driver.admin.Administration;
import io.holdfast.driver.admin.Permission;
import io.holdfast.server.configuration.check.SchemaStore;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;

/**
 * A store that several teams share. Its two variants differ only in the values that the users of
 * team A may not read.
 */
final class SharedStore implements AutoCloseable {
  /** An editor who also monitors the reserved keys, and one with a part of a layer. */
  static final List<String> TEAM_A = List.of("editor", "partial");

  /** What team A writes too, so that some of its guesses are right in one variant. */
  static final List<String> VALUES =
      List.of("7", "secret", "${mail.token}", "ten", "${size}", "42", "${probe}", "", "${none}");

  static final List<String> DOCUMENTS =
      List.of("size: 3\nmail: {host: s}", "size: [", "probe: ${mail.token}", "pool: {sise: x}");

  static final List<String> UNREADABLE =
      List.of(
          "config/shop,prod/mail/token",
          "config/shop,prod/size",
          "config/shop,prod/application.yaml",
          "config/application,prod/base",
          "config/billing/size",
          "config/billing/mail/token",
          "config/billing/application.yaml",
          "config/inbox/pin",
          "config/inbox/application.yaml");

  static final String SCHEMA =
      SchemaStore.shop(
          "'profiles':['prod'],'provided':[],'mappings':['pool']",
          "'name':'size','type':'int','required':true",
          "'name':'pool.size','type':'int'",
          "'name':'probe','type':'string','constraints':[{'rule':'pattern','limit':'s.*'}]");

  private final SchemaStore store;
  private final TextClient client;
  private final Map<String, String> tokens = new HashMap<>();
  private final List<String> draftIds = new ArrayList<>();
  private final int variant;
  private int round;

  SharedStore(Path directory, int variant) throws Exception {
    this.variant = variant;
    store = new SchemaStore(directory);
    client = new TextClient(store.member());
    addUser("root", List.of(), List.of());
    addUser(
        "editor",
        List.of(
            "config/shop/",
            "config/shop,dev/",
            "config/application/",
            "holdfast/schemas/config/shop/@",
            "locks/"),
        List.of("holdfast/", "config/application,dev/"));
    addUser(
        "partial",
        List.of("config/shop/pool/", "config/shop,prod/pool/", "locks/"),
        List.of("config/shop/"));
    Administration.of(store.connection()).users().enableAuthentication();
    for (String user : List.of("root", "editor", "partial")) {
      String login = JsonObject.of("name", user, "password", user).encode();
      tokens.put(
          user,
          new JsonObject(client.expect("POST /v3/auth/authenticate", login, ""))
              .getString("token"));
    }
    asRoot("POST /v3/lease/grant", "{\"ID\":7,\"TTL\":9000}");
    asRoot("POST /v3/lease/grant", "{\"ID\":8,\"TTL\":9000}");
    asRoot(
        "POST /v3/election/campaign",
        JsonObject.of("name", GeneratedRequests.base64("locks/a"), "lease", 7).encode());
    asRoot("PUT /api/v1/keys/config/billing/leased?lease=8", VALUES.get(variant));
    for (String application : List.of("shop", "billing")) {
      asRoot(
          "PUT /api/v1/keys/holdfast/instances/" + application + "/1",
          JsonObject.of("id", "1", "prefixes", JsonArray.of("config/" + application + "/"))
              .encode());
    }
    for (String application : List.of("shop", "inbox")) {
      asRoot("PUT /api/v1/approval-rules?prefix=config/" + application + "/mail/", "");
    }
    asRoot("PUT /api/v1/schemas?target=config/inbox/", "type: [integer, object]");
    asRoot("PUT /api/v1/schemas?target=config/billing/", SCHEMA.replace("shop", "billing"));
  }

  private void addUser(String name, List<String> writable, List<String> readable) {
    Administration all = Administration.of(store.connection());
    all.users().add(name, name.toCharArray());
    all.roles().add(name);
    writable.forEach(
        one -> all.roles().grantPermission(name, Permission.readWrite(KeyRange.prefix(one))));
    readable.forEach(
        one -> all.roles().grantPermission(name, Permission.read(KeyRange.prefix(one))));
    all.roles().grantPermission(name, Permission.write(KeyRange.prefix("config/inbox/")));
    all.users().grantRole(name, name);
  }

  /**
   * Writes new unreadable values, and restores the schema and the drafts that team A can change.
   */
  void nextRound(Random random) throws Exception {
    round++;
    for (String key : UNREADABLE) {
      List<String> values = key.endsWith(".yaml") ? DOCUMENTS : VALUES;
      int first = key.endsWith("token") ? round % 2 : random.nextInt(values.size());
      asRoot("PUT /api/v1/keys/" + key, values.get((first + variant) % values.size()));
    }
    asRoot("PUT /api/v1/keys/config/shop/size", "1");
    asRoot("PUT /api/v1/schemas?target=config/shop/&mode=enforce", SCHEMA);
    String secret = VALUES.get(variant) + round;
    draftIds.clear();
    draft("mixed", "shop", "config/shop/mixed", "" + round, "config/shop,prod/size", secret);
    draft("open", "shop", "config/shop/probe", "${mail.token}" + round);
    draft("done", "shop", "config/shop/pool/size", "${mail.token}" + round);
    asRoot("POST /api/v1/rollouts/" + nameOf("done") + "/start", "{}");
    stage("staged", "shop", "config/shop/%prod.probe", "${mail.token}" + round);
    stage("theirs", "billing", "config/billing/password", secret);
  }

  /** The name of one of this round's drafts. */
  String nameOf(String draft) {
    return draft + round;
  }

  private void draft(String name, String application, String... keysAndValues) throws Exception {
    JsonArray changes = new JsonArray();
    for (int i = 0; i < keysAndValues.length; i += 2) {
      changes.add(JsonObject.of("key", keysAndValues[i], "value", keysAndValues[i + 1]));
    }
    JsonObject draft =
        JsonObject.of(
            "name", nameOf(name), "target", "config/" + application + "/", "changes", changes);
    draftIds.add(
        new JsonObject(asRoot("POST /api/v1/rollouts", draft.encode())).getString("draftId"));
  }

  /** Its instance never responds, so the leader takes no step between the requests. */
  private void stage(String name, String application, String key, String value) throws Exception {
    asRoot(
        "POST /api/v1/alerts?application=" + application, "{\"alerts\":[{\"status\":\"firing\"}]}");
    draft(name, application, key, value);
    asRoot(
        "POST /api/v1/rollouts/" + nameOf(name) + "/start",
        "{\"stages\":\"1\",\"reportTimeoutSeconds\":3600,\"ignoreAlerts\":true}");
  }

  /** Overrides schemas and approval rules. */
  String asRoot(String route, String body) throws Exception {
    return client.expect(route, body, tokens.get("root"));
  }

  List<String> draftIds() {
    return draftIds;
  }

  String tokenOf(String user) {
    return tokens.get(user);
  }

  TextClient client() {
    return client;
  }

  @Override
  public void close() throws IOException {
    store.close();
  }
}
