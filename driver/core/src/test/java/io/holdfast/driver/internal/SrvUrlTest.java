package io.holdfast.driver.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.InvalidUrlException;
import io.holdfast.driver.internal.channel.HostResolver;
import io.holdfast.driver.internal.channel.OkHttpChannels;
import io.holdfast.driver.internal.settings.ConnectionUrl;
import io.holdfast.driver.internal.settings.HostAndPort;
import io.holdfast.driver.internal.settings.Settings;
import io.holdfast.driver.internal.settings.SrvRecord;
import io.holdfast.driver.testing.FakeNames;
import java.io.IOException;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Stores found by SRV records, of a name service that runs here. */
@Tag("unit")
@Tag("slow")
class SrvUrlTest {
  private static final String PLAIN = "_etcd-client._tcp.example.com";
  private static final String SECURE = "_etcd-client-ssl._tcp.example.com";

  private FakeNames names;
  private FakeMember one;
  private FakeMember two;

  @BeforeEach
  void start() throws IOException {
    names = new FakeNames();
    one = FakeMember.start();
    two = FakeMember.start();
  }

  @AfterEach
  void stop() throws InterruptedException {
    names.close();
    one.close();
    two.close();
  }

  private static Settings settings(String url) {
    return ConnectionUrl.parse(url, new Properties());
  }

  /** All hosts are this one. */
  private StoreConnection connect(String options) {
    Settings settings = settings("etcd+srv://example.com/namespace?" + options);
    HostResolver.Lookup here = host -> new InetAddress[] {InetAddress.getLoopbackAddress()};
    return new StoreConnection(settings, new OkHttpChannels(settings, here), names.lookup());
  }

  private static String record(int priority, int weight, FakeMember member) {
    return priority + " " + weight + " " + member.port + " m" + member.port + ".example.com";
  }

  @Test
  void findsTheStoreAndItsNextAddress() throws Exception {
    names.records.put(PLAIN, List.of(record(0, 0, one)));
    try (StoreConnection connection = connect("")) {
      assertTrue(connection.get("a").isEmpty());
      assertEquals(1, one.ranges.get());
      assertEquals(List.of(PLAIN), connection.endpoints());
      names.records.put(PLAIN, List.of(record(0, 0, two)));
      one.stop();
      assertTrue(connection.get("a").isEmpty());
      assertEquals(1, two.ranges.get());
    }
  }

  @Test
  void keepsToPrioritiesAndWeights() throws Exception {
    names.records.put(PLAIN, List.of(record(1, 9, one), record(0, 1, two)));
    try (StoreConnection connection = connect("")) {
      read(connection, 10);
      assertEquals(10, two.ranges.get());
      two.stop();
      read(connection, 10);
      assertEquals(10, one.ranges.get());
      two.restart();
    }
    names.records.put(PLAIN, List.of(record(0, 90, one), record(0, 10, two)));
    try (StoreConnection connection = connect("")) {
      read(connection, 1000);
    }
    int share = two.ranges.get() - 10;
    // Ten standard deviations to each side.
    assertTrue(share > 5 && share < 195, "of 1000 requests " + share);
  }

  private static void read(StoreConnection connection, int requests) {
    for (int request = 0; request < requests; request++) {
      connection.get("a");
    }
  }

  @Test
  void saysWhatTheNameServiceSaid() {
    try (StoreConnection connection = connect("requestTimeout=1s")) {
      HoldfastException failed = assertThrows(HoldfastException.class, () -> connection.get("a"));
      assertEquals("08001", failed.state());
      assertTrue(failed.getMessage().contains(PLAIN + ": "), failed.getMessage());
      assertTrue(failed.getMessage().contains("not found in DNS"), failed.getMessage());
      assertTrue(names.questions.get() < 10, "asked " + names.questions);
    }
  }

  @Test
  void aForgedRecordLeadsNowhereWhereCertificatesCount() throws Exception {
    Settings settings = settings("etcd+srv://example.com?tls=verify-full");
    assertEquals(Optional.of(SECURE), settings.service());
    names.records.put(SECURE, List.of("0 0 2379 forged.example", "0 0 2379 m1.EXAMPLE.com"));
    IOException refused =
        assertThrows(IOException.class, () -> names.lookup().find(SECURE, settings.provenDomain()));
    assertTrue(
        refused.getMessage().contains("outside the domain example.com"), refused.getMessage());
    names.records.put(SECURE, List.of("3 7 2379 m1.EXAMPLE.com"));
    assertEquals(
        List.of(new SrvRecord(new HostAndPort("m1.EXAMPLE.com", 2379), 3, 7)),
        names.lookup().find(SECURE, settings.provenDomain()));
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "a:2379", "a,b", "a..b", "a b", "[::1]"})
  void wantsOneDomain(String domain) {
    InvalidUrlException refused =
        assertThrows(InvalidUrlException.class, () -> settings("etcd+srv://" + domain));
    assertTrue(refused.getMessage().contains("invalid domain"), refused.getMessage());
  }
}
