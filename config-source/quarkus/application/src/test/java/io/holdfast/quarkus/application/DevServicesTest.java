package io.holdfast.quarkus.application;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.driver.Connection;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.discovery.Services;
import io.holdfast.driver.lock.Hold;
import io.holdfast.driver.lock.Locks;
import io.holdfast.testing.TestStore;
import io.holdfast.testing.WithConfig;
import io.quarkus.test.junit.QuarkusTest;
import jakarta.inject.Inject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** An application that names no store has one in its tests. */
@Tag("process")
@Tag("library-features")
@QuarkusTest
class DevServicesTest {
  @Inject Greeter greeter;
  @Inject Connection connection;
  @Inject Locks locks;
  @Inject Services services;

  @Test
  void locksAndServicesUseTheSameStore() throws InterruptedException {
    try (Hold hold = locks.lock("report").acquire()) {
      KeyRange own = KeyRange.prefix("holdfast/coordination/config/greeter,test/locks/report/");
      assertEquals(hold.fencingToken(), connection.range(own).keyValues().get(0).createRevision());
    }
    assertTrue(services.names().isEmpty());
  }

  @Test
  @WithConfig(name = "greeting", value = "ahoy")
  void aTestSetsWhatABeanIsInjectedWith() {
    assertEquals("ahoy", greeter.greeting());
  }

  @Test
  void aTestWritesToTheLayerOfItsProfile(TestStore store) throws InterruptedException {
    try {
      store.put("config/application,prod/greeting", "for production");
      store.put("config/application,test/greeting", "for tests");
      await("for tests");
    } finally {
      store.delete("config/application,test/greeting");
    }
    await("nobody has greeted yet");
  }

  @Test
  void theSchemaForProductionIsWrittenToAFile() throws IOException {
    Path file = Path.of("target", "schema.json");
    String schema = Files.readString(file).replaceAll("\\s+", " ");
    Files.delete(file);
    assertTrue(schema.contains("\"profiles\": [ \"prod\" ]"), schema);
    assertTrue(schema.contains("\"name\": \"greeting\", \"type\": \"string\""), schema);
    assertTrue(schema.contains("\"default\": \"from the file for production\""), schema);
    assertTrue(schema.contains("\"quarkus.package\": \"{*=fixed}\""), schema);
  }

  private void await(String greeting) throws InterruptedException {
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(60);
    while (!greeter.greeting().equals(greeting)) {
      assertTrue(System.nanoTime() < deadline, greeter::greeting);
      TimeUnit.MILLISECONDS.sleep(20);
    }
  }

  @Test
  void anotherTestHasNothingOfIt() {
    assertEquals("nobody has greeted yet", greeter.greeting());
  }
}
