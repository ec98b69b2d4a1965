package io.holdfast.server.cli.snapshot;

import io.holdfast.server.backupfile.archive.ArchivePlace;
import io.holdfast.server.backupfile.archive.ArchiveStore;
import io.holdfast.server.backupfile.archive.Chain;
import io.holdfast.server.backupfile.archive.S3Login;
import io.holdfast.server.cli.access.CommandFailure;
import io.holdfast.server.cli.access.ExitCodes;
import io.holdfast.server.disk.RealDisk;
import io.holdfast.server.member.opening.RestoredRevision;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import picocli.CommandLine.Option;

/** The options that locate a WAL archive. They have the same names as a member's flags. */
final class ArchiveLocation {
  @Option(
      names = "--archive",
      paramLabel = "location",
      description = "Location of the WAL archive: a directory or s3://BUCKET/PREFIX.")
  private String archive = "";

  @Option(
      names = "--archive-s3-endpoint",
      paramLabel = "url",
      description = "Endpoint of the S3 service for an s3:// archive.")
  private String endpoint = "";

  @Option(
      names = "--archive-s3-region",
      paramLabel = "text",
      description = "Region of the S3 bucket (default: ${DEFAULT-VALUE}).")
  private String region = "us-east-1";

  @Option(
      names = "--archive-s3-ca-file",
      paramLabel = "path",
      description = "File with the CAs to trust for the S3 and STS endpoints.")
  private String caFile = "";

  @Option(
      names = "--archive-s3-credentials-file",
      paramLabel = "path",
      description = "File with aws_access_key_id and aws_secret_access_key.")
  private String credentials = "";

  @Option(
      names = "--archive-s3-web-identity-token-file",
      paramLabel = "path",
      description = "File with an OIDC token to exchange for temporary S3 credentials.")
  private String tokenFile = "";

  @Option(
      names = "--archive-s3-role-arn",
      paramLabel = "arn",
      description = "IAM role to assume with the web identity token.")
  private String roleArn = "";

  @Option(
      names = "--archive-s3-sts-endpoint",
      paramLabel = "url",
      description = "Endpoint of the STS service that accepts the web identity token.")
  private String stsEndpoint = "";

  @Option(
      names = "--chain",
      paramLabel = "text",
      description =
          "Use only the chains whose names start with this text: a cluster ID or a full"
              + " chain name.")
  private String chain = "";

  boolean isGiven() {
    return !archive.isEmpty();
  }

  /**
   * Returns the archive's chains (base snapshots with their log entries) that {@code --chain}
   * selects, and fails if there are none.
   */
  List<Chain> chains() throws IOException {
    ArchiveStore store = place().open(new RealDisk());
    List<Chain> chains = Chain.allIn(store, chain);
    if (chains.isEmpty()) {
      throw new IOException(
          store
              + " contains no "
              + (chain.isEmpty() ? "archive" : "chain that starts with " + chain));
    }
    return chains;
  }

  /**
   * Estimates the highest revision that clients may have seen, from all backups in the archive
   * regardless of {@code --chain}. Each one's last revision is increased according to its age, to
   * allow for writes that were not archived.
   */
  long highestRevision() throws IOException {
    Instant now = Instant.now();
    return Chain.allIn(place().open(new RealDisk()), "").stream()
        .mapToLong(one -> RestoredRevision.aged(one.end().revision(), one.end().time(), now))
        .max()
        .orElse(0);
  }

  private ArchivePlace place() {
    if (!isGiven()) {
      throw new CommandFailure(
          ExitCodes.USAGE,
          "--archive is missing",
          "Specify the same location as in the members' --archive flag.");
    }
    try {
      return ArchivePlace.of(
          archive,
          endpoint,
          region,
          caFile,
          new S3Login.Flags(credentials, tokenFile, roleArn, stsEndpoint));
    } catch (IllegalArgumentException unusable) {
      throw new CommandFailure(ExitCodes.USAGE, unusable.getMessage(), "");
    }
  }
}
