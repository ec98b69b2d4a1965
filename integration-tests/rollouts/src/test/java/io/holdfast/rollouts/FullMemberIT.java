package io.holdfast.rollouts;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.driver.Connection;
import io.holdfast.driver.Drivers;
import io.holdfast.harness.Await;
import io.holdfast.harness.Cluster;
import io.holdfast.harness.Flavor;
import io.holdfast.harness.MemberProcess;
import io.holdfast.harness.Programs;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An application whose member has as many connections as its heap allows. */
@Tag("process")
@Tag("library-features")
class FullMemberIT {
  private static final Duration PATIENCE = Duration.ofMinutes(3);
  private static final String KEY = "config/shop/mode";
  private static final String REFUSAL = "connections; close idle clients or increase the heap";
  private static final String HTTP_2 = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\4\0\0\0\0\0";
  private static final String HEALTH =
      "GET /health HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n";

  @TempDir Path folder;
  private final List<Socket> sockets = new ArrayList<>();

  @AfterEach
  void disconnectAll() throws IOException {
    for (Socket socket : sockets) {
      socket.close();
    }
  }

  @Test
  void itIsToldWhyKeepsItsValuesAndReturnsWhenThereIsRoom() throws IOException {
    try (Cluster cluster = Cluster.prepare(Flavor.HOLDFAST, 1, folder.resolve("store"));
        MemberProcess member =
            cluster
                .member(0)
                .withVariables(
                    Map.of(
                        "HOLDFAST_BUILD",
                        "never",
                        "HOLDFAST_OPTS",
                        "-Xmx96m -XX:TieredStopAtLevel=1"))
                .start()
                .awaitReady(PATIENCE)) {
      put(member, "first");
      Path saved;
      try (ShopProcess earlier = new ShopProcess(folder.resolve("shop"), member.endpoint())) {
        saved = earlier.savedValues();
        Await.until(() -> ShopProcess.text(saved).contains("mode"), PATIENCE, earlier::log);
      }
      put(member, "second");
      fill(member);
      String response = health(member);
      assertTrue(response.startsWith("HTTP/1.1 503") && response.contains(REFUSAL), response);
      List<String> get =
          List.of(Flavor.launcher().toString(), "get", KEY, "--endpoints", member.endpoint());
      Programs.Outcome refused = Programs.run(get, Flavor.HOLDFAST.environment(), PATIENCE);
      assertTrue(refused.err().contains("too many connections"), refused.toString());

      try (ShopProcess shop = new ShopProcess(folder.resolve("shop"), member.endpoint())) {
        Await.until(() -> shop.has("first") && shop.log().contains(REFUSAL), PATIENCE, shop::log);
        assertTrue(shop.log().contains("refuses further connections"), shop.log());
        disconnectAll();
        Await.until(() -> shop.has("second"), PATIENCE, shop::log);
      }
    }
  }

  private static void put(MemberProcess member, String value) {
    try (Connection connection =
        Drivers.connect("etcd://" + member.endpoint() + "?requestTimeout=1m")) {
      connection.put(KEY, value);
    }
  }

  /**
   * Takes every connection that the member allows. A refusal does not prove that: the member closes
   * the readiness check's connection once it has been idle for some seconds, which frees a place.
   */
  private void fill(MemberProcess member) {
    Await.until(
        () -> {
          try {
            connectUntilRefused(member);
            return health(member).contains("at most " + sockets.size() + " connections");
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
        },
        PATIENCE,
        () -> "the member admits only " + sockets.size() + " connections:\n" + member.log());
  }

  private void connectUntilRefused(MemberProcess member) throws IOException {
    do {
      assertTrue(sockets.size() < 3000, "the member has no limit");
      sockets.add(open(member, HTTP_2));
    } while (sockets.get(sockets.size() - 1).getInputStream().read() >= 0);
    sockets.remove(sockets.size() - 1).close();
  }

  private static String health(MemberProcess member) throws IOException {
    try (Socket socket = open(member, HEALTH)) {
      return new String(socket.getInputStream().readAllBytes(), US_ASCII);
    }
  }

  private static Socket open(MemberProcess member, String opening) throws IOException {
    URI address = URI.create("//" + member.endpoint());
    Socket socket = new Socket(address.getHost(), address.getPort());
    socket.getOutputStream().write(opening.getBytes(US_ASCII));
    return socket;
  }
}
