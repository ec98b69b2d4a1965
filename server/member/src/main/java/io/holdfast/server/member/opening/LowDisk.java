package io.holdfast.server.member.opening;

import java.util.Optional;

/** Notices when a disk gets short of room, well before the watermark where writes are refused. */
final class LowDisk {
  /** So many watermarks: 256 MiB on a usual disk, a quarter of a very small one. */
  private static final int WATERMARKS = 4;

  /** A disk whose free space goes up and down a little is told of once. */
  private static final int WATERMARKS_AGAIN = 5;

  private boolean low;

  /**
   * @param watermarkBytes what must stay free; 0 for a disk that is never full
   * @return what to warn of: once for each time that the disk gets short
   */
  Optional<String> warning(Object directory, long usableBytes, long watermarkBytes) {
    boolean before = low;
    low = usableBytes < watermarkBytes * (before ? WATERMARKS_AGAIN : WATERMARKS);
    return low && !before
        ? Optional.of(
            "the disk of "
                + directory
                + " has only "
                + usableBytes
                + " bytes free: below "
                + watermarkBytes
                + " writes are refused; free disk space, or enlarge the disk")
        : Optional.empty();
  }
}
