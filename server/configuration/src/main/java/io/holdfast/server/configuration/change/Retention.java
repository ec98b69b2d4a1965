package io.holdfast.server.configuration.change;

import java.util.ArrayList;
import java.util.List;

/** Limits the space that drafts and ended rollouts take in the store. */
public final class Retention {
  private static final int ENDED_PER_SCOPE_MAX = 20;
  private static final int RESTARTS_PER_SCOPE_MAX = 5;
  private static final int RECORDS_PER_AUTHOR_MAX = 1_000;
  private static final long BYTES_PER_AUTHOR_MAX = 128 << 20;

  private Retention() {}

  /**
   * Returns how many ended rollouts of the same kind as {@code one} are kept for each set of
   * changed layers. There are two kinds: rollouts that change keys, and those that only restart
   * instances, which have a lower limit.
   */
  public static int keptLike(Summary one) {
    return one.restartOnly() ? RESTARTS_PER_SCOPE_MAX : ENDED_PER_SCOPE_MAX;
  }

  /**
   * Returns the ended rollouts to delete to make room for a new draft or rollout. If the new one
   * only restarts instances, only other restart-only rollouts are deleted.
   *
   * @param others the existing drafts and rollouts that count against the same limits, the most
   *     recently changed first
   * @throws io.holdfast.server.error.StoreException INVALID_ROLLOUT if the author has too many
   *     drafts, or too large ones, even without counting ended rollouts
   */
  public static List<Summary> expired(Rollout added, List<Summary> others) {
    int records = 1;
    long bytes = added.draft().bytes();
    for (Summary other : others) {
      if ((!other.hasEnded() || other.hasDeadline()) && sameAuthor(added, other)) {
        records++;
        bytes += other.bytes();
      }
    }
    if (records > RECORDS_PER_AUTHOR_MAX || bytes > BYTES_PER_AUTHOR_MAX) {
      throw Change.invalid(
          "an author can have 1,000 drafts with 128 MiB in an environment or tenant;"
              + " delete those that are not needed");
    }
    List<Summary> expired = new ArrayList<>();
    String scope = added.scope();
    int rollouts = 0;
    int restarts = 0;
    for (Summary other : others) {
      if (!other.hasEnded()
          || other.restarting()
          || other.hasDeadline()
          || (added.isRestartOnly() && !other.restartOnly())) {
        continue;
      }
      boolean own = sameAuthor(added, other);
      records += own ? 1 : 0;
      bytes += own ? other.bytes() : 0;
      boolean sameScope = other.scope().equals(scope);
      rollouts += sameScope && !other.restartOnly() ? 1 : 0;
      restarts += sameScope && other.restartOnly() ? 1 : 0;
      if ((sameScope && (other.restartOnly() ? restarts : rollouts) > keptLike(other))
          || (own && (records > RECORDS_PER_AUTHOR_MAX || bytes > BYTES_PER_AUTHOR_MAX))) {
        expired.add(other);
      }
    }
    return expired;
  }

  private static boolean sameAuthor(Rollout added, Summary other) {
    return other.author().isSameAs(added.draft().writtenBy());
  }
}
