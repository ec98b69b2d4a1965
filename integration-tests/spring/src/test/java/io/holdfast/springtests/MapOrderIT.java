package io.holdfast.springtests;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.holdfast.config.Live;
import io.holdfast.harness.Ports;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.context.properties.ConfigurationProperties;

/** A map has its entries in the order of the file that they were imported from. */
@Tag("process")
@Tag("spring-features")
class MapOrderIT extends WithStore {
  private static final String LOGIN = "gate.rules[/login]=open\n";
  private static final String ADMIN = "gate.rules[/admin/**]=admin\n";
  private static final String REST = "gate.rules[/**]=user\n";
  private static final String DOCUMENT = "application.properties=";

  @TempDir Path folder;

  @ConfigurationProperties("gate")
  static class Gate {
    private final Map<String, String> rules = new LinkedHashMap<>();
    private final Map<String, Map<String, String>> routes = new LinkedHashMap<>();

    public Map<String, String> getRules() {
      return rules;
    }

    public Map<String, Map<String, String>> getRoutes() {
      return routes;
    }
  }

  record Reader(Live<Gate> gate) {}

  static class Chain {
    final List<String> paths;

    Chain(Gate gate) {
      paths = List.copyOf(gate.getRules().keySet());
    }
  }

  private void packaged(String file, String text) throws IOException {
    Files.writeString(folder.resolve(file), text);
    settings.put("spring.config.location", folder + "/");
  }

  private static String key(String line) {
    return line.strip().replace("/", "\\/");
  }

  private void assertRules(String... paths) {
    assertEquals(List.of(paths), List.copyOf(bean(Gate.class).getRules().keySet()));
  }

  private void assertRoutes(String... names) {
    assertEquals(List.of(names), List.copyOf(bean(Gate.class).getRoutes().keySet()));
  }

  @Test
  void keysHaveTheOrderOfTheFileAndANewEntryComesFirst() throws IOException {
    packaged(
        "application.properties", LOGIN + ADMIN + REST + "gate.routes.z.to=1\ngate.routes.a.to=2");
    change(key(LOGIN), key(ADMIN), key(REST), "gate/routes/z/to=1", "gate/routes/a/to=2");
    start(Gate.class);
    assertRules("/login", "/admin/**", "/**");
    assertRoutes("z", "a");

    change(key("gate.rules[/new]=open"), key("gate.rules[/**]=none"), "gate.routes.a.limit=3");
    assertRules("/new", "/login", "/admin/**", "/**");
    assertRoutes("z", "a");
  }

  @Test
  void aDocumentHasTheOrderThatSpringGivesTheFile() throws IOException {
    String yaml =
        """
        common: &common
          '[/y]': open
          '[/b]': open
        gate.rules:
          '[/login]': open
          <<: *common
          '[/b]': closed
          '[/admin/**]': admin
          '[/**]': user
        ---
        spring.config.activate.on-profile: prod
        gate.rules:
          '[/z]': open
          '[/admin/**]': root
        """;
    arguments.add("--spring.profiles.active=prod");
    packaged("application.yaml", yaml);
    start(Gate.class);
    String[] fromFile = bean(Gate.class).getRules().keySet().toArray(String[]::new);
    assertEquals(6, fromFile.length);
    context.close();

    packaged("application.yaml", "");
    change("application.yaml=" + yaml);
    start(Gate.class);
    assertRules(fromFile);
    change(key("gate.rules[/**]=none"));
    assertRules(fromFile);
  }

  @Test
  void oneFileMayBeStoredAsKeysAndAnotherAsADocument() throws IOException {
    arguments.add("--spring.profiles.active=prod");
    packaged("application-prod.properties", LOGIN);
    packaged("application.properties", ADMIN + REST);
    String prod = "config/" + name + ",prod/";
    change(prod + key(LOGIN), DOCUMENT + ADMIN + REST);
    start(Gate.class);
    assertRules("/login", "/admin/**", "/**");

    change(
        prod + key("gate.rules[/login]"),
        "application.properties",
        prod + DOCUMENT + LOGIN,
        key(ADMIN),
        key(REST));
    assertRules("/login", "/admin/**", "/**");
  }

  @Test
  void aNewOrderIsALiveChange() throws IOException {
    packaged("application.properties", REST + ADMIN + LOGIN);
    // The profile's document has the same name, so the other one's text is no property.
    arguments.add("--spring.profiles.active=prod");
    change("config/" + name + ",prod/" + DOCUMENT + "other=1");
    change(DOCUMENT + LOGIN + ADMIN + REST + "gate.routes.a.to=1\ngate.routes.z.to=2");
    start(Gate.class, Reader.class);

    change(DOCUMENT + LOGIN + ADMIN + REST + "gate.routes.z.to=2\ngate.routes.a.to=1");
    assertRoutes("z", "a");
    change(DOCUMENT + ADMIN + LOGIN + REST + "gate.routes.z.to=2\ngate.routes.a.to=1");
    assertRules("/admin/**", "/login", "/**");
    assertEquals(
        "/admin/**", bean(Reader.class).gate().get().getRules().keySet().iterator().next());
  }

  @Test
  void rulesThatWereReadAtStartupNeedARestartOnlyIfTheyMove() {
    change(DOCUMENT + LOGIN + ADMIN + REST);
    start(Gate.class, Chain.class);
    assertEquals(List.of("/login", "/admin/**", "/**"), bean(Chain.class).paths);
    change(DOCUMENT + ADMIN + LOGIN + REST);
    assertEquals(Set.of("gate.rules[/login]", "gate.rules[/admin/**]"), config().restartRequired());
    change(DOCUMENT + "other=1\n" + LOGIN + ADMIN + REST);
    assertEquals(Set.of(), config().restartRequired());
  }

  @Test
  void theCacheKeepsTheOrder() {
    Path cache = folder.resolve("cache");
    settings.put("holdfast.config.saved-values", cache.toString());
    change(DOCUMENT + LOGIN + ADMIN + REST);
    start(Gate.class);
    await(() -> Files.exists(cache));
    context.close();

    settings.put("spring.config.import", "holdfast:etcd://127.0.0.1:" + Ports.free(1).get(0));
    start(Gate.class);
    assertRules("/login", "/admin/**", "/**");
  }

  @Test
  void importedSettingsAreReportedOnlyIfTheyDifferFromTheFile() throws IOException {
    packaged("application.properties", "holdfast.config.report=true\nholdfast.config.version=1");
    change("holdfast.config.report=true", "holdfast.config.version=2");
    start();
    await(() -> report().contains("\"unchanged\",\"names\":[\"holdfast.config.report\"]"));
    await(() -> report().contains("\"property\":\"holdfast.config.version\""));
    assertFalse(report().contains("\"property\":\"holdfast.config.report\""), report());
  }
}
