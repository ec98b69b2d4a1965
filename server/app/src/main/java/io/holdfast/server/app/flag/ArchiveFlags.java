package io.holdfast.server.app.flag;

import io.holdfast.server.backupfile.archive.ArchivePlace;
import io.holdfast.server.backupfile.archive.S3Login;
import io.holdfast.server.member.config.ArchiveOptions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The flags of the WAL archive. */
public final class ArchiveFlags {
  private static final List<Flag> ROWS = new ArrayList<>();
  private static final FlagType TIME = new FlagType.Time();

  private static final Flag ARCHIVE =
      used(
          "archive",
          new FlagType.Text("location"),
          "",
          "Directory or s3://BUCKET/PREFIX for the WAL archive, which enables"
              + " point-in-time recovery (PITR). Members can share one archive.");
  private static final Flag INTERVAL =
      used(
          "archive-interval",
          TIME,
          "10s",
          "Interval between uploads of new WAL entries. Writes of this period are lost"
              + " if all members lose their disks.");
  private static final Flag BASE_INTERVAL =
      used(
          "archive-base-interval",
          TIME,
          "24h",
          "Interval between base backups. A restore replays the WAL from a base backup.");
  private static final Flag RETENTION =
      used(
          "archive-retention",
          TIME,
          "168h",
          "How far back a restore can go. Older archive files are deleted.");
  private static final Flag REHEARSAL_INTERVAL =
      used(
          "archive-rehearsal-interval",
          TIME,
          "6h",
          "Interval between restore verifications, in which the member restores from"
              + " the archive and compares hashes. 0s disables them.");
  private static final Flag ENDPOINT =
      used(
          "archive-s3-endpoint",
          new FlagType.Text("url"),
          "",
          "Endpoint of the S3 service for an s3:// archive: https://HOST[:PORT].");
  private static final Flag REGION =
      used("archive-s3-region", new FlagType.Text("text"), "us-east-1", "Region of the S3 bucket.");
  private static final Flag CA =
      used(
          "archive-s3-ca-file",
          new FlagType.Text("path"),
          "",
          "File with the CAs to trust for the S3 and STS endpoints, instead of the JVM's.");
  private static final Flag CREDENTIALS =
      used(
          "archive-s3-credentials-file",
          new FlagType.Text("path"),
          "",
          "File with aws_access_key_id and aws_secret_access_key. It is read for each request.");
  private static final Flag TOKEN =
      used(
          "archive-s3-web-identity-token-file",
          new FlagType.Text("path"),
          "",
          "File with an OIDC token to exchange for temporary S3 credentials, as with IRSA on"
              + " EKS. Replaces --archive-s3-credentials-file.");
  private static final Flag ROLE =
      used(
          "archive-s3-role-arn",
          new FlagType.Text("arn"),
          "",
          "IAM role to assume with the web identity token.");
  private static final Flag STS =
      used(
          "archive-s3-sts-endpoint",
          new FlagType.Text("url"),
          "",
          "Endpoint of the STS service that accepts the web identity token: https://HOST[:PORT].");

  private ArchiveFlags() {}

  /**
   * Returns the archive options, or empty if WAL archiving is off.
   *
   * @throws UsageException if the flags contradict each other
   */
  public static Optional<ArchiveOptions> read(FlagValues values) {
    if (values.text(ARCHIVE).isEmpty()) {
      for (Flag flag : ROWS) {
        if (!values.text(flag).equals(flag.defaultValue())) {
          throw new UsageException(values.written(flag) + " requires --archive");
        }
      }
      return Optional.empty();
    }
    return Optional.of(
        new ArchiveOptions(
            place(values),
            atLeastASecond(values, INTERVAL),
            atLeastASecond(values, BASE_INTERVAL),
            atLeastASecond(values, RETENTION),
            values.duration(REHEARSAL_INTERVAL).isZero()
                ? Duration.ZERO
                : atLeastASecond(values, REHEARSAL_INTERVAL),
            ArchiveOptions.usualPendingBytesMax()));
  }

  private static ArchivePlace place(FlagValues values) {
    try {
      return ArchivePlace.of(
          values.text(ARCHIVE),
          values.text(ENDPOINT),
          values.text(REGION),
          values.text(CA),
          new S3Login.Flags(
              values.text(CREDENTIALS), values.text(TOKEN), values.text(ROLE), values.text(STS)));
    } catch (IllegalArgumentException unusable) {
      throw new UsageException(unusable.getMessage());
    }
  }

  private static Duration atLeastASecond(FlagValues values, Flag flag) {
    if (values.duration(flag).toSeconds() < 1) {
      throw values.unusable(flag, "must be at least 1s");
    }
    return values.duration(flag);
  }

  static void addTo(Map<String, Flag> table) {
    ROWS.forEach(flag -> table.put(flag.name(), flag));
  }

  private static Flag used(String name, FlagType type, String defaultValue, String text) {
    Flag flag = new Flag(name, Flag.Group.MEMBER, type, defaultValue, Flag.Support.USED, text);
    ROWS.add(flag);
    return flag;
  }
}
