package io.holdfast.server.configuration.api.rollout;

import static com.google.common.base.Strings.isNullOrEmpty;
import static com.google.common.base.Strings.nullToEmpty;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.google.common.collect.Sets;
import io.holdfast.api.holdfastpb.AlertReportRequest;
import io.holdfast.api.holdfastpb.AlertsGrpc;
import io.holdfast.api.holdfastpb.AlertsRequest;
import io.holdfast.api.holdfastpb.AlertsResponse;
import io.holdfast.api.holdfastpb.FiringAlert;
import io.holdfast.api.holdfastpb.RolloutAbortRequest;
import io.holdfast.api.holdfastpb.RolloutsGrpc;
import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.server.configuration.api.Fields;
import io.holdfast.server.configuration.api.JsonRequest;
import io.holdfast.server.rest.http.ContentTypes;
import io.holdfast.server.rest.http.Exchange;
import io.holdfast.server.rest.http.Problem;
import jakarta.enterprise.context.RequestScoped;
import jakarta.inject.Inject;
import jakarta.ws.rs.Consumes;
import jakarta.ws.rs.DELETE;
import jakarta.ws.rs.DefaultValue;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.QueryParam;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.media.Schema;
import org.eclipse.microprofile.openapi.annotations.parameters.Parameter;

/**
 * A webhook receiver for Alertmanager: a firing alert aborts its application's rollouts, and blocks
 * new ones until it is resolved.
 */
@Path("/alerts")
@RequestScoped
public class AlertsResource {
  private static final int REASON_CHARACTERS_MAX = 200;
  private static final long TTL_SECONDS_MAX = Duration.ofDays(7).toSeconds();
  private static final int SERVER_ERROR = 500;
  private static final String LAYER =
      "An application's prefix, such as config/shop/, or the layer of a profile.";
  private static final Pattern APPLICATION = Pattern.compile("[^/,\\p{Cc}]{1,200}");
  private static final Pattern BLANKS = Pattern.compile("[\\s\\p{Cc}]+");

  /** The fields of Alertmanager's webhook payload (version 4) that are used. */
  @JsonIgnoreProperties(ignoreUnknown = true)
  @Schema(requiredProperties = "alerts")
  public record AlertNotification(List<Alert> alerts) implements JsonRequest {}

  /** One alert of a notification. */
  @JsonIgnoreProperties(ignoreUnknown = true)
  public record Alert(
      @Schema(enumeration = {"firing", "resolved"}) String status,
      Map<String, String> labels,
      Map<String, String> annotations,
      @Schema(description = "Without it, a firing alert only aborts.") String fingerprint) {}

  /** The response to a notification: the aborted rollouts, and counts of alerts. */
  public record AlertOutcome(
      List<Rollout> aborted,
      @Schema(description = "The number of firing alerts that name no application.") int unmatched,
      @Schema(description = "The number of firing alerts that now block rollouts.") int recorded) {}

  /** The response that lists the firing alerts, at most 1,000. */
  public record FiringAlerts(List<RecordedAlert> alerts) {}

  /** An alert that blocks staged rollouts. */
  public record RecordedAlert(
      String layer,
      String name,
      String summary,
      String fingerprint,
      @Schema(description = "Who reported it.") String user,
      @Schema(format = "date-time") String since,
      @Schema(format = "date-time") String expires,
      @Schema(description = "Whether the rollouts in progress were started despite it.")
          boolean ignored) {}

  @Inject Exchange exchange;

  private final List<Rollout> aborted = new ArrayList<>();
  private final List<Problem> failures = new ArrayList<>();
  private int unmatched;
  private int recorded;

  @POST
  @Consumes(ContentTypes.JSON)
  @Operation(
      operationId = "receiveAlerts",
      summary = "Abort and block the rollouts of applications with a firing alert",
      description = "A webhook for Alertmanager. It also returns 200 if nothing is in progress.")
  public CompletionStage<AlertOutcome> receive(
      @QueryParam("application")
          @Parameter(description = "The default is each alert's label application.")
          String application,
      @QueryParam("profile")
          @Parameter(
              description = "The default is each alert's label profile, or else all profiles.")
          String profile,
      @QueryParam("prefix")
          @DefaultValue("config/")
          @Parameter(description = "The prefix of all applications.")
          String prefix,
      @QueryParam("ttl")
          @Parameter(
              description =
                  "Seconds until an alert expires unless it is repeated. The default is 5 hours.")
          long ttl,
      AlertNotification body) {
    if (application != null && !APPLICATION.matcher(application).matches()) {
      throw Problem.invalidParameter("application", "must be a name without a slash or a comma");
    }
    if (profile != null && !APPLICATION.matcher(profile).matches()) {
      throw Problem.invalidParameter("profile", "must be a name without a slash or a comma");
    }
    if (!prefix.isEmpty() && !prefix.endsWith("/")) {
      throw Problem.invalidParameter("prefix", "must end with a slash");
    }
    if (ttl < 0 || ttl > TTL_SECONDS_MAX) {
      throw Problem.invalidParameter("ttl", "must be a number of seconds, up to 7 days");
    }
    Map<String, List<Alert>> byLayer = byLayer(body, application, profile);
    CompletionStage<?> done = exchange.asUser();
    for (Map.Entry<String, List<Alert>> one : byLayer.entrySet()) {
      String layer = prefix + one.getKey() + "/";
      // Alerts are recorded before the abort, so that a rollout that starts meanwhile is either
      // refused or aborted.
      done =
          done.thenCompose(before -> record(layer, one.getValue(), ttl))
              .thenCompose(ignored -> abort(layer, one.getValue(), ignored));
    }
    return done.thenApply(last -> outcome());
  }

  /** Groups the alerts of a notification by the layer of their application and profile. */
  private Map<String, List<Alert>> byLayer(
      AlertNotification notification, String application, String profile) {
    if (notification.alerts == null) {
      throw JsonRequest.invalid("The body must be an Alertmanager notification, with alerts.");
    }
    Map<String, List<Alert>> byLayer = new LinkedHashMap<>();
    for (Alert alert : notification.alerts) {
      if (alert != null && (isFiring(alert) || "resolved".equals(alert.status))) {
        String name = application != null ? application : text(alert.labels, "application");
        if (APPLICATION.matcher(name).matches()) {
          String own = profile != null ? profile : text(alert.labels, "profile");
          String layer =
              APPLICATION.matcher(own).matches()
                  ? new ApplicationKeys("", name).profilesPrefix() + own
                  : name;
          byLayer.computeIfAbsent(layer, first -> new ArrayList<>()).add(alert);
        } else if (isFiring(alert)) {
          unmatched++;
        }
      }
    }
    return byLayer;
  }

  private static boolean isFiring(Alert alert) {
    return "firing".equals(alert.status);
  }

  /**
   * Records alerts, and returns the fingerprints of the ignored ones. An alert is ignored, and
   * aborts nothing, if the rollouts in progress were started despite it.
   *
   * <p>An alert without a fingerprint is not recorded. It comes from a script instead of
   * Alertmanager, and the script would never report it as resolved.
   */
  private CompletionStage<Set<String>> record(String layer, List<Alert> alerts, long ttl) {
    AlertReportRequest.Builder request =
        AlertReportRequest.newBuilder().setLayer(layer).setTtlSeconds(ttl);
    for (Alert alert : alerts) {
      if (!isNullOrEmpty(alert.fingerprint) && isFiring(alert)) {
        request
            .addFiringBuilder()
            .setFingerprint(alert.fingerprint)
            .setName(line(text(alert.labels, "alertname")))
            .setSummary(line(text(alert.annotations, "summary")));
      } else if (!isNullOrEmpty(alert.fingerprint)) {
        request.addResolved(alert.fingerprint);
      }
    }
    if (exchange.isEnded() || request.getFiringCount() + request.getResolvedCount() == 0) {
      return CompletableFuture.completedStage(Set.of());
    }
    return exchange
        .call(AlertsGrpc.getReportMethod(), request.build())
        .handle(
            (done, failure) -> {
              List<FiringAlert> stored = failure == null ? done.getAlertsList() : List.of();
              // Report only 5xx failures. A 4xx is ignored, because a user who may not record
              // alerts may still be allowed to abort the rollouts.
              Optional.ofNullable(failure)
                  .map(exchange::problem)
                  .filter(problem -> problem.status() >= SERVER_ERROR)
                  .ifPresent(failures::add);
              recorded +=
                  Sets.intersection(
                          fingerprints(request.getFiringList().stream()),
                          fingerprints(stored.stream()))
                      .size();
              return fingerprints(stored.stream().filter(FiringAlert::getIgnored));
            });
  }

  private static Set<String> fingerprints(Stream<FiringAlert> alerts) {
    return alerts.map(FiringAlert::getFingerprint).collect(Collectors.toSet());
  }

  private static String reasonOf(Alert alert) {
    String summary = text(alert.annotations, "summary");
    return line(
        "alert "
            + text(alert.labels, "alertname")
            + " is firing"
            + (summary.isBlank() ? "" : ": " + summary));
  }

  private static String line(String whole) {
    String line = BLANKS.matcher(whole).replaceAll(" ").strip();
    return line.codePointCount(0, line.length()) <= REASON_CHARACTERS_MAX
        ? line
        : line.substring(0, line.offsetByCodePoints(0, REASON_CHARACTERS_MAX - 3)) + "...";
  }

  private static String text(Map<String, String> fields, String name) {
    return fields == null ? "" : nullToEmpty(fields.get(name));
  }

  /**
   * Aborts the rollouts under a prefix if an alert that they do not ignore is firing. A failure is
   * collected instead of thrown, so that other applications' rollouts are still aborted.
   */
  private CompletionStage<Void> abort(String target, List<Alert> alerts, Set<String> ignored) {
    Optional<String> reason =
        alerts.stream()
            .filter(one -> isFiring(one) && !ignored.contains(nullToEmpty(one.fingerprint)))
            .findFirst()
            .map(AlertsResource::reasonOf);
    if (exchange.isEnded() || reason.isEmpty()) {
      return CompletableFuture.completedStage(null);
    }
    RolloutAbortRequest request =
        RolloutAbortRequest.newBuilder().setTarget(target).setReason(reason.get()).build();
    return exchange
        .call(RolloutsGrpc.getAbortMethod(), request)
        .handle(
            (done, failure) -> {
              if (failure != null) {
                failures.add(exchange.problem(failure));
              } else if (done.hasRollout()) {
                aborted.add(Rollout.of(done.getRollout()));
              }
              return null;
            });
  }

  /**
   * Returns the response to Alertmanager's notification. If handling any alert has failed, throws
   * the failure with the highest HTTP status instead. That prefers a 5xx, the only kind of status
   * after which Alertmanager sends the notification again.
   */
  private AlertOutcome outcome() {
    if (!failures.isEmpty()) {
      throw Collections.max(failures, Comparator.comparingInt(Problem::status));
    }
    return new AlertOutcome(aborted, unmatched, recorded);
  }

  @GET
  @Operation(operationId = "listAlerts", summary = "List the firing alerts that block rollouts")
  public CompletionStage<FiringAlerts> list(
      @QueryParam("layer") @Parameter(description = LAYER + " The default is all.") String layer) {
    return exchange
        .call(AlertsGrpc.getListMethod(), selection(layer, ""))
        .thenApply(AlertsResource::of);
  }

  @DELETE
  @Operation(
      operationId = "clearAlerts",
      summary = "Clear firing alerts",
      description = "Returns them. One that is still firing comes back with its next notification.")
  public CompletionStage<FiringAlerts> clear(
      @QueryParam("layer") @Parameter(description = LAYER, required = true) String layer,
      @QueryParam("name") @Parameter(description = "The default is all alerts.") String name) {
    return exchange
        .call(AlertsGrpc.getClearMethod(), selection(Fields.nonEmpty("layer", layer), name))
        .thenApply(AlertsResource::of);
  }

  private static AlertsRequest selection(String layer, String name) {
    return AlertsRequest.newBuilder()
        .setLayer(nullToEmpty(layer))
        .setName(nullToEmpty(name))
        .build();
  }

  private static FiringAlerts of(AlertsResponse response) {
    return new FiringAlerts(
        response.getAlertsList().stream()
            .map(
                one ->
                    new RecordedAlert(
                        one.getLayer(),
                        one.getName(),
                        one.getSummary(),
                        one.getFingerprint(),
                        one.getUser(),
                        Instant.ofEpochMilli(one.getSinceMillis()).toString(),
                        Instant.ofEpochMilli(one.getExpiresMillis()).toString(),
                        one.getIgnored()))
            .toList());
  }
}
