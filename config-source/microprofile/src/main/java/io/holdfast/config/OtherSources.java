package io.holdfast.config;

import io.holdfast.config.core.settings.SettingReader;
import io.holdfast.config.core.settings.SourceSettings;
import io.holdfast.config.internal.ConfigFiles;
import io.holdfast.formats.keys.ProfileNames;
import io.holdfast.formats.text.FileText;
import java.io.IOException;
import java.io.InputStream;
import java.io.StringReader;
import java.io.UncheckedIOException;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.ServiceLoader;
import java.util.Set;
import java.util.stream.StreamSupport;
import org.eclipse.microprofile.config.Config;
import org.eclipse.microprofile.config.spi.ConfigProviderResolver;
import org.eclipse.microprofile.config.spi.ConfigSource;
import org.eclipse.microprofile.config.spi.ConfigSourceProvider;

/**
 * The runtime's default sources, and {@code application.properties} in the application and in
 * {@code config/} beside it.
 *
 * <p>They are read through a Config of their own. The application's Config is never asked: it is
 * being built at this moment, and would ask this source in turn.
 */
final class OtherSources implements SettingSources {
  private static final String FILE = "application.properties";

  private final Config config;

  /** The strongest first. */
  private final List<String> profiles;

  private OtherSources(Config config, List<String> profiles) {
    this.config = config;
    this.profiles = profiles;
  }

  /** The sources that an application with this class loader has, with the profiles they name. */
  static OtherSources of(ClassLoader loader) {
    return of(loader, List.of());
  }

  /**
   * The same under the runtime's profiles.
   *
   * @param runtimeProfiles the strongest first; if there are none, the sources name them
   */
  static OtherSources of(ClassLoader loader, List<String> runtimeProfiles) {
    List<ConfigSource> files = new ArrayList<>(ofHelidon(loader));
    files.add(new FileSource("application.properties beside the application", 260, beside()));
    files.add(
        new FileSource("application.properties of the application", 250, within(loader, FILE)));
    Config config = withDefaults(loader, files);
    List<String> profiles = runtimeProfiles.isEmpty() ? namedProfiles(config) : runtimeProfiles;
    // Payara has the profile files only in the application's own Config.
    List<ConfigSource> all = new ArrayList<>(files);
    for (int index = 0; index < profiles.size(); index++) {
      String file = "META-INF/microprofile-config-" + profiles.get(index) + ".properties";
      Map<String, String> values = within(loader, file);
      if (!values.isEmpty()) {
        int ordinal = ConfigSource.DEFAULT_ORDINAL + profiles.size() - index;
        all.add(new FileSource(file, ordinal, values));
      }
    }
    return new OtherSources(
        all.size() == files.size() ? config : withDefaults(loader, all), profiles);
  }

  private static Config withDefaults(ClassLoader loader, List<ConfigSource> files) {
    return ConfigProviderResolver.instance()
        .getBuilder()
        .forClassLoader(loader)
        .addDefaultSources()
        .withSources(files.toArray(ConfigSource[]::new))
        .build();
  }

  private static List<String> namedProfiles(Config config) {
    return SourceSettings.PROFILE_KEYS.stream()
        .flatMap(key -> config.getOptionalValue(key, String.class).stream())
        .findFirst()
        .or(RuntimeKind::defaultProfile)
        .map(SettingReader::profiles)
        .orElse(List.of());
  }

  /** Helidon discovers its {@code application.yaml} as if it were a source of a third party. */
  private static List<ConfigSource> ofHelidon(ClassLoader loader) {
    if (!RuntimeKind.isHelidon()) {
      return List.of();
    }
    return ServiceLoader.load(ConfigSourceProvider.class, loader).stream()
        .filter(provider -> provider.type().getName().startsWith("io.helidon.config."))
        .map(provider -> provider.get().getConfigSources(loader))
        .flatMap(sources -> StreamSupport.stream(sources.spliterator(), false))
        .toList();
  }

  /** Within one source {@code %prod.key} wins over {@code key}. */
  @Override
  public Optional<Found> find(String key, boolean expanded) {
    List<String> names = ProfileNames.spellings(profiles, key);
    for (ConfigSource source : config.getConfigSources()) {
      for (String name : names) {
        String written = source.getValue(name);
        if (written != null) {
          // MicroProfile Config itself does not tell an empty value from a missing key.
          String text = expanded ? config.getOptionalValue(name, String.class).orElse("") : written;
          return Optional.of(new Found(text, source.getOrdinal()));
        }
      }
    }
    return Optional.empty();
  }

  @Override
  public List<ConfigSource> files() {
    return StreamSupport.stream(config.getConfigSources().spliterator(), false)
        .filter(ConfigFiles::isOne)
        .toList();
  }

  @Override
  public List<String> profiles() {
    return profiles;
  }

  @Override
  public Iterable<String> names() {
    return config.getPropertyNames();
  }

  private static Map<String, String> beside() {
    Path file = Path.of("config", FILE);
    if (!Files.isReadable(file)) {
      return Map.of();
    }
    try {
      return read(Files.readAllBytes(file));
    } catch (IOException unreadable) {
      throw new UncheckedIOException("the file " + file + " cannot be read", unreadable);
    }
  }

  private static Map<String, String> within(ClassLoader loader, String file) {
    Map<String, String> all = new HashMap<>();
    try {
      List<URL> resources = Collections.list(loader.getResources(file));
      // The first on the class path wins.
      Collections.reverse(resources);
      for (URL resource : resources) {
        try (InputStream in = resource.openStream()) {
          all.putAll(read(in.readAllBytes()));
        }
      }
    } catch (IOException unreadable) {
      throw new UncheckedIOException("the file " + file + " cannot be read", unreadable);
    }
    return all;
  }

  /** Invalid bytes matter only in Holdfast's own settings, whose reader refuses them. */
  private static Map<String, String> read(byte[] file) throws IOException {
    Properties properties = new Properties();
    properties.load(new StringReader(FileText.lenient(file)));
    Map<String, String> values = new HashMap<>();
    properties
        .stringPropertyNames()
        .forEach(name -> values.put(name, properties.getProperty(name)));
    return values;
  }

  private record FileSource(String name, int ordinal, Map<String, String> values)
      implements ConfigSource {
    @Override
    public String getName() {
      return name;
    }

    @Override
    public int getOrdinal() {
      return ordinal;
    }

    @Override
    public Set<String> getPropertyNames() {
      return values.keySet();
    }

    @Override
    public String getValue(String propertyName) {
      return values.get(propertyName);
    }
  }
}
