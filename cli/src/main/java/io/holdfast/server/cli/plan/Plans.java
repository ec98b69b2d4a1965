package io.holdfast.server.cli.plan;

import io.holdfast.driver.Connection;
import io.holdfast.driver.ErrorState;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.admin.Administration;
import io.holdfast.driver.admin.Plan;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** Requests that only Holdfast serves. */
public final class Plans {
  private Plans() {}

  /** A warning if nothing knows an application, and its name is near a known one. */
  public static Optional<String> misspelling(Connection store, String prefix, String application) {
    Plan.Options only =
        Plan.Options.DEFAULT.withPrefix(prefix).withApplications(List.of(application));
    return ifAvailable(() -> Administration.of(store).schemas().plan(List.of(), only))
        .flatMap(plan -> PlanText.remarks(plan).stream().findFirst());
  }

  /** Empty if the store lacks the call, or the user is a guest. */
  public static <T> Optional<T> ifAvailable(Supplier<T> call) {
    try {
      return Optional.of(call.get());
    } catch (HoldfastException failed) {
      if (failed.errorState() == ErrorState.NOT_SUPPORTED
          || failed.errorState() == ErrorState.INVALID_AUTHORISATION) {
        return Optional.empty();
      }
      throw failed;
    }
  }
}
