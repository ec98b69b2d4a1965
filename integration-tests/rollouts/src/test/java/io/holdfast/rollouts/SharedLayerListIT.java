package io.holdfast.rollouts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.harness.Await;
import io.holdfast.harness.Cluster;
import io.holdfast.harness.Flavor;
import io.holdfast.harness.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Real instances, with only their own role, follow the list of shared layers in the store. */
@Tag("process")
@Tag("application-rollouts")
class SharedLayerListIT {
  private static final Duration PATIENCE = Duration.ofMinutes(2);

  @TempDir private Path folder;
  private Cluster cluster;

  @BeforeEach
  void startStore() throws IOException {
    cluster = Cluster.start(Flavor.HOLDFAST, 1, Files.createDirectory(folder.resolve("store")));
    run("auth init --new-password-file=" + Files.writeString(folder.resolve("root"), "secret"));
    for (String name : List.of("red", "blue", "shop")) {
      run("application create " + name + " --no-encryption --profiles=prod");
    }
    run("user add pod:secret");
    run("user grant-role pod shop-prod-instances");
    run("put config/application/mode plain");
    run("put config/red/mode red");
    run("put config/blue,prod/mode blue");
  }

  @AfterEach
  void stopStore() {
    cluster.close();
  }

  @Test
  void anInstanceFollowsTheListAndItsCacheKeepsIt() throws IOException {
    try (ShopProcess shop = start("one", Map.of())) {
      awaitMode(shop, "plain");
      run("application use shop red,blue");
      awaitMode(shop, "blue");
      run("application use shop blue,red");
      awaitMode(shop, "red");
      run("put config/red/mode pink");
      awaitMode(shop, "pink");
      assertEquals(List.of("plain", "blue", "red", "pink"), shop.modes());
      assertFalse(shop.log().matches("(?s).*(AccidentLog|unreachable).*"), shop::log);
      shop.finish();
    }

    // The cached list names a layer that the instance may no longer read.
    run("application use shop blue");
    String revoke = "application share red shop --revoke";
    Await.until(() -> attempt("root", revoke).exitCode() == 0, PATIENCE, () -> "the report stays");
    try (ShopProcess shop = start("one", Map.of())) {
      awaitMode(shop, "blue");
      assertEquals(List.of("blue"), shop.modes());
      shop.finish();
    }

    run("del config/blue,prod/mode");
    String imported = run("import config/ " + folder.resolve("one/saved") + " --saved-values");
    assertEquals("blue\n", run("get config/blue,prod/mode --print-value-only"), imported);

    cluster.member(0).terminate(PATIENCE);
    try (ShopProcess shop = start("one", Map.of())) {
      awaitMode(shop, "blue");
    }
  }

  @Test
  void aListIsTriedOnOneInstanceRolledBackCompletedAndReverted() throws IOException {
    run("put config/red/mode bad");
    run("user add ann:secret");
    run("user grant-role ann shop-approvers");
    run("application share red shop");
    run("application share blue shop");
    run("approval require config/shop,prod/ --stages 1@1h,100%");
    try (ShopProcess one = start("one", Map.of());
        ShopProcess two = start("two", Map.of())) {
      awaitMode(one, "plain");
      awaitMode(two, "plain");
      String bad = propose("red");
      awaitStatus(bad, "(?s).*waiting.*waiting.*");
      runAs("ann", "application use shop red --approve");
      awaitStatus(bad, "(?s)\\S+ rolled back.*");
      awaitMode(one, "plain");
      awaitMode(two, "plain");
      assertEquals(1, Stream.of(one, two).filter(shop -> shop.modes().contains("bad")).count());

      String good = propose("blue");
      runAs("ann", "application use shop blue --approve");
      Await.until(() -> one.has("blue") || two.has("blue"), PATIENCE, one::log);
      ShopProcess canary = one.has("blue") ? one : two;
      List<String> beforeCompletion = canary.modes();
      assertTrue(one.has("plain") || two.has("plain"));
      run("rollout promote " + good + " --emergency -m test");
      awaitMode(one, "blue");
      awaitMode(two, "blue");
      awaitStatus(good, "(?s)\\S+ completed: .*");
      assertEquals(beforeCompletion, canary.modes());

      run("rollout revert " + good + " --emergency -m test");
      awaitMode(one, "plain");
      awaitMode(two, "plain");
    }
  }

  @Test
  void theSettingAppliesOnlyWithoutAReadableList() throws IOException {
    run("application share red shop");
    run("role add narrow");
    run("role grant-permission narrow read config/ --prefix");
    run("user add narrow:secret");
    run("user grant-role narrow narrow");
    Map<String, String> red = Map.of("HOLDFAST_CONFIG_SHARED_LAYERS", "red");
    Map<String, String> denied = new HashMap<>(red);
    denied.put("HOLDFAST_CONFIG_DRIVER_USER", "narrow");
    try (ShopProcess shop = start("one", red)) {
      awaitMode(shop, "red");
      run("application use shop blue");
      awaitMode(shop, "blue");
    }
    try (ShopProcess shop = start("two", denied)) {
      awaitMode(shop, "red");
    }
  }

  /** Returns the name of the draft. */
  private String propose(String list) {
    String said = attempt("root", "application use shop " + list).err();
    assertTrue(said.contains("waits for approval"), said);
    return said.replaceFirst("(?s).*draft diff (\\S+),.*", "$1");
  }

  private void awaitStatus(String rollout, String pattern) {
    String command = "rollout status " + rollout;
    Await.until(
        () -> attempt("root", command).out().matches(pattern),
        PATIENCE,
        () -> attempt("root", command).toString());
  }

  private static void awaitMode(ShopProcess shop, String mode) {
    Await.until(() -> shop.has(mode), PATIENCE, shop::log);
  }

  private ShopProcess start(String name, Map<String, String> further) throws IOException {
    Map<String, String> variables = new HashMap<>(further);
    variables.putIfAbsent("HOLDFAST_CONFIG_DRIVER_USER", "pod");
    variables.put("HOLDFAST_CONFIG_DRIVER_PASSWORD", "secret");
    variables.put("MP_CONFIG_PROFILE", "prod");
    return new ShopProcess(folder.resolve(name), cluster.endpoints(), variables);
  }

  private String run(String command) {
    return runAs("root", command);
  }

  private String runAs(String user, String command) {
    Programs.Outcome outcome = attempt(user, command);
    assertEquals(0, outcome.exitCode(), () -> command + ": " + outcome);
    return outcome.out();
  }

  private Programs.Outcome attempt(String user, String command) {
    String options = " --command-timeout=60s --endpoints=" + cluster.endpoints();
    Map<String, String> variables = new HashMap<>(Flavor.HOLDFAST.environment());
    variables.put("HOLDFAST_CONFIG_SAVED_VALUES_KEY", "secret");
    String login = command.startsWith("auth init") ? "" : " --user=" + user + ":secret";
    return Programs.run(
        Stream.concat(
                Stream.of(Flavor.launcher().toString()),
                Stream.of((command + options + login).split(" ", -1)))
            .toList(),
        variables,
        PATIENCE);
  }
}
