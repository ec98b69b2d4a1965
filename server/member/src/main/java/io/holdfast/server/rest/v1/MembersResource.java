package io.holdfast.server.rest.v1;

import io.holdfast.api.etcdserverpb.StatusResponse;
import io.holdfast.server.backupfile.NewestBackup;
import io.holdfast.server.rest.http.Exchange;
import io.holdfast.server.service.ClusterMember;
import io.holdfast.server.service.overview.MemberStanding;
import io.holdfast.server.tls.CertificateExpiry;
import jakarta.enterprise.context.RequestScoped;
import jakarta.inject.Inject;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.media.Schema;

/** Lists every member with its role, lag and storage use, and the alarms. Needs no leader. */
@Path("/members")
@RequestScoped
public class MembersResource {
  /** The response: the cluster's members and alarms. */
  public record Cluster(
      @Schema(description = "The ID of the member that served the request.") String answeredBy,
      long revision,
      long term,
      List<Member> members,
      List<Alarm> alarms) {}

  /** The status of one member. */
  @Schema(description = "Lag and storage figures are absent for a member that is unreachable.")
  public record Member(
      @Schema(description = "The ID, in hexadecimal.") String id,
      String name,
      @Schema(enumeration = {"leader", "follower", "learner"}) String role,
      List<String> clientUrls,
      List<String> peerUrls,
      @Schema(description = "Whether the member responded within two seconds.") boolean reachable,
      @Schema(
              description =
                  "The number of Raft log entries by which the member trails the most up-to-date"
                      + " member.")
          Long lagEntries,
      Long sizeBytes,
      @Schema(description = "The storage quota. Negative if there is none.") Long quotaBytes,
      @Schema(description = "Absent if the member writes no backups.") MemberBackup backup,
      @Schema(description = "Empty without TLS.") List<MemberCertificate> certificates) {}

  /** The state of a member's backups. */
  public record MemberBackup(
      @Schema(
              description = "The newest scheduled backup or archived state, if one is known.",
              format = "date-time")
          String newestAt,
      @Schema(description = "Whether the member has missed a backup.") boolean overdue) {
    static MemberBackup of(NewestBackup backup) {
      return new MemberBackup(
          backup.millis() == 0 ? null : Instant.ofEpochMilli(backup.millis()).toString(),
          backup.overdue());
    }
  }

  /** The expiry of one of a member's certificates. */
  public record MemberCertificate(
      @Schema(description = "What it is for, such as clients, peers or peers CA.") String use,
      @Schema(format = "date-time") String expiresAt) {
    static MemberCertificate of(CertificateExpiry expiry) {
      return new MemberCertificate(expiry.use(), expiry.end().toString());
    }
  }

  /** An active alarm, and the member that raised it. */
  public record Alarm(@Schema(enumeration = {"NOSPACE", "CORRUPT"}) String type, String member) {}

  @Inject Exchange exchange;

  private final Map<Long, MemberStanding> standings = new HashMap<>();

  @GET
  @Operation(
      operationId = "listMembers",
      summary =
          "List the members with their role, replication lag and storage use, and the active"
              + " alarms")
  public CompletionStage<Cluster> list() {
    return exchange
        .asUser()
        .thenCompose(
            status ->
                exchange
                    .here(exchange.useCases().cluster().memberList(false))
                    .thenCompose(list -> askAll(status, list.body())));
  }

  private CompletionStage<Cluster> askAll(StatusResponse status, List<ClusterMember> members) {
    CompletionStage<Void> all = CompletableFuture.completedStage(null);
    for (ClusterMember member : members) {
      all =
          all.thenAcceptBoth(
              exchange.here(
                  exchange.useCases().maintenance().overview().standingOf(member.memberId())),
              (earlier, standing) -> standings.put(member.memberId(), standing));
    }
    return all.thenApply(
        asked ->
            new Cluster(
                Long.toHexString(status.getHeader().getMemberId()),
                status.getHeader().getRevision(),
                status.getRaftTerm(),
                members.stream().map(member -> describe(member, status)).toList(),
                exchange.useCases().maintenance().knownAlarms().stream()
                    .map(
                        alarm ->
                            new Alarm(alarm.type().wireName(), Long.toHexString(alarm.memberId())))
                    .toList()));
  }

  private Member describe(ClusterMember member, StatusResponse status) {
    // Measure lag against the highest index of any member, because the member that serves the
    // request may itself lag.
    long furthest = status.getRaftIndex();
    for (MemberStanding other : standings.values()) {
      if (other instanceof MemberStanding.Figures figures) {
        furthest = Math.max(furthest, figures.appliedIndex());
      }
    }
    MemberStanding standing = standings.get(member.memberId());
    MemberStanding.Figures figures =
        standing instanceof MemberStanding.Figures known ? known : null;
    String role = member.learner() ? "learner" : "follower";
    return new Member(
        Long.toHexString(member.memberId()),
        member.name(),
        member.memberId() == status.getLeader() ? "leader" : role,
        member.clientUrls(),
        member.peerUrls(),
        !(standing instanceof MemberStanding.Silent),
        figures == null ? null : furthest - figures.appliedIndex(),
        figures == null ? null : figures.sizeBytes(),
        figures == null ? null : figures.quotaBytes(),
        figures == null ? null : figures.backup().map(MemberBackup::of).orElse(null),
        figures == null
            ? null
            : figures.certificates().stream().map(MemberCertificate::of).toList());
  }
}
