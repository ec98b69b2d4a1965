package io.holdfast.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.config.core.settings.SettingReader;
import io.holdfast.config.core.settings.SourceSettings;
import java.io.IOException;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Settings in properties files that were written on Windows. */
@Tag("unit")
class WindowsSettingsTest {
  private static final String URL = "holdfast.config.url=etcd://127.0.0.1\r\n";

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "ISO-8859-1"})
  void aByteOrderMarkDoesNotHideTheFirstSetting(String readAs) throws IOException {
    String text = new String(("\uFEFF" + URL).getBytes(StandardCharsets.UTF_8), readAs);
    assertEquals(Optional.of("etcd://127.0.0.1"), read(text).map(SourceSettings::url));
  }

  @Test
  void anInvalidPathNamesTheSettingAndTheRemedy() {
    String message =
        assertThrows(
                IllegalArgumentException.class,
                () -> read(URL + "holdfast.config.saved-values=C:\0saved"))
            .getMessage();
    assertTrue(message.matches("(?s).*holdfast.config.saved-values.*forward slashes.*"), message);
  }

  private static Optional<SourceSettings> read(String text) throws IOException {
    Properties file = new Properties();
    file.load(new StringReader(text));
    return SourceSettings.read(
        new SettingReader(key -> Optional.ofNullable(file.getProperty(key))), List.of());
  }
}
