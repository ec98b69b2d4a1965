package io.holdfast.server.backup;

import io.holdfast.server.auth.Caller;
import io.holdfast.server.auth.Privilege;
import io.holdfast.server.error.Causes;
import io.holdfast.server.rest.http.Exchange;
import io.holdfast.server.rest.http.Problem;
import io.holdfast.server.rest.identity.Identities;
import io.holdfast.server.service.Extensions;
import jakarta.enterprise.context.RequestScoped;
import jakarta.inject.Inject;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.media.Schema;

/**
 * The REST endpoint that reports this member's scheduled backups and WAL archive. It works without
 * a leader.
 */
@Path("/backups")
@RequestScoped
public class BackupsResource {
  /** The response: the state of this member's backups. */
  public record BackupState(
      @Schema(description = "The ID of the member that served the request.") String answeredBy,
      @Schema(description = "Absent if no backups are scheduled.") BackupPlan scheduled,
      @Schema(description = "Absent if the WAL is not archived.") WalArchive archive) {}

  /** The schedule and the files of the scheduled backups. */
  public record BackupPlan(
      String directory,
      long intervalMillis,
      int keep,
      @Schema(description = "Failed backups since the member started.") long failures,
      @Schema(
              description =
                  "The size of the newest file, if it was written since the member started.")
          Long lastSizeBytes,
      @Schema(description = "The files in the directory, the newest first.")
          List<BackupFile> files) {}

  /** One file of the scheduled backups. */
  public record BackupFile(
      String name,
      @Schema(format = "date-time") String at,
      long revision,
      @Schema(description = "Whether the file has failed verification.") boolean corrupt) {}

  /** The state of the WAL archive. */
  @Schema(description = "Failures and gaps are counted since the member started.")
  public record WalArchive(
      @Schema(description = "The latest archived revision.") long revision,
      @Schema(format = "date-time") String completeUntil,
      long pendingBytes,
      long failures,
      long gaps,
      @Schema(description = "The last successful restore verification.", format = "date-time")
          String verifiedAt,
      long verificationFailures) {}

  @Inject Exchange exchange;

  @GET
  @Operation(
      operationId = "getBackups",
      summary = "Get the state of this member's scheduled backups and WAL archive",
      description = "Requires the snapshot privilege.")
  public CompletionStage<BackupState> get() {
    return exchange.asUser().thenCompose(status -> state(status.getHeader().getMemberId()));
  }

  private CompletionStage<BackupState> state(long memberId) {
    Caller caller = Identities.callerOf(exchange.identity());
    exchange.useCases().auth().checkPrivilege(caller, Privilege.SNAPSHOT);
    Extensions installed = exchange.useCases().extensions();
    CompletionStage<BackupPlan> scheduled =
        installed
            .find(ScheduledBackups.class)
            .map(ScheduledBackups::describe)
            .orElseGet(() -> CompletableFuture.completedStage(null));
    return exchange
        .here(scheduled)
        .exceptionallyCompose(failure -> CompletableFuture.failedStage(explained(failure)))
        .thenApply(
            plan ->
                new BackupState(
                    Long.toHexString(memberId),
                    plan,
                    installed
                        .find(RestoreVerification.class)
                        .map(BackupsResource::describe)
                        .orElse(null)));
  }

  private static Throwable explained(Throwable failure) {
    return Causes.unwrap(failure) instanceof UncheckedIOException unreadable
        ? new Problem(
            500,
            "backup-directory",
            "The member cannot read its backup directory",
            unreadable.getCause().toString())
        : failure;
  }

  private static WalArchive describe(RestoreVerification verification) {
    ArchiveCounters archive = verification.counters();
    return new WalArchive(
        archive.revision(),
        time(archive.reachedMillis()),
        archive.pendingBytes(),
        archive.failuresTotal(),
        archive.gapsTotal(),
        time(archive.verifications().lastSuccessMillis()),
        archive.verifications().failedTotal());
  }

  static String time(long millis) {
    return millis == 0 ? null : Instant.ofEpochMilli(millis).toString();
  }
}
