package io.holdfast.adapters.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.driver.discovery.ServiceInstance;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("unit")
class RegistrationSettingsTest {
  private static RegistrationSettings with(String name, String value) {
    Map<String, String> all = new HashMap<>(Map.of("holdfast.discovery.register", "true"));
    all.put("holdfast.discovery." + name, value);
    return RegistrationSettings.read(key -> Optional.ofNullable(all.get(key))).orElseThrow();
  }

  @Test
  void nothingRegistersByDefault() {
    assertEquals(Optional.empty(), RegistrationSettings.read(name -> Optional.empty()));
  }

  @ParameterizedTest
  @CsvSource({
    "register,ture",
    "port,0",
    "port,65536",
    "port,http",
    "address,http://shop",
    "address,shop:80",
    "shutdown-delay,-1s",
    "shutdown-delay,soon"
  })
  void anInvalidValueNamesItsSetting(String name, String value) {
    String message =
        assertThrows(IllegalArgumentException.class, () -> with(name, value)).getMessage();
    assertTrue(message.startsWith("invalid holdfast.discovery." + name), message);
  }

  @Test
  void settingsOverrideWhatTheServerListensOn() {
    assertEquals(
        "fd00::7", with("address", "fd00::7").instance("10.0.0.7", 80, false, Map.of()).address());
    assertEquals(
        new ServiceInstance("10.0.0.7-443", "10.0.0.7", 443, Map.of("secure", "true")),
        with("port", "443").instance("10.0.0.7", 8443, true, Map.of()));
    assertEquals(Duration.ZERO, with("shutdown-delay", "0s").shutdownDelay());
  }

  @ParameterizedTest
  @CsvSource({"0.0.0.0", "::", "[::]", "''"})
  void aWildcardIsNotRegistered(String wildcard) {
    assertNotEquals(
        wildcard, with("address", "").instance(wildcard, 80, false, Map.of()).address());
  }
}
