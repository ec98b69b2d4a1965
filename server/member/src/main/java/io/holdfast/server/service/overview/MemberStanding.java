package io.holdfast.server.service.overview;

import io.holdfast.server.backupfile.NewestBackup;
import io.holdfast.server.tls.CertificateExpiry;
import java.util.List;
import java.util.Optional;

/** What a member answered when it was asked how it stands. */
public sealed interface MemberStanding {
  /** It did not answer in time. */
  record Silent() implements MemberStanding {}

  /**
   * Its figures.
   *
   * @param quotaBytes negative when there is none
   * @param backup empty if the member writes none
   */
  record Figures(
      long appliedIndex,
      long sizeBytes,
      long quotaBytes,
      Optional<NewestBackup> backup,
      List<CertificateExpiry> certificates)
      implements MemberStanding {}
}
