package io.holdfast.server.cli.plan;

import io.holdfast.driver.admin.Plan;
import io.holdfast.driver.shared.internal.JsonText;
import java.util.List;
import java.util.Map;

/** A plan as maps and lists, for {@link JsonText}. */
public final class PlanJson {
  private PlanJson() {}

  public static Map<String, Object> of(Plan plan) {
    return JsonText.object(
        "revision", plan.revision(),
        "applications", plan.applications().stream().map(PlanJson::of).toList(),
        "notes", plan.notes());
  }

  public static Map<String, Object> of(Plan.Application application) {
    return JsonText.object(
        "prefix", application.prefix(),
        "application", application.application(),
        "suggestion", application.suggestion().orElse(null),
        "profiles", application.profiles().stream().map(PlanJson::of).toList(),
        "problems", application.problems());
  }

  public static Map<String, Object> of(Plan.Profile profile) {
    return JsonText.object(
        "profiles", profile.profiles(),
        "changes", profile.changes().stream().map(one -> of(one, profile.flags())).toList());
  }

  private static Map<String, Object> of(
      Plan.Change change, Map<String, List<Plan.FlagChange>> flags) {
    Map<String, Object> json =
        JsonText.object(
            "name", change.name(),
            "before", change.before().map(PlanJson::of).orElse(null),
            "after", change.after().map(PlanJson::of).orElse(null),
            "secret", change.secret(),
            "restart_required", change.restartRequired(),
            "problem", change.problem().orElse(null));
    if (flags.containsKey(change.name())) {
      json.put("flags", flags.get(change.name()).stream().map(PlanJson::of).toList());
    }
    return json;
  }

  private static Map<String, Object> of(Plan.FlagChange flag) {
    return JsonText.object(
        "name",
        flag.name(),
        "before",
        flag.before().orElse(null),
        "after",
        flag.after().orElse(null));
  }

  private static Map<String, Object> of(Plan.Value value) {
    return JsonText.object(
        "value", value.value().orElse(null),
        "expanded", value.expanded().orElse(null),
        "key", value.key(),
        "layer", value.layer());
  }
}
