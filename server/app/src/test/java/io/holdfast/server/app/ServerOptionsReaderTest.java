package io.holdfast.server.app;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.server.app.flag.FlagValues;
import io.holdfast.server.app.flag.ServerOptions;
import io.holdfast.server.app.flag.UsageException;
import io.holdfast.server.input.MemberUrl;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("unit")
class ServerOptionsReaderTest {
  @Test
  void withoutFlagsThereIsOneMemberForThisMachine() {
    ServerOptions options = read(Map.of());
    assertEquals("default", options.name());
    assertEquals(Path.of("default.holdfast").toAbsolutePath(), options.dataDir());
    assertEquals("http://localhost:2379", options.listenClientUrls().get(0).toString());
    assertEquals("http://localhost:2380", options.listenPeerUrls().get(0).toString());
    assertEquals(Map.of("default", options.initialAdvertisePeerUrls()), options.initialCluster());
    assertTrue(options.clusterIsNew());
    assertTrue(options.warnings().isEmpty());
    assertTrue(options.listenMetricsUrls().isEmpty());
  }

  @Test
  void theDataDirectoryIsNamedAfterTheMember() {
    assertEquals(Path.of("n1.holdfast").toAbsolutePath(), read(Map.of("name", "n1")).dataDir());
  }

  @Test
  void anotherPeerAddressIsAdvertisedUnlessItIsEveryAddress() {
    ServerOptions own = read(Map.of("listen-peer-urls", "http://127.0.0.1:12380"));
    assertEquals("http://127.0.0.1:12380", own.initialAdvertisePeerUrls().get(0).toString());
    ServerOptions every = read(Map.of("listen-peer-urls", "http://0.0.0.0:12380"));
    assertEquals("http://localhost:2380", every.initialAdvertisePeerUrls().get(0).toString());
  }

  @ParameterizedTest
  @CsvSource({"advertise-client-urls", "initial-advertise-peer-urls"})
  void anAdvertisedPortZeroIsAcceptedWithAWarning(String flag) {
    assertEquals(
        List.of(
            "--"
                + flag
                + "=http://10.0.0.1:0: port 0 cannot be connected to; advertise a fixed port"),
        read(Map.of(flag, "http://10.0.0.1:0")).warnings());
  }

  @Test
  void peersAndMetricsMayUseUnixSockets() {
    ServerOptions options =
        read(
            Map.of(
                "listen-peer-urls", "unix://peer.sock:1",
                "initial-advertise-peer-urls", "unix://peer.sock:1",
                "initial-cluster", "default=unix://peer.sock:1",
                "listen-metrics-urls", "unix:///run/metrics.sock"));
    List<MemberUrl> peer = List.of(new MemberUrl("unix", "peer.sock:1", -1));
    assertEquals(peer, options.listenPeerUrls());
    assertEquals(Map.of("default", peer), options.initialCluster());
    assertEquals("/run/metrics.sock", options.listenMetricsUrls().get(0).host());
    assertEquals(List.of(), options.warnings());
  }

  @Test
  void aClusterOfThreeIsRead() {
    ServerOptions options =
        read(
            Map.of(
                "name", "b",
                "initial-advertise-peer-urls", "http://b:2380",
                "initial-cluster", "a=http://a:2380,b=http://b:2380,c=http://c:1,c=http://c:2"));
    assertEquals(
        "{a=[http://a:2380], b=[http://b:2380], c=[http://c:1, http://c:2]}",
        new TreeMap<>(options.initialCluster()).toString());
  }

  @ParameterizedTest
  @CsvSource({
    "periodic,'',WhenFull[]",
    "periodic,0,Off[]",
    "periodic,0s,Off[]",
    "periodic,1,Periodic[retention=PT1H]",
    "periodic,72,Periodic[retention=PT72H]",
    "periodic,5m,Periodic[retention=PT5M]",
    "revision,0,Off[]",
    "revision,1000,ByRevision[retention=1000]"
  })
  void automaticCompactionIsReadAsEtcdReadsIt(String mode, String retention, String expected) {
    Map<String, String> flags =
        Map.of("auto-compaction-mode", mode, "auto-compaction-retention", retention);
    assertEquals(expected, read(flags).limits().autoCompaction().toString());
  }

  @ParameterizedTest
  @CsvSource({"periodic,-1", "periodic,often", "revision,-3"})
  void absurdRetentionsAreRefused(String mode, String retention) {
    Map<String, String> flags =
        Map.of("auto-compaction-mode", mode, "auto-compaction-retention", retention);
    UsageException refused = assertThrows(UsageException.class, () -> read(flags));
    assertTrue(refused.getMessage().startsWith("--auto-compaction-retention="));
  }

  @Test
  void flagsBeatVariables() {
    FlagValues values =
        FlagValues.of(
            Map.of("name", "flag"),
            Map.of("ETCD_NAME", "variable", "ETCD_LOG_LEVEL", "warn", "ETCD_NO_SUCH", "x"));
    ServerOptions options = ServerOptionsReader.read(values);
    assertEquals("flag", options.name());
    assertEquals("warn", options.logging().level());
  }

  @Test
  void flagsWithoutEffectAreWarnedOfOnce() {
    List<String> warnings = read(Map.of("max-wals", "3")).warnings();
    assertEquals(List.of("flag --max-wals has no effect: WAL segments are recycled"), warnings);
  }

  @Test
  void variablesAsTemplatesWriteThemStartAMember() {
    ServerOptions options =
        ServerOptionsReader.read(
            FlagValues.of(
                Map.of(),
                Map.of(
                    "ETCD_NAME", "\"etcd_1\"",
                    "ETCD_LISTEN_PEER_URLS", "http://0.0.0.0:2380",
                    "ETCD_INITIAL_ADVERTISE_PEER_URLS", "http://etcd_1:2380",
                    "ETCD_INITIAL_CLUSTER", "etcd_1=http://etcd_1:2380,",
                    "ETCD_QUOTA_BACKEND_BYTES", "8.589934592e+09",
                    "ETCD_PRE_VOTE", "True",
                    "ETCD_LOG_LEVEL", "WARNING")));
    assertEquals("etcd_1", options.name());
    assertEquals(Map.of("etcd_1", MemberUrl.list("http://etcd_1:2380")), options.initialCluster());
    assertEquals(8_589_934_592L, options.limits().quotaBackendBytes());
    assertTrue(options.raft().preVote());
    assertEquals("warn", options.logging().level());
    assertEquals(List.of(), options.warnings());
  }

  @Test
  void advertisingEveryAddressIsWarnedOf() {
    List<String> warnings = read(Map.of("advertise-client-urls", "http://0.0.0.0:1")).warnings();
    assertEquals(
        List.of(
            "--advertise-client-urls=http://0.0.0.0:1: a wildcard address is not reachable from"
                + " other hosts; advertise an address of this host"),
        warnings);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "listen-client-urls=http://0.0.0.0:1|--advertise-client-urls is required",
        "listen-peer-urls=http://localhost:1,unix://peer|either Unix sockets or network addresses",
        "election-timeout=499|at least five times --heartbeat-interval, 500",
        "heartbeat-interval=-1|out of range",
        "heartbeat-interval=ten|must be an integer",
        "initial-cluster=default|expected a comma-separated list of name=http://host:port",
        "initial-cluster=default=nonsense|the URL has no scheme",
        "initial-cluster=default=http://localhost:2380,x=http://localhost:2380|the same URL",
        "initial-cluster-state=old|must be one of new, existing",
        "backup-interval=1h|requires --backup-dir",
        "backup-interval=500ms|must be at least 1s",
        "backup-dir=x|requires --backup-interval",
        "backup-keep=0|out of range",
        "snapshot-catchup-entries=-5|out of range",
        "name=a,b|one word",
        "listen-peer-urls=,|specify at least one URL",
        "listen-metrics-urls=http://localhost:1,localhost:2|the URL has no scheme",
        "listen-peer-urls=http://localhost:1,https://localhost:2|either https:// for all",
        "listen-metrics-urls=https://localhost:1|TLS requires a certificate",
        "cors=console.example|expected origins such as https://console.example:443",
        "cors=https://a/b|expected origins such as",
        "public-urls=config.example|expected URLs such as",
        "public-urls=https://*.example|without wildcards",
        "public-urls=https://a:b@config.example|expected URLs such as",
        "unsafe-no-fsync=true|is not supported",
        "pre-vote=maybe|must be true or false",
        "reported-etcd-version=4.0.0|expected a version",
        "max-txn-ops=0|out of range",
        "no-such-flag=1|unknown flag --no-such-flag"
      })
  void whatCannotBeUsedIsSaidInOneLine(String flag, String part) {
    int equals = flag.indexOf('=');
    Map<String, String> given = new HashMap<>();
    given.put(flag.substring(0, equals), flag.substring(equals + 1));
    UsageException refused = assertThrows(UsageException.class, () -> read(given));
    assertTrue(refused.getMessage().contains(part), refused.getMessage());
    assertEquals(1, refused.getMessage().lines().count());
  }

  private static ServerOptions read(Map<String, String> flags) {
    return ServerOptionsReader.read(FlagValues.of(flags, Map.of()));
  }
}
