package io.holdfast.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.formats.schema.ApplicationSchema;
import io.holdfast.formats.schema.PropertySchema;
import io.holdfast.formats.schema.SchemaJson;
import io.holdfast.formats.schema.ValueRules;
import io.smallrye.config.ConfigMapping;
import io.smallrye.config.ConfigSourceInterceptor;
import io.smallrye.config.PropertiesConfigSource;
import io.smallrye.config.RelocateConfigSourceInterceptor;
import io.smallrye.config.Secret;
import io.smallrye.config.SmallRyeConfig;
import io.smallrye.config.SmallRyeConfigBuilder;
import io.smallrye.config.WithConverter;
import io.smallrye.config.WithDefault;
import io.smallrye.config.WithName;
import io.smallrye.config.WithParentName;
import io.smallrye.jwt.config.JWTAuthContextInfoProvider;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.context.Dependent;
import jakarta.enterprise.inject.Instance;
import jakarta.enterprise.inject.Produces;
import jakarta.enterprise.inject.se.SeContainerInitializer;
import jakarta.inject.Inject;
import jakarta.inject.Provider;
import jakarta.validation.constraints.DecimalMax;
import jakarta.validation.constraints.Email;
import jakarta.validation.constraints.Max;
import jakarta.validation.constraints.Min;
import jakarta.validation.constraints.NotBlank;
import jakarta.validation.constraints.Pattern;
import jakarta.validation.constraints.Size;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.DayOfWeek;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.eclipse.microprofile.config.ConfigProvider;
import org.eclipse.microprofile.config.inject.ConfigProperties;
import org.eclipse.microprofile.config.inject.ConfigProperty;
import org.eclipse.microprofile.config.spi.ConfigProviderResolver;
import org.eclipse.microprofile.config.spi.Converter;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The schema that is derived from an application's code, written to a file without a store. */
@Tag("unit")
class SchemaFileTest {
  private static final String NO_ENVIRONMENT =
      "a schema file does not know the environment of the deployment";

  @TempDir private Path directory;

  /** What the test's environment provides, as a deployment's would. */
  private final Map<String, String> environment = new HashMap<>();

  private String file = "";

  enum Mode {
    FAST,
    READ_ONLY
  }

  @ApplicationScoped
  @SuppressWarnings("UnusedVariable") // Only the annotations of the parameters matter.
  static class Injected {
    @Inject
    @ConfigProperty(name = "size")
    int size;

    @Inject
    @ConfigProperty(name = "limit")
    OptionalInt limit;

    @Inject
    @ConfigProperty(name = "modes", defaultValue = "fast")
    Set<Mode> modes;

    @Inject
    @ConfigProperty(name = "ports", defaultValue = "1,2")
    int[] ports;

    @Inject
    @ConfigProperty(name = "weights")
    Optional<Map<String, Double>> weights;

    @Inject
    @ConfigProperty(name = "price", defaultValue = "${5}")
    String price;

    @Inject
    @ConfigProperty(name = "home", defaultValue = "/srv")
    Path home;

    @Inject
    @ConfigProperty(name = "quarkus.http.port")
    Optional<Integer> ownWithoutQuarkus;

    @Inject
    @ConfigProperty(name = "ignored.limit", defaultValue = "1")
    @Max(3)
    int notValidated;

    Injected() {}

    @Inject
    Injected(@ConfigProperty(name = "pause", defaultValue = "PT1S") Duration pause) {}

    @Inject
    void setLink(@ConfigProperty(name = "link") Optional<URI> link) {}
  }

  @Dependent
  static class Holders {
    @Inject
    @ConfigProperty(name = "provided")
    Provider<Long> provider;

    @Inject
    @ConfigProperty(name = "supplied")
    Supplier<List<Short>> supplier;

    @Inject
    @ConfigProperty(name = "instance")
    Instance<Boolean> instance;

    @Inject
    @LiveConfig(name = "live")
    Live<Float> live;
  }

  @Dependent
  static class Producers {
    @Produces
    @ApplicationScoped
    static Runnable task(@ConfigProperty(name = "letter", defaultValue = "x") char letter) {
      return () -> {};
    }
  }

  /** Accepts what the built-in converter does not. */
  public static class Hexadecimal implements Converter<Integer> {
    private static final long serialVersionUID = 1;

    @Override
    public Integer convert(String value) {
      return value.isEmpty() ? 0 : Integer.parseInt(value, 16);
    }
  }

  @ConfigMapping(prefix = "pool")
  public interface Pool {
    @Min(1)
    @Max(64)
    @WithDefault("4")
    int maxSize();

    @Min(value = 9, groups = Pool.class)
    @WithDefault("1")
    long otherGroup();

    @WithName("label")
    Optional<@Email @NotBlank @Size(max = 8) @Pattern(regexp = "[a-z]+") String> name();

    @WithConverter(Hexadecimal.class)
    int mask();

    @WithDefault("canary")
    Secret<String> pin();

    @WithDefault("0.5")
    @Size(min = 1, max = 3)
    List<@DecimalMax(value = "1", inclusive = false) Double> shares();

    Optional<Server> proxy();

    List<Server> mirrors();

    Map<String, Server> servers();

    Map<String, List<@Min(0) Integer>> routes();

    @WithParentName
    Timing timing();
  }

  public interface Server {
    @Min(1)
    int port();
  }

  @ConfigMapping(namingStrategy = ConfigMapping.NamingStrategy.SNAKE_CASE)
  public interface Timing {
    @WithDefault("MONDAY")
    Optional<DayOfWeek> restDay();
  }

  @ConfigProperties(prefix = "mail")
  public static class Mail {
    @ConfigProperty(name = "smtp.port", defaultValue = "25")
    @Max(65_535)
    public int port;

    public String sender = "canary";
    public Optional<List<String>> copies;
  }

  @Dependent
  static class Defaults {
    @Inject
    @ConfigProperty(name = "size", defaultValue = "1")
    int size;

    @Inject
    @ConfigProperty(name = "color", defaultValue = "red")
    String color;

    @Inject
    @ConfigProperty(name = "db.password", defaultValue = "canary")
    String password;

    @Inject
    @ConfigProperty(name = "db.word")
    String word;

    @Inject
    @ConfigProperty(name = "db.url")
    String url;
  }

  @Dependent
  static class OneNumber {
    @Inject
    @ConfigProperty(name = "size", defaultValue = "1")
    int size;
  }

  @Test
  void aVariantSelectsNamesButNoLayer() throws IOException {
    environment.put("holdfast.config.schema-file-profile", "prod");
    file = "holdfast.config.variant=v2";
    ApplicationSchema schema = schema(builder -> {}, Object.class);
    assertEquals(List.of("prod"), schema.profiles());
    assertEquals(List.of("v2", "prod"), schema.runtimeProfiles());
  }

  @Test
  void theInjectionPointsOfALibraryGiveTypesButNothingIsRequired() throws IOException {
    ApplicationSchema schema = schema(builder -> {}, JWTAuthContextInfoProvider.class);
    assertEquals(
        Optional.of("mp.jwt.verify.clock.skew int restartRequired\n"),
        schema.runtime().find("mp.jwt.verify.clock.skew").map(one -> line(one.property())));
    assertEquals(
        Optional.of("mp.jwt.verify.token.age long mayBeEmpty restartRequired\n"),
        schema.runtime().find("mp.jwt.verify.token.age").map(one -> line(one.property())));
    assertEquals("", lines(schema));
    assertTrue(
        schema.unchecked().toString().contains("only looks up"), schema.unchecked()::toString);
  }

  private ApplicationSchema schema(Consumer<SmallRyeConfigBuilder> more, Class<?>... beans)
      throws IOException {
    Path written = directory.resolve("new/schema.json");
    environment.putIfAbsent("holdfast.config.application", "shop");
    environment.putIfAbsent("holdfast.config.schema-file", written.toString());
    Path properties = Files.writeString(directory.resolve("application.properties"), file);
    SmallRyeConfigBuilder builder =
        new SmallRyeConfigBuilder()
            .addDefaultInterceptors()
            .addDiscoveredInterceptors()
            .addDiscoveredSources()
            .withSources(
                new PropertiesConfigSource(environment, "environment", 300),
                new PropertiesConfigSource(properties.toUri().toURL(), 250));
    more.accept(builder);
    SmallRyeConfig config = builder.build();
    ConfigProviderResolver resolver = ConfigProviderResolver.instance();
    resolver.releaseConfig(ConfigProvider.getConfig());
    resolver.registerConfig(config, Thread.currentThread().getContextClassLoader());
    try {
      SeContainerInitializer.newInstance().addBeanClasses(beans).initialize().close();
    } finally {
      resolver.releaseConfig(config);
    }
    String json = Files.readString(written);
    assertFalse(json.contains("canary"), json);
    return SchemaJson.read(json).orElseThrow();
  }

  private static String lines(ApplicationSchema schema) {
    return schema.properties().stream().map(SchemaFileTest::line).collect(Collectors.joining());
  }

  private static String line(PropertySchema property) {
    StringBuilder line = new StringBuilder(property.name() + " " + property.type());
    new TreeSet<>(property.traits()).forEach(trait -> line.append(' ').append(trait));
    property.defaultValue().ifPresent(value -> line.append(" =").append(value));
    property.group().ifPresent(group -> line.append(" in ").append(group));
    property.values().stream().limit(2).forEach(value -> line.append(' ').append(value));
    property.constraints().forEach(one -> line.append(' ').append(one.rule() + ":" + one.limit()));
    return line + "\n";
  }

  @Test
  void theListsOfTheApplicationDecideWhatNeedsARestart() throws IOException {
    environment.put("size", "3");
    environment.put("holdfast.config.live-properties", "letter");
    environment.put("holdfast.config.restart-properties", "limit");
    assertEquals(
        List.of("limit", "pause"),
        schema(builder -> {}, Injected.class, Holders.class, Producers.class).properties().stream()
            .filter(one -> one.is(PropertySchema.Trait.RESTART_REQUIRED))
            .map(PropertySchema::name)
            .toList());
  }

  @Test
  void everyKindOfInjectionPointIsListed() throws IOException {
    environment.put("size", "3");
    ApplicationSchema schema =
        schema(builder -> {}, Injected.class, Holders.class, Producers.class);
    assertEquals(
        """
        home unchecked =/srv
        ignored.limit int =1
        instance boolean
        letter char restartRequired =x
        limit int mayBeEmpty
        link uri mayBeEmpty
        live float required
        modes enum list =fast FAST READ_ONLY
        pause duration restartRequired =PT1S
        ports int list =1,2
        price string =\\${5}
        provided long
        quarkus.http.port int mayBeEmpty
        size int required
        supplied short list
        weights unchecked mayBeEmpty
        weights.* double in weights.*
        """,
        lines(schema));
    assertEquals(ValueRules.SMALLRYE, schema.rules());
    assertEquals(List.of(), schema.overridden());
    assertEquals(Optional.empty(), schema.provided());
  }

  @Test
  void groupsAreListedWithTheirConstraints() throws IOException {
    ApplicationSchema schema = schema(builder -> {}, Pool.class, Mail.class);
    assertEquals(
        """
        mail.copies string list mayBeEmpty
        mail.sender string
        mail.smtp.port int =25 maximum:65535
        pool.label string mayBeEmpty maxLength:8 notBlank: pattern:[a-z]+
        pool.mask unchecked mayBeEmpty
        pool.max-size int =4 minimum:1 maximum:64
        pool.mirrors[*].port int required in pool.mirrors[*] minimum:1
        pool.other-group long =1
        pool.pin string mayBeEmpty secret
        pool.proxy.port int required in pool.proxy minimum:1
        pool.rest_day enum mayBeEmpty =MONDAY MONDAY TUESDAY
        pool.routes.* int list in pool.routes.* minimum:0
        pool.servers.*.port int required in pool.servers.* minimum:1
        pool.shares double list =0.5 minSize:1 maxSize:3 exclusiveMaximum:1
        """,
        lines(schema));
    assertEquals(List.of("pool"), schema.mappings());
    assertEquals(
        List.of(
            "@Email on pool.label: the store has no such constraint",
            "the required members of map entries and list elements: " + NO_ENVIRONMENT,
            "the value of pool.mask: only the application has the converter",
            "whether a ${...} reference is defined: " + NO_ENVIRONMENT),
        schema.unchecked());
  }

  @Test
  void defaultsComeFromFilesOfTheNamedProfileAndAreNeverSecrets() throws IOException {
    environment.put("mp.config.profile", "test");
    environment.put("holdfast.config.schema-file-profile", "prod");
    environment.put("holdfast.config.version", "1.4");
    environment.put("color", "canary");
    file =
        """
        size=2
        %test.size=3
        %prod.size=4
        db.password=${db.word}
        db.word=canary
        db.url=postgres://shop:canary@db
        """;
    ApplicationSchema schema = schema(builder -> {}, Defaults.class);
    assertEquals(
        """
        color string =red
        db.password string secret
        db.url string secret
        db.word string secret
        size int =4
        """,
        lines(schema));
    assertEquals(List.of("prod"), schema.profiles());
    assertTrue(schema.id().startsWith("1.4-"), schema.id());
  }

  @Test
  void whatTheStoreCannotReproduceIsUnchecked() throws IOException {
    assertEquals("size int =1\n", lines(schema(builder -> {}, OneNumber.class)));
    assertEquals(
        "size unchecked mayBeEmpty =1\n",
        lines(
            schema(
                builder -> builder.withConverter(Integer.class, 200, new Hexadecimal()),
                OneNumber.class)));
    String unknown = "size unchecked mayBeEmpty\n";
    for (ConfigSourceInterceptor interceptor :
        List.<ConfigSourceInterceptor>of(
            (context, name) -> context.proceed(name),
            new RelocateConfigSourceInterceptor(Map.of("size", "count")),
            new RelocateConfigSourceInterceptor(name -> name))) {
      assertEquals(
          unknown,
          lines(schema(builder -> builder.withInterceptors(interceptor), OneNumber.class)));
    }
    environment.put("mp.config.property.expressions.enabled", "false");
    assertEquals(unknown, lines(schema(builder -> {}, OneNumber.class)));
  }

  @Test
  void aFileNeedsTheNameOfTheApplication() {
    environment.put("holdfast.config.application", "application");
    String message =
        assertThrows(IllegalArgumentException.class, () -> schema(builder -> {}, OneNumber.class))
            .getMessage();
    assertTrue(message.contains("set holdfast.config.application"), message);
  }
}
