package io.holdfast.server.cli.gitops;

import io.holdfast.driver.admin.Preview.Finding;
import io.holdfast.driver.admin.Preview.Kind;
import io.holdfast.server.cli.access.CommandFailure;
import io.holdfast.server.cli.access.ExitCodes;
import io.holdfast.server.cli.plan.Findings;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Counts the reasons why the store would refuse a plan's writes. Keeps the first of each kind, so
 * that the error message can suggest a fix for it.
 */
final class Refusals {

  private final Findings remedies;
  private final List<Finding> firsts = new ArrayList<>();
  private long count;

  Refusals(String root, WriteOptions write) {
    remedies =
        new Findings(
            Optional.of(root),
            Map.of(
                Kind.APPROVAL,
                "Add --draft NAME to create drafts.",
                Kind.SIZE,
                "Without --draft, --in-steps writes several revisions.",
                Kind.CONFLICT,
                write.draft().isPresent()
                    ? "Wait for a rollout in progress, abort it, or choose another name; then retry."
                    : "Review the new plan and retry.",
                Kind.DRAFT_NAME,
                "Replace --draft " + write.draft().orElse("") + " with another name."));
  }

  void add(Finding refusal) {
    count++;
    if (!any(
        one ->
            one.kind() == refusal.kind() && Findings.isError(one) == Findings.isError(refusal))) {
      firsts.add(refusal);
    }
  }

  long count() {
    return count;
  }

  boolean any(Predicate<Finding> test) {
    return firsts.stream().anyMatch(test);
  }

  /** Returns the remedies for the refusals, not escaped for a terminal. */
  String remedy() {
    return remedies.remedy(firsts);
  }

  /** The exit code that the refused write would have. */
  int exitCode() {
    return any(Findings::isDenial) ? ExitCodes.REFUSED : ExitCodes.FAILED;
  }

  /**
   * Returns the error that ends the command if the store would refuse any write. Its message counts
   * the refusals and repeats the first one, which may have scrolled out of view by then.
   */
  CommandFailure failure(int exitCode) {
    Finding first = firsts.get(0);
    String message =
        (count == 1 ? "1 refusal: " : count + " refusals, the first: ") + Findings.describe(first);
    return new CommandFailure(exitCode, message, remedy()).unchanged();
  }
}
