package io.holdfast.server.cli.gitops;

import static io.holdfast.server.member.TestCluster.awaitTrue;

import io.holdfast.server.cli.access.ExitCodes;
import io.holdfast.server.cli.admin.DraftCommand;
import io.holdfast.server.cli.admin.RolloutCommand;
import io.holdfast.server.cli.application.ActivityCommand;
import io.holdfast.server.cli.application.ConfigCommand;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What the command line says about a temporary change. */
@Tag("unit")
@Tag("slow")
class TemporaryChangeCommandsTest extends GitOpsFixture {
  @Test
  void theDeadlineShowsUntilItIsCancelled() {
    store.put(prefix + "orders/log/level", "INFO");
    store.put(prefix + "orders,prod/cache", "on");
    requireApproval("orders,prod/");
    String ann = user("ann", "orders", "editor", "prod");
    create("0s", ann).exits(1).says("between one second and 30 days");
    create("soon", ann).exits(2).says("--for: ");
    create("15h", ann).exits(0).says("needs approval; temporary for 15h");
    run(new DraftCommand(), "approve", reviewed("debug"), ROOT)
        .exits(0)
        .says("15h after its publication");
    run(new RolloutCommand(), "start", "debug", ann).exits(0).says("completed; temporary until 2");
    run(new RolloutCommand(), "list", ann).exits(0).says("completed,temporary");
    show().says("temporary until 2", "by rollout debug; hides INFO", "the removal of cache is");

    run(new RolloutCommand(), "cancel-deadline", "debug", ann)
        .exits(ExitCodes.AWAITS_APPROVAL)
        .says("ann asks to make it");
    show().says("temporary until");
    run(new RolloutCommand(), "cancel-deadline", "debug", ROOT)
        .exits(0)
        .says("deadline cancelled (by ann, approved by root)");
    show().says("DEBUG").omits("temporary");
  }

  @Test
  void theActivityNamesTheDeadlineAndNoUserForItsRestore() throws Exception {
    run(
            new DraftCommand(),
            "create",
            "brief",
            "--application=brief",
            "--prefix=" + prefix,
            "--set=a=1",
            "--for=1s",
            ROOT)
        .exits(0);
    run(new RolloutCommand(), "start", "brief", ROOT).exits(0);
    awaitTrue("the restore", () -> store.get(prefix + "brief/a").isEmpty());
    run(new ActivityCommand(), ROOT)
        .exits(0)
        .says("rollout brief completed  by root  (restored)", "it has been undone")
        .says("rollout revert-brief, restored automatically at the deadline")
        .omits("revert-brief completed  by");
  }

  private Result create(String duration, String user) {
    return run(
        new DraftCommand(),
        "create",
        "debug",
        "--application=orders",
        "--profile=prod",
        "--prefix=" + prefix,
        "--set=log.level=DEBUG",
        "--unset=cache",
        "--for=" + duration,
        user);
  }

  private Result show() {
    return run(new ConfigCommand(), "show", "orders", "--profile=prod", "--prefix=" + prefix, ROOT)
        .exits(0);
  }
}
