package io.holdfast.config.core.settings;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("unit")
class RestartSettingsTest {
  private static Optional<RestartSettings> read(Map<String, String> given) {
    return RestartSettings.read(
        new SettingReader(
            key -> Optional.ofNullable(given.get(key.replace("holdfast.config.", "")))),
        List.of("prod"));
  }

  @Test
  void itIsOffByDefaultAndRequiresReports() {
    assertEquals(Optional.empty(), read(Map.of()));
    assertThrows(
        IllegalArgumentException.class, () -> read(Map.of("restart", "exit", "report", "false")));
  }

  @Test
  void itIsRefusedInATestAndUnderAnUnknownClassLoader() throws Exception {
    RestartSettings settings = read(Map.of("restart", "exit")).orElseThrow();
    assertEquals(Optional.of("this is a test"), settings.refusal());

    FutureTask<Optional<String>> inServer = new FutureTask<>(settings::refusal);
    Thread deployment = new Thread(inServer);
    deployment.setContextClassLoader(new ClassLoader() {});
    deployment.start();
    assertTrue(inServer.get().orElseThrow().contains("application server"));
  }
}
