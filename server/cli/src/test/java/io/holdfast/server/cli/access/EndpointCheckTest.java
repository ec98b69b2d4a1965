package io.holdfast.server.cli.access;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A client that uses TLS is advised to drop it only if the member has answered in plain text. */
@Tag("unit")
@Timeout(120)
class EndpointCheckTest {
  private static final int PATIENT_MILLIS = 30_000;

  /** The kernel accepts the connections of a frozen process, and nothing reads them. */
  @Test
  void aFrozenMemberTimesOut() throws IOException {
    try (ServerSocket frozen = listen()) {
      assertEquals(Optional.of(Obstacle.NO_ANSWER), look(frozen, 300));
    }
  }

  /** A load balancer without a healthy member does this. */
  @Test
  void aClosedConnectionDoesNotShowPlainText() throws IOException {
    try (ServerSocket closing = listen()) {
      serve(closing, false);
      assertNotEquals(Optional.of(Obstacle.PLAIN_TEXT_EXPECTED), look(closing, PATIENT_MILLIS));
    }
  }

  @Test
  void aMemberThatAnswersOnlyInPlainTextIsRecognized() throws IOException {
    try (ServerSocket plain = listen()) {
      serve(plain, true);
      assertEquals(Optional.of(Obstacle.PLAIN_TEXT_EXPECTED), look(plain, PATIENT_MILLIS));
    }
  }

  private static ServerSocket listen() throws IOException {
    return new ServerSocket(0, 50, InetAddress.getByAddress(new byte[] {127, 0, 0, 1}));
  }

  /** Closes each connection, after an empty SETTINGS frame if it starts as HTTP/2 does. */
  private static void serve(ServerSocket server, boolean speaksHttp2) {
    new Thread(
            () -> {
              while (!server.isClosed()) {
                try (Socket client = server.accept()) {
                  byte[] request = new byte[8192];
                  if (client.getInputStream().read(request) > 0
                      && request[0] == 'P'
                      && speaksHttp2) {
                    client.getOutputStream().write(new byte[] {0, 0, 0, 4, 0, 0, 0, 0, 0});
                  }
                } catch (IOException closed) {
                  // The loop ends if it was the server's socket.
                }
              }
            })
        .start();
  }

  private static Optional<Obstacle> look(ServerSocket member, int millis) {
    Access access =
        ConnectionOptions.of(Map.of("--endpoints", "https://127.0.0.1:" + member.getLocalPort()))
            .access();
    return new EndpointCheck(access, millis).look(access.endpoints().get(0));
  }
}
