package io.holdfast.server.cli.gitops;

import io.holdfast.driver.Connection;
import io.holdfast.driver.ErrorReason;
import io.holdfast.driver.ErrorState;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.admin.Administration;
import io.holdfast.driver.admin.History;
import io.holdfast.driver.admin.Plan;
import io.holdfast.driver.admin.Preview.Finding;
import io.holdfast.driver.admin.Preview.Kind;
import io.holdfast.server.cli.gitops.ApplicationDrafts.Step;
import io.holdfast.server.cli.gitops.Checkout.Age;
import io.holdfast.server.cli.gitops.Checkout.Commit;
import io.holdfast.server.cli.plan.Plans;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Prevents an older Git commit from overwriting a newer one. It finds the commit that last wrote
 * each layer or draft in the change's message, and compares it with the folder's commit.
 * Thread-safe.
 */
final class CommitOrder {
  /**
   * The page sizes for searching an application's history for the Git commit that last wrote a
   * layer. They start small, because each entry is costly for the store, and the commit is usually
   * among the newest.
   */
  private static final List<Integer> PAGE_SIZES = List.of(2, 8, 40);

  /** The maximum number of keys that a history entry lists. */
  private static final int LISTED_KEYS_MAX = 20;

  private static final String UNCHECKED = "the order of commits is not checked: ";

  private final Connection store;
  private final Checkout checkout;
  private final WriteOptions write;
  private final Set<String> notes = new ConcurrentSkipListSet<>();

  CommitOrder(Connection store, Path directory, WriteOptions write) {
    this.store = store;
    this.checkout = new Checkout(directory, write.override().message());
    this.write = write;
  }

  /**
   * Returns a refusal or warning for each changed layer, and each replaced or withdrawn draft, that
   * was or may have been written by a newer commit than the folder's.
   */
  List<Finding> check(Comparison one, List<Step> drafts) {
    if (one.changes().isEmpty() && drafts.isEmpty()) {
      return List.of();
    }
    if (checkout.commit().isEmpty()) {
      if (checkout.isUnreadable()) {
        notes.add(
            UNCHECKED + "git log fails in the folder; install git, or start -m with the commit");
      }
      return List.of();
    }
    Map<Commit, String> writers = new LinkedHashMap<>();
    for (Step step : drafts) {
      step.old()
          .filter(old -> step.action() != ApplicationDrafts.Action.KEEP)
          .flatMap(old -> Commit.in(old.draft().message()))
          .ifPresent(commit -> writers.put(commit, "the draft " + step.reference()));
    }
    try {
      addLastWriters(one, writers);
    } catch (HoldfastException failed) {
      if (!lacksHistory(failed)) {
        throw failed;
      }
      notes.add(
          UNCHECKED
              + (failed.errorState() == ErrorState.NOT_SUPPORTED
                  ? "this store has no application history"
                  : failed.getMessage()));
    }
    List<Finding> findings = new ArrayList<>();
    writers.forEach((commit, written) -> finding(commit, written).ifPresent(findings::add));
    return findings;
  }

  /** Returns whether a request failed because this user cannot get the history of those layers. */
  static boolean lacksHistory(HoldfastException failed) {
    return switch (failed.errorState()) {
      case NOT_SUPPORTED, WRONG_STATE, PERMISSION_DENIED, INVALID_AUTHORISATION, INVALID_ARGUMENT ->
          true;
      default -> failed.reason() == ErrorReason.TOO_LARGE_TO_CHECK;
    };
  }

  /**
   * Searches the store's history for the Git commit that last wrote each layer that is about to
   * change. Each layer can have a different commit, because profiles may be applied separately.
   *
   * @param writers receives each commit found, with a text such as "config/shop/ at revision 7"
   */
  private void addLastWriters(Comparison one, Map<Commit, String> writers) {
    Set<String> profiles =
        one.changes().all().stream()
            .map(one.update()::profileOf)
            .collect(Collectors.toCollection(TreeSet::new));
    History.Scope scope =
        new History.Scope(
            one.stored().place().root(),
            one.name(),
            profiles.stream().findFirst().filter(only -> profiles.size() == 1 && !only.isEmpty()));
    long before = 0;
    for (int page = 0; page < PAGE_SIZES.size() && !profiles.isEmpty(); page++) {
      History.Entries found =
          Administration.of(store).history().list(scope, before, PAGE_SIZES.get(page), false);
      for (History.Entry entry : found.entries()) {
        before = entry.revision();
        Optional<Commit> commit = entry.message().flatMap(Commit::in);
        for (String profile : List.copyOf(profiles)) {
          String layer = one.stored().prefix(profile);
          if (commit.isPresent() && keysOf(entry).anyMatch(key -> key.startsWith(layer))) {
            profiles.remove(profile);
            writers.putIfAbsent(commit.get(), layer + " at revision " + entry.revision());
          }
        }
      }
      if (!found.more()) {
        return;
      }
    }
    if (!profiles.isEmpty()) {
      notes.add(UNCHECKED + "the recent history of " + one.name() + " names no commit for a layer");
    }
  }

  private static Stream<String> keysOf(History.Entry entry) {
    if (entry.keys().size() < LISTED_KEYS_MAX) {
      return entry.keys().stream();
    }
    return Stream.concat(
        entry.keys().stream(),
        entry.changes().profiles().stream()
            .flatMap(profile -> profile.changes().stream())
            .flatMap(Plans::values)
            .map(Plan.Value::key));
  }

  private Optional<Finding> finding(Commit other, String written) {
    Age age = checkout.comparedWith(other);
    if (age == Age.SAME_OR_NEWER) {
      return Optional.empty();
    }
    String claim =
        "the folder's commit %.12s is older than %.12s, which wrote %s"
            .formatted(checkout.commit().orElseThrow().hash(), other.hash(), written);
    String message =
        age == Age.OLDER
            ? claim
            : "cannot tell whether " + claim + "; it is on another branch, or this clone lacks it";
    return Optional.of(
        new Finding(
            Kind.CONFLICT, age == Age.OLDER && !write.allowsOlderCommit(), 0, "", "", message));
  }

  /** Returns notes on why the order of commits could not be checked for some applications. */
  Set<String> notes() {
    return notes;
  }
}
