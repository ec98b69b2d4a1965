package io.holdfast.driver.internal.settings;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.driver.testing.FakeNames;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Search domains, as a Kubernetes pod has them. */
@Tag("unit")
class SrvLookupTest {
  private static final String SHORT = "_etcd-client._tcp.store.shop";

  private FakeNames dns;
  private Path resolvConf;
  private SrvLookup lookup;

  @BeforeEach
  void start(@TempDir Path directory) throws IOException {
    dns = new FakeNames();
    dns.records.put(
        SHORT + ".svc.cluster.test", List.of("0 0 2379 n1.store.shop.svc.cluster.test"));
    dns.records.put(SHORT + ".cluster.test", List.of("0 0 2379 later.test"));
    dns.records.put(SHORT + ".old.test", List.of("0 0 2379 old.test"));
    resolvConf =
        Files.writeString(
            directory.resolve("resolv.conf"),
            """
        domain old.test
        search . web.svc.cluster.test\tsvc.cluster.test. cluster.test
        # search old.test

        options ndots:5
        """);
    lookup = new SrvLookup("dns://" + dns.address(), Optional.of(resolvConf));
  }

  @AfterEach
  void stop() {
    dns.close();
  }

  @Test
  void usesTheFirstSearchDomainWithRecords() throws IOException {
    dns.records.put(SHORT, List.of());
    assertEquals("n1.store.shop.svc.cluster.test", target(SHORT));
  }

  @Test
  void prefersTheNameAsWritten() throws IOException {
    dns.records.put(SHORT, List.of("0 0 2379 exact.test"));
    assertEquals("exact.test", target(SHORT));
    assertEquals("exact.test", target(SHORT + "."));
  }

  @Test
  void doesNotSearchWithATrailingDotOrWithoutTheFile() throws IOException {
    assertThrows(SrvLookup.NotFound.class, () -> target(SHORT + "."));
    Files.delete(resolvConf);
    assertThrows(SrvLookup.NotFound.class, () -> target(SHORT));
  }

  @Test
  void doesNotTrustCertificatesOfASearchDomain() {
    IOException refused =
        assertThrows(IOException.class, () -> lookup.find(SHORT, Optional.of("store.shop")));
    assertTrue(refused.getMessage().contains("fully qualified"), refused.getMessage());
  }

  private String target(String service) throws IOException {
    return lookup.find(service, Optional.empty()).get(0).address().host();
  }
}
