package io.holdfast.server.cli.content;

import io.holdfast.driver.Bytes;
import io.holdfast.driver.Compare;
import io.holdfast.driver.Connection;
import io.holdfast.driver.ErrorReason;
import io.holdfast.driver.ErrorState;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.Operation;
import io.holdfast.driver.RangeRequest;
import io.holdfast.driver.RangeResult;
import io.holdfast.driver.TxnRequest;
import io.holdfast.driver.TxnResult;
import io.holdfast.driver.admin.Administration;
import io.holdfast.driver.rollout.Rollouts;
import io.holdfast.server.cli.access.CommandFailure;
import io.holdfast.server.cli.rpc.KeyContent;
import io.holdfast.server.cli.text.TerminalText;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The puts and deletes that a command such as {@code import} or {@code copy} makes.
 *
 * @param all the changes to apply
 * @param spared the changes that are shown but not applied, because their keys have leases
 * @param order the order in which to write keys that set the same property, of which the newest
 *     wins
 */
public record Changes(List<Change> all, List<Change> spared, WriteOrder order) {
  /**
   * The maximum number of changes per transaction. Each takes up to two operations, and a store
   * allows 128 by default.
   */
  private static final int AT_ONCE_MAX = 64;

  private static final int BYTES_MAX = 1 << 20;

  /** Creates changes whose order does not matter. */
  public Changes(List<Change> all, List<Change> spared) {
    this(all, spared, WriteOrder.ANY);
  }

  /**
   * Returns a copy whose list of skipped changes is {@code shown}. Skipped changes are printed but
   * not applied, because their keys have leases.
   */
  Changes sparing(List<Change> shown) {
    return new Changes(all, shown, order);
  }

  /**
   * Returns a copy that neither creates nor deletes leased keys, because locks and registrations
   * belong to running programs.
   */
  public Changes sparingLeases() {
    return new Changes(
        all.stream().filter(change -> !change.defiesALease()).toList(),
        Stream.concat(spared.stream(), all.stream().filter(Change::defiesALease))
            .sorted(Comparator.comparing(Change::key))
            .toList(),
        order);
  }

  public boolean fitsOneRevision() {
    long bytes =
        all.stream()
            .mapToLong(
                one ->
                    (long) one.size()
                        + one.after().flatMap(KeyContent::contentType).map(Bytes::length).orElse(0))
            .sum();
    return all.size() <= Rollouts.KEYS_MAX && bytes <= Rollouts.BYTES_MAX;
  }

  public boolean isEmpty() {
    return all.isEmpty();
  }

  /** Returns a text for each key, with the lines of its value that differ. */
  Stream<String> differences(Predicate<Change> masked) {
    return Stream.concat(
        all.stream().map(change -> difference(change, "", masked)),
        spared.stream()
            .map(change -> difference(change, " (goes with a lease: left alone)", masked)));
  }

  private static String difference(Change change, String remark, Predicate<Change> masked) {
    String lines =
        change.keepsContent()
            ? "  (written again unchanged)\n"
            : change.difference(masked.test(change));
    return TerminalText.line(change.key().asUtf8()) + remark + "\n" + lines;
  }

  /**
   * Returns the changes in the given sequence, except that a key is moved after any key that it
   * must override. Of two keys that set the same property, the newer one wins.
   */
  Changes arranged(List<Change> sequence) {
    return new Changes(order.arrange(sequence), spared, order);
  }

  /** Splits the changes into steps, each small enough for one transaction on any store. */
  public List<List<Change>> steps() {
    Changes arranged = arranged(all);
    List<List<Change>> steps = new ArrayList<>();
    int start = 0;
    while (start < all.size()) {
      List<Change> step = arranged.stepAt(start);
      steps.add(step);
      start += step.size();
    }
    return steps;
  }

  /** Returns the longest run of changes from index {@code start} that fits in one transaction. */
  List<Change> stepAt(int start) {
    int end = start;
    int bytes = 0;
    do {
      bytes += all.get(end++).size();
    } while (end < all.size()
        && end - start < AT_ONCE_MAX
        && bytes + all.get(end).size() <= BYTES_MAX);
    return order.firstRevision(all.subList(start, end));
  }

  /**
   * Applies all changes atomically. A key that another client has changed meanwhile is never
   * overwritten.
   *
   * @return the revision of the write
   */
  public long makeAtOnce(Connection store) {
    order.requireOneRevision();
    return make(store, all, "Nothing was changed");
  }

  static boolean exceedsTransaction(HoldfastException failed) {
    return failed.reason() == ErrorReason.TOO_MANY_OPERATIONS
        || (failed.errorState() == ErrorState.MESSAGE_TOO_LARGE && !failed.outcomeUnknown());
  }

  /**
   * Applies the changes in one revision, even if they are too many for one transaction.
   *
   * @return the revision; empty if they exceed 10,000 keys or 8 MiB, or the store does not support
   *     such large writes
   */
  public OptionalLong makeInOneRevision(Connection store) {
    order.requireOneRevision();
    return fitsOneRevision() ? makeLarge(store, all, "Nothing was changed") : OptionalLong.empty();
  }

  private static OptionalLong makeLarge(Connection store, List<Change> all, String progress) {
    Rollouts.Applied applied;
    try {
      applied =
          Administration.of(store).rollouts().apply(all.stream().map(Change::conditional).toList());
    } catch (HoldfastException failed) {
      if (failed.errorState() == ErrorState.NOT_SUPPORTED) {
        return OptionalLong.empty();
      }
      throw failed;
    }
    if (!applied.conflicts().isEmpty()) {
      throw conflict(applied.conflicts().stream().map(Bytes::asUtf8).toList(), progress);
    }
    return OptionalLong.of(applied.revision());
  }

  /**
   * Applies each list in {@code steps} as its own transaction. A failure reports what the earlier
   * transactions have changed.
   *
   * @return the revision of the last step
   */
  public long makeInSteps(
      Connection store,
      List<List<Change>> steps,
      Function<HoldfastException, CommandFailure> explain) {
    long revision = 0;
    int done = 0;
    Changes inOrder = new Changes(steps.stream().flatMap(List::stream).toList(), List.of());
    for (List<Change> step : steps) {
      String progress = inOrder.progress(done, revision);
      try {
        revision = make(store, step, progress);
      } catch (HoldfastException failed) {
        if (step.size() == all.size()) {
          throw failed;
        }
        CommandFailure reason = explain.apply(failed);
        String doubt =
            failed.outcomeUnknown() ? ", except perhaps the next " + keys(step.size()) : "";
        throw reason.withOutcome(progress + doubt + ".");
      }
      done += step.size();
    }
    return revision;
  }

  private String progress(int done, long revision) {
    if (done == 0) {
      return "Nothing was changed";
    }
    return "The first "
        + done
        + " of "
        + keys(all.size())
        + " were changed, up to "
        + all.get(done - 1).key().asUtf8()
        + " at revision "
        + revision
        + "; the others were not";
  }

  public static String keys(int count) {
    return count + (count == 1 ? " key" : " keys");
  }

  private long make(Connection store, List<Change> changes, String progress) {
    List<Change> guarded =
        Stream.concat(
                changes.stream(),
                order.rivals().stream().limit(Math.max(0, 2 * AT_ONCE_MAX - changes.size())))
            .toList();
    TxnResult result;
    try {
      result = store.txn(request(changes, guarded));
    } catch (HoldfastException failed) {
      if (!exceedsTransaction(failed)) {
        throw failed;
      }
      // The changes exceed the member's limits on a transaction. Retry with Holdfast's API for
      // large writes, to which those limits do not apply. The preview did not apply them either.
      return makeLarge(store, changes, progress).orElseThrow(() -> failed);
    }
    if (!result.succeeded()) {
      throw conflict(guarded, result, progress);
    }
    return result.revision();
  }

  private static TxnRequest request(List<Change> changes, List<Change> guarded) {
    List<Compare> conditions = guarded.stream().map(Change::condition).toList();
    List<Operation> operations =
        changes.stream().flatMap(change -> change.operations().stream()).toList();
    List<Operation> look =
        guarded.stream()
            .<Operation>map(change -> RangeRequest.of(KeyRange.single(change.key())).keysOnly())
            .toList();
    return new TxnRequest(conditions, operations, look);
  }

  private static CommandFailure conflict(List<Change> changes, TxnResult result, String progress) {
    List<String> changed = new ArrayList<>();
    for (int i = 0; i < changes.size(); i++) {
      long expected = changes.get(i).before().map(KeyContent::modRevision).orElse(0L);
      long found =
          ((RangeResult) result.results().get(i))
              .keyValues().stream().findFirst().map(one -> one.modRevision()).orElse(0L);
      if (found != expected) {
        changed.add(changes.get(i).key().asUtf8());
      }
    }
    return conflict(changed, progress);
  }

  private static CommandFailure conflict(List<String> changed, String progress) {
    return CommandFailure.failed(
            "conflict: another client modified " + String.join(", ", changed),
            "Review the current values and retry.")
        .withOutcome(progress + ".");
  }
}
