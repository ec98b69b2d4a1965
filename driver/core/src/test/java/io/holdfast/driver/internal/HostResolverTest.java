package io.holdfast.driver.internal;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.internal.channel.HostResolver;
import io.holdfast.driver.internal.channel.OkHttpChannels;
import io.holdfast.driver.internal.settings.ConnectionUrl;
import io.holdfast.driver.internal.settings.Settings;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ProxySelector;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.UnknownHostException;
import java.util.Properties;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Names of hosts, with a system that knows them or does not. */
@Tag("unit")
@Tag("slow")
class HostResolverTest {
  private FakeStore store;

  @BeforeEach
  void start() throws IOException {
    store = FakeStore.start();
  }

  @AfterEach
  void stop() throws InterruptedException {
    store.close();
  }

  private StoreConnection connect(String host, HostResolver.Lookup lookup) {
    String url = "etcd://" + host + ":" + store.port + "?requestTimeout=3s";
    Settings settings = ConnectionUrl.parse(url, new Properties());
    return new StoreConnection(settings, new OkHttpChannels(settings, lookup));
  }

  @ParameterizedTest
  @ValueSource(strings = {"store", "my_host", "etcd.svc.1a", "STORE-1.example.", "127.0.0.1"})
  void everyNameThatTheSystemKnowsConnects(String name) {
    HostResolver.Lookup knowing =
        host -> {
          assertEquals(name, host);
          return new InetAddress[] {InetAddress.getLoopbackAddress()};
        };
    try (StoreConnection connection = connect(name, knowing)) {
      assertEquals(2, connection.put("a", "1").revision());
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"nowhere", "no_where"})
  void anUnknownHostIsNamed(String name) {
    HostResolver.Lookup ignorant =
        host -> {
          throw new UnknownHostException(host + ": Name or service not known");
        };
    try (StoreConnection connection = connect(name, ignorant)) {
      HoldfastException failed =
          assertThrows(HoldfastException.class, () -> connection.put("a", "1"));
      assertEquals("08001", failed.state());
      assertTrue(failed.getMessage().endsWith("unknown host " + name), failed.getMessage());
    }
  }

  /** What stands behind a name changes while nobody is connected. */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aNameIsLookedUpForEachConnection(boolean goodbye) throws Exception {
    AtomicInteger lookups = new AtomicInteger();
    HostResolver.Lookup counting =
        host -> {
          lookups.incrementAndGet();
          return new InetAddress[] {InetAddress.getLoopbackAddress()};
        };
    try (StoreConnection connection = connect("store", counting)) {
      connection.put("a", "1");
      assertEquals(1, lookups.get());
      if (goodbye) {
        store.stopGracefully();
      } else {
        store.stop();
      }
      store.restart();
      // Longer than it takes to notice the loss, and to ask for the name because of it.
      TimeUnit.MILLISECONDS.sleep(500);
      int before = lookups.get();
      connection.put("a", "1");
      assertTrue(lookups.get() > before, "looked up " + before + " times, all before");
    }
  }

  @Test
  void aProxyIsAskedForNamesThatItAloneKnows() throws IOException {
    HostResolver.Lookup ignorant =
        host -> {
          throw new UnknownHostException(host);
        };
    ProxySelector before = ProxySelector.getDefault();
    try (Tunnel tunnel = new Tunnel(store.port);
        StoreConnection connection = connect("behind.example", ignorant)) {
      ProxySelector.setDefault(ProxySelector.of(tunnel.address()));
      assertEquals(2, connection.put("a", "1").revision());
      assertEquals("CONNECT behind.example:" + store.port + " HTTP/1.1", tunnel.asked);
    } finally {
      ProxySelector.setDefault(before);
    }
  }

  /** A proxy for one connection, which leads to the store whatever is asked for. */
  private static final class Tunnel implements AutoCloseable {
    private final ServerSocket listening = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
    private final int storePort;
    private volatile String asked;

    Tunnel(int storePort) throws IOException {
      this.storePort = storePort;
      start(this::serve);
    }

    InetSocketAddress address() {
      return (InetSocketAddress) listening.getLocalSocketAddress();
    }

    private interface Piece {
      void run() throws IOException;
    }

    private static void start(Piece piece) {
      Thread thread =
          new Thread(
              () -> {
                try {
                  piece.run();
                } catch (IOException closed) {
                  // The test is over, or fails for want of an answer.
                }
              });
      thread.setDaemon(true);
      thread.start();
    }

    private void serve() throws IOException {
      try (Socket client = listening.accept();
          Socket store = new Socket(InetAddress.getLoopbackAddress(), storePort)) {
        asked = line(client.getInputStream());
        while (!line(client.getInputStream()).isEmpty()) {
          // Headers say nothing that matters here.
        }
        client.getOutputStream().write("HTTP/1.1 200 OK\r\n\r\n".getBytes(US_ASCII));
        start(() -> store.getInputStream().transferTo(client.getOutputStream()));
        client.getInputStream().transferTo(store.getOutputStream());
      }
    }

    /** Not buffered: what follows the headers is for the store. */
    private static String line(InputStream in) throws IOException {
      StringBuilder line = new StringBuilder();
      for (int next = in.read(); next >= 0 && next != '\n'; next = in.read()) {
        line.append((char) next);
      }
      return line.toString().strip();
    }

    @Override
    public void close() throws IOException {
      listening.close();
    }
  }
}
