package io.holdfast.server.cli.admin;

import io.holdfast.driver.admin.Administration;
import io.holdfast.driver.shared.internal.JsonText;
import io.holdfast.server.cli.access.Action;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code holdfast move-leader}: hands the leadership to another member. */
@Command(
    name = "move-leader",
    description = "Transfer leadership to another member.",
    footer = {
      "",
      "Examples:",
      "  holdfast move-leader 8e9e05c52164694d --endpoints n1:2379,n2:2379,n3:2379",
      "",
      "Use it before maintenance on the leader's host. --endpoints must include the"
          + " current leader."
    })
public final class MoveLeaderCommand implements Callable<Integer> {
  @Mixin private StoreOptions store;

  @Parameters(
      paramLabel = "ID",
      description = "The ID of the new leader, as printed by `member list`.")
  private String given;

  @Override
  public Integer call() {
    long id = HexId.of(given);
    return store.use(
        Action.ofRoot("transfer", "leadership to member " + HexId.text(id)),
        connection -> {
          long before = StoreOptions.anyStatus(connection).leaderId();
          Administration.of(connection).members().moveLeader(id);
          return CommandOutput.line(
              "Leadership transferred from " + HexId.text(before) + " to " + HexId.text(id),
              JsonText.object("from", JsonText.id(before), "to", JsonText.id(id)));
        });
  }
}
