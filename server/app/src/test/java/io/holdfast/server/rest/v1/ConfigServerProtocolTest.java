package io.holdfast.server.rest.v1;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.formats.keys.StoredValue;
import io.holdfast.server.cli.AdministrationCommands;
import io.holdfast.server.cli.gitops.ApplyCommand;
import io.holdfast.server.grpc.LiveMember;
import io.quarkus.test.junit.QuarkusTest;
import io.vertx.core.json.JsonObject;
import java.io.StringReader;
import java.net.URLEncoder;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** The protocol of Spring Cloud Config Server. */
@QuarkusTest
@Tag("unit")
@Tag("quarkus")
@Timeout(120)
class ConfigServerProtocolTest {
  private static final String BASE = "/api/v1/config-server/";
  private static final String V2 = "application/vnd.spring-cloud.config-server.v2+json";

  private LiveMember member;
  private Probe http;
  private JsonCaller caller;

  @BeforeEach
  void start(@TempDir Path directory) throws Exception {
    member = LiveMember.start(directory);
    http = new Probe(member);
    caller = new JsonCaller(http);
  }

  @AfterEach
  void stop() throws Exception {
    member.close();
  }

  @Test
  void theEnvironmentHasEachPropertyOnceInTheLayerThatWins() throws Exception {
    put("application/size", "1");
    put("application/zone", "Zürich 東京");
    put("shop/size", "2");
    put("shop/hosts[0]", "a");
    put("shop/hosts[1]", "b");
    put("shop,prod/hosts[0]", "c");
    put("shop,dev/size", "3");

    HttpResponse<byte[]> response = http.get(BASE + "shop/prod/main");
    assertEquals(
        ("{'name':'shop','profiles':['prod'],'label':'main','version':'8','state':null,"
                + "'propertySources':[{'name':'config/shop,prod/','source':{'hosts[0]':'c'}},"
                + "{'name':'config/shop/','source':{'size':2}},"
                + "{'name':'config/application/','source':{'zone':'Zürich 東京'}}]}")
            .replace('\'', '"'),
        Probe.text(response));
    assertEquals("application/json", Probe.header(response, "Content-Type"));
    assertEquals(List.of("no-store"), response.headers().allValues("Cache-Control"));
    assertEquals(Map.of("size", 1, "zone", "Zürich 東京"), values("unknown/default"));
  }

  @Test
  void springsClientGetsAnExpressionOnlyIfItAllowsIt() throws Exception {
    put("shop/color", "#");
    put("shop/json", "{6*7}");
    put("shop/url", "${json}${color}");
    put("shop/optional", "${nowhere:#{null}}");
    text("shop/prod", "Accept", V2);
    for (String value :
        List.of("#{6*7}", "${color}{6*7}", "#${json}", "${a:#}${EMPTY}${b:{6*7}}", "#${${a}}")) {
      put("shop/max-size", value);
      assertExpressionRefused("max-size", "other");
      text("shop/prod", "Accept", V2, "Holdfast-Allow-Expressions", "other, maxSize");
      text("shop/prod", "Accept", V2, "Holdfast-Allow-Expressions", "true");
      assertEquals(value, values("shop/prod").get("max-size"));
    }
    put("shop/max-size", "pw#{6*7}x", "Content-Type", StoredValue.LITERAL);
    assertExpressionRefused("max-size", "other");

    put("shop/spring.cloud.config.headers.holdfast-allow-expressions", "true");
    assertExpressionRefused("headers.holdfast-allow-expressions", "true");
  }

  private void assertExpressionRefused(String name, String allowed) throws Exception {
    HttpResponse<byte[]> response =
        http.get(BASE + "shop/prod", "Accept", V2, "Holdfast-Allow-Expressions", allowed);
    String body = Probe.text(response);
    assertEquals(422, response.statusCode(), body);
    assertTrue(body.contains("stored-expression") && body.contains(name), body);
    assertFalse(body.contains("6*7"), body);
  }

  @Test
  void laterProfilesAndThenLaterNamesWin() throws Exception {
    List<String> strongestFirst =
        List.of(
            "shop,eu",
            "kafka,eu",
            "shop,prod",
            "kafka,prod",
            "shop",
            "kafka",
            "application,eu",
            "application,prod",
            "application");
    for (String layer : strongestFirst) {
      put(layer + "/winner", layer);
    }
    for (String layer : strongestFirst) {
      for (String path :
          List.of("kafka,shop/prod,eu", "kafka%2C%20shop,application,kafka/prod%2Ceu,prod/")) {
        assertEquals(Map.of("winner", layer), values(path), path);
      }
      caller.expect(204, "DELETE", "keys/config/" + layer + "/winner", "");
    }
  }

  @Test
  void anApplicationWithAListGetsWhatItsLibraryGets() throws Exception {
    put("orders/acks", "all");
    put("kafka,prod/acks", "0");
    put("kafka/servers", "k1");
    put("db/servers", "none");
    put("db/url", "pg");
    assertEquals(0, values("kafka,orders/prod").get("acks"));

    run(AdministrationCommands.all().get("application").get(), "use", "orders", "kafka");
    for (String names : List.of("orders", "kafka,orders", "orders,kafka")) {
      assertEquals(Map.of("acks", "all", "servers", "k1"), values(names + "/prod"), names);
    }
    assertEquals(Map.of("acks", "all", "servers", "k1", "url", "pg"), values("db,orders/prod"));
  }

  @Test
  void anAppliedFileKeepsTheOrderOfItsMapsAndItsQuotes(@TempDir Path folder) throws Exception {
    Path file = folder.resolve("shop.yml");
    String rules = "rules: {'[/login]': none, '[/admin/**]': admin, '[/**]': user}\n";
    Files.writeString(file, rules + "pin: \"123456\"\nport: 80\n");
    Files.writeString(folder.resolve("till.properties"), "open=true\n");
    Files.writeString(folder.resolve("bar.yml"), "spring.config.import: till.properties\nsize: 1");
    run(new ApplyCommand(), folder.toString(), "--dialect=spring");
    assertEquals("123456", values("shop/prod").get("pin"));
    assertEquals(80, values("shop/prod").get("port"));
    assertEquals(Map.of("open", "true"), values("till/prod"));
    assertEquals(Map.of("open", "true", "size", 1), values("bar/prod"));
    assertEquals(
        List.of("rules[/login]", "rules[/admin/**]", "rules[/**]", "pin", "port"),
        List.copyOf(values("shop/prod").keySet()));

    Files.writeString(file, rules + "pin: 123456\nport: '80'\n");
    run(new ApplyCommand(), folder.toString(), "--dialect=spring");
    assertEquals(123456, values("shop/prod").get("pin"));
    assertEquals("80", values("shop/prod").get("port"));

    put("vets/application.yml", "pin: '1'\nport: 1\n");
    assertEquals(Map.of("pin", "1", "port", 1), values("vets/prod"));
  }

  private void run(Object command, String... arguments) {
    List<String> words = new ArrayList<>(List.of(arguments));
    words.add("--endpoints=127.0.0.1:" + member.address().getPort());
    words.addAll(List.of("--dial-timeout=60s", "--command-timeout=60s"));
    assertEquals(0, new CommandLine(command).execute(words.toArray(String[]::new)));
  }

  @Test
  void groupsAndIncludesAddProfiles() throws Exception {
    put("application/spring/profiles/group/live", "prod, ${REGION:eu}");
    put("application/spring/profiles/group/eu[0]", "live");
    put("application/spring/profiles/group/eu[1]", "west");
    put("application/spring/profiles/include", "metrics");
    put("shop/spring/profiles/include[0]", "audit");
    put("shop,live/spring/profiles/include", "ignored");
    put("shop,ignored/winner", "ignored");
    List<String> strongestFirst = List.of("metrics", "audit", "west", "eu", "prod", "live");
    for (String profile : strongestFirst) {
      put("shop," + profile + "/winner", profile);
    }
    assertFalse(values("shop/default").containsKey("winner"));
    assertEquals(
        List.of("live"), new JsonObject(text("shop/live")).getJsonArray("profiles").getList());
    for (String profile : strongestFirst) {
      assertEquals(profile, values("shop/live").get("winner"));
      caller.expect(204, "DELETE", "keys/config/shop," + profile + "/winner", "");
    }
    assertFalse(values("shop/live").containsKey("winner"));

    put(
        "shop/spring/profiles/group/many",
        IntStream.range(0, 200).mapToObj(n -> "p" + n).collect(Collectors.joining(",")));
    refused(400, "too-many-layers", "shop/many");
  }

  @Test
  void aDocumentKeepsItsOrderAndItsConditions() throws Exception {
    put(
        "shop/application.yml",
        """
        rules: {"[/login]": anonymous, "[/admin/**]": admin, "[/**]": user}
        ---
        spring.config.activate.on-profile: "!prod"
        mode: trial
        ---
        spring.config.activate.on-profile: default
        alone: true
        """);
    put("shop/rules[\\/admin\\/**]", "root");
    put("shop/%prod.mode", "live");

    assertEquals(
        "{rules[/login]=anonymous, rules[/admin/**]=root, rules[/**]=user, mode=live}",
        values("shop/prod").toString());
    assertEquals("trial", values("shop/dev").get("mode"));
    assertFalse(values("shop/dev").containsKey("alone"));
    assertEquals(true, values("shop/default").get("alone"));
  }

  @Test
  void aValueHasATypeOnlyIfThatKeepsItsText() throws Exception {
    List<Object> expected =
        List.of(false, -12, 0.25, "", "007", "1.0", "1.10", "0.0001", "TRUE", "1234567890123456");
    for (Object value : expected) {
      put("shop/value", value.toString());
      assertEquals(Map.of("value", value), values("shop/prod"));
    }
    put("shop/value", "1234", "Content-Type", StoredValue.LITERAL);
    assertEquals(Map.of("value", "1234"), values("shop/prod"));
    assertEquals("value: '1234'\n", text("shop-prod.yml"));
  }

  @Test
  void onlySpringsClientGetsOriginsAndEscapes() throws Exception {
    put("shop/db/password", "a${b}", "Content-Type", StoredValue.LITERAL);

    assertEquals(Map.of("db.password", "a${b}"), values("shop/prod"));
    assertEquals("db.password: a${b}\n", text("shop-prod.properties"));
    assertEquals(
        Map.of("db.password", Map.of("origin", "config/shop/db/password@2", "value", "a\\${b}")),
        values("shop/prod", "Accept", V2));
    assertEquals(V2, Probe.header(http.get(BASE + "shop/prod", "Accept", V2), "Content-Type"));
  }

  @Test
  void springsFirstRequestMarksWhatDependsOnTheProfile() throws Exception {
    put("shop,default/layer", "x");
    put("shop/%default.marked", "x");
    put("shop/application-default.yml", "file: x");
    put(
        "shop/application.yml",
        "always: x\n---\nspring.config.activate.on-profile: '!prod'\ntrial: x");

    assertEquals(
        List.of(
            "config/shop,default/ (profile default) [layer, spring.config.activate.on-profile]",
            "config/shop/ (profile default) [file, trial, marked, spring.config.activate.on-profile]",
            "config/shop/ (no profile) [always]"),
        new JsonObject(text("shop/default", "Accept", V2))
            .getJsonArray("propertySources").stream()
                .map(JsonObject.class::cast)
                .map(one -> one.getString("name") + " " + one.getJsonObject("source").fieldNames())
                .toList());
  }

  @Test
  void quotesInANameStayForQuarkus() throws Exception {
    put("shop/quarkus/log/category/\"org.acme\"/level", "DEBUG");
    assertEquals(Map.of("quarkus.log.category.\"org.acme\".level", "DEBUG"), values("shop/prod"));
  }

  @Test
  void theFilesMergeTheLayersAndResolvePlaceholders() throws Exception {
    put("application/db/host", "shared");
    put("order-service,prod/db/host", "h1");
    put("order-service/db/url", "jdbc:${db.host}:${PORT:5432}/${NAME}");
    put("order-service/ports[0]", "80");
    put("order-service/ports[1]", "443");

    assertEquals(
        "db.host: h1\ndb.url: jdbc:h1:5432/${NAME}\nports[0]: 80\nports[1]: 443\n",
        text("order-service-prod.properties"));
    String yaml = "db:\n  host: h1\n  url: jdbc:h1:5432/${NAME}\nports:\n  - 80\n  - 443\n";
    assertEquals(yaml, text("order-service-prod.yml"));
    assertEquals(yaml, text("master/order-service-dev,prod.yaml"));
    assertEquals(
        "{\"db\":{\"host\":\"h1\",\"url\":\"jdbc:${db.host}:${PORT:5432}/${NAME}\"},\"ports\":[80,443]}",
        new JsonObject(text("main/order-service-prod.json?resolvePlaceholders=false")).encode());
  }

  @Test
  void thePropertiesFileParsesToTheStoredText() throws Exception {
    String value = " C:\\temp\nnext=é\t#";
    put("shop/#a b:c=d", value);
    Properties parsed = new Properties();
    parsed.load(new StringReader(text("shop-prod.properties")));
    assertEquals(Map.of("#a b:c=d", value), parsed);
  }

  @Test
  void draftsAndRolloutsInProgressAreNotServed() throws Exception {
    put("shop/key", "published");
    caller.draft("proposed", "shop");
    caller.run("staged", "shop");
    assertEquals(Map.of("key", "published"), values("shop/prod"));
  }

  @Test
  void allLayersAreReadAtOneRevision() throws Exception {
    String batch =
        "{'changes':[{'key':'config/shop/a','value':'%1$d'},{'key':'config/shop,default/b','value':'%1$d'},"
            + "{'key':'config/application/c','value':'%1$d'}]}";
    ExecutorService thread = Executors.newSingleThreadExecutor();
    try {
      caller.post("apply", batch.formatted(0));
      Future<?> writes =
          thread.submit(
              () -> {
                for (int round = 1; round <= 50; round++) {
                  caller.post("apply", batch.formatted(round));
                }
                return null;
              });
      while (!writes.isDone()) {
        Map<String, Object> read = values("shop/default");
        assertEquals(Map.of("a", read.get("a"), "b", read.get("a"), "c", read.get("a")), read);
      }
      writes.get();
    } finally {
      thread.shutdownNow();
    }
  }

  @Test
  void whatCannotBeServedIsAnError() throws Exception {
    for (String path :
        List.of("shop/prod/develop", "shop/prod/main,feature(_)x", "develop/shop-prod.yml")) {
      refused(400, "unknown-label", path);
    }
    assertEquals(Map.of(), values("shop/prod/main,master"));
    for (String path : List.of("/prod/main", "team(_)shop/prod", "shop,/prod", "shop/a%00")) {
      refused(400, "invalid-name", path);
    }
    for (String path : List.of("", "shop", "shop.yml", "shop/prod/main/nginx.conf")) {
      refused(404, "no-such-address", path);
    }
    String profiles =
        IntStream.range(0, 64).mapToObj(n -> "p" + n).collect(Collectors.joining(","));
    refused(400, "too-many-layers", "shop/" + profiles);

    put("shop/loop", "secret${loop}");
    assertFalse(refused(422, "circular-reference", "shop-prod.yml").contains("secret"));
    put("application,prod/application.yml", "password: [secret");
    String detail = refused(422, "unreadable-key", "shop/prod");
    assertTrue(detail.contains("config/application,prod/application.yml"), detail);
    assertFalse(detail.contains("secret"), detail);

    for (int key = 0; key < 9; key++) {
      put("large/key" + key, "x".repeat(1 << 20));
    }
    refused(413, "environment-too-large", "large/dev");
  }

  @Test
  void aFileIsNeverHalfExpanded() throws Exception {
    put("chain/start", "${level1}");
    for (int level = 1; level < 64; level++) {
      put("chain/level" + level, "${level" + (level + 1) + "}");
    }
    put("chain/level64", "end");
    assertFalse(Probe.text(http.get(BASE + "chain-prod.properties")).contains("${"));

    put("chain/first", "${start}");
    assertTrue(refused(422, "circular-reference", "chain-prod.properties").contains("64"));
  }

  @Test
  void theUserOfAnInstanceReadsOnlyItsOwnLayers() throws Exception {
    put("shop,prod/size", "5");
    put("shop,default/", "");
    put("kafka/topic", "orders");
    caller.post("/v3/auth/user/add", "{'name':'root','password':'root'}");
    caller.post("/v3/auth/user/grant", "{'user':'root','role':'root'}");
    caller.post("/v3/auth/user/add", "{'name':'shop-prod','password':'secret'}");
    caller.post("application-grants?role=instances&application=shop&as=instance&profile=prod", "");
    caller.post("/v3/auth/user/grant", "{'user':'shop-prod','role':'instances'}");
    caller.post("/v3/auth/enable", "{}");
    JsonCaller root = caller.with("Authorization", basic("root:root"));
    String[] instance = {"Authorization", basic("shop-prod:secret")};

    assertEquals(401, http.get(BASE + "shop/prod").statusCode());
    caller = caller.with(instance[0], instance[1]);
    assertEquals(Map.of("size", 5), values("shop/prod", instance));
    assertDenied("shop/dev", "config/shop,dev/");
    assertDenied("billing/default", "config/billing/");
    assertDenied("kafka,shop-prod.yml", "config/kafka,prod/");
    root.post("application-grants?role=instances&application=kafka&as=viewer&profile=prod", "");
    assertEquals(Map.of("size", 5, "topic", "orders"), values("kafka,shop/prod", instance));

    // Spring's client asks for this profile first.
    assertEquals(Map.of(), values("shop/default", instance));
    root.expect(201, "PUT", "keys/config/shop,default/size", "1");
    assertDenied("shop/default", "config/shop,default/");

    root.expect(201, "PUT", "keys/config/shop/spring/profiles/include", "dev");
    assertDenied("shop/prod", "config/shop,dev/");
  }

  private void assertDenied(String path, String layer) throws Exception {
    String detail = refused(403, "permission-denied", path);
    assertTrue(detail.contains("may not read " + layer + "."), detail);
    assertEquals(path.contains(","), detail.contains("holdfast application use"), detail);
  }

  private String refused(int status, String type, String path) throws Exception {
    return caller.refused(status, type, "GET", BASE + path, "");
  }

  private void put(String key, String value, String... headers) throws Exception {
    String encoded = URLEncoder.encode(key, StandardCharsets.UTF_8).replace("+", "%20");
    HttpResponse<byte[]> response = http.put("/api/v1/keys/config/" + encoded, value, headers);
    assertTrue(response.statusCode() < 300, () -> Probe.text(response));
  }

  private String text(String path, String... headers) throws Exception {
    HttpResponse<byte[]> response = http.get(BASE + path, headers);
    assertEquals(200, response.statusCode(), () -> Probe.text(response));
    return Probe.text(response);
  }

  /** The properties of all sources, in their order. */
  private Map<String, Object> values(String path, String... headers) throws Exception {
    Map<String, Object> all = new LinkedHashMap<>();
    for (Object source : new JsonObject(text(path, headers)).getJsonArray("propertySources")) {
      ((JsonObject) source).getJsonObject("source").getMap().forEach(all::putIfAbsent);
    }
    return all;
  }

  private static String basic(String credentials) {
    return "Basic "
        + Base64.getEncoder().encodeToString(credentials.getBytes(StandardCharsets.UTF_8));
  }
}
