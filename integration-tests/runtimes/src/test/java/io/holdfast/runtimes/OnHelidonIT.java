package io.holdfast.runtimes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.driver.KeyRange;
import io.holdfast.driver.PutRequest;
import io.holdfast.driver.admin.Administration;
import jakarta.json.JsonObject;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The portable application on Helidon MP; run by {@code runtimes.sh helidon}. */
@Tag("process")
class OnHelidonIT extends PortableCases {
  OnHelidonIT() {
    super(ServerRuntime.HELIDON);
  }

  @Test
  void aSettingInANodeThatDidNotExistIsReadAtStartup() {
    String name = "server.connection-options.read-timeout";
    put(OWN + name, "5 minutes");
    application.await(
        application::health, data -> data.getOrDefault("startup", "").startsWith(name), name);
  }

  @Test
  @Order(RESTARTS)
  void theDriversMetricsWorkWithoutWarnings() throws IOException {
    restartApplication();
    // The first renewal of the report's lease comes after Helidon has set up its metrics.
    application.await(
        () -> application.get("/metrics") + application.log(),
        text ->
            text.contains("requests_seconds_count{method=\"keepAlive\"")
                || text.contains("Micrometer failed"),
        "a renewal");
    assertEquals(List.of(), application.logLines("Micrometer failed"));
    assertEquals(List.of(), application.logLines("MeterFilter"));
  }

  @Test
  @Order(RESTARTS)
  void theReportEndsWithTheProcess() throws IOException {
    restartApplication();
    long revision = settle();
    awaitReport(report -> report.getJsonNumber("revision").longValue() >= revision, "a report");
    application.stop();
    // The reports of killed instances are older.
    assertEquals(
        List.of(),
        connection.range(KeyRange.prefix("holdfast/instances/")).keyValues().stream()
            .filter(report -> report.modRevision() > revision)
            .toList());
  }

  @Test
  @Order(RESTARTS)
  void aStoredListOfSocketsIsRead() throws IOException {
    put(OWN + "server.sockets[0].name", "extra");
    put(OWN + "server.sockets[0].host", "127.0.0.1");
    try {
      restartApplication();
      assertFalse(application.logLines("socket 'extra'").isEmpty(), application.log());
    } finally {
      connection.delete(OWN + "server.sockets[0].name");
      connection.delete(OWN + "server.sockets[0].host");
      restartApplication();
    }
  }

  @Override
  void checkWrites(JsonObject schema) {
    for (String write :
        List.of(
            "server.backlog=many",
            "server.sockets.admin.port=eighty",
            "server.connection-options.read-timeout=5 minutes",
            "server.tls.client-auth=perhaps",
            "metrics.virtual-threads.pinned.threshold=long")) {
      assertFalse(isValid(write), write);
    }
    // A system property overrides the port.
    for (String write :
        List.of(
            "server.port=eighty",
            "server.backlog=10",
            "server.backlog=",
            "server.connection-options.read-timeout=PT5M",
            "server.tls.client-auth=optional",
            "server.motto=any",
            "clients.read-timeout=any")) {
      assertTrue(isValid(write), write);
    }
  }

  private boolean isValid(String write) {
    String[] parts = write.split("=", 2);
    return Administration.of(connection)
        .schemas()
        .check(List.of(PutRequest.of(OWN + parts[0], parts[1])))
        .isValid();
  }
}
