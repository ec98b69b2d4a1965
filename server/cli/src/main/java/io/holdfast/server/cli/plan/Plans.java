package io.holdfast.server.cli.plan;

import io.holdfast.driver.Connection;
import io.holdfast.driver.ErrorState;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.admin.Administration;
import io.holdfast.driver.admin.Plan;
import io.holdfast.driver.rollout.Rollout;
import io.holdfast.formats.layers.ApplicationKeys;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Helpers for requesting plans, which show how writes affect the properties of applications.
 * Holdfast serves these requests; etcd does not.
 */
public final class Plans {
  private Plans() {}

  /**
   * Returns a warning if the store does not know an application, but knows one with a similar name.
   */
  public static Optional<String> misspelling(Connection store, String prefix, String application) {
    return plan(store, prefix, application, List.of())
        .flatMap(
            plan ->
                PlanText.remarks(new Plan(plan.revision(), plan.applications(), List.of())).stream()
                    .findFirst());
  }

  /**
   * Returns warnings if the application's name is probably misspelled, or if its running instances
   * use other shared layers than the store lists.
   */
  public static List<String> warnings(
      Connection store, String prefix, String application, List<String> profiles) {
    return plan(store, prefix, application, profiles)
        .map(plan -> PlanText.remarks(plan, "warning: "))
        .orElse(List.of());
  }

  /** Fails if the store knows that an application does not have one of these profiles. */
  public static void requireProfiles(
      Connection store, ApplicationKeys application, List<String> profiles) {
    plan(store, application.root(), application.application(), profiles);
  }

  private static Optional<Plan> plan(
      Connection store, String prefix, String application, List<String> profiles) {
    Plan.Options only =
        Plan.Options.DEFAULT
            .withPrefix(prefix)
            .withApplications(List.of(application))
            .withProfiles(profiles.isEmpty() ? List.of() : List.of(profiles));
    return ifAvailable(() -> Administration.of(store).schemas().plan(List.of(), only));
  }

  /** Returns the changes in all profiles of these applications. */
  public static Stream<Plan.Change> changes(List<Plan.Application> applications) {
    return applications.stream()
        .flatMap(application -> application.profiles().stream())
        .flatMap(profile -> profile.changes().stream());
  }

  /** Returns the values of a property before and after a change. */
  public static Stream<Plan.Value> values(Plan.Change change) {
    return Stream.concat(change.before().stream(), change.after().stream());
  }

  /** Returns {@code NAME@ID}, which selects exactly this rollout. */
  public static String withId(Rollout rollout) {
    return rollout.name() + "@" + rollout.draft().id();
  }

  /** Runs a call; empty if the store does not support it, or the user is a guest. */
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
