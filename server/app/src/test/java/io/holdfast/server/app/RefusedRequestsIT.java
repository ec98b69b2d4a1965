package io.holdfast.server.app;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** The framework under the HTTP side has answers of its own; clients get ours. */
@Tag("process")
@Tag("member-features")
@ExtendWith(PackagedServer.ClassCache.class)
@Timeout(180)
class RefusedRequestsIT {
  @TempDir private Path folder;

  @Test
  void malformedRequestsGetOurAnswersAndNoLinesInTheLog() throws Exception {
    int port = PackagedServer.freePort();
    try (PackagedServer server = PackagedServer.runMember(folder, port)) {
      server.awaitReady();
      String escape = ask(port, "GET /api/v1/keys/%zz HTTP/1.1\r\nHost: localhost\r\n");
      assertTrue(escape.startsWith("HTTP/1.1 400 "), escape);
      assertTrue(escape.contains("urn:holdfast:problem:invalid-encoding"), escape);
      String host = ask(port, "GET /version HTTP/1.1\r\nHost: a b\r\n");
      assertTrue(
          host.startsWith("HTTP/1.1 400 ") && host.endsWith("\r\n\r\n400 Bad Request\n"), host);
      String hosts = ask(port, "GET /version HTTP/1.1\r\nHost: localhost\r\nHost: b\r\n");
      assertTrue(hosts.startsWith("HTTP/1.1 400 "), hosts);
      String nowhere = ask(port, "GET /v3/none HTTP/1.1\r\nHost: localhost\r\n");
      assertTrue(
          nowhere.endsWith("{\"error\":\"Not Found\",\"code\":5,\"message\":\"Not Found\"}"),
          nowhere);
      List<String> errors =
          server.errorLines().stream()
              .filter(line -> line.contains("\"level\":\"error\""))
              .toList();
      assertEquals(List.of(), errors);
    }
  }

  private static String ask(int port, String request) throws IOException {
    try (Socket socket = new Socket("127.0.0.1", port)) {
      socket.setSoTimeout(60_000);
      socket
          .getOutputStream()
          .write((request + "Connection: close\r\n\r\n").getBytes(StandardCharsets.US_ASCII));
      return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    }
  }
}
