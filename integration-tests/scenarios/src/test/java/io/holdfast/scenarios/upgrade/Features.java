package io.holdfast.scenarios.upgrade;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.harness.Flavor;
import io.holdfast.harness.MemberProcess;
import io.holdfast.harness.Ports;
import io.holdfast.harness.Programs;
import io.holdfast.harness.Programs.Outcome;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Features with log entries or records of their own, requested with the command line. */
final class Features {
  private static final Duration PATIENCE = Duration.ofMinutes(2);
  private static final Pattern READ_ONLY_ID = Pattern.compile("7ead0000[0-9a-f]{8}");
  private static final String SET_SCHEMA = "schema set numbers/ -";

  private final MemberProcess asked;
  private final String name;

  /**
   * Prepares the requests.
   *
   * @param name of the tenant, the role and the member that they create
   */
  Features(MemberProcess asked, String name) {
    this.asked = asked;
    this.name = name;
  }

  /** The read-only member, which never starts, is removed again. */
  void request() {
    String peerUrl = "http://127.0.0.1:" + Ports.free(1).get(0);
    List.of(
            "role add " + name,
            "tenant set " + name + " --prefix=" + name + "/ --owner=" + name,
            "role include " + name + " app",
            "encryption add " + Ledger.PREFIX,
            SET_SCHEMA,
            "application create shop",
            "put config/shop/size 7",
            "member add " + name + " --read-only --peer-urls=" + peerUrl)
        .forEach(command -> succeeds(asked, command));
    Matcher added = READ_ONLY_ID.matcher(succeeds(asked, "member list"));
    assertTrue(added.find());
    succeeds(asked, "member remove " + added.group());
  }

  void assertInEffectOn(MemberProcess member) {
    assertPrints(member, "tenant list", name);
    assertPrints(member, "role get " + name, "app");
    assertPrints(member, "encryption status", Ledger.PREFIX);
    assertPrints(member, "application describe shop", "shop-editors");
    assertPrints(member, "config history shop", "size");
    Outcome refused = run(member, "put numbers/a ten");
    assertTrue(refused.err().contains("schema violation"), refused::toString);
  }

  private static void assertPrints(MemberProcess member, String command, String text) {
    String printed = succeeds(member, command);
    assertTrue(printed.contains(text), () -> member.name() + ": " + command + ": " + printed);
  }

  private static String succeeds(MemberProcess member, String command) {
    Outcome outcome = run(member, command);
    assertEquals(0, outcome.exitCode(), () -> command + ": " + outcome);
    return outcome.out();
  }

  private static Outcome run(MemberProcess member, String command) {
    List<String> line = new ArrayList<>(List.of(Flavor.launcher().toString()));
    line.addAll(List.of(command.split(" ", -1)));
    line.addAll(
        List.of("--endpoints=" + member.endpoint(), "--user=root:secret", "--command-timeout=60s"));
    return Programs.run(
        line,
        Flavor.HOLDFAST.environment(),
        command.equals(SET_SCHEMA) ? "type: integer" : "",
        PATIENCE);
  }
}
