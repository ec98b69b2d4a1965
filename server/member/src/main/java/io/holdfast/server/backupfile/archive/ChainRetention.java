package io.holdfast.server.backupfile.archive;

import com.google.common.collect.Lists;
import io.holdfast.server.backupfile.DeletedBackup;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Deletes chains (base snapshots with the log entries after them) from the WAL archive: those that
 * no restore within the retention period needs, and, if the archive is full, unexpired ones too.
 */
public final class ChainRetention {
  /** In a full archive, a base snapshot that is incomplete for this long counts as abandoned. */
  private static final Duration BASE_TIME_MAX = Duration.ofHours(1);

  private ChainRetention() {}

  /**
   * Deletes a cluster's chains (base snapshots with their log entries) that ended before {@code
   * keptFrom}, whichever member wrote them. The last complete chain that began before that time is
   * kept, because it is needed to restore the state at that time, even if the cluster was down
   * then.
   *
   * @param keptFrom the start of the retention period
   * @param between called after each deleted file, so that the caller can do urgent work or abort
   * @return the chains that were deleted
   */
  public static List<ChainName> apply(
      ArchiveStore store, String cluster, Instant keptFrom, Interlude between) throws IOException {
    List<ChainName> expired = expired(store, cluster, keptFrom);
    for (ChainName name : expired) {
      delete(store, name, between);
    }
    return expired;
  }

  private static List<ChainName> expired(ArchiveStore store, String cluster, Instant keptFrom)
      throws IOException {
    List<ChainName> old =
        chainsOf(store, cluster).stream().filter(name -> name.begun().isBefore(keptFrom)).toList();
    List<ChainName> expired = new ArrayList<>();
    Optional<Instant> endOfKept = Optional.empty();
    for (int place = old.size() - 1; place >= 0; place--) {
      ChainName name = old.get(place);
      Optional<Instant> end = Chain.find(store, name).map(chain -> chain.end().time());
      if (endOfKept.isEmpty()) {
        endOfKept = end;
      } else if (end.isEmpty()
          || (end.get().isBefore(keptFrom) && !end.get().isAfter(endOfKept.get()))) {
        expired.add(name);
      }
    }
    return expired;
  }

  /**
   * Deletes expired base snapshots and their log entries after a write to the archive has failed.
   * Unlike {@link #apply}, it deletes only those that a newer, intact snapshot supersedes, because
   * no new one may be written soon.
   */
  public static List<ChainName> applyAfterFailure(
      ArchiveStore store, String cluster, Instant keptFrom, Interlude between) throws IOException {
    List<ChainName> expired =
        superseded(store, cluster, expired(store, cluster, keptFrom), between);
    for (ChainName name : expired) {
      delete(store, name, between);
    }
    return expired;
  }

  /**
   * Deletes the base snapshots that are still incomplete an hour after they began, and returns
   * their folder names.
   */
  public static List<ChainName> deleteAbandoned(
      ArchiveStore store, String cluster, Instant now, Interlude between) throws IOException {
    List<ChainName> abandoned = new ArrayList<>();
    for (ChainName name : chainsOf(store, cluster)) {
      if (name.begun().plus(BASE_TIME_MAX).isBefore(now) && Chain.find(store, name).isEmpty()) {
        delete(store, name, between);
        abandoned.add(name);
      }
    }
    return abandoned;
  }

  /**
   * Frees space by deleting a cluster's oldest chain (a base snapshot with its log entries) before
   * it expires. Deletes nothing unless the chains that a newer intact one supersedes add up to at
   * least {@code missingBytes}.
   */
  public static Optional<DeletedBackup> deleteOneFor(
      ArchiveStore store, String cluster, long missingBytes, Interlude between) throws IOException {
    List<ChainName> complete = new ArrayList<>();
    for (ChainName name : chainsOf(store, cluster)) {
      Chain.find(store, name).ifPresent(chain -> complete.add(name));
    }
    List<ChainName> spare =
        complete.size() < 2 ? List.of() : superseded(store, cluster, complete, between);
    long oldestBytes = spare.isEmpty() ? 0 : store.sizeBytes(spare.get(0).text());
    long spareBytes = oldestBytes;
    for (int place = 1; place < spare.size() && spareBytes < missingBytes; place++) {
      spareBytes += store.sizeBytes(spare.get(place).text());
      between.run();
    }
    if (spareBytes < missingBytes) {
      return Optional.empty();
    }
    delete(store, spare.get(0), between);
    return Optional.of(new DeletedBackup(spare.get(0).text(), oldestBytes));
  }

  /**
   * Returns those {@code candidates} for deletion that the cluster's newest intact chain makes
   * redundant, because they began before that chain and do not end after it. (A chain is a base
   * snapshot with its log entries.) The newest chain is chosen by its start time, which never
   * changes, so members that clean up concurrently all keep the same chain.
   */
  private static List<ChainName> superseded(
      ArchiveStore store, String cluster, List<ChainName> candidates, Interlude between)
      throws IOException {
    Optional<Chain> kept =
        candidates.isEmpty() ? Optional.empty() : newestIntact(store, cluster, between);
    if (kept.isEmpty()) {
      return List.of();
    }
    List<ChainName> superseded = new ArrayList<>();
    for (ChainName name : candidates) {
      if (name.begun().isBefore(kept.get().name().begun())
          && Chain.find(store, name).filter(chain -> reachesFurther(chain, kept.get())).isEmpty()) {
        superseded.add(name);
      }
    }
    return superseded;
  }

  /**
   * Returns whether one chain's archived entries end later than another's. It compares log indexes,
   * because a clock may be wrong, unless the chains are from different Raft logs, as after a
   * restore.
   */
  private static boolean reachesFurther(Chain chain, Chain other) {
    return Lineage.of(chain, other) == Lineage.DIFFERENT
        ? chain.end().millis() > other.end().millis()
        : chain.end().index() > other.end().index();
  }

  private static Optional<Chain> newestIntact(ArchiveStore store, String cluster, Interlude between)
      throws IOException {
    for (ChainName name : Lists.reverse(chainsOf(store, cluster))) {
      Optional<Chain> chain = Chain.find(store, name);
      if (chain.isPresent() && chain.get().isIntact(between)) {
        return chain;
      }
    }
    return Optional.empty();
  }

  private static List<ChainName> chainsOf(ArchiveStore store, String cluster) throws IOException {
    return ChainName.allIn(store).stream().filter(name -> name.cluster().equals(cluster)).toList();
  }

  /**
   * Deletes a base snapshot and its log entries from the archive. The file that marks the snapshot
   * as complete is deleted first, so that an interrupted deletion leaves nothing that looks
   * restorable.
   *
   * @param between called after each deleted file, so that the caller can do urgent work or abort
   */
  public static void delete(ArchiveStore store, ChainName name, Interlude between)
      throws IOException {
    List<String> objects = new ArrayList<>(store.list(name.text()));
    objects.sort(Comparator.comparing(object -> Piece.named(object).isEmpty()));
    for (String object : objects) {
      store.delete(name.text(), object);
      between.run();
    }
    store.deleteFolder(name.text());
  }
}
