package io.holdfast.config;

import io.holdfast.config.core.schema.SchemaTarget;
import io.holdfast.config.core.settings.ConfigSetting;
import io.holdfast.config.core.settings.NamedSources;
import io.holdfast.config.core.settings.SettingReader;
import io.holdfast.config.core.settings.SourceSettings;
import io.holdfast.config.core.settings.StoreUse;
import io.holdfast.config.core.settings.UnknownSettings;
import io.holdfast.config.internal.Deployment;
import io.holdfast.config.internal.schema.SchemaFile;
import io.holdfast.formats.keys.Dialect;
import io.holdfast.formats.keys.ProfileNames;
import io.quarkus.runtime.annotations.StaticInitSafe;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.WeakHashMap;
import java.util.function.Supplier;
import org.eclipse.microprofile.config.spi.ConfigSource;
import org.eclipse.microprofile.config.spi.ConfigSourceProvider;

/**
 * Found by every MicroProfile Config runtime; gives it the store as a source, if {@code
 * holdfast.config.url} is set.
 *
 * <p>Silent while an application is built: values of a store belong to the running application
 * alone. On a JVM, Quarkus's static initialization is part of the start and gets the store, because
 * it creates beans too, such as JAX-RS providers.
 */
@StaticInitSafe
public final class HoldfastConfigSourceProvider implements ConfigSourceProvider {
  private static final System.Logger LOG =
      System.getLogger(HoldfastConfigSourceProvider.class.getName());

  private static final String SEARCHED =
      "application.properties, META-INF/microprofile-config.properties and the runtime's other config sources";

  /** What has been logged for each application: runtimes build several Configs for one. */
  private static final Map<Object, Set<String>> LOGGED = new WeakHashMap<>();

  /** Set while this thread reads the settings: a Config built for that needs no store. */
  private static final ThreadLocal<Boolean> READING = ThreadLocal.withInitial(() -> false);

  /** Made by the runtime. */
  public HoldfastConfigSourceProvider() {}

  /**
   * The store as a source, or nothing.
   *
   * @throws IllegalArgumentException if a setting is unusable
   * @throws IllegalStateException if the store has no URL or does not answer, and the application
   *     may not start without it
   */
  @Override
  public Iterable<ConfigSource> getConfigSources(ClassLoader forClassLoader) {
    ClassLoader loader = forClassLoader != null ? forClassLoader : contextClassLoader();
    if (READING.get()
        || RuntimeKind.isBuilding(loader)
        || RuntimeKind.isBuilding(contextClassLoader())) {
      return List.of();
    }
    Class<?> caller =
        StackWalker.getInstance(StackWalker.Option.RETAIN_CLASS_REFERENCE).getCallerClass();
    if (RuntimeKind.hasSmallRye() && DeferredSources.isBuilder(caller)) {
      return DeferredSources.of(loader, sources -> open(loader, sources));
    }
    return open(loader, () -> OtherSources.of(loader));
  }

  private static List<ConfigSource> open(ClassLoader loader, Supplier<SettingSources> sources) {
    Set<String> unset = new TreeSet<>();
    try {
      Settings settings = settings(loader, sources, unset);
      List<ConfigSource> opened = new ArrayList<>();
      for (SourceSettings store : settings.stores()) {
        HoldfastConfigSource source = source(loader, store);
        if (opened.isEmpty()) {
          source.share(store);
          OverridingFiles.warnings(settings.files(), source).stream()
              .filter(line -> isFirstTime(loader, line))
              .forEach(line -> LOG.log(System.Logger.Level.WARNING, line));
        }
        opened.add(source);
      }
      settings.schemaFile().ifPresent(opened::add);
      return List.copyOf(opened);
    } catch (IllegalArgumentException invalid) {
      throw unset.isEmpty() ? invalid : new IllegalArgumentException(with(invalid, unset), invalid);
    } catch (IllegalStateException absent) {
      throw unset.isEmpty() ? absent : new IllegalStateException(with(absent, unset), absent);
    }
  }

  /** An unset variable is the likely cause, and a failed start may never print the log. */
  private static String with(RuntimeException failure, Set<String> unset) {
    return failure.getMessage() + ". Note that " + String.join("; ", unset);
  }

  /**
   * @param files those that should not override the store; none if the application has chosen its
   *     ordinal
   */
  private record Settings(
      List<SourceSettings> stores, Optional<SchemaFile> schemaFile, List<ConfigSource> files) {}

  /**
   * @param unset receives a sentence for each unset variable
   */
  private static Settings settings(
      ClassLoader loader, Supplier<SettingSources> sources, Set<String> unset) {
    READING.set(true);
    try {
      SettingSources others = sources.get();
      SettingReader reader = new SettingExpressions(others, unset).reader();
      Settings settings =
          new Settings(
              NamedSources.readAll(reader, others.profiles()),
              SourceSettings.schemaFile(reader, others.profiles(), Dialect.SMALLRYE)
                  .map(SchemaFile::new),
              RuntimeKind.isStaticInit() || reader.given(ConfigSetting.ORDINAL.key()).isPresent()
                  ? List.of()
                  : others.files());
      if (!RuntimeKind.isStaticInit()) {
        boolean off = settings.stores().isEmpty();
        explain(loader, others, reader, off);
        if (!off || !reader.isOff(ConfigSetting.ENABLED)) {
          unset.stream()
              .filter(line -> isFirstTime(loader, line))
              .forEach(line -> LOG.log(System.Logger.Level.WARNING, line));
        }
      }
      return settings;
    } finally {
      READING.remove();
    }
  }

  private static void explain(
      ClassLoader loader, SettingSources others, SettingReader reader, boolean off) {
    List<String> further =
        reader.given(ConfigSetting.MORE.key()).map(SettingReader::list).orElse(List.of());
    UnknownSettings.among(others.names(), further)
        .forEach(unknown -> LOG.log(System.Logger.Level.WARNING, unknown));
    requireUrl(loader, others, reader, off);
    if (!off
        && reader.isOn(ConfigSetting.PUBLISH_SCHEMA)
        && SourceSettings.ownName(reader).isEmpty()) {
      String line = SchemaTarget.needsName(ConfigSetting.PUBLISH_SCHEMA.key());
      if (isFirstTime(loader, line)) {
        LOG.log(System.Logger.Level.WARNING, line);
      }
    }
    StoreUse use = StoreUse.of(reader, others.profiles());
    // An application may have only additional sources.
    if (off || use.extent() != StoreUse.Extent.NONE) {
      use.notice()
          .filter(line -> isFirstTime(loader, line))
          .ifPresent(line -> LOG.log(use.level(), line));
    }
  }

  /**
   * Fails if an application that is meant to have a store has none. An application server may give
   * this library to applications that are not, and further Configs of an application may lack its
   * profiles.
   */
  private static void requireUrl(
      ClassLoader loader, SettingSources others, SettingReader reader, boolean off) {
    if (reader.given(ConfigSetting.URL.key()).isPresent() || LiveStores.hasAny(loader)) {
      return;
    }
    SortedSet<String> profilesWithUrl = new TreeSet<>();
    for (String name : others.names()) {
      if (ProfileNames.plain(name).equals(ConfigSetting.URL.key())) {
        profilesWithUrl.addAll(ProfileNames.named(name));
      }
    }
    profilesWithUrl.removeAll(others.profiles());
    boolean expected =
        reader.given(ConfigSetting.APPLICATION.key()).isPresent() || Deployment.ownsProcess();
    if (!profilesWithUrl.isEmpty() || (off && expected)) {
      StoreUse.requireUrl(reader, others.profiles(), SEARCHED, () -> profilesWithUrl);
    }
  }

  private static synchronized boolean isFirstTime(ClassLoader loader, String line) {
    Object application = Deployment.isModule(loader) ? Deployment.of(loader) : loader;
    return LOGGED.computeIfAbsent(application, key -> new HashSet<>()).add(line);
  }

  private static HoldfastConfigSource source(ClassLoader loader, SourceSettings settings) {
    // Quarkus' two Configs can have different names for the instance, and still share a store.
    MicroProfileStore store = LiveStores.acquire(loader, settings.withoutInstance());
    if (RuntimeKind.hasSmallRye()) {
      return ProvenanceConfigSource.of(store, settings.ordinal());
    }
    return RuntimeKind.isHelidon()
        ? new HelidonConfigSource(store, settings.ordinal())
        : new HoldfastConfigSource(store, settings.ordinal());
  }

  private static ClassLoader contextClassLoader() {
    ClassLoader context = Thread.currentThread().getContextClassLoader();
    return context != null ? context : HoldfastConfigSourceProvider.class.getClassLoader();
  }
}
