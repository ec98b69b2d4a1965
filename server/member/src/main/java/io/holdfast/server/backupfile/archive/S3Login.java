package io.holdfast.server.backupfile.archive;

import io.holdfast.server.input.SecureUrl;
import java.net.URI;
import java.nio.file.Path;

/** Where the credentials for a bucket come from. There is no default and no fallback. */
public sealed interface S3Login {
  /** A file with an access key. */
  record KeyFile(Path file) implements S3Login {}

  /** An OIDC token that a Security Token Service (STS) exchanges for temporary credentials. */
  record WebIdentity(Path tokenFile, String roleArn, URI sts) implements S3Login {}

  /** The flags that select the credentials; those that were not given are empty. */
  record Flags(String credentialsFile, String tokenFile, String roleArn, String stsEndpoint) {
    /** The value when none of the flags was given. */
    public static final Flags NONE = new Flags("", "", "", "");

    /**
     * Returns the source of credentials that the flags select.
     *
     * @throws IllegalArgumentException naming the flag to correct
     */
    S3Login read() {
      if (tokenFile.isEmpty() && roleArn.isEmpty() && stsEndpoint.isEmpty()) {
        if (credentialsFile.isEmpty()) {
          throw new IllegalArgumentException(
              "an s3:// archive needs --archive-s3-credentials-file or"
                  + " --archive-s3-web-identity-token-file: credentials are not read from anywhere"
                  + " else");
        }
        return new KeyFile(Path.of(credentialsFile));
      }
      if (!credentialsFile.isEmpty()) {
        throw new IllegalArgumentException(
            "use either --archive-s3-credentials-file or the web identity flags, not both");
      }
      if (tokenFile.isEmpty() || roleArn.isEmpty() || stsEndpoint.isEmpty()) {
        throw new IllegalArgumentException(
            "a web identity needs all of --archive-s3-web-identity-token-file,"
                + " --archive-s3-role-arn and --archive-s3-sts-endpoint");
      }
      if (!roleArn.matches("arn:[!-~]+")) {
        throw new IllegalArgumentException(
            "--archive-s3-role-arn: expected an ARN such as arn:aws:iam::123456789012:role/NAME");
      }
      URI sts = S3Connection.endpoint("--archive-s3-sts-endpoint", stsEndpoint);
      if (!SecureUrl.isSecure(sts)) {
        throw new IllegalArgumentException(
            "--archive-s3-sts-endpoint: use https://, because the token is sent there");
      }
      return new WebIdentity(Path.of(tokenFile), roleArn, sts);
    }
  }
}
