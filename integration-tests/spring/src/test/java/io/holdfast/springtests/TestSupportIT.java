package io.holdfast.springtests;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.holdfast.testing.HoldfastTest;
import io.holdfast.testing.WithConfig;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.test.context.SpringBootTest;

/** With one instance for the class, Spring loads the context before any callback of JUnit. */
@Tag("process")
@Tag("spring-features")
@Tag("contract")
@SpringBootTest(
    classes = {WithStore.Minimal.class, Greeter.class, RolloutIT.Pool.class},
    properties = {"spring.config.import=holdfast:not-a-url", "holdfast.config.startup-timeout=2m"})
@HoldfastTest
@WithConfig(name = "pool.size", value = "7")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class TestSupportIT {
  @Autowired Greeter greeter;
  @Autowired RolloutIT.Pool pool;

  @Value("${greeting:none}")
  String greeting;

  @Test
  void boot26148TheStoreIsThereBeforeTheImport() {
    assertEquals(7, pool.size());
    assertEquals("hello!", greeter.greet());
  }

  @Test
  @WithConfig(name = "greeting", value = "ahoy")
  void greets() {
    assertEquals("ahoy", greeting);
    assertEquals("ahoy!", greeter.greet());
  }
}
