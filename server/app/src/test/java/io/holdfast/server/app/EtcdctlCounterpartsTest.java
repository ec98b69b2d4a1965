package io.holdfast.server.app;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import picocli.CommandLine.Model.CommandSpec;

/** docs/migrate/etcd.md gives a reason for exactly the commands and flags missing here. */
@Tag("unit")
class EtcdctlCounterpartsTest {
  /** The commands of etcdctl 3.7.5, each with its own flags. */
  private static final String COMMANDS =
      """
      alarm disarm; alarm list; auth disable; auth enable; auth status; check datascale; check perf
      compaction --physical; completion; defrag --cluster; del --from-key --prefix --prev-kv --range
      downgrade cancel; downgrade enable; downgrade validate; elect --listen
      endpoint hashkv --cluster --rev; endpoint health --cluster; endpoint status --cluster
      get --consistency --count-only --from-key --keys-only --limit --max-create-rev --max-mod-rev
      get --min-create-rev --min-mod-rev --order --prefix --print-value-only --rev --sort-by --stream
      help; lease grant; lease keep-alive --once; lease list; lease revoke; lease timetolive --keys
      lock --ttl; make-mirror --dest-cacert --dest-cert --dest-insecure-transport --dest-key
      make-mirror --dest-password --dest-prefix --dest-user --max-txn-ops --no-dest-prefix --prefix --rev
      member add --learner --peer-urls; member list --consistency; member promote; member remove
      member update --peer-urls; move-leader; options; put --ignore-lease --ignore-value --lease --prev-kv
      role add; role delete; role get; role grant-permission --from-key --prefix; role list
      role revoke-permission --from-key --prefix; snapshot save; txn --interactive
      user add --interactive --new-user-password --no-password; user delete; user get --detail
      user grant-role; user list; user passwd --interactive; user revoke-role; version
      watch --interactive --prefix --prev-kv --progress-notify --rev""";

  private static final String GLOBAL_FLAGS =
      """
      --auth-jwt-token --cacert --cert --command-timeout --debug --dial-timeout --discovery-srv
      --discovery-srv-name --endpoints --hex --insecure-discovery --insecure-skip-tls-verify
      --insecure-transport --keepalive-time --keepalive-timeout --key --max-recv-bytes
      --max-request-bytes --password --user --write-out""";

  private final CommandSpec root = CommandLineRunner.commandLine().getCommandSpec();

  @Test
  void whatIsMissingIsListedWithItsReason() throws IOException {
    Set<String> missing = new TreeSet<>();
    for (String line : COMMANDS.split("; |\n", -1)) {
      String[] parts = line.split(" (?=--)", -1);
      Stream.concat(
              Stream.of(parts[0]), Stream.of(parts).skip(1).map(flag -> parts[0] + " " + flag))
          .filter(words -> !exists(words))
          .forEach(missing::add);
    }
    Stream.of(GLOBAL_FLAGS.split("\\s", -1))
        .filter(flag -> !exists("get " + flag))
        .forEach(missing::add);
    assertEquals(missing, listed());
  }

  private boolean exists(String words) {
    CommandSpec command = root;
    for (String word : FamiliarForms.translate(root.subcommands().keySet(), words.split(" ", -1))) {
      if (!command.subcommands().containsKey(word)) {
        return command.optionsMap().containsKey(word);
      }
      command = command.subcommands().get(word).getCommandSpec();
    }
    return true;
  }

  private static Set<String> listed() throws IOException {
    return Pattern.compile("(?m)^\\| `([^|]+)` \\| \\S.* \\|$")
        .matcher(Files.readString(Path.of("../../docs/migrate/etcd.md")))
        .results()
        .flatMap(row -> Stream.of(row.group(1).split("`, `", -1)))
        .collect(Collectors.toCollection(TreeSet::new));
  }
}
