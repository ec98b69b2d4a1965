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
class FullMemberIT {
  private static final Duration PATIENCE = Duration.ofMinutes(3);
  private static final String KEY = "config/shop/mode";
  private static final String REFUSAL = "connections; close idle clients or increase the heap";
  private static final String HTTP_2 = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\4\0\0\0\0\0";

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
      String response =
          new String(
              open(member, "GET /health HTTP/1.1\r\n\r\n").getInputStream().readAllBytes(),
              US_ASCII);
      assertTrue(response.startsWith("HTTP/1.1 503") && response.contains(REFUSAL), response);
      List<String> get =
          List.of(Flavor.launcher().toString(), "get", KEY, "--endpoints", member.endpoint());
      String message = Programs.run(get, Flavor.HOLDFAST.environment(), PATIENCE).err();
      assertTrue(message.contains("too many connections"), message);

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

  /** Until several are refused in a row, because earlier clients may still be leaving. */
  private void fill(MemberProcess member) throws IOException {
    for (int refused = 0; refused < 20; ) {
      assertTrue(sockets.size() < 3000, "the member has no limit");
      refused = open(member, HTTP_2).getInputStream().read() < 0 ? refused + 1 : 0;
    }
  }

  private Socket open(MemberProcess member, String opening) throws IOException {
    URI address = URI.create("//" + member.endpoint());
    Socket socket = new Socket(address.getHost(), address.getPort());
    sockets.add(socket);
    socket.getOutputStream().write(opening.getBytes(US_ASCII));
    return socket;
  }
}
