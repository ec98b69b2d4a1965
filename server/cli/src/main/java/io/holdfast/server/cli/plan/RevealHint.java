package io.holdfast.server.cli.plan;

import io.holdfast.driver.admin.Plan;
import java.util.List;

/** The hints on how to reveal masked values. */
public final class RevealHint {
  public static final String TEXT = "*** is a masked value; add --reveal to print it";
  public static final String UNMASK =
      "if ordinary values count as secrets because they are encrypted, see holdfast encryption unmask";

  private RevealHint() {}

  public static boolean isNeeded(List<Plan.Application> applications) {
    return Plans.changes(applications)
        .filter(Plan.Change::secret)
        .flatMap(Plans::values)
        .anyMatch(one -> one.value().isEmpty() && !PlanText.isOwn(one));
  }
}
