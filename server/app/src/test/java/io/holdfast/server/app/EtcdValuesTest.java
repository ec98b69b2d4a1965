package io.holdfast.server.app;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.server.app.flag.FlagValues;
import io.holdfast.server.app.flag.ServerOptions;
import io.holdfast.server.app.flag.UsageException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A member starts with the values with which etcd starts. */
@Tag("unit")
class EtcdValuesTest {
  private static final String JWT = "auth-token=jwt,sign-method=RS256,priv-key=/a";
  private static final String ROTATION =
      "enable-log-rotation=true log-outputs=a.log log-rotation-config-json=";
  private static final String SUITES =
      "listen-peer-urls=https://localhost:1 peer-auto-tls=true cipher-suites=";
  private static final String SUITE = "TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256";

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "snapshot-count=0|snapshot-count=10000",
        "snapshot-count=0x10|snapshot-count=16",
        "snapshot-count=18446744073709551615|snapshot-count=9223372036854775807",
        "snapshot-catchup-entries=0|snapshot-catchup-entries=5000",
        "auth-token-ttl=0|auth-token-ttl=300",
        "auth-token-ttl=99999999|auth-token-ttl=31536000",
        "bcrypt-cost=0|bcrypt-cost=10",
        "bcrypt-cost=32|bcrypt-cost=10",
        "max-concurrent-streams=0|max-concurrent-streams=4294967295",
        "max-learners=-1|max-learners=0",
        "max-request-bytes=2147483648|max-request-bytes=1073741824",
        "max-txn-ops=10000000|max-txn-ops=1000000",
        "self-signed-cert-validity=0|name=default",
        "watch-progress-notify-interval=50ms|watch-progress-notify-interval=100ms",
        "watch-progress-notify-interval=0|watch-progress-notify-interval=10m",
        "watch-progress-notify-interval=-1s|watch-progress-notify-interval=10m",
        "experimental-watch-progress-notify-interval=1ms|watch-progress-notify-interval=100ms",
        "compact-hash-check-time=10ms|compact-hash-check-time=100ms",
        "corrupt-check-time=5us|corrupt-check-time=1ms",
        "grpc-keepalive-interval=-1s|grpc-keepalive-interval=0s",
        "grpc-keepalive-timeout=+5s|grpc-keepalive-timeout=5s",
        "warning-unary-request-duration=0s|warning-unary-request-duration=300ms",
        "auto-compaction-mode=|auto-compaction-mode=periodic",
        "auto-compaction-retention=1s auto-compaction-mode=revision"
            + "|auto-compaction-retention=1000000000 auto-compaction-mode=revision",
        "listen-peer-urls=|name=default",
        "initial-cluster-token=|name=default",
        "log-level=|log-level=info",
        "log-outputs=systemd/journal|log-outputs=stderr",
        "tls-min-version=|name=default",
        "backend-batch-limit=-1|name=default",
        "backend-batch-interval=-1s|name=default",
        "metrics=all|name=default",
        "experimental-backend-bbolt-freelist-type=map|name=default",
        "auth-token=|auth-token=simple",
        "auth-token=simple,ttl=5m|auth-token=simple",
        JWT + ",colour=blue|" + JWT,
        JWT + ",pub-key=,ttl=|" + JWT,
        ROTATION + "{\"MaxSize\":5,\"filename\":\"b\"}|" + ROTATION + "{\"maxsize\":5}",
        SUITES + SUITE + ",TLS_RSA_WITH_RC4_128_SHA|" + SUITES + SUITE
      })
  void aValueHasEtcdsMeaningAndCausesAWarning(String given, String meant) {
    ServerOptions options = read(given);
    assertEquals(effect(read(meant)), effect(options));
    List<String> names =
        Stream.of(given.split(" ", -1)).map(flag -> flag.split("=", 2)[0]).toList();
    assertTrue(
        options.warnings().stream().anyMatch(line -> names.stream().anyMatch(line::contains)),
        options.warnings()::toString);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "bcrypt-cost=-1",
        "compact-hash-check-time=0s",
        "election-timeout=50001",
        "max-request-bytes=0",
        "scrub-interval=-1s",
        JWT + ",audiance=holdfast",
        JWT + ",audience=",
        SUITES + "TLS_RSA_WITH_RC4_128_SHA"
      })
  void whatEtcdRefusesOrWhatCannotWorkIsStillRefused(String given) {
    assertThrows(UsageException.class, () -> read(given));
  }

  private static List<Object> effect(ServerOptions options) {
    return List.of(
        options.raft(),
        options.limits(),
        options.integrity(),
        options.auth(),
        options.logging(),
        options.reconfiguration(),
        options.listenPeerUrls(),
        options.initialClusterToken(),
        options.peerTls());
  }

  private static ServerOptions read(String flags) {
    Map<String, String> given = new HashMap<>();
    Stream.of(flags.split(" ", -1))
        .map(flag -> flag.split("=", 2))
        .forEach(parts -> given.put(parts[0], parts[1]));
    return ServerOptionsReader.read(FlagValues.of(given, Map.of()));
  }
}
