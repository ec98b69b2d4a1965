package io.holdfast.server.transport;

import io.holdfast.server.backupfile.NewestBackup;
import io.holdfast.server.tls.CertificateExpiry;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;

/**
 * What a member says about its own data. The stage fails when the member cannot be asked, which
 * says nothing about its data.
 */
@FunctionalInterface
public interface Integrity {
  /**
   * Asks for the hash of the history up to a revision. Takes as long as reading the history.
   *
   * @param revision 0 when only the rest is wanted
   */
  CompletionStage<Report> report(long revision);

  /**
   * A member's answer.
   *
   * @param hash ends earlier if the member has not reached the revision; empty if it has compacted
   *     it
   * @param repairing whether its log was lost and is not whole again
   * @param encryptionKeys the ids of those that it has
   * @param usage empty when the member is of a release that does not tell it
   */
  record Report(
      Optional<StateHash> hash,
      boolean repairing,
      Set<String> encryptionKeys,
      Optional<Usage> usage) {
    public Report(Optional<StateHash> hash, boolean repairing, Set<String> encryptionKeys) {
      this(hash, repairing, encryptionKeys, Optional.empty());
    }

    public Report with(Usage told) {
      return new Report(hash, repairing, encryptionKeys, Optional.of(told));
    }
  }

  /** How far a member has applied the log, its storage use, its backups and its certificates. */
  record Usage(
      long appliedIndex,
      long sizeBytes,
      long quotaBytes,
      Optional<NewestBackup> backup,
      List<CertificateExpiry> certificates) {}

  /** Comparable with another one of the same revisions. */
  record StateHash(int hash, long revision, long compactRevision) {}
}
