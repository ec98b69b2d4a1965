package io.holdfast.driver.internal.wire;

import io.holdfast.api.holdfastpb.ApplicationPlan;
import io.holdfast.api.holdfastpb.FlagChange;
import io.holdfast.api.holdfastpb.PlanOptions;
import io.holdfast.api.holdfastpb.PlanResponse;
import io.holdfast.api.holdfastpb.PlannedValue;
import io.holdfast.api.holdfastpb.PropertyChange;
import io.holdfast.driver.admin.Plan;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/**
 * Converts plans, which show how key changes affect applications' properties, from their protobuf
 * messages.
 */
public final class PlanMessages {
  private PlanMessages() {}

  /** Requests all pages of a plan, and merges them. */
  public static Plan allPages(Plan.Options options, Function<PlanOptions, PlanResponse> call) {
    PlanOptions.Builder request =
        PlanOptions.newBuilder()
            .addAllApplications(options.applications())
            .addAllExcludedApplications(options.excluded())
            .setDialect(options.dialect())
            .setReveal(options.reveal());
    options.prefix().ifPresent(request::setPrefix);
    options.profiles().forEach(list -> request.addProfiles(String.join(",", list)));
    List<Plan.Application> applications = new ArrayList<>();
    Set<String> notes = new LinkedHashSet<>();
    long revision = Long.MAX_VALUE;
    boolean schemaFree = true;
    do {
      PlanResponse page = call.apply(request.build());
      page.getApplicationsList().forEach(one -> applications.add(application(one)));
      notes.addAll(page.getNotesList());
      revision = Math.min(revision, page.getHeader().getRevision());
      schemaFree &= page.getSchemaFree();
      request.setAfter(page.getNext());
    } while (!request.getAfter().isEmpty());
    return new Plan(revision, applications, List.copyOf(notes), schemaFree);
  }

  /** Decodes the planned property changes of one application. */
  public static Plan.Application application(ApplicationPlan plan) {
    List<Plan.Change> changes = plan.getChangesList().stream().map(PlanMessages::change).toList();
    return new Plan.Application(
        plan.getPrefix(),
        plan.getApplication(),
        RolloutMessages.unlessEmpty(plan.getSuggestion()),
        plan.getProfilesList().stream()
            .map(
                one ->
                    new Plan.Profile(
                        List.copyOf(one.getProfilesList()),
                        one.getChangesList().stream().map(changes::get).toList(),
                        flags(plan, one.getChangesList())))
            .toList(),
        List.copyOf(plan.getProblemsList()));
  }

  private static Plan.Change change(PropertyChange change) {
    return new Plan.Change(
        change.getName(),
        change.hasBefore() ? Optional.of(value(change.getBefore())) : Optional.empty(),
        change.hasAfter() ? Optional.of(value(change.getAfter())) : Optional.empty(),
        change.getSecret(),
        change.getRestartRequired(),
        RolloutMessages.unlessEmpty(change.getProblem()));
  }

  private static Map<String, List<Plan.FlagChange>> flags(
      ApplicationPlan plan, List<Integer> indexes) {
    Map<String, List<Plan.FlagChange>> flags = new HashMap<>();
    for (int index : indexes) {
      PropertyChange change = plan.getChanges(index);
      if (change.hasFlags()) {
        flags.put(
            change.getName(),
            change.getFlags().getChangesList().stream().map(PlanMessages::flag).toList());
      }
    }
    return flags;
  }

  private static Plan.FlagChange flag(FlagChange change) {
    return new Plan.FlagChange(
        change.getName(),
        change.hasBefore() ? Optional.of(change.getBefore()) : Optional.empty(),
        change.hasAfter() ? Optional.of(change.getAfter()) : Optional.empty());
  }

  private static Plan.Value value(PlannedValue value) {
    return new Plan.Value(
        value.hasValue() ? Optional.of(value.getValue()) : Optional.empty(),
        value.hasExpanded() ? Optional.of(value.getExpanded()) : Optional.empty(),
        value.getKey(),
        value.getLayer());
  }
}
