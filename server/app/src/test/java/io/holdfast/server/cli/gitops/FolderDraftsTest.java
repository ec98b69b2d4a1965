package io.holdfast.server.cli.gitops;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.holdfast.driver.admin.Administration;
import io.holdfast.driver.rollout.Draft;
import io.holdfast.driver.rollout.KeyChange;
import io.holdfast.driver.rollout.Plan;
import io.holdfast.driver.rollout.Rollouts;
import io.holdfast.server.cli.access.ExitCodes;
import io.holdfast.server.cli.admin.DraftCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** After {@code apply --draft}, the drafts of that name equal the folder. */
@Tag("unit")
@Tag("slow")
@Timeout(120)
class FolderDraftsTest extends GitOpsFixture {
  @Test
  void theApprovedDraftOfARevertedLineIsWithdrawn() throws IOException {
    put("orders/size", "9");
    requireApproval("orders/");
    file("orders.yml", "size: 1\n");
    apply("--draft=pr-7").exits(0);
    String bob = user("bob", "orders", "approver", "*");
    run(new DraftCommand(), "approve", "pr-7@" + draft().id(), bob).exits(0);

    file("orders.yml", "size: 9\n");
    apply("--draft=pr-8").exits(0);
    plan("--draft=pr-7", "--exit-code")
        .exits(ExitCodes.DRIFT)
        .says("withdraw the draft pr-7@orders")
        .omits("Nothing to change");
    plan("--draft=pr-7", "-w", "json").says("\"action\":\"withdraw\"");
    plan("--draft=pr-7", "-w", "markdown").says("withdraw the draft pr-7@orders");
    assertEquals(List.of("pr-7 orders/ DRAFT"), drafts());

    apply("--draft=pr-7").exits(0).says("withdrew the draft pr-7@orders");
    assertEquals(List.of(), drafts());
    plan("--draft=pr-7", "--exit-code").exits(0);
  }

  @Test
  void aRunThatChangesOtherLayersLeavesOneDraft() throws IOException {
    put("orders/size", "9");
    file("orders.yml", "size: 9\n");
    file("orders-dev.yml", "size: 1\n");
    apply("--draft=d").exits(0);

    Files.move(folder.resolve("orders-dev.yml"), folder.resolve("orders-prod.yml"));
    apply("--draft=d").exits(0);

    assertEquals(List.of("d orders,prod/ DRAFT"), drafts());
  }

  @Test
  void whatIsNotSelectedKeepsItsDrafts() throws IOException {
    file("orders.yml", "");
    file("orders-dev.yml", "size: 1\n");
    file("orders-prod.yml", "size: 2\n");
    file("till.yml", "size: 3\n");
    apply("--draft=d", "--profile=dev").exits(0);
    apply("--draft=d", "--profile=prod").exits(0);
    apply("--draft=d", "--application=till").exits(0);
    assertEquals(List.of("d orders,dev/ DRAFT", "d orders,prod/ DRAFT", "d till/ DRAFT"), drafts());

    file("orders-dev.yml", "");
    file("till.yml", "");
    apply("--draft=d", "--profile=dev").exits(0);
    assertEquals(List.of("d orders,prod/ DRAFT", "d till/ DRAFT"), drafts());
  }

  @Test
  void pruneWithdrawsOnlyTheUsersOwnDraftOfANewApplicationThatIsGone() throws IOException {
    put("vets/size", "1");
    create("d", "vets/", "vets/size");
    file("till.yml", "size: 1\n");
    apply("--draft=d", user("tim", "till", "editor", "*")).exits(0);
    Files.move(folder.resolve("till.yml"), folder.resolve("billing.yml"));
    apply("--draft=d").exits(0);

    Files.delete(folder.resolve("billing.yml"));
    file("orders.yml", "");
    apply("--draft=d").exits(0).says("the draft d@billing stays");
    apply("--draft=d", "--prune")
        .exits(0)
        .says("withdrew the draft d@billing", "the draft d@till stays", "the draft d@vets stays");

    assertEquals(List.of("d till/ DRAFT", "d vets/ DRAFT"), drafts());
  }

  @Test
  void aCompletedRolloutStaysSoThatItCanBeReverted() throws IOException {
    file("orders.yml", "size: 1\n");
    apply("--draft=d").exits(0);
    rollouts().start("d@" + draft().id(), Plan.AT_ONCE);

    apply("--draft=d").exits(0).says("Nothing to change");

    assertEquals(List.of("d orders/ COMPLETED"), drafts());
  }

  @Test
  void aRolloutInProgressMustEqualTheFolder() throws IOException {
    put("z/size", "9");
    file("z.yml", "size: 1\n");
    apply("--draft=d").exits(0);
    String id = rollouts().list(prefix + "z/").get(0).draft().id();
    Plan waiting = Plan.staged("1", Duration.ofMinutes(10)).withRestart(Duration.ofMinutes(10));
    rollouts().start("d@" + id, waiting);
    apply("--draft=d").exits(0).says("kept the draft d@z");

    file("a.yml", "size: 1\n");
    for (String size : List.of("9", "2")) {
      file("z.yml", "size: " + size + "\n");
      plan("--draft=d", "--fail-on-refusal").exits(ExitCodes.FAILED).says("Refusals: 1.");
      apply("--draft=d").exits(ExitCodes.FAILED).says("d@z is in progress");
    }
    assertEquals(List.of("d z/ RUNNING"), drafts());

    // One that was rolled back can be started again.
    rollouts().abort("d@" + id, "");
    file("z.yml", "size: 9\n");
    apply("--draft=d").exits(0);
    assertEquals(List.of("d a/ DRAFT"), drafts());
  }

  @Test
  void aDraftThatTheUserMayNotWithdrawStopsTheRun() throws IOException {
    create("d", "z/", "z,prod/size");
    file("a.yml", "size: 1\n");
    file("z.yml", "");
    String ann = user("ann", "a", "editor", "*");
    grant("ann", "z", "viewer", "*");

    plan(ann, "--draft=d", "--fail-on-refusal")
        .exits(1)
        .says("may not withdraw the draft d@z,prod", "Refusals: 1.");
    apply(ann, "--draft=d").exits(ExitCodes.REFUSED);

    assertEquals(List.of("d z,prod/ DRAFT"), drafts());
  }

  @Test
  void anInvalidNameIsBlamed() throws IOException {
    file("orders.yml", "size: 1\n");
    apply("--draft=feature/x")
        .exits(ExitCodes.FAILED)
        .says("--draft feature/x")
        .omits("write keys");
    plan("--draft=feature/x").exits(ExitCodes.FAILED).says("--draft feature/x");
    assertEquals(List.of(), drafts());
  }

  @Test
  void draftsThatDependOnEachOtherAreGivenAnOrder() throws IOException {
    put("application/pool.size", "1");
    put("till/region", "eu");
    file("application.yml", "region: eu\nhost: db\n");
    file("orders.yml", "pool: {size: 1}\n");
    file("till.yml", "");
    file("vets.yml", "url: http://${host}/\n");
    file("web.yml", "other: 1\n");
    String[] order = {
      "publish the draft of orders before that of the shared layer, because of pool.size",
      "publish the draft of till after that of the shared layer, because of region",
      "publish the draft of vets after that of the shared layer, because of host"
    };

    plan("--prune", "--draft=d", "-w", "markdown").exits(0).says(order);
    apply("--prune", "--draft=d").exits(0).says(order).omits("draft of web");

    file("till.yml", "pool.size: 1\n");
    plan("--prune", "--draft=d").exits(0).says("no order", "pool.size", "region");
  }

  private static Rollouts rollouts() {
    return Administration.of(store).rollouts();
  }

  private void create(String name, String target, String key) {
    rollouts().create(Draft.of(name, prefix + target, "", KeyChange.put(prefix + key, "2")));
  }

  /** The name, the layers and the state of each. */
  private List<String> drafts() {
    return rollouts().list("").stream()
        .filter(one -> one.draft().target().startsWith(prefix))
        .map(one -> one.name() + " " + String.join("+", one.draft().layers()) + " " + one.state())
        .map(text -> text.replace(prefix, ""))
        .sorted()
        .toList();
  }
}
