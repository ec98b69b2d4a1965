package io.holdfast.clients;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.holdfast.clients.jetcd.Staying;
import io.holdfast.harness.Flavor;
import io.holdfast.harness.Machine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * An upgrade as operators do it: three members are restarted one after the other, under load, while
 * clients in several languages watch and lock. With {@code holdfast.rolling.beside} a real etcd
 * goes through the same, round by round in turn, with the same programs.
 *
 * <p>Settings: {@code holdfast.rolling.rounds}, {@code holdfast.rolling.rate} (writes a second),
 * {@code holdfast.peer.etcd} (another etcd), {@code holdfast.flavor=etcd} (etcd in the place of
 * Holdfast: is the test right?). The tables are left in {@code target/rolling-restart.md}.
 */
@Tag("client")
@Isolated
class RollingRestartIT {
  private static final int ROUNDS = Integer.getInteger("holdfast.rolling.rounds", 1);
  private static final int WRITES_PER_SECOND = Integer.getInteger("holdfast.rolling.rate", 200);
  private static final boolean BESIDE_ETCD = Boolean.getBoolean("holdfast.rolling.beside");

  /** Those whose library opens a watch again by itself. */
  private static final List<String> RESUMING = List.of("Go", "Java", "Node");

  @TempDir Path directory;

  @Test
  void clientsWatchAndLockThroughARollingRestart() throws IOException {
    assumeTrue(Client.GO.isAvailable());
    assertUndisturbedByRestarts(goAndJava());
  }

  @Test
  @Tag("other-languages")
  void soDoTheClientsOfOtherLanguages() throws IOException {
    assumeTrue(Client.GO.isAvailable());
    Map<String, List<String>> commands = goAndJava();
    for (Client client : List.of(Client.PYTHON_ETCD3, Client.NODE, Client.RUST)) {
      if (client.isAvailable()) {
        client.prepared().ifPresent(command -> commands.put(client.titleWithVersion(), command));
      }
    }
    assertUndisturbedByRestarts(commands);
  }

  private void assertUndisturbedByRestarts(Map<String, List<String>> commands) throws IOException {
    try (RollingStore tested =
        new RollingStore("Holdfast", Flavor.underTest(), directory("tested"), commands)) {
      if (BESIDE_ETCD) {
        try (RollingStore etcd =
            new RollingStore("etcd", Flavor.ETCD, directory("etcd"), commands)) {
          restart(new TreeMap<>(Map.of("etcd", etcd, "Holdfast", tested)));
        }
      } else {
        restart(Map.of("Holdfast", tested));
      }
      assertEquals(0, tested.killed(), "members that did not end in time");
      assertAll(tested.clients().stream().map(client -> () -> assertUndisturbed(client)));
    }
  }

  private static void restart(Map<String, RollingStore> stores) throws IOException {
    List<String> go = Client.GO.command();
    stores.values().forEach(RollingStore::awaitClients);
    for (int round = 0; round < ROUNDS; round++) {
      for (RollingStore store : stores.values()) {
        store.restartAll(round, go, WRITES_PER_SECOND);
      }
    }
    String tables = tables(stores);
    System.out.println(tables);
    Files.writeString(Path.of("target", "rolling-restart.md"), tables);
    stores.values().forEach(store -> System.err.println(store.troubles()));
  }

  private static void assertUndisturbed(StayingClient client) {
    assertTrue(client.seen().isTrue(), client.title() + ": " + client.seen());
    if (RESUMING.stream().anyMatch(client.title()::startsWith)) {
      assertEquals(0, client.watchesEnded(), client.title() + ": " + client.troubles());
    }
  }

  private static Map<String, List<String>> goAndJava() {
    Map<String, List<String>> commands = new LinkedHashMap<>();
    commands.put(Client.GO.titleWithVersion(), Client.GO.command());
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    String path = System.getProperty("java.class.path");
    commands.put(
        "Java jetcd",
        List.of(
            java,
            "-Xmx128m",
            "-XX:TieredStopAtLevel=1",
            "-XX:+UseSerialGC",
            "-cp",
            path,
            Staying.class.getName()));
    return commands;
  }

  private Path directory(String store) throws IOException {
    return Files.createDirectories(directory.resolve(store));
  }

  private static String tables(Map<String, RollingStore> stores) {
    StringBuilder text = new StringBuilder();
    text.append(
        String.format(
            "%d rounds; %d writes a second; %s.%n%n", ROUNDS, WRITES_PER_SECOND, Machine.load()));
    text.append("| client | store | events | missing | doubled | out of order | watches ended |");
    text.append(" locks | waits lost | other calls refused |\n|---|---|");
    text.append("---:|".repeat(8)).append('\n');
    stores.forEach((name, store) -> store.clients().forEach(one -> text.append(one.row(name))));
    text.append("\n| store | writes | p50 ms | p99 ms | p99.9 ms | max ms | refused |");
    text.append(" s for a restart | not ended in 30 s |\n|---|");
    text.append("---:|".repeat(8)).append('\n');
    stores.values().forEach(store -> text.append(store.writesRow(3 * ROUNDS)));
    return text.toString();
  }
}
