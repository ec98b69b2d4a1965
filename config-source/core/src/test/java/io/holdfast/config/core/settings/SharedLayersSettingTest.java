package io.holdfast.config.core.settings;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("unit")
class SharedLayersSettingTest {
  /** The layers of each source; the settings alternate between names and values. */
  private static List<String> layers(String... settings) {
    Map<String, String> all = new HashMap<>(Map.of("holdfast.config.url", "etcd://localhost:1"));
    for (int at = 0; at < settings.length; at += 2) {
      all.put("holdfast.config." + settings[at], settings[at + 1]);
    }
    return NamedSources.readAll(
            new SettingReader(key -> Optional.ofNullable(all.get(key))), List.of("prod"))
        .stream()
        .map(one -> one.layers().toString().replace("config/", "").replace("/ >", ""))
        .toList();
  }

  @Test
  void laterNamesWinAndEachHasItsProfiles() {
    assertEquals(
        List.of("shop,prod shop db,prod db kafka,prod kafka application,prod application/"),
        layers("application", "shop", "shared-layers", " kafka, db,"));
  }

  @Test
  void aFurtherSourceOfAnotherApplicationDoesNotInheritTheList() {
    assertEquals(
        "db,prod db application,prod application/",
        layers(
                "application",
                "shop",
                "shared-layers",
                "db",
                "more",
                "low",
                "more.low.application",
                "db")
            .get(1));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "shop | kafka,kafka | twice",
        "shop | shop | always read",
        "shop | application | always read",
        "shop | a/b | a slash",
        "shop | a,b,c,d,e,f,g,h,i | up to 8",
        "application | kafka | a name of its own"
      })
  void anInvalidListFailsTheStart(String application, String list, String cause) {
    String message =
        assertThrows(
                IllegalArgumentException.class,
                () -> layers("application", application, "shared-layers", list))
            .getMessage();
    assertTrue(
        message.startsWith("invalid holdfast.config.shared-layers: ") && message.contains(cause),
        message);
  }
}
