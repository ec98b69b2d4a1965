package io.holdfast.server.app;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.driver.internal.settings.SrvLookup;
import io.holdfast.driver.testing.FakeNames;
import io.holdfast.server.app.flag.FlagValues;
import io.holdfast.server.app.flag.ServerOptions;
import io.holdfast.server.app.flag.UsageException;
import io.holdfast.server.cli.access.CommandFailure;
import io.holdfast.server.cli.access.ConnectionOptions;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

/** Targets are loopback addresses, so that only the test's DNS server is asked. */
@Tag("unit")
@Isolated("it sets a system property")
class DnsDiscoveryTest {
  private final Map<String, String> flags =
      new HashMap<>(
          Map.of(
              "name", "own",
              "discovery-srv", "cluster.test.",
              "initial-advertise-peer-urls", "http://localhost:1"));
  private FakeNames dns;

  @BeforeEach
  void start() throws IOException {
    dns = new FakeNames();
    System.setProperty(SrvLookup.SERVER_PROPERTY, dns.address());
  }

  @AfterEach
  void stop() {
    System.clearProperty(SrvLookup.SERVER_PROPERTY);
    dns.close();
  }

  private void publish(String service, String... records) {
    dns.records.put(service + "._tcp.cluster.test", List.of(records));
  }

  private ServerOptions read() {
    return ServerOptionsReader.read(FlagValues.of(flags, Map.of()));
  }

  private String failure() {
    return read().discovery().orElseThrow().failure().orElse("none");
  }

  @Test
  void aMemberFindsItselfByAddress() {
    publish("_etcd-server", "0 0 1 127.0.0.1", "9 0 2 LocalHost", "0 0 2 localhost");
    assertEquals(
        "{http://localhost:2=[http://localhost:2], own=[http://127.0.0.1:1]}",
        read().initialCluster().toString());
    assertEquals("[http://127.0.0.1:1]", read().initialAdvertisePeerUrls().toString());
  }

  @Test
  void itsRecordMustBeThereExactlyOnce() {
    assertTrue(failure().contains("_etcd-server._tcp.cluster.test: name not found"), failure());
    publish("_etcd-server", "0 0 2 127.0.0.1");
    assertTrue(failure().contains("add a record for this member"), failure());
    publish("_etcd-server", "0 0 1 127.0.0.1", "0 0 1 localhost");
    assertTrue(failure().contains("keep only one"), failure());
    publish("_etcd-server", "0 0 1 localhost");
    flags.put("initial-advertise-peer-urls", "https://localhost:1");
    assertTrue(failure().contains("https needs an _etcd-server-ssl record"), failure());
  }

  @Test
  void aTlsTargetOutsideTheDomainIsNotTrustedWithoutACa() {
    publish("_etcd-server-ssl", "0 0 2 localhost");
    publish("_etcd-server", "0 0 1 localhost");
    assertTrue(failure().contains("outside the domain"), failure());
    publish("_etcd-server", "0 0 1 localhost", "0 0 3 localhost");
    assertEquals(2, read().initialCluster().size());
    assertTrue(read().warnings().get(0).contains("outside the domain"));
  }

  @ParameterizedTest
  @CsvSource({
    "initial-cluster,own=http://localhost:1,not both",
    "discovery-srv,ldap://localhost/x,expected a domain",
    "discovery-srv-name,a.b,without dots"
  })
  void invalidFlagsAreRejectedBeforeALookup(String flag, String value, String cause) {
    flags.put(flag, value);
    assertTrue(assertThrows(UsageException.class, this::read).getMessage().contains(cause));
    assertEquals(0, dns.questions.get());
  }

  private static String endpoints(String... arguments) {
    ConnectionOptions options = CommandLine.populateCommand(new ConnectionOptions(), arguments);
    return options.access().endpoints() + (options.access().secure() ? " TLS" : "");
  }

  @Test
  void aClientPrefersTlsAndNeverDropsItIfRequired() {
    publish("_etcd-client", "0 0 1 localhost", "1 0 2 localhost");
    assertEquals("[localhost:1, localhost:2]", endpoints("-d", "cluster.test", "--endpoints=x"));
    for (String strict : List.of("--insecure-discovery=false", "--cacert=pom.xml")) {
      assertThrows(CommandFailure.class, () -> endpoints("-d", "cluster.test", strict));
    }
    publish("_etcd-client-ssl", "0 0 3 localhost");
    assertEquals("[localhost:3] TLS", endpoints("-d", "cluster.test", "--insecure-discovery"));
    assertTrue(
        assertThrows(
                CommandFailure.class,
                () -> endpoints("-d", "cluster.test", "--insecure-discovery=false"))
            .getMessage()
            .contains("outside the domain"));
  }
}
