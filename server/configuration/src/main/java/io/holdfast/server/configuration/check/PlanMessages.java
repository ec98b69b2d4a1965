package io.holdfast.server.configuration.check;

import com.google.common.collect.Lists;
import io.grpc.Status;
import io.holdfast.api.etcdserverpb.ResponseHeader;
import io.holdfast.api.holdfastpb.ApplicationPlan;
import io.holdfast.api.holdfastpb.FlagChanges;
import io.holdfast.api.holdfastpb.PlanOptions;
import io.holdfast.api.holdfastpb.PlanResponse;
import io.holdfast.api.holdfastpb.PlannedValue;
import io.holdfast.api.holdfastpb.ProfilePlan;
import io.holdfast.api.holdfastpb.PropertyChange;
import io.holdfast.formats.flags.FlagChange;
import io.holdfast.formats.flags.FlagDocument;
import io.holdfast.formats.keys.Dialect;
import io.holdfast.formats.layers.Layer;
import io.holdfast.formats.layers.ProfileLayers;
import io.holdfast.server.configuration.model.Plan;
import io.holdfast.server.grpc.Failures;
import io.holdfast.server.input.CommaList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Converts change plans, which show how a write would change applications' properties, and their
 * options to and from protobuf messages.
 */
public final class PlanMessages {
  private static final int PROFILES_MAX = 16;
  private static final int DEFINITIONS_CHARS_MAX = 16 << 10;

  private PlanMessages() {}

  /**
   * Converts the options of a plan request. Fails with INVALID_ARGUMENT if there are too many
   * profiles, or if an application or profile name has a slash or comma, which would select other
   * keys.
   */
  public static PlanService.Options options(PlanOptions given) {
    List<List<String>> profiles =
        given.getProfilesList().stream()
            .map(list -> List.copyOf(Lists.reverse(CommaList.of(list))))
            .toList();
    if (profiles.size() > PROFILES_MAX
        || profiles.stream().anyMatch(list -> list.size() > PROFILES_MAX)
        || Stream.concat(
                given.getApplicationsList().stream(), profiles.stream().flatMap(List::stream))
            .anyMatch(name -> !Layer.isName(name))) {
      throw Failures.withoutTrace(
          Status.INVALID_ARGUMENT.withDescription(
              "holdfast: expected names without slashes or commas, and up to 16 lists of up to 16"
                  + " profiles"));
    }
    return new PlanService.Options(
        given.hasPrefix()
            ? Optional.of(ProfileLayers.asFolder(given.getPrefix()))
            : Optional.empty(),
        Set.copyOf(given.getApplicationsList()),
        Set.copyOf(given.getExcludedApplicationsList()),
        profiles,
        given.getReveal(),
        given.getAfter(),
        dialect(given.getDialect()));
  }

  /**
   * Parses a dialect name. Returns empty for an empty name, and fails with INVALID_ARGUMENT for an
   * unknown one.
   */
  public static Optional<Dialect> dialect(String name) {
    return switch (name) {
      case "" -> Optional.empty();
      case "spring" -> Optional.of(Dialect.SPRING);
      case "smallrye" -> Optional.of(Dialect.SMALLRYE);
      default ->
          throw Failures.withoutTrace(
              Status.INVALID_ARGUMENT.withDescription(
                  "holdfast: the dialect must be spring or smallrye"));
    };
  }

  public static PlanResponse response(ResponseHeader header, Plan plan) {
    return PlanResponse.newBuilder()
        .setHeader(header)
        .addAllApplications(plan.applications().stream().map(PlanMessages::application).toList())
        .addAllNotes(plan.notes())
        .setNext(plan.next().orElse(""))
        .setSchemaFree(plan.schemaFree())
        .build();
  }

  public static ApplicationPlan application(Plan.Application application) {
    ApplicationPlan.Builder message =
        ApplicationPlan.newBuilder()
            .setPrefix(application.prefix())
            .setApplication(application.application())
            .setSuggestion(application.suggestion().orElse(""))
            .addAllProblems(application.problems());
    Map<Plan.Change, Integer> positions = new HashMap<>();
    for (Plan.Profile profile : application.profiles()) {
      ProfilePlan.Builder listed = ProfilePlan.newBuilder().addAllProfiles(profile.profiles());
      for (Plan.Change change : profile.changes()) {
        listed.addChanges(
            positions.computeIfAbsent(
                change, first -> message.addChanges(change(change)).getChangesCount() - 1));
      }
      message.addProfiles(listed);
    }
    return message.build();
  }

  private static PropertyChange change(Plan.Change change) {
    PropertyChange.Builder message =
        PropertyChange.newBuilder()
            .setName(change.name())
            .setSecret(change.secret())
            .setRestartRequired(change.restartRequired())
            .setProblem(change.problem().orElse(""));
    change.before().map(PlanMessages::value).ifPresent(message::setBefore);
    change.after().map(PlanMessages::value).ifPresent(message::setAfter);
    change.flags().map(PlanMessages::flags).ifPresent(message::setFlags);
    if (omitsDefinitions(change)) {
      change.before().ifPresent(any -> message.getBeforeBuilder().clearValue());
      change.after().ifPresent(any -> message.getAfterBuilder().clearValue());
    }
    return message.build();
  }

  /**
   * Whether a change of large feature flag definitions has only the flags that differ. The texts
   * stay where clients need them: to mask a secret or an expanded reference elsewhere, and to tell
   * apart the definitions that one document has for several profiles.
   */
  private static boolean omitsDefinitions(Plan.Change change) {
    List<Plan.Value> sides =
        Stream.concat(change.before().stream(), change.after().stream()).toList();
    return change.flags().isPresent()
        && !change.secret()
        && sides.stream()
            .allMatch(one -> one.expanded().isEmpty() && one.key().endsWith(FlagDocument.PROPERTY))
        && sides.stream().anyMatch(one -> one.value().orElse("").length() > DEFINITIONS_CHARS_MAX);
  }

  private static FlagChanges flags(List<FlagChange> changes) {
    FlagChanges.Builder message = FlagChanges.newBuilder();
    for (FlagChange change : changes) {
      var flag = message.addChangesBuilder().setName(change.name());
      change.before().ifPresent(flag::setBefore);
      change.after().ifPresent(flag::setAfter);
    }
    return message.build();
  }

  private static PlannedValue value(Plan.Value value) {
    PlannedValue.Builder message =
        PlannedValue.newBuilder().setKey(value.key()).setLayer(value.layer());
    value.value().ifPresent(message::setValue);
    value.expanded().ifPresent(message::setExpanded);
    return message.build();
  }
}
