package io.holdfast.server.cli.snapshot;

import io.holdfast.server.backup.archive.ArchivePlace;
import io.holdfast.server.backup.archive.ArchiveStore;
import io.holdfast.server.backup.archive.Chain;
import io.holdfast.server.cli.access.CommandFailure;
import io.holdfast.server.cli.access.ExitCodes;
import io.holdfast.server.disk.RealDisk;
import java.io.IOException;
import java.util.List;
import picocli.CommandLine.Option;

/** The options that name an archive; they are a member's flags. */
final class ArchiveLocation {
  @Option(
      names = "--archive",
      paramLabel = "place",
      description = "The members' archive: a directory or s3://BUCKET/PREFIX.")
  private String archive = "";

  @Option(
      names = "--archive-s3-endpoint",
      paramLabel = "url",
      description = "The server of an s3:// archive.")
  private String endpoint = "";

  @Option(
      names = "--archive-s3-region",
      paramLabel = "text",
      description = "The region of its bucket (default: ${DEFAULT-VALUE}).")
  private String region = "us-east-1";

  @Option(
      names = "--archive-s3-credentials-file",
      paramLabel = "path",
      description = "A file with aws_access_key_id and aws_secret_access_key.")
  private String credentials = "";

  @Option(
      names = "--chain",
      paramLabel = "text",
      description = "Use only chains whose names begin so: a cluster's id, or a whole name.")
  private String chain = "";

  boolean isGiven() {
    return !archive.isEmpty();
  }

  /** At least one. */
  List<Chain> chains() throws IOException {
    ArchiveStore store = place().open(new RealDisk());
    List<Chain> chains = Chain.allIn(store, chain);
    if (chains.isEmpty()) {
      throw new IOException(
          store + " holds no " + (chain.isEmpty() ? "archive" : "chain that begins with " + chain));
    }
    return chains;
  }

  private ArchivePlace place() {
    if (!isGiven()) {
      throw new CommandFailure(
          ExitCodes.USAGE, "--archive is missing", "Give the value that the members have.");
    }
    try {
      return ArchivePlace.of(archive, endpoint, region, credentials);
    } catch (IllegalArgumentException unusable) {
      throw new CommandFailure(ExitCodes.USAGE, unusable.getMessage(), "");
    }
  }
}
