package io.holdfast.config.internal.framework;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.ibm.ws.classloading.AppClassLoader;
import io.holdfast.config.core.status.PrivateParts;
import io.holdfast.config.internal.Deployment;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What the library says on runtimes whose loaders lack the parts that it uses. */
@Tag("unit")
class MissingPartsTest {
  private final ClassLoader empty = new AppClassLoader();

  private static void assertOff(String text) {
    assertTrue(
        PrivateParts.missing().stream().anyMatch(one -> one.startsWith(text)),
        PrivateParts.missing().toString());
  }

  @Test
  void onQuarkus() {
    Frameworks.probeQuarkus(empty);
    assertOff("Quarkus: the configuration fields of interceptors are not updated");
    assertOff("Quarkus: some build-time properties are not recognized");
  }

  @Test
  void onWildFly() {
    assertEquals(Optional.empty(), ServerLoaders.isUnloadedByWildFly(empty));
    assertOff("WildFly: a failed deployment keeps its connection");
  }

  @Test
  void onLiberty() {
    assertFalse(Deployment.isModule(empty));
    assertOff("Open Liberty: each module of an EAR");
  }
}
