package io.holdfast.scenarios;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.holdfast.harness.Authority;
import io.holdfast.harness.Cluster;
import io.holdfast.harness.Flavor;
import io.holdfast.harness.Ports;
import io.holdfast.harness.Programs;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Users whom a client's certificate names: one session of etcdctl, with each of both stores. */
@Tag("process")
@Tag("member-features")
@Timeout(600)
class CertifiedUsersIT {
  private static final Duration PATIENCE = Duration.ofSeconds(60);
  private static final String HOSTS = "DNS:localhost,IP:127.0.0.1";

  /** Who calls, by the name of the certificate's files, and what. */
  private static final String USERS =
      """
      root user add root:secret
      root user add alice:word
      root user add bob --no-password
      root role add own
      root role grant-permission own readwrite own/ own0
      root user grant-role root root
      root user grant-role alice own
      root user grant-role bob own
      root auth enable
      """;

  private static final String EVERYBODY =
      """
      put own/a 1
      get own/a
      put other 1
      get --prefix o
      del --prev-kv own/a
      user list
      user get alice
      user get bob
      role get own
      role list
      user add another:word
      lock own/lock true
      """;

  private static final String WATCH_OF_NOBODY =
      """
      stranger watch own/a
      nameless watch own/a
      """;

  private static final String TOKENS =
      """
      stranger --user=alice:word put own/a 1
      stranger --user=alice:word put other 1
      alice --user=root:secret put other 1
      root --user=alice:word put other 1
      """;

  private static final String CHANGES =
      """
      alice get own/a
      root user revoke-role alice own
      alice get own/a
      root user grant-role alice own
      alice get own/a
      root user delete alice
      alice get own/a
      alice user get alice
      """;

  @TempDir Path directory;
  private final Map<String, Authority.Identity> identities = new HashMap<>();
  private Authority authority;

  @BeforeEach
  void issue() {
    assumeTrue(
        Programs.available("etcd")
            && Programs.available("etcdctl")
            && Programs.available("curl")
            && Programs.available("openssl"));
    authority = new Authority(directory.resolve("authority"));
    for (String name : List.of("server", "root", "alice", "bob", "stranger")) {
      identities.put(name, authority.issue(name, HOSTS));
    }
    identities.put("nameless", authority.issue("nameless", "/O=house", HOSTS));
    identities.put("several", authority.issue("several", "/CN=stranger/CN=alice", HOSTS));
  }

  @Test
  void theyMayWhatTheyMayWithEtcd() {
    List<String> etcd = play(Flavor.ETCD);
    assertEquals(String.join("\n", etcd), String.join("\n", play(Flavor.HOLDFAST)));
    assertTrue(
        etcd.containsAll(
            List.of(
                "alice put own/a 1: 0 OK",
                "alice put other 1: 1 Error: etcdserver: permission denied",
                "bob put own/a 1: 0 OK",
                "several put own/a 1: 0 OK",
                "stranger user list: 1 Error: etcdserver: user name not found",
                "nameless user list: 1 Error: etcdserver: user name is empty",
                "JSON of root: refused")),
        () -> String.join("\n", etcd));
  }

  private List<String> play(Flavor flavor) {
    int port = Ports.free(1).get(0);
    try (Cluster cluster = start(flavor, port, "--client-cert-auth")) {
      List<String> seen = new ArrayList<>();
      USERS.lines().forEach(line -> seen.add(call(port, line)));
      for (String name : List.of("root", "alice", "bob", "stranger", "nameless", "several")) {
        EVERYBODY.lines().forEach(line -> seen.add(call(port, name + " " + line)));
      }
      WATCH_OF_NOBODY.lines().forEach(line -> seen.add(call(port, line)));
      TOKENS.lines().forEach(line -> seen.add(call(port, line)));
      CHANGES.lines().forEach(line -> seen.add(call(port, line)));
      seen.add("JSON of root: " + (json(port).contains("\"kvs\"") ? "served" : "refused"));
      if (flavor == Flavor.HOLDFAST) {
        // There, whoever has a certificate may grant leases and list members.
        for (String line : List.of("stranger lease grant 60", "alice member list")) {
          String told = call(port, line);
          assertTrue(told.contains("etcdserver: permission denied"), told);
        }
        String log = cluster.member(0).log();
        assertFalse(log.contains("alice") || log.contains("stranger"), log);
      }
      return seen;
    }
  }

  /** A list of authorities says whose certificates are good, not that they name users. */
  @Test
  void withoutTheFlagACertificateNamesNobody() {
    for (Flavor flavor : Flavor.values()) {
      int port = Ports.free(1).get(0);
      try (Cluster cluster = start(flavor, port)) {
        USERS.lines().forEach(line -> call(port, line));
        assertEquals(
            "root put other 1: 1 Error: etcdserver: user name is empty",
            call(port, "root put other 1"),
            flavor.name());
        assertTrue(cluster.member(0).isAlive());
      }
    }
  }

  private Cluster start(Flavor flavor, int port, String... more) {
    List<String> flags = new ArrayList<>(List.of(more));
    flags.add("--bcrypt-cost=4");
    flags.add("--cert-file=" + identities.get("server").certificate());
    flags.add("--key-file=" + identities.get("server").key());
    flags.add("--trusted-ca-file=" + authority.certificate());
    return new Cluster.Plan(flavor, 1, directory.resolve(flavor.name() + port))
        .flags(flags.toArray(String[]::new))
        .moreClientUrls(index -> List.of("https://127.0.0.1:" + port))
        .start();
  }

  /** How a line went: exit code, and what was printed or the error. */
  private String call(int port, String line) {
    String[] words = line.split(" ");
    Authority.Identity shown = identities.get(words[0]);
    List<String> command = new ArrayList<>(List.of("etcdctl"));
    command.add("--endpoints=https://127.0.0.1:" + port);
    command.add("--cacert=" + authority.certificate());
    command.add("--cert=" + shown.certificate());
    command.add("--key=" + shown.key());
    // Signing in is part of connecting for etcdctl, whose patience of 2 s a busy machine can
    // outlast.
    command.add("--dial-timeout=20s");
    command.add("--command-timeout=20s");
    command.addAll(List.of(words).subList(1, words.length));
    Programs.Outcome outcome = Programs.run(command, Map.of("ETCDCTL_API", "3"), PATIENCE);
    String told =
        outcome.exitCode() == 0
            ? outcome.out().strip()
            : outcome.err().lines().filter(one -> one.startsWith("Error")).findFirst().orElse("?");
    return line + ": " + outcome.exitCode() + " " + told;
  }

  private String json(int port) {
    Authority.Identity root = identities.get("root");
    return Programs.run(
            List.of(
                "curl",
                "-s",
                "--cacert",
                authority.certificate().toString(),
                "--cert",
                root.certificate().toString(),
                "--key",
                root.key().toString(),
                "-d",
                "{\"key\":\"b3RoZXI=\"}",
                "https://127.0.0.1:" + port + "/v3/kv/range"),
            Map.of(),
            PATIENCE)
        .out();
  }
}
