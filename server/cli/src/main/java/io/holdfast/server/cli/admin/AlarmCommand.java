package io.holdfast.server.cli.admin;

import io.holdfast.driver.admin.Alarm;
import io.holdfast.driver.shared.internal.JsonText;
import io.holdfast.server.cli.access.Action;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code holdfast alarm}: lists and disarms the alarms that restrict the store. */
@Command(
    name = "alarm",
    description = "List and disarm alarms.",
    footer = {
      "",
      "Examples:",
      "  holdfast alarm list",
      "",
      "NOSPACE: the storage quota is exhausted and writes are rejected. Delete keys"
          + " and compact, or raise --quota-backend-bytes; then run `alarm disarm`.",
      "CORRUPT: a member's data differs from its peers'. Do not disarm the alarm;"
          + " replace that member."
    })
public final class AlarmCommand extends Group {
  @Command(
      name = "list",
      description = "List the active alarms. Prints nothing if there are none.",
      footer = {"", "Examples:", "  holdfast alarm list"})
  int list(@Mixin StoreOptions store) {
    return store.ask(
        Action.ofUser("list", "the alarms"),
        administration -> answer(administration.maintenance().alarms()));
  }

  @Command(
      name = "disarm",
      description = "Disarm all alarms and print them.",
      footer = {
        "",
        "Examples:",
        "  holdfast alarm disarm",
        "",
        "Fix the cause of each alarm first."
      })
  int disarm(@Mixin StoreOptions store) {
    return store.ask(
        Action.ofRoot("disarm", "the alarms"),
        administration -> {
          List<Alarm> raised = administration.maintenance().alarms();
          raised.forEach(administration.maintenance()::disarm);
          return answer(raised);
        });
  }

  private static CommandOutput answer(List<Alarm> alarms) {
    return CommandOutput.lines(
        alarms.stream()
            .map(
                alarm ->
                    "memberID:"
                        + Long.toUnsignedString(alarm.memberId())
                        + " alarm:"
                        + name(alarm)
                        + " ")
            .toList(),
        Map.of(
            "alarms",
            alarms.stream()
                .map(
                    alarm ->
                        JsonText.object(
                            "memberID", JsonText.id(alarm.memberId()), "alarm", number(alarm)))
                .toList()));
  }

  private static String name(Alarm alarm) {
    return alarm.kind().name().replace("_", "");
  }

  /** Returns the number of an alarm's type in the etcd protocol. */
  private static int number(Alarm alarm) {
    return switch (alarm.kind()) {
      case NO_SPACE -> 1;
      case CORRUPT -> 2;
      case OTHER -> 0;
    };
  }
}
