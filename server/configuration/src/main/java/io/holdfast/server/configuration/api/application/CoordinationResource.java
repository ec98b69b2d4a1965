package io.holdfast.server.configuration.api.application;

import static com.google.common.base.Strings.emptyToNull;

import io.holdfast.api.holdfastpb.ApplicationCoordinationRequest;
import io.holdfast.api.holdfastpb.ApplicationsGrpc;
import io.holdfast.api.holdfastpb.CoordinationQueue;
import io.holdfast.api.holdfastpb.JobClaim;
import io.holdfast.api.holdfastpb.ProfileCoordination;
import io.holdfast.api.holdfastpb.QueueContender;
import io.holdfast.api.holdfastpb.ServiceRegistration;
import io.holdfast.server.configuration.api.Fields;
import io.holdfast.server.rest.http.Exchange;
import jakarta.enterprise.context.RequestScoped;
import jakarta.inject.Inject;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.QueryParam;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.media.Schema;
import org.eclipse.microprofile.openapi.annotations.parameters.Parameter;

/**
 * The REST endpoint that shows an application's locks, elections, scheduled jobs and service
 * registrations.
 */
@Path("/application-coordination")
@RequestScoped
public class CoordinationResource {
  private static final String INSTANCE = "Absent if the library wrote no name.";
  private static final String IF_VALID = "Absent if the key has an invalid value.";

  /** The response: the application's coordination state, by profile. */
  public record ApplicationCoordination(
      long revision,
      @Schema(description = "Those that have any, and whose layer the caller may read.")
          List<CoordinatedProfile> profiles) {}

  /** The locks, elections, jobs and registrations of one profile's instances. */
  public record CoordinatedProfile(
      @Schema(description = "\"default\" for the instances without a profile.") String profile,
      List<ContenderQueue> locks,
      List<ContenderQueue> elections,
      List<ClaimedJob> jobs,
      List<RegisteredInstance> registrations) {
    static CoordinatedProfile of(ProfileCoordination one) {
      return new CoordinatedProfile(
          one.getProfile(),
          one.getLocksList().stream().map(ContenderQueue::of).toList(),
          one.getElectionsList().stream().map(ContenderQueue::of).toList(),
          one.getJobsList().stream().map(ClaimedJob::of).toList(),
          one.getRegistrationsList().stream().map(RegisteredInstance::of).toList());
    }
  }

  /** A lock or an election. */
  public record ContenderQueue(
      String name,
      @Schema(enumeration = {"lock", "read-write-lock", "semaphore", "election"}) String kind,
      @Schema(description = "Only of a semaphore.") Long permits,
      @Schema(description = "For an election, its leader.") List<Contender> holders,
      @Schema(description = "In the order of their arrival.") List<Contender> waiters) {
    static ContenderQueue of(CoordinationQueue one) {
      return new ContenderQueue(
          one.getName(),
          one.getKind(),
          one.getPermits() == 0 ? null : one.getPermits(),
          one.getHoldersList().stream().map(Contender::of).toList(),
          one.getWaitersList().stream().map(Contender::of).toList());
    }
  }

  /** A holder or waiter of a lock, or a candidate in an election. */
  public record Contender(
      @Schema(description = INSTANCE) String instance,
      @Schema(description = "In hexadecimal digits.") String lease,
      @Schema(
              enumeration = {"read", "write"},
              description = "Only in a read-write lock.")
          String mode,
      @Schema(description = "What a candidate has published.") String proclamation) {
    static Contender of(QueueContender one) {
      return new Contender(
          emptyToNull(one.getInstance()),
          one.getLease(),
          emptyToNull(one.getMode()),
          emptyToNull(one.getProclamation()));
    }
  }

  /**
   * The most recent lock that an instance took to run a scheduled job, so that no other instance
   * runs it.
   */
  public record ClaimedJob(
      String name,
      @Schema(enumeration = {"shedlock", "quarkus"}) String scheduler,
      @Schema(description = INSTANCE) String instance,
      @Schema(description = IF_VALID) String from,
      @Schema(description = IF_VALID) String until,
      @Schema(description = "Whether it still excludes the other instances.") boolean held) {
    static ClaimedJob of(JobClaim one) {
      return new ClaimedJob(
          one.getName(),
          one.getScheduler(),
          emptyToNull(one.getInstance()),
          emptyToNull(one.getFrom()),
          emptyToNull(one.getUntil()),
          one.getHeld());
    }
  }

  /** A registered instance of the application's service. */
  public record RegisteredInstance(
      String id,
      @Schema(description = INSTANCE) String instance,
      @Schema(description = IF_VALID) String address,
      int port) {
    static RegisteredInstance of(ServiceRegistration one) {
      return new RegisteredInstance(
          one.getId(),
          emptyToNull(one.getInstance()),
          emptyToNull(one.getAddress()),
          one.getPort());
    }
  }

  @Inject Exchange exchange;

  @GET
  @Operation(
      operationId = "getApplicationCoordination",
      summary = "Get an application's locks, leaders, jobs and service instances",
      description = "Requires read permission on the application's instance reports.")
  public CompletionStage<ApplicationCoordination> get(
      @QueryParam("name") @Parameter(required = true) String name,
      @QueryParam("prefix") @Parameter(description = Bodies.PREFIX) String prefix) {
    ApplicationCoordinationRequest request =
        ApplicationCoordinationRequest.newBuilder()
            .setPrefix(Bodies.prefix(prefix))
            .setName(Fields.required("name", name))
            .build();
    return exchange
        .call(ApplicationsGrpc.getCoordinationMethod(), request)
        .thenApply(
            found ->
                new ApplicationCoordination(
                    found.getHeader().getRevision(),
                    found.getProfilesList().stream().map(CoordinatedProfile::of).toList()));
  }
}
