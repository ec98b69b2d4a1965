package io.holdfast.config;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.holdfast.driver.DeleteRequest;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.Operation;
import io.holdfast.driver.PutRequest;
import io.holdfast.driver.TxnRequest;
import io.smallrye.config.ConfigMapping;
import io.smallrye.config.PropertiesConfigSource;
import io.smallrye.config.SmallRyeConfig;
import io.smallrye.config.SmallRyeConfigBuilder;
import io.smallrye.config.WithDefault;
import io.smallrye.config.source.yaml.YamlConfigSource;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import java.io.IOException;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.eclipse.microprofile.config.ConfigValue;
import org.eclipse.microprofile.config.inject.ConfigProperty;
import org.eclipse.microprofile.config.spi.ConfigProviderResolver;
import org.eclipse.microprofile.config.spi.ConfigSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * After any sequence of changes, a running application sees what a fresh start sees, and what
 * SmallRye Config reads from the same content as files of the same rank.
 *
 * <p>The one difference from files is intended: a list is one value. So before SmallRye reads the
 * files, the elements of a list are removed from those that are weaker than the one that gives it.
 * {@code -Dholdfast.seed=N} runs one seed.
 */
@Tag("process")
@Tag("library-features")
class LiveEqualsFilesTest extends ContainerWithStore {
  private static final int SEEDS = 12;
  private static final String PLAIN_KEYS = "plain keys";
  private static final int STEPS = 60;
  private static final List<String> PROFILES = List.of("eu", "prod");

  /** The application's own file, which is weaker than the store. */
  private static final Map<String, String> OWN_FILE =
      Map.of(
          "p.first", "own",
          "%prod.p.second", "own-prod",
          "p.hosts[0]", "own0",
          "p.hosts[1]", "own1",
          "p.hosts[2]", "own2",
          "p.doors[0].color", "own-color",
          "p.doors[1].width", "own-width",
          "p.labels.k1", "own-label");

  @TempDir private Path directory;

  @ConfigMapping(prefix = "p")
  public interface Settings {
    Optional<String> first();

    Optional<String> second();

    Optional<String> third();

    Optional<List<String>> hosts();

    List<Door> doors();

    Map<String, String> labels();

    interface Door {
      Optional<String> width();

      @WithDefault("white")
      String color();
    }
  }

  @Singleton
  static class Reader {
    @Inject
    @ConfigProperty(name = "p.first")
    String first;

    @Inject
    @ConfigProperty(name = "p.hosts")
    Optional<List<String>> hosts;

    @Inject
    @ConfigProperty(name = "p.labels")
    Map<String, String> labels;

    @Inject
    @LiveConfig(name = "p.second")
    Live<String> second;

    @Inject Settings settings;
  }

  /** One file, or the plain keys of a layer. */
  private record Content(String layer, boolean plainKeys, Map<String, String> properties) {}

  static LongStream seeds() {
    Long one = Long.getLong("holdfast.seed");
    return one == null ? LongStream.rangeClosed(1, SEEDS) : LongStream.of(one);
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void liveEqualsRestartedEqualsFiles(long seed) throws Exception {
    set("smallrye.config.profile", String.join(",", PROFILES));
    RandomContent content = new RandomContent(seed);
    for (int change = 0; change < seed % 4; change++) {
      content.change();
    }
    Map<String, String> stored = content.stored();
    write(Map.of(), stored);
    SmallRyeConfig live = withStore().build();
    ConfigProviderResolver.instance().registerConfig(live, getClass().getClassLoader());
    startContainer(Reader.class, Settings.class);
    Reader reader = bean(Reader.class);
    for (int step = 0; step < STEPS; step++) {
      for (int change = 0; change <= step % 3; change++) {
        content.change();
      }
      OptionalLong revision = write(stored, content.stored());
      stored = content.stored();
      if (revision.isPresent()) {
        awaitTold(revision.getAsLong());
      }
      String where = "seed " + seed + ", step " + step + ", store " + stored;
      SmallRyeConfig files = fromFiles(content);
      assertEquals(withJoinedKeys(files), lookups(live), where);
      assertEquals(injected(files), injected(reader), where);
      if (step % 20 == 19) {
        assertEquals(withJoinedKeys(files), afterRestart(), where);
      }
    }
  }

  private static SmallRyeConfigBuilder withStore() {
    return new SmallRyeConfigBuilder()
        .addDefaultInterceptors()
        .withSources(new PropertiesConfigSource(OWN_FILE, "own file", 100))
        .addDefaultSources()
        .addDiscoveredSources()
        .addDiscoveredInterceptors();
  }

  /** Another class loader is another application, with a connection of its own. */
  private Map<String, Object> afterRestart() {
    SmallRyeConfig fresh =
        withStore()
            .forClassLoader(new ClassLoader(getClass().getClassLoader()) {})
            .withMapping(Settings.class)
            .build();
    try (HoldfastConfigSource source = source(fresh).orElseThrow()) {
      return lookups(fresh);
    }
  }

  private OptionalLong write(Map<String, String> before, Map<String, String> after) {
    List<Operation> operations = new ArrayList<>();
    before.keySet().stream()
        .filter(key -> !after.containsKey(key))
        .forEach(key -> operations.add(DeleteRequest.of(KeyRange.single(key))));
    after.entrySet().stream()
        .filter(entry -> !entry.getValue().equals(before.get(entry.getKey())))
        .forEach(entry -> operations.add(PutRequest.of(entry.getKey(), entry.getValue())));
    return operations.isEmpty()
        ? OptionalLong.empty()
        : OptionalLong.of(
            connection.txn(TxnRequest.of(operations.toArray(Operation[]::new))).revision());
  }

  private SmallRyeConfig fromFiles(RandomContent content) throws IOException {
    List<Content> files = new ArrayList<>();
    for (String layer : RandomContent.LAYERS) {
      for (String name : RandomContent.FILES) {
        Optional<String> text = content.file(layer, name);
        if (text.isPresent() && !name.contains("-dev")) {
          URL file = Files.writeString(directory.resolve(name), text.get()).toUri().toURL();
          ConfigSource read =
              name.endsWith(".yaml")
                  ? new YamlConfigSource(file)
                  : new PropertiesConfigSource(file);
          files.add(
              new Content(
                  layer, name.equals(RandomContent.KEYS), new HashMap<>(read.getProperties())));
        }
      }
    }
    files.add(new Content("", false, new HashMap<>(OWN_FILE)));
    keepStrongest("p.hosts", files);
    keepStrongest("p.doors", files);
    SmallRyeConfigBuilder builder =
        new SmallRyeConfigBuilder().withProfiles(PROFILES).withMapping(Settings.class);
    int ordinal = 275;
    for (Content file : files) {
      String name = file.plainKeys() ? PLAIN_KEYS : "document";
      builder.withSources(new PropertiesConfigSource(file.properties(), name, ordinal--));
    }
    return builder.build();
  }

  /** Indexed keys override entries of their own layer's documents, and do not replace the list. */
  private static void keepStrongest(String list, List<Content> strongestFirst) {
    boolean replaced = false;
    Optional<String> overriddenLayer = Optional.empty();
    for (Content file : strongestFirst) {
      Set<String> names = file.properties().keySet();
      if (replaced || overriddenLayer.filter(layer -> !layer.equals(file.layer())).isPresent()) {
        names.removeIf(name -> name.contains(list + "["));
      } else if (names.stream().anyMatch(name -> name.contains(list) && !name.startsWith("%dev"))) {
        if (file.plainKeys() && names.stream().noneMatch(name -> name.endsWith(list))) {
          overriddenLayer = Optional.of(file.layer());
        } else {
          replaced = true;
        }
      }
    }
  }

  /** Indexed keys also give the comma-separated value, as a list in YAML does. */
  private static Map<String, Object> withJoinedKeys(SmallRyeConfig files) {
    Map<String, Object> seen = lookups(files);
    ConfigValue first = files.getConfigValue("p.hosts[0]");
    ConfigValue whole = files.getConfigValue("p.hosts");
    if (first.getValue() != null
        && first.getSourceName().contains(PLAIN_KEYS)
        && (whole.getRawValue() == null || whole.getSourceOrdinal() < first.getSourceOrdinal())) {
      seen.put("p.hosts", Optional.of(String.join(",", files.getValues("p.hosts", String.class))));
    }
    return seen;
  }

  private static Map<String, Object> lookups(SmallRyeConfig config) {
    Map<String, Object> seen = new TreeMap<>();
    for (String name : config.getPropertyNames()) {
      if (name.startsWith("p.")) {
        seen.put(name, config.getOptionalValue(name, String.class));
      }
    }
    seen.put("list", config.getOptionalValues("p.hosts", String.class));
    seen.put("map", new TreeMap<>(config.getValues("p.labels", String.class, String.class)));
    seen.put("mapping", describe(config.getConfigMapping(Settings.class)));
    return seen;
  }

  private static List<Object> injected(SmallRyeConfig files) {
    return List.of(
        files.getValue("p.first", String.class),
        files.getOptionalValues("p.hosts", String.class),
        files.getValues("p.labels", String.class, String.class),
        files.getValue("p.second", String.class),
        describe(files.getConfigMapping(Settings.class)));
  }

  private static List<Object> injected(Reader reader) {
    return List.of(
        reader.first, reader.hosts, reader.labels, reader.second.get(), describe(reader.settings));
  }

  private static List<Object> describe(Settings settings) {
    return List.of(
        settings.first(),
        settings.second(),
        settings.third(),
        settings.hosts(),
        settings.doors().stream().map(door -> door.width() + " " + door.color()).toList(),
        new TreeMap<>(settings.labels()));
  }
}
