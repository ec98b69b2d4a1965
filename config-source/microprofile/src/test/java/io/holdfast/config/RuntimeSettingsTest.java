package io.holdfast.config;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.smallrye.config.ConfigSourceFactory;
import io.smallrye.config.PropertiesConfigSource;
import io.smallrye.config.SmallRyeConfig;
import io.smallrye.config.SmallRyeConfigBuilder;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.logging.Level;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The source finds its settings and profiles wherever the runtime finds its own. */
@Tag("process")
@Tag("library-features")
class RuntimeSettingsTest extends ContainerWithStore {
  @TempDir private Path directory;

  /** The greeting of an application whose class path has the directory. */
  private String greeting(UnaryOperator<SmallRyeConfigBuilder> setUp) throws IOException {
    System.clearProperty("holdfast.config.application");
    connection.put("config/shop,staging/greeting", "staging");
    connection.put("config/shop,common/greeting", "common");
    URL[] path = {directory.toUri().toURL()};
    try (URLClassLoader loader = new URLClassLoader(path, getClass().getClassLoader())) {
      SmallRyeConfig config =
          setUp
              .apply(new SmallRyeConfigBuilder().forClassLoader(loader))
              .addDefaultInterceptors()
              .addDefaultSources()
              .addDiscoveredSources()
              .build();
      String greeting = config.getOptionalValue("greeting", String.class).orElse("(missing)");
      source(config).ifPresent(HoldfastConfigSource::close);
      return greeting;
    }
  }

  @Test
  void inAProfileFileUnderAProfileThatOnlyTheRuntimeKnows() throws IOException {
    Files.writeString(directory.resolve("application.properties"), "");
    Files.writeString(
        directory.resolve("application-staging.properties"), "holdfast.config.application=shop");
    assertEquals("staging", greeting(builder -> builder.withProfile("staging")));
  }

  @Test
  void inYamlUnderAParentProfile() throws IOException {
    Files.writeString(
        directory.resolve("application.yaml"),
        """
        holdfast: {config: {application: shop}}
        smallrye: {config: {profile: eu}}
        '%eu': {smallrye: {config: {profile: {parent: common}}}}
        """);
    assertEquals("common", greeting(builder -> builder));
  }

  @Test
  void inAFileOfTheLocationsSetting() throws IOException {
    Path file =
        Files.writeString(
            directory.resolve("more.properties"), "%staging.holdfast.config.application=${name}");
    set("smallrye.config.locations", file.toUri().toString());
    set("name", "shop");
    assertEquals("staging", greeting(builder -> builder.withProfile("staging")));
  }

  @Test
  void anotherSourceFactoryFindsItsSettingsInTheStore() throws IOException {
    connection.put("config/application/vault/motto", "from the store");
    ConfigSourceFactory vault =
        context ->
            List.of(
                new PropertiesConfigSource(
                    Map.of("greeting", context.getValue("vault.motto").getValue()), "vault", 500));
    assertEquals("from the store", greeting(builder -> builder.withSources(vault)));
  }

  @Test
  void aTestUsesOnlyAStoreThatItNamesItself() throws IOException {
    System.clearProperty("holdfast.config.url");
    Path file = directory.resolve("application.properties");
    String lines = "holdfast.config.application=shop\nholdfast.config.url=" + store.url() + "\n";
    UnaryOperator<SmallRyeConfigBuilder> profiles =
        builder -> builder.withProfiles(List.of("staging", "test"));
    Files.writeString(file, lines);
    assertEquals("(missing)", greeting(profiles));

    Files.writeString(file, lines + "%test.holdfast.config.url=" + store.url());
    assertEquals("(missing)", greeting(profiles));

    Files.writeString(file, lines + "holdfast.config.in-tests=enabled");
    assertEquals("staging", greeting(profiles));

    Files.writeString(file, lines);
    set("holdfast.config.url", store.url());
    assertEquals("staging", greeting(profiles));

    Files.writeString(file, lines + "holdfast.config.in-tests=disabled");
    assertEquals("(missing)", greeting(profiles));
  }

  @Test
  void aTestThatNamesOneStoreDoesNotGetTheOthers() throws IOException {
    Files.writeString(
        directory.resolve("application.properties"),
        """
        holdfast.config.more=real
        holdfast.config.more.real.application=shop
        holdfast.config.more.real.url=%s?requestTimeout=1m
        """
            .formatted(store.url()));
    assertEquals("(missing)", greeting(builder -> builder.withProfile("staging")));
  }

  @Test
  void theLogSaysWhyThereIsNoStore() throws IOException {
    System.clearProperty("holdfast.config.url");
    assertEquals("(missing)", greeting(builder -> builder.withProfile("staging")));
    assertEquals(
        List.of(
            "Holdfast config source is off: holdfast.config.url is not set, profiles [staging]"),
        logged(Level.INFO));
  }
}
