package io.holdfast.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.driver.DeleteRequest;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.KeyValue;
import io.holdfast.driver.Lease;
import io.holdfast.driver.PutRequest;
import io.holdfast.formats.schema.ApplicationSchema;
import io.holdfast.formats.schema.PropertySchema;
import io.holdfast.formats.schema.SchemaJson;
import io.smallrye.config.PropertiesConfigSource;
import jakarta.enterprise.context.Dependent;
import jakarta.inject.Inject;
import java.lang.reflect.Constructor;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.logging.Level;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.eclipse.microprofile.config.inject.ConfigProperty;
import org.eclipse.microprofile.config.spi.ConfigProviderResolver;
import org.eclipse.microprofile.config.spi.ConfigSource;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** How an application keeps its schema in the store. */
@Tag("process")
@Tag("etcd")
class PublishSchemaTest extends ContainerWithStore {
  private static final String SCHEMAS = "holdfast/schemas/config/demo/@application/";
  private static final String RUNNING = "holdfast/schemas/config/demo/@running/";

  @Dependent
  static class Shop {
    @Inject
    @ConfigProperty(name = "from.file")
    String ofFile;

    @Inject
    @ConfigProperty(name = "from.system", defaultValue = "code")
    String ofSystem;

    @Inject
    @ConfigProperty(name = "size")
    int size;
  }

  @BeforeEach
  void publish() {
    connection.delete(DeleteRequest.of(KeyRange.prefix("holdfast/schemas/")));
    connection.delete(DeleteRequest.of(KeyRange.prefix("config/")));
    set("holdfast.config.publish-schema", "true");
    set("holdfast.config.version", "1");
  }

  private void startShop() {
    connection.put("config/demo/size", "3");
    log.clear();
    startContainer(Shop.class);
  }

  private void awaitPublished(int times) throws InterruptedException {
    await(
        () ->
            logged(Level.INFO).stream().filter(line -> line.startsWith("published")).count()
                >= times);
  }

  /** The most recently written first. */
  private List<KeyValue> keys(String prefix) {
    return connection.range(KeyRange.prefix(prefix)).keyValues().stream()
        .sorted(Comparator.comparingLong(KeyValue::modRevision).reversed())
        .toList();
  }

  private static ApplicationSchema read(KeyValue stored) {
    return SchemaJson.read(stored.value().asUtf8()).orElseThrow();
  }

  private List<String> versions() {
    return keys(SCHEMAS).stream().map(stored -> read(stored).version()).toList();
  }

  /** Writes the schema of another version, and returns its ID. */
  private String other(String version, String... profiles) {
    ApplicationSchema schema =
        new ApplicationSchema(
            "demo",
            version,
            List.of(profiles),
            true,
            List.of(),
            List.of(),
            List.of(),
            Optional.empty());
    connection.put(SCHEMAS + schema.id(), SchemaJson.write(schema));
    return schema.id();
  }

  private Lease run(String id) {
    Lease lease = connection.lease(Lease.DEFAULT_TTL, (reason, deadline) -> {});
    connection.put(
        PutRequest.of(RUNNING + id + "/" + Long.toHexString(lease.id()), "").withLease(lease.id()));
    return lease;
  }

  @Test
  void theSchemaStaysAndItsMarkEndsWithTheInstance() throws Exception {
    set("from.system", "canary");
    startShop();
    awaitPublished(1);
    KeyValue stored = keys(SCHEMAS).get(0);
    ApplicationSchema schema = read(stored);
    assertEquals(SCHEMAS + schema.id(), stored.key().asUtf8());
    assertEquals(
        List.of(Optional.of("file"), Optional.of("code"), Optional.empty()),
        schema.properties().stream().map(PropertySchema::defaultValue).toList());
    assertTrue(schema.properties().get(2).is(PropertySchema.Trait.REQUIRED));
    assertTrue(schema.overridden().containsAll(List.of("PATH", "from.system")));
    assertEquals(Optional.of(List.of("from.everywhere", "from.file")), schema.provided());
    assertFalse(stored.value().asUtf8().contains("canary"));

    KeyValue mark = keys(RUNNING).get(0);
    assertEquals(
        RUNNING + schema.id() + "/" + Long.toHexString(mark.leaseId()), mark.key().asUtf8());
    ask("lease/revoke", "{\"ID\":\"" + mark.leaseId() + "\"}");
    awaitPublished(2);
    assertEquals(1, keys(RUNNING).size());

    endContainer();
    await(() -> keys(RUNNING).isEmpty());
    startShop();
    awaitPublished(1);
    assertEquals(List.of(stored), keys(SCHEMAS));
  }

  /** A source of the application's own, below the store. */
  private record Custom(Set<String> listed, Map<String, String> values) implements ConfigSource {
    @Override
    public Set<String> getPropertyNames() {
      return listed;
    }

    @Override
    public String getValue(String name) {
      return values.get(name);
    }

    @Override
    public String getName() {
      return "custom";
    }
  }

  private ApplicationSchema publishWith(ConfigSource source) throws InterruptedException {
    connection.put("config/demo/size", "3");
    ConfigProviderResolver resolver = ConfigProviderResolver.instance();
    resolver.registerConfig(
        resolver
            .getBuilder()
            .addDefaultSources()
            .addDiscoveredSources()
            .withSources(source)
            .build(),
        Thread.currentThread().getContextClassLoader());
    startShop();
    awaitPublished(1);
    return read(keys(SCHEMAS).get(0));
  }

  @Test
  void theRuntimesSettingsInAFileAreDefinedUnderTheActiveProfiles() throws Exception {
    Map<String, String> file =
        Map.of("mp.jwt.verify.issuer", "a", "%other.mp.jwt.token.header", "b");
    ApplicationSchema schema =
        publishWith(new PropertiesConfigSource(file, "file:/config/application.properties", 260));
    assertEquals(List.of("mp.jwt.verify.issuer"), schema.defined());
  }

  @Test
  void aSourceThatListsItsNamesLeavesAllChecksOn() throws Exception {
    ApplicationSchema schema = publishWith(new Custom(Set.of("base"), Map.of("base", "1")));
    assertEquals(List.of(), schema.unchecked());
    assertTrue(schema.provided().orElseThrow().contains("base"));
  }

  @ParameterizedTest
  @CsvSource({"0, lists no names", "1, has values that it does not list", "40000, 512 KiB"})
  void aCheckThatIsOffIsListedWithItsReason(int listed, String reason) throws Exception {
    Set<String> names =
        IntStream.range(0, listed).mapToObj(one -> "listed." + one).collect(Collectors.toSet());
    ApplicationSchema schema =
        publishWith(new Custom(names, listed > 1 ? Map.of() : Map.of("from.system", "1")));
    assertTrue(
        schema.unchecked().stream()
            .anyMatch(line -> line.contains("is defined") && line.endsWith(reason)),
        schema.unchecked()::toString);
    assertTrue(
        logged(Level.INFO).stream()
            .anyMatch(
                line -> line.contains("holdfast schema get config/demo/") && line.length() < 200),
        logged(Level.INFO)::toString);
    assertEquals(Optional.empty(), schema.provided());
    assertEquals(List.of("from.everywhere", "from.file"), schema.defined());
    assertTrue(schema.properties().get(2).is(PropertySchema.Trait.REQUIRED));
  }

  @Test
  void aWipedStoreGetsTheSchemaAgain() throws Exception {
    startShop();
    awaitPublished(1);
    store.kill();
    store.replace();
    awaitPublished(2);
    assertEquals(List.of("1"), versions());
    assertEquals(1, keys(RUNNING).size());
  }

  @Test
  void aRolledBackVersionBecomesTheLatestOnceTheOtherHasStopped() throws Exception {
    startShop();
    awaitPublished(1);
    endContainer();
    try (Lease second = run(other("2"));
        Lease ofOtherProfile = run(other("3", "dev"))) {
      startShop();
      awaitPublished(1);
      assertEquals(List.of("3", "2", "1"), versions());
      second.revoke().toCompletableFuture().join();
      await(() -> versions().equals(List.of("1", "3", "2")));
      assertTrue(ofOtherProfile.isAlive());
    }
  }

  @Test
  void aVariantSelectsItsOwnValueAndLeavesANextVersionInEffect() throws Exception {
    startShop();
    awaitPublished(1);
    endContainer();
    String next = SCHEMAS + other("2");
    connection.put(next + ".next", connection.get(next).orElseThrow().value().asUtf8());
    connection.delete(DeleteRequest.of(KeyRange.single(next)));
    connection.put("config/demo/%v2.size", "4");
    startShop();
    awaitPublished(1);
    assertEquals(3, container.select(Shop.class).get().size);
    assertEquals(List.of("2", "1"), versions());
    endContainer();

    set("holdfast.config.variant", "v2");
    startShop();
    awaitPublished(1);
    assertEquals(4, container.select(Shop.class).get().size);
    ApplicationSchema schema = read(keys(SCHEMAS).get(0));
    assertEquals(List.of(), schema.profiles());
    assertEquals(List.of("v2"), schema.runtimeProfiles());
  }

  @Test
  void aVersionThatKeptRunningTakesOverFromAnAbandonedOne() throws Exception {
    other("1");
    ApplicationSchema own = read(keys(SCHEMAS).get(0));
    // In the packaged jar the driver is relocated, so the test's own connection has another type.
    Class<?> schemas = BundledCore.type("schema.StoredSchemas");
    Constructor<?> constructor = schemas.getConstructors()[0];
    Class<?> drivers =
        Class.forName(constructor.getParameterTypes()[0].getPackageName() + ".Drivers");
    try (AutoCloseable library =
        (AutoCloseable)
            drivers
                .getMethod("connect", String.class, Properties.class)
                .invoke(null, store.url(), new Properties())) {
      Object first =
          constructor.newInstance(
              library, "config/demo/", own.id(), own.profiles(), SchemaJson.write(own));
      try (Lease second = run(other("2"))) {
        BundledCore.call(schemas, "supersedeAbandoned", first);
        BundledCore.call(schemas, "supersedeAbandoned", first);
        second.revoke().toCompletableFuture().join();
      }
      BundledCore.call(schemas, "supersedeAbandoned", first);
      assertEquals(List.of("2", "1"), versions());
      BundledCore.call(schemas, "supersedeAbandoned", first);
      assertEquals(List.of("1", "2"), versions());
    }
  }

  @Test
  void oldSchemasAreDeletedUnlessTheyAreEnforcedOrForOtherProfiles() throws Exception {
    other("older", "dev");
    other("dev", "dev");
    try (Lease running = run(other("running"))) {
      for (int version = 10; version < 22; version++) {
        other("v" + version);
      }
      startShop();
      awaitPublished(1);
      assertTrue(running.isAlive());
      assertEquals(
          "1 v21 v20 v19 v18 v17 v16 v15 v14 v13 running dev older", String.join(" ", versions()));
    }
  }

  @Test
  void aRefusalIsLoggedOnceWithItsCause() throws Exception {
    connection.put("config/demo/size", "3");
    ask("maintenance/alarm", "{\"action\":\"ACTIVATE\",\"memberID\":1,\"alarm\":\"NOSPACE\"}");
    try {
      startContainer(Shop.class);
      await(() -> !logged(Level.WARNING).isEmpty());
    } finally {
      ask("maintenance/alarm", "{\"action\":\"DEACTIVATE\",\"memberID\":1,\"alarm\":\"NOSPACE\"}");
    }
    awaitPublished(1);
    List<String> warnings = logged(Level.WARNING);
    assertEquals(1, warnings.size(), warnings::toString);
    assertTrue(warnings.get(0).contains("space exceeded"), warnings::toString);
    assertFalse(warnings.get(0).contains("permission"), warnings::toString);
  }

  @Test
  void withASecondSourceNothingIsRequiredOrUndefined() throws Exception {
    set("holdfast.config.more", "team,quiet");
    set("holdfast.config.more.team.prefix", "team/");
    set("holdfast.config.more.quiet.prefix", "quiet/");
    set("holdfast.config.more.quiet.publish-schema", "false");
    startShop();
    awaitPublished(2);
    ApplicationSchema main = read(keys(SCHEMAS).get(0));
    assertFalse(main.properties().get(2).is(PropertySchema.Trait.REQUIRED));
    assertEquals(Optional.empty(), main.provided());
    assertTrue(
        read(keys("holdfast/schemas/team/demo/@application/").get(0))
            .overridden()
            .contains("size"));
    assertEquals(List.of(), keys("holdfast/schemas/quiet/"));
  }

  @Test
  void theValuesOfASecondSourceDoNotShowInTheSchema() throws Exception {
    connection.put("vault/demo/from.file", "postgres://shop:${size}@db/shop");
    set("holdfast.config.more", "vault");
    set("holdfast.config.more.vault.prefix", "vault/");
    set("holdfast.config.more.vault.publish-schema", "false");
    startShop();
    awaitPublished(1);
    String schema = keys(SCHEMAS).get(0).value().asUtf8();
    assertFalse(schema.contains("\"secret\"") || schema.contains("postgres:"), schema);
  }

  @Test
  void withoutANameThereIsAWarning() {
    set("holdfast.config.application", "");
    config();
    assertEquals(
        List.of(
            "holdfast.config.publish-schema needs an application name; set"
                + " holdfast.config.application"),
        logged(Level.WARNING));
  }

  @Test
  void aKeyInTheStoreCannotMakeTheApplicationWriteAFile(@TempDir Path directory) {
    Path file = directory.resolve("schema.json");
    connection.put("config/demo/holdfast/config/schema-file", file.toString());
    startShop();
    assertFalse(Files.exists(file));
  }
}
