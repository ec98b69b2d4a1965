package io.holdfast.config.core;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.holdfast.config.core.settings.SettingReader;
import io.holdfast.config.core.settings.SourceSettings;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Where the local cache lies, and who shares it. */
@Tag("unit")
class LocalCacheTest {
  @Test
  void aRelativePathIsNeverUsed(@TempDir Path home) {
    assertEquals(Optional.empty(), LocalCache.root(Map.of("XDG_CACHE_HOME", "cache"), "?"));
    assertEquals(
        Optional.of(home.resolve(".cache")), LocalCache.root(Map.of("HOME", home.toString()), "?"));
    assertEquals(
        Optional.of(home),
        LocalCache.root(Map.of("XDG_CACHE_HOME", home.toString()), home.toString()));
  }

  @Test
  void onlyInstancesWithTheSameValuesShareADirectory() {
    String first = name("instance", "first");
    assertEquals(first, name("instance", "second"));
    for (String setting :
        List.of("url", "application", "profile", "prefix", "variant", "driver.namespace")) {
      assertNotEquals(first, name(setting, "other"), setting);
    }
  }

  private static String name(String setting, String value) {
    Map<String, String> all = new HashMap<>(Map.of("holdfast.config.url", "etcd://store"));
    all.put("holdfast.config." + setting, value);
    return LocalCache.name(
        SourceSettings.read(
                new SettingReader(key -> Optional.ofNullable(all.get(key))), List.of("prod"))
            .orElseThrow());
  }
}
