package io.holdfast.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.config.core.settings.ConfigSetting;
import io.holdfast.config.core.settings.SettingReader;
import io.holdfast.config.core.settings.SourceSettings;
import io.holdfast.config.core.settings.UnknownSettings;
import io.holdfast.driver.Bytes;
import io.holdfast.driver.KeyRange;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** How settings are found, what they may be, and which keys follow from them. */
@Tag("unit")
class SourceSettingsTest {
  private static Optional<SourceSettings> read(String... keysAndValues) {
    Map<String, String> values = new HashMap<>();
    values.put("holdfast.config.url", "etcd://h");
    for (int index = 0; index < keysAndValues.length; index += 2) {
      values.put(keysAndValues[index], keysAndValues[index + 1]);
    }
    return SourceSettings.read(
        new SettingReader(key -> Optional.ofNullable(values.get(key))), List.of());
  }

  @Test
  void hasDefaults() {
    SourceSettings settings = read().orElseThrow();
    assertEquals("config/application/", settings.layers().toString());
    assertEquals(Duration.ofSeconds(10), settings.startupTimeout());
    assertEquals(Duration.ofMinutes(2), settings.busyTimeout());
    assertEquals(275, settings.ordinal());
    assertFalse(settings.startEmpty());
  }

  @Test
  void aTestWritesOnlyWhatItAsksFor() {
    SourceSettings settings = read("holdfast.config.application", "shop").orElseThrow();
    assertEquals(Optional.empty(), settings.report());
    assertEquals(Optional.empty(), settings.schema());
  }

  @Test
  void readsLabels() {
    SourceSettings settings =
        read("holdfast.config.report", "true", "holdfast.config.labels", "zone=eu-1a, tier=web,")
            .orElseThrow();
    assertEquals(Map.of("zone", "eu-1a", "tier", "web"), settings.report().orElseThrow().labels());
  }

  @ParameterizedTest
  @ValueSource(strings = {"zone", "zone=", "=a", "a=b=c", "a=b+c", "a=b@c", "a=b c", "a=1,a=2"})
  void refusesLabelsThatNoStageCanName(String labels) {
    String message =
        assertThrows(IllegalArgumentException.class, () -> read("holdfast.config.labels", labels))
            .getMessage();
    assertTrue(message.startsWith("the setting holdfast.config.labels must "), message);
  }

  @Test
  void namesTheLayers() {
    SourceSettings settings =
        read("quarkus.application.name", "shop", "quarkus.profile", "prod").orElseThrow();
    assertEquals(
        "config/shop,prod/ > config/shop/ > config/application,prod/ > config/application/",
        settings.layers().toString());
    assertEquals(KeyRange.prefix("config/shop,prod/"), settings.layers().ranges().get(0));
    assertEquals(4, settings.layers().ranges().size());
  }

  @Test
  void theSourcesOwnSettingsWin() {
    SourceSettings settings =
        read(
                "holdfast.config.application",
                "mine",
                "quarkus.application.name",
                "theirs",
                "holdfast.config.prefix",
                "teams/a")
            .orElseThrow();
    assertEquals("teams/a/mine/ > teams/a/application/", settings.layers().toString());
  }

  @Test
  void handsPropertiesToTheDriverAndShowsNoPassword() {
    SourceSettings settings =
        read(
                "holdfast.config.driver.user",
                "me",
                "holdfast.config.driver.password",
                "s3cret",
                "holdfast.config.driver.unknown",
                "x")
            .orElseThrow();
    assertEquals(Map.of("user", "me", "password", "s3cret"), settings.driverProperties());
    assertFalse(settings.toString().contains("s3cret"));
  }

  @ParameterizedTest
  @CsvSource({
    "holdfast.config.enabled, perhaps",
    "holdfast.config.on-absent, ignore",
    "holdfast.config.startup-timeout, 10",
    "holdfast.config.startup-timeout, 0s",
    "holdfast.config.ordinal, high",
    "holdfast.config.keys-max, 0"
  })
  void refusesWhatCannotBeMeant(String key, String value) {
    IllegalArgumentException refused =
        assertThrows(IllegalArgumentException.class, () -> read(key, value));
    assertTrue(refused.getMessage().contains(key), refused.getMessage());
    assertTrue(refused.getMessage().contains("`" + value + "`"), refused.getMessage());
  }

  @Test
  void blanksAndLetterCaseDoNotCount() {
    SourceSettings settings =
        read(
                "holdfast.config.url",
                " etcd://h ",
                "holdfast.config.enabled",
                "TRUE",
                "holdfast.config.application",
                " shop ",
                "holdfast.config.profile",
                " eu, prod ,",
                "holdfast.config.on-absent",
                " Start-Empty",
                "holdfast.config.startup-timeout",
                "2 S",
                "holdfast.config.ordinal",
                " 300 ")
            .orElseThrow();
    assertEquals("etcd://h", settings.url());
    assertTrue(
        settings.layers().toString().startsWith("config/shop,prod/ > config/shop,eu/ > "),
        settings::toString);
    assertTrue(settings.startEmpty());
    assertEquals(Duration.ofSeconds(2), settings.startupTimeout());
    assertEquals(300, settings.ordinal());
    assertEquals(Optional.empty(), read("holdfast.config.enabled", "No"));
  }

  /** What a variable of a container is when nobody filled it in. */
  @Test
  void emptyIsTheDefaultForAllButThePrefix() {
    String[] empty = new String[ConfigSetting.values().length * 2];
    int index = 0;
    for (ConfigSetting setting : ConfigSetting.values()) {
      boolean keep = setting == ConfigSetting.URL || setting == ConfigSetting.PREFIX;
      empty[index++] = keep ? "unused" : setting.key();
      empty[index++] = " ";
    }
    assertEquals(read(), read(empty));
    assertEquals(Optional.empty(), read("holdfast.config.url", " "));
  }

  @Test
  void anEmptyPrefixPutsTheApplicationsNameFirst() {
    assertEquals("shop/ > application/", layers(""));
    assertEquals("/shop/ > /application/", layers("/"));
    assertEquals("a/b/shop/ > a/b/application/", layers("a/b"));
    assertEquals("a/b/shop/ > a/b/application/", layers(" a/b/ "));
  }

  private static String layers(String prefix) {
    return read("holdfast.config.prefix", prefix, "holdfast.config.application", "shop")
        .orElseThrow()
        .layers()
        .toString();
  }

  @Test
  void tellsOfSettingsThatDoNotExist() {
    Collection<String> unknown =
        UnknownSettings.among(
            List.of(
                "holdfast.config.aplication",
                "%prod.holdfast.config.urll",
                "HOLDFAST_CONFIG_PREFIXX",
                "holdfast.config.driver.pasword",
                "%prod.holdfast.config.url",
                "HOLDFAST_CONFIG_STARTUP_TIMEOUT",
                "holdfast.config.startup.timeout",
                "HOLDFAST_CONFIG_DRIVER_PASSWORD",
                "holdfast.config.driver.requestTimeout",
                "HOLDFAST_BUILD",
                "greeting"),
            List.of());
    assertEquals(
        List.of("url", "prefix", "application", "driver.password"),
        unknown.stream().map(text -> text.replaceFirst(".* holdfast.config.", "")).toList(),
        unknown::toString);
  }

  @Test
  void refusesNamesThatWouldBreakTheLayers() {
    for (String key : List.of("holdfast.config.application", "holdfast.config.profile")) {
      IllegalArgumentException refused =
          assertThrows(IllegalArgumentException.class, () -> read(key, "a/b"));
      assertTrue(refused.getMessage().contains(key), refused.getMessage());
    }
  }

  @Test
  void settingsAreReadHoweverTheirFileWasSavedOrRefusedWithTheCause(@TempDir Path directory)
      throws IOException {
    Path file = directory.resolve("application.properties");
    String url = "holdfast.config.url=etcd://h\r\n";
    String application = "holdfast.config.application=grün\r\n";
    URL[] path = {directory.toUri().toURL()};
    try (URLClassLoader loader = new URLClassLoader(path, getClass().getClassLoader())) {
      for (Charset charset : List.of(StandardCharsets.UTF_8, StandardCharsets.UTF_16LE)) {
        Files.writeString(file, "\uFEFF" + application + url, charset);
        assertEquals(
            Bytes.utf8("config/grün/"), read(loader, List.of()).layers().prefixes().get(0));
      }
      Files.writeString(file, url + "color=grün", StandardCharsets.ISO_8859_1);
      assertEquals("etcd://h", read(loader, List.of()).url());
      Files.writeString(file, url + application, StandardCharsets.ISO_8859_1);
      assertEquals(
          "the setting holdfast.config.application is not valid UTF-8; save its file as UTF-8",
          assertThrows(IllegalArgumentException.class, () -> read(loader, List.of())).getMessage());
    }
  }

  @Test
  void findsSettingsInApplicationPropertiesOfTheProfile(@TempDir Path directory)
      throws IOException {
    Files.writeString(
        directory.resolve("application.properties"),
        """
        holdfast.config.url=etcd://${store.host:localhost}
        holdfast.config.application=plain
        %prod.holdfast.config.application=special
        holdfast.config.prefix=
        """);
    URL[] path = {directory.toUri().toURL()};
    try (URLClassLoader loader = new URLClassLoader(path, getClass().getClassLoader())) {
      SourceSettings prod = read(loader, List.of("prod"));
      assertEquals("etcd://localhost", prod.url());
      assertTrue(prod.layers().toString().startsWith("special,prod/"), prod::toString);
      assertTrue(read(loader, List.of()).layers().toString().startsWith("plain/"));
      // A stronger source wins over a profile's value in a weaker one, as in the runtimes.
      System.setProperty("holdfast.config.application", "stronger");
      try {
        assertTrue(read(loader, List.of("prod")).layers().toString().startsWith("stronger,"));
      } finally {
        System.clearProperty("holdfast.config.application");
      }
    }
  }

  private static SourceSettings read(ClassLoader loader, List<String> profile) {
    OtherSources others = OtherSources.of(loader, profile);
    return SourceSettings.read(new SettingReader(others::value), profile).orElseThrow();
  }
}
