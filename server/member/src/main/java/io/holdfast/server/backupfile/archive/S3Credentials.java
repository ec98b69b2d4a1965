package io.holdfast.server.backupfile.archive;

import com.github.davidmoten.aws.lw.client.Credentials;
import java.io.IOException;

/** Provides the credentials that sign requests to a bucket. */
interface S3Credentials {
  /** Verifies the local files; sends nothing. */
  void check() throws IOException;

  /** Returns the credentials for the next request. */
  Credentials current() throws IOException;

  /**
   * Notifies this provider that the S3 server rejected the current credentials, so that it can
   * renew them.
   */
  default void rejected() {}
}
