package io.holdfast.server.app;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

@Tag("unit")
@Tag("slow")
@Tag("command-features")
class CommandLineRunnerTest {
  private static final CommandLine WITH_EVERY_COMMAND = CommandLineRunner.commandLine();

  private final StringWriter out = new StringWriter();
  private final StringWriter err = new StringWriter();

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "server --dat-dir=x|unknown flag --dat-dir; did you mean --data-dir? (see --help)",
        "server -nme x|unknown flag --nme; did you mean --name? (see --help)",
        "server extra|\"extra\" is not a flag; flags are written --name=value (see --help)",
        "sever|unknown command sever; did you mean server? (see --help)",
        "--name=a|--name=a is a server flag: use holdfast server --name=a",
        "server --name|--name needs a value: text (see --help)",
        "server --election-timeout=1|--election-timeout=1: must be at least five times"
            + " --heartbeat-interval, 500",
        "server --name=x --name=a,b|--name=a,b: must be one word without commas or equals signs",
        "server -name a=b|--name=a=b: must be one word without commas or equals signs",
        "server --pre-vote --name=a=b|--name=a=b: must be one word without commas or equals signs",
        "put|KEY is missing, as in \"holdfast put greeting hello\" (see --help)",
        "put key --lease|--lease needs a value: hex (see --help)",
        "get --hepl|unknown option --hepl; did you mean --help? (see --help)",
        "get a b c|unexpected argument c (see --help)",
        "gte a|unknown command gte; did you mean get? (see --help)",
        "versoin|unknown command versoin; did you mean version? (see --help)",
        "snapshot sav x|unknown command sav; did you mean save? (see --help)",
        "member lsit|unknown command lsit; did you mean list? (see --help)",
        "GET a|unknown command GET; did you mean get? (see --help)",
        "snap save x|unknown command snap; did you mean snapshot? (see --help)",
        "set a b|unknown command set; did you mean put? (see --help)",
        "member rm 1|unknown command rm; did you mean remove? (see --help)",
        "user ls|unknown command ls; did you mean list? (see --help)",
        "restore x|unknown command restore; did you mean snapshot restore? (see --help)",
        "--endpoints a:1 -w=json gte a|unknown command gte; did you mean get? (see --help)",
        "rehears|unknown command rehears (see --help)",
        "xyzzy|unknown command xyzzy (see --help)",
        "check perf|unknown command check; use etcdctl check",
        "diff a|specify exactly one of OTHER, --file and --rev (see --help)",
        "diff a b --rev 3|specify exactly one of OTHER, --file and --rev (see --help)",
        "get a --consistency x|--consistency x: must be one of l, s (see --help)",
        "lock x --ttl 5|--ttl follows NAME: put options before NAME (see --help)",
        "elect x|PROPOSAL is missing: the value to publish as leader, such as an address (see"
            + " --help)",
        "completion|SHELL is missing, as in \"holdfast completion bash >"
            + " ~/.local/share/bash-completion/completions/holdfast\" (see --help)",
        "lease|missing subcommand; expected one of grant, keep-alive, list, revoke, timetolive (see --help)",
        "--endpoints a get|KEY is missing, as in \"holdfast get greeting\" (see --help)",
        "get a --limit few|--limit few: must be a number (see --help)",
        "get a -w yaml|--write-out yaml: must be one of simple, json, table (see --help)",
        "bench puts|LOAD puts: must be one of put, get, range, txn, watch, light, batch (see --help)",
        "snapshot|missing subcommand; expected one of save, status, restore, list, extract"
            + " (see --help)",
        "snapshot save|FILE is missing, as in \"holdfast snapshot save backup.db\" (see --help)",
        "snapshot save x --endpoints a:1,b:2|a snapshot is taken from one member: specify only one"
            + " in --endpoints (see --help)",
        "snapshot restore x --bump-revision 0 --mark-compacted|--bump-revision 0 keeps the history:"
            + " remove it or --mark-compacted (see --help)",
        "snapshot restore x --bump-revision -5|--bump-revision -5: must not be negative (see"
            + " --help)",
        "get a b --prefix|specify only one of RANGE_END, --prefix and --from-key (see --help)"
      })
  void wrongCommandLinesEndWithOneLineAndCodeTwo(String line, String message) {
    int code = run(line.split(" "));
    assertEquals("holdfast: " + message + System.lineSeparator(), err.toString());
    assertEquals(2, code);
    assertEquals("", out.toString());
  }

  @Test
  void theVersionHasALineThatScriptsOfEtcdLookFor() {
    assertEquals(0, run("--version"));
    assertTrue(
        out.toString().lines().anyMatch(line -> line.matches("etcd Version: 3\\.\\d+\\.\\d+")));
    String atRoot = out.toString();
    out.getBuffer().setLength(0);
    assertEquals(0, run("server", "-version"));
    assertEquals(atRoot, out.toString());
    out.getBuffer().setLength(0);
    assertEquals(0, run("version"));
    assertEquals(atRoot, out.toString());
  }

  @Test
  void helpShowsCommandsAndFlags() {
    assertEquals(0, run("--help"));
    assertTrue(out.toString().contains("\n  holdfast server "));
    out.getBuffer().setLength(0);
    assertEquals(0, run("server", "--help"));
    assertTrue(out.toString().contains("--initial-cluster="));
  }

  @Test
  void helpListsEveryVisibleCommandOnceInAGroup() {
    assertEquals(0, run("--help"));
    List<String> listed =
        Pattern.compile("(?m)^  ([a-z-]+)  +[A-Z].*\\.$")
            .matcher(out.toString())
            .results()
            .map(line -> line.group(1))
            .sorted()
            .toList();
    List<String> visible =
        WITH_EVERY_COMMAND.getSubcommands().values().stream()
            .filter(command -> !command.getCommandSpec().usageMessage().hidden())
            .map(CommandLine::getCommandName)
            .distinct()
            .sorted()
            .toList();
    assertEquals(visible, listed);
    assertTrue(out.toString().contains("%nSecurity commands:%n  auth ".formatted()), out::toString);
    assertTrue(out.toString().lines().allMatch(line -> line.length() <= 100), out::toString);
  }

  @Test
  void optionsMayStandInFrontOfTheCommand() {
    assertArrayEquals(
        new String[] {"snapshot", "save", "--endpoints", "a:1", "file", "--user=x"},
        translated("--endpoints", "a:1", "snapshot", "save", "file", "--user=x"));
    assertArrayEquals(new String[] {"get", "-w=json", "put"}, translated("-w=json", "get", "put"));
    assertArrayEquals(
        new String[] {"lease", "list", "--user", "role", "-w", "table"},
        translated("--user", "role", "lease", "list", "-w", "table"));
    assertArrayEquals(
        new String[] {"get", "--user", "user", "a"}, translated("--user", "user", "get", "a"));
    assertArrayEquals(
        new String[] {"tenant", "list", "--user", "ann"},
        translated("--user", "ann", "tenant", "list"));
    assertArrayEquals(
        new String[] {"compact", "--user", "ann", "7"},
        translated("--user", "ann", "compact", "7"));
    assertArrayEquals(new String[] {"put", "version", "x"}, translated("put", "version", "x"));
  }

  @Test
  void whatHasCommandsOfItsOwnIsAGroup() {
    Set<String> groups =
        WITH_EVERY_COMMAND.getSubcommands().entrySet().stream()
            .filter(command -> !command.getValue().getSubcommands().isEmpty())
            .map(Map.Entry::getKey)
            .collect(Collectors.toSet());
    assertEquals(groups, FamiliarForms.GROUPS);
  }

  private static String[] translated(String... given) {
    return FamiliarForms.translate(WITH_EVERY_COMMAND.getSubcommands().keySet(), given);
  }

  private int run(String... arguments) {
    String[] understood = translated(arguments);
    CommandLine command = CommandLineRunner.commandLine(understood);
    command.setOut(new PrintWriter(out, true));
    command.setErr(new PrintWriter(err, true));
    return command.execute(understood);
  }
}
