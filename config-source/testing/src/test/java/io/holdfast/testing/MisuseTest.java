package io.holdfast.testing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.platform.testkit.engine.EngineTestKit;
import org.junit.platform.testkit.engine.Event;

/** What somebody reads whose test cannot work. */
@Tag("process")
@Tag("library-features")
class MisuseTest {
  @WithConfig(name = "greeting", value = "hello")
  static class WithoutStore {
    @Test
    void neverRuns() {
      throw new AssertionError("it has no store");
    }
  }

  @HoldfastTest
  static class Hidden {
    @Test
    @WithConfig(name = "java.version", value = "1")
    void neverRuns() {
      throw new AssertionError("it has another value");
    }
  }

  private static String failureOf(Class<?> tests) {
    List<Event> failed =
        EngineTestKit.engine("junit-jupiter")
            .selectors(selectClass(tests))
            .execute()
            .testEvents()
            .failed()
            .list();
    assertEquals(1, failed.size());
    return failed.get(0).getPayload().orElseThrow().toString();
  }

  @Test
  void aStoreThatIsMissingIsAskedFor() {
    String failure = failureOf(WithoutStore.class);
    assertTrue(failure.contains("add @HoldfastTest"), failure);
  }

  @Test
  void aStrongerSourceIsNamed() {
    String failure = failureOf(Hidden.class);
    assertTrue(failure.contains("java.version") && failure.contains("SysProp"), failure);
  }
}
