package io.holdfast.scenarios.upgrade;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.harness.Await;
import io.holdfast.harness.Flavor;
import io.holdfast.harness.Programs;
import io.holdfast.harness.Programs.Outcome;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Changes that wait, run or are temporary when an upgrade begins, and are finished after it. */
record OpenChanges(String endpoints, String earlierLauncher) {
  private static final Duration PATIENCE = Duration.ofMinutes(2);
  private static final String REPORT =
      "put holdfast/instances/kiosk/1 {'format':1,'instance':'one','id':'1','revision':1,'prefixes':['config/kiosk/']}";

  void begin() {
    for (String name : List.of("broker", "queue")) {
      before("root", "application create " + name);
    }
    before("root", "application create shop --use broker --require-approval prod");
    before("root", "user add ann:secret");
    before("root", "user grant-role ann shop-approvers");
    before("root", "draft create waiting --application shop --profile prod --set size=2");
    before("root", "draft create approved --application shop --profile prod --set limit=3");
    approveBefore("approved");

    before("root", REPORT.replace('\'', '"'));
    before("root", "draft create running --application kiosk --set speed=2");
    before("root", "rollout start running --stages 1 --bake 0s --report-timeout 1h");

    before("root", "application create till --require-approval prod");
    before("root", "user grant-role ann till-approvers");
    before("root", "draft create kept --application till --profile prod --set debug=on --for 1h");
    approveBefore("kept");
    before("root", "rollout start kept");
    run(earlierLauncher, "root", "rollout cancel-deadline kept");
    run(earlierLauncher, "root", "application use shop broker,queue");
    before("root", "draft create brief --application stall --set debug=on --for 20s");
    before("root", "rollout start brief");
  }

  void finish() {
    await("get holdfast/rollouts/chosen/shop/layers:config%2F --print-value-only", "broker\n");
    await("rollout list", "keep-kept");
    await("rollout list", "shared-layers-");
    await("rollout status brief", "restored");

    after("root", "rollout start approved");
    await("rollout status approved", "approved by ann");
    after("ann", "draft approve waiting --id=" + idOf(after("ann", "draft diff waiting")));
    after("root", "rollout start waiting");
    after("root", "rollout promote running");
    await("rollout status running", "started by root");
    after("ann", "rollout cancel-deadline kept");
    await("rollout status kept", "permanent");
    after("ann", "application use shop broker,queue --approve");
    await("application describe shop", "shared layers: broker,queue");
    assertEquals(
        List.of("2", "3", "2", "on"),
        after("root", "get config/ --prefix --print-value-only")
            .lines()
            .filter(value -> !value.isEmpty())
            .toList());
  }

  private void approveBefore(String draft) {
    before("ann", "draft approve " + draft + " --id=" + idOf(before("ann", "draft diff " + draft)));
  }

  private static String idOf(String diff) {
    assertTrue(diff.contains("(ID "), diff);
    return diff.replaceFirst("(?s).*\\(ID (\\w+)\\).*", "$1");
  }

  private void await(String command, String text) {
    Await.until(
        () -> after("root", command).contains(text), PATIENCE, () -> after("root", command));
  }

  private String before(String user, String command) {
    return succeeds(earlierLauncher, user, command);
  }

  private String after(String user, String command) {
    return succeeds(Flavor.launcher().toString(), user, command);
  }

  private String succeeds(String launcher, String user, String command) {
    Outcome outcome = run(launcher, user, command);
    assertEquals(0, outcome.exitCode(), () -> command + ": " + outcome);
    return outcome.out();
  }

  private Outcome run(String launcher, String user, String command) {
    List<String> line = new ArrayList<>(List.of(launcher));
    line.addAll(List.of(command.split(" ", -1)));
    line.addAll(
        List.of("--endpoints=" + endpoints, "--user=" + user + ":secret", "--command-timeout=60s"));
    return Programs.run(line, Flavor.HOLDFAST.environment(), PATIENCE);
  }
}
