package io.holdfast.driver.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.holdfast.driver.Connection;
import io.holdfast.driver.Drivers;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.testing.Relay;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Members that accept a connection, and have no time for its handshake yet. */
@Tag("unit")
@Tag("slow")
@Timeout(120)
class BusyMembersTest {
  private static final int QUIET_MILLIS = 1000;

  private final List<ServerSocket> members = new ArrayList<>();

  @AfterEach
  void stop() throws IOException {
    for (ServerSocket member : members) {
      member.close();
    }
  }

  @Test
  void aStickyClientLeavesOneOfThemAndWaitsForTheNext() throws IOException {
    for (int count = 0; count < 3; count++) {
      members.add(new ServerSocket(0, 50, InetAddress.getLoopbackAddress()));
    }
    String endpoints =
        members.stream()
            .map(member -> "127.0.0.1:" + member.getLocalPort())
            .collect(Collectors.joining(","));
    try (Connection connection =
        Drivers.connect(
            "etcd://" + endpoints + "?tls=verify-ca&stickyHost=true&requestTimeout=2s")) {
      for (int request = 0; request < 3; request++) {
        assertThrows(HoldfastException.class, () -> connection.get("a"));
      }
      List<String> handshakes = new ArrayList<>();
      for (ServerSocket member : members) {
        handshakes.add(handshakeAt(member));
      }
      assertEquals(List.of("closed", "none", "waiting"), handshakes.stream().sorted().toList());
    }
  }

  @Test
  void requestsDoNotReturnToAMemberThatStaysFrozen() throws Exception {
    try (FakeStore store = FakeStore.start();
        Relay frozen = Relay.notYetAccepting(store.port);
        Connection connection =
            Drivers.connect(
                "etcd://"
                    + frozen.endpoint()
                    + ","
                    + store.endpoint()
                    + "?loadBalanceHosts=false&connectTimeout=1h&requestTimeout=8s")) {
      assertThrows(HoldfastException.class, () -> connection.put("a", "1"));
      // Longer than one timeout keeps requests away.
      TimeUnit.SECONDS.sleep(16);
      connection.put("a", "2");
      assertEquals(1, store.puts.get());
    }
  }

  private static String handshakeAt(ServerSocket member) throws IOException {
    member.setSoTimeout(QUIET_MILLIS);
    try (Socket client = member.accept()) {
      return isClosedByPeer(client) ? "closed" : "waiting";
    } catch (SocketTimeoutException nobody) {
      return "none";
    }
  }

  private static boolean isClosedByPeer(Socket client) throws IOException {
    client.setSoTimeout(QUIET_MILLIS);
    try {
      client.getInputStream().transferTo(OutputStream.nullOutputStream());
      return true;
    } catch (SocketTimeoutException open) {
      return false;
    }
  }
}
