package io.holdfast.server.configuration.api;

import static com.google.common.base.Strings.emptyToNull;

import io.holdfast.api.holdfastpb.ApplicationPlan;
import io.holdfast.api.holdfastpb.PlanResponse;
import io.holdfast.api.holdfastpb.PlannedValue;
import io.holdfast.api.holdfastpb.PropertyChange;
import java.util.List;
import org.eclipse.microprofile.openapi.annotations.media.Schema;

/**
 * One page of the property changes that a write would cause, as a response body. Null fields are
 * left out.
 */
@Schema(description = "The properties that change, for each application and list of profiles.")
public record Plan(
    long revision,
    @Schema(description = "Those with a change, a problem or a suggestion.")
        List<Application> applications,
    @Schema(description = "What was left out, and why.") List<String> notes,
    @Schema(description = "The parameter after for the next page. Absent on the last one.")
        String next) {

  /** The planned changes of one application. */
  @Schema(name = "PlannedApplication")
  public record Application(
      String prefix,
      String application,
      @Schema(description = "The nearest known name, if nothing knows this application.")
          String suggestion,
      @Schema(description = "All that were examined, also those without a change.")
          List<Profile> profiles,
      @Schema(description = "New problems other than those of a changed property.")
          List<String> problems) {
    public static Application of(ApplicationPlan plan) {
      List<Change> changes = plan.getChangesList().stream().map(Plan::change).toList();
      return new Application(
          plan.getPrefix(),
          plan.getApplication(),
          emptyToNull(plan.getSuggestion()),
          plan.getProfilesList().stream()
              .map(
                  one ->
                      new Profile(
                          List.copyOf(one.getProfilesList()),
                          one.getChangesList().stream().map(changes::get).toList()))
              .toList(),
          List.copyOf(plan.getProblemsList()));
    }
  }

  /** The changes under one list of profiles. */
  @Schema(name = "PlannedProfile")
  public record Profile(
      @Schema(description = "Later ones take precedence. Empty if none is active.")
          List<String> profiles,
      List<Change> changes) {}

  /** The change of one property. */
  @Schema(name = "PropertyChange")
  public record Change(
      String name,
      @Schema(description = "Absent for a new property.") Value before,
      @Schema(description = "Absent for a removed property.") Value after,
      boolean secret,
      boolean restartRequired,
      @Schema(description = "Why the application would reject the result.") String problem,
      @Schema(description = "For feature flag definitions. Empty if only their formatting changes.")
          List<FlagChange> flags) {}

  /** What differs in one feature flag. */
  @Schema(name = "FlagChange")
  public record FlagChange(
      String name,
      @Schema(description = "For people, such as 10%. Absent for a new flag.") String before,
      @Schema(description = "Absent for a removed flag.") String after) {}

  /** A property's value before or after a change. */
  @Schema(name = "PlannedValue")
  public record Value(
      @Schema(description = "Unexpanded. Absent for a masked secret or large flag definitions.")
          String value,
      @Schema(description = "With references expanded; absent if that changes nothing.")
          String expanded,
      @Schema(description = "Empty for a value from the application's own files or code.")
          String key,
      String layer) {}

  public static Plan of(PlanResponse page) {
    return new Plan(
        page.getHeader().getRevision(),
        page.getApplicationsList().stream().map(Application::of).toList(),
        List.copyOf(page.getNotesList()),
        emptyToNull(page.getNext()));
  }

  private static Change change(PropertyChange change) {
    return new Change(
        change.getName(),
        change.hasBefore() ? value(change.getBefore()) : null,
        change.hasAfter() ? value(change.getAfter()) : null,
        change.getSecret(),
        change.getRestartRequired(),
        emptyToNull(change.getProblem()),
        change.hasFlags() ? flags(change) : null);
  }

  private static List<FlagChange> flags(PropertyChange change) {
    return change.getFlags().getChangesList().stream()
        .map(
            one ->
                new FlagChange(
                    one.getName(),
                    one.hasBefore() ? one.getBefore() : null,
                    one.hasAfter() ? one.getAfter() : null))
        .toList();
  }

  private static Value value(PlannedValue value) {
    return new Value(
        value.hasValue() ? value.getValue() : null,
        value.hasExpanded() ? value.getExpanded() : null,
        value.getKey(),
        value.getLayer());
  }
}
