package io.holdfast.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.smallrye.config.ConfigMapping;
import io.smallrye.config.PropertiesConfigSource;
import io.smallrye.config.SmallRyeConfig;
import io.smallrye.config.SmallRyeConfigBuilder;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which key wins: lists, profiles, and the names of MicroProfile's specifications. */
@Tag("process")
@Tag("library-features")
class LayerRulesTest extends ContainerWithStore {
  private SmallRyeConfig config;

  @ConfigMapping(prefix = "mail")
  interface Mail {
    String host();

    Map<String, String> headers();
  }

  @AfterEach
  void closeConfig() {
    Optional.ofNullable(config)
        .flatMap(ApplicationWithStore::source)
        .ifPresent(HoldfastConfigSource::close);
  }

  /** Under the profile {@code prod}, with a file of the application's own. */
  private void start(Map<String, String> ownFile, Class<?>... mappings) {
    SmallRyeConfigBuilder builder =
        new SmallRyeConfigBuilder()
            .withProfile("prod")
            .withSources(new PropertiesConfigSource(ownFile, "own file", 100))
            .addDefaultSources()
            .addDiscoveredSources()
            .addDiscoveredInterceptors();
    Stream.of(mappings).forEach(builder::withMapping);
    config = builder.build();
    ConfigWatch.open(config, changed -> {});
  }

  private void put(String key, String value) throws InterruptedException {
    long revision = connection.put("config/" + key, value).revision();
    if (config != null) {
      await(
          () ->
              ConfigStatus.of(config).get(0).revision() >= revision && ConfigWatch.isQuiet(config));
    }
  }

  private String value(String name) {
    return config.getOptionalValue(name, String.class).orElse("(missing)");
  }

  private List<String> hosts() {
    return config.getOptionalValues("hosts", String.class).orElse(List.of());
  }

  @Test
  void theStrongestListWinsWhole() throws Exception {
    start(Map.of("hosts[0]", "f", "hosts[1]", "g", "hosts[2]", "h", "hosts[3]", "i"));
    put("demo/application.yaml", "hosts: [a, b, c]");
    assertEquals(List.of("a", "b", "c"), hosts());
    put("demo,prod/application.yaml", "hosts: [x]");
    assertEquals(List.of("x"), hosts());
    assertEquals("(missing)", value("hosts[1]"));
    put("demo,prod/application.yaml", "hosts: []");
    assertEquals(List.of(), hosts());
    put("demo,prod/application.yaml", "");
    put("demo/hosts", "y");
    assertEquals(List.of("y"), hosts());
  }

  @Test
  void aProfileSectionReplacesTheListOfItsFile() throws Exception {
    put("demo/application.yaml", "hosts: [a, b, c]\n'%prod':\n  hosts: [x]");
    start(Map.of());
    assertEquals(List.of("x"), hosts());
  }

  @Test
  void anIndexedKeyOverridesOneElement() throws Exception {
    put("demo/application.yaml", "hosts: [a, b, c]");
    put("demo/hosts[0]", "y");
    put("demo,prod/hosts[2]", "z");
    start(Map.of());
    assertEquals(List.of("y", "b", "z"), hosts());
  }

  @Test
  void aProfileFileAppliesUnderItsProfileOnly() throws Exception {
    start(Map.of());
    put("demo/application-prod.properties", "greeting=prod");
    put("demo/application.yaml", "greeting: plain\nname: plain");
    put("demo/application-dev.yaml", "greeting: dev\nname: dev");
    assertEquals(List.of("prod", "plain"), List.of(value("greeting"), value("name")));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      value = {
        "dev; plain",
        "prod; section",
        "[dev, prod]; section",
        "\"!prod\"; plain",
        "\"!dev & (eu | prod)\"; section",
        "prod & eu; plain"
      })
  void aSpringSectionAppliesUnderItsProfileOnly(String profiles, String expected) throws Exception {
    put(
        "demo/a.yaml",
        "a: plain\n---\nspring.config.activate.on-profile: " + profiles + "\na: section");
    put(
        "demo/b.yaml",
        "b: plain\n---\nspring: {config: {activate: {on-profile: " + profiles + "}}}\nb: section");
    put(
        "demo/c.properties",
        "c=plain\r\n#---\r\nspring.config.activate.on-profile="
            + profiles.replaceAll("[\"\\[\\]]", "")
            + "\r\nc=section");
    start(Map.of());
    assertEquals(
        List.of(expected, expected, expected), List.of(value("a"), value("b"), value("c")));
  }

  @Test
  void aStrongerLayerWinsOverAProfileSection() throws Exception {
    put("application/application.yaml", "'%prod':\n  greeting: weakest");
    start(Map.of());
    assertEquals("weakest", value("greeting"));
    put("demo,prod/greeting", "strongest");
    assertEquals("strongest", value("greeting"));
  }

  @Test
  void aNewKeyWithProfilesIsSeenAtOnceAndReportedUnderBothNames() throws Exception {
    start(Map.of());
    BlockingQueue<ConfigChanged> events = new LinkedBlockingQueue<>();
    ConfigWatch.open(config, events::add);
    put("demo/%prod,test.greeting", "hello");
    assertEquals("hello", value("greeting"));
    assertEquals(Set.of("greeting", "%prod,test.greeting"), events.remove().names());
  }

  @ParameterizedTest
  @CsvSource({
    "legacy/mp-rest/url, legacy/mp-rest/url",
    "com/acme/Stock/mp-rest/providers/com.acme.Log/priority, com.acme.Stock/mp-rest/providers/com.acme.Log/priority",
    "com.acme.Stock/count/Retry/maxRetries, com.acme.Stock/count/Retry/maxRetries",
    "com/acme/Stock/count/Retry/maxRetries, com.acme.Stock/count/Retry/maxRetries",
    "com/acme/Stock/Timeout/value, com.acme.Stock/Timeout/value",
    "Retry/enabled, Retry/enabled"
  })
  void specifiedNamesKeepTheirSlashes(String path, String name) throws Exception {
    put("demo/" + path, "5");
    start(Map.of());
    assertEquals(List.of("5", "5"), List.of(value(name), value(path.replace('/', '.'))));
  }

  @Test
  void neitherADocumentsNameNorATypoDisturbsAMapping() throws Exception {
    put("demo/mail/settings.json", "{\"host\": \"post\"}");
    put("demo/mail/headers/more.yaml", "a: b");
    put("demo/mail/hots", "${mail.host}");
    start(Map.of(), Mail.class);
    assertEquals("post", config.getConfigMapping(Mail.class).host());
    assertEquals(Map.of("a", "b"), config.getConfigMapping(Mail.class).headers());
    assertEquals("{\"host\": \"post\"}", value("mail.settings.json"));
    assertTrue(config.getConfigValue("mail.hots").getSourceName().startsWith("holdfast["));
  }

  @Test
  void aTypoInTheApplicationsOwnFileStillFailsTheStart() throws Exception {
    // A failed start leaves its connection open; with other settings, no later test shares it.
    set("holdfast.config.keys-max", "1000");
    put("demo/mail/host", "post");
    RuntimeException failure =
        assertThrows(RuntimeException.class, () -> start(Map.of("mail.hots", "x"), Mail.class));
    assertTrue(failure.getMessage().contains("mail.hots"), failure.getMessage());
  }
}
