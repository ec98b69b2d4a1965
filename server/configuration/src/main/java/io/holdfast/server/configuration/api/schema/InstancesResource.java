package io.holdfast.server.configuration.api.schema;

import static com.google.common.base.Strings.emptyToNull;
import static com.google.common.base.Strings.nullToEmpty;

import io.holdfast.api.holdfastpb.InstanceSet;
import io.holdfast.api.holdfastpb.InstancesRequest;
import io.holdfast.api.holdfastpb.InstancesResponse;
import io.holdfast.api.holdfastpb.RunningInstance;
import io.holdfast.api.holdfastpb.SchemasGrpc;
import io.holdfast.server.input.CommaList;
import io.holdfast.server.rest.http.Exchange;
import jakarta.enterprise.context.RequestScoped;
import jakarta.inject.Inject;
import jakarta.ws.rs.DefaultValue;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.QueryParam;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.media.Schema;
import org.eclipse.microprofile.openapi.annotations.parameters.Parameter;

/** The running instances, and the state of each property on them. */
@Path("/instances")
@RequestScoped
public class InstancesResource {
  /** The response: the instances, and the states of their properties. */
  public record InstanceList(
      long revision,
      @Schema(description = "False if the caller may read none of the reports.") boolean permitted,
      @Schema(description = "Those of all profiles.") List<ListedInstance> instances,
      @Schema(description = "The number of keys that are not reports.") int invalid,
      @Schema(description = "For the instances that are selected.") List<StateOfProperty> states,
      @Schema(description = "Each has indexes into instances.") List<List<Integer>> sets) {}

  /** The status of one instance. */
  public record ListedInstance(
      String application,
      String name,
      @Schema(description = "The last one that it has applied completely.") long revision,
      String since,
      @Schema(description = "The highest priority first.") List<String> layers,
      @Schema(
              enumeration = {
                "last-good-start",
                "rejected",
                "restart-required",
                "behind",
                "unknown",
                "current"
              })
          String state,
      List<RejectedTarget> rejected,
      List<String> restartRequired,
      List<String> startFallback,
      @Schema(description = "Up to 20 properties that another source overrides.")
          List<String> overridden,
      @Schema(description = "Whether it reads exactly the requested layers.") boolean selected) {}

  /** A bean, field or other component that has rejected new values and kept its previous ones. */
  public record RejectedTarget(String target, String reason) {}

  /** The state of a property on some instances. */
  public record StateOfProperty(
      String property,
      @Schema(
              enumeration = {
                "applied",
                "startup",
                "build-time",
                "overridden",
                "rejected",
                "unread",
                "unchanged",
                "pending",
                "received"
              })
          String state,
      @Schema(description = "The source or the code that causes the state, or the reason.")
          String detail,
      @Schema(description = "An index into sets. The set is empty for an earlier rejection.")
          int set) {}

  @Inject Exchange exchange;

  @GET
  @Operation(
      operationId = "listInstances",
      summary = "List the running instances, and the state of each property on them")
  public CompletionStage<InstanceList> list(
      @QueryParam("application") @Parameter(description = "All if omitted.") String application,
      @QueryParam("properties")
          @DefaultValue("false")
          @Parameter(description = "Add the states of the application's properties.")
          boolean properties,
      @QueryParam("profile")
          @Parameter(description = "With properties: comma-separated; later ones take precedence.")
          String profile,
      @QueryParam("prefix")
          @Parameter(
              description = "With properties: what the layers start with; config/ if omitted.")
          String prefix) {
    InstancesRequest request =
        InstancesRequest.newBuilder()
            .setApplication(nullToEmpty(application))
            .setWithProperties(properties)
            .setPrefix(Objects.requireNonNullElse(prefix, "config/"))
            .addAllProfiles(CommaList.of(nullToEmpty(profile)))
            .build();
    return exchange
        .call(SchemasGrpc.getInstancesMethod(), request)
        .thenApply(InstancesResource::listOf);
  }

  private static InstanceList listOf(InstancesResponse found) {
    return new InstanceList(
        found.getHeader().getRevision(),
        found.getPermitted(),
        found.getInstancesList().stream().map(InstancesResource::instance).toList(),
        found.getInvalid(),
        found.getStatesList().stream()
            .map(
                one ->
                    new StateOfProperty(
                        one.getProperty(),
                        one.getState(),
                        emptyToNull(one.getDetail()),
                        one.getSet()))
            .toList(),
        found.getSetsList().stream().map(InstanceSet::getInstancesList).toList());
  }

  private static ListedInstance instance(RunningInstance one) {
    return new ListedInstance(
        one.getApplication(),
        one.getName(),
        one.getRevision(),
        one.getSince(),
        List.copyOf(one.getLayersList()),
        one.getState(),
        one.getRejectedList().stream()
            .map(rejection -> new RejectedTarget(rejection.getTarget(), rejection.getReason()))
            .toList(),
        List.copyOf(one.getRestartRequiredList()),
        List.copyOf(one.getStartFallbackList()),
        List.copyOf(one.getOverriddenList()),
        one.getSelected());
  }
}
