package io.holdfast.config;

import io.holdfast.config.core.settings.ConfigSetting;
import io.holdfast.driver.testing.GeneratedPage;
import java.io.IOException;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Holds the table of {@code docs/reference/settings.md} to the list of settings. Run with {@code
 * -Dholdfast.docs.update=true} to regenerate the table.
 */
@Tag("unit")
class SettingsPageTest {

  @Test
  void thePageTellsWhatTheCodeDoes() throws IOException {
    GeneratedPage.marked("settings.md", "library settings")
        .check(table(), Boolean.getBoolean("holdfast.docs.update"));
  }

  private static String table() {
    return "| Setting | Default | Description |\n|---|---|---|\n"
        + Stream.of(ConfigSetting.values())
            .map(
                setting ->
                    "| `%s` | %s | %s |\n"
                        .formatted(
                            setting.key(),
                            setting.defaultValue().isEmpty()
                                ? ""
                                : "`" + setting.defaultValue() + "`",
                            setting.description()))
            .collect(Collectors.joining());
  }
}
