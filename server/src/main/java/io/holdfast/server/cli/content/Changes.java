package io.holdfast.server.cli.content;

import io.holdfast.driver.Bytes;
import io.holdfast.driver.Compare;
import io.holdfast.driver.Connection;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.Operation;
import io.holdfast.driver.RangeRequest;
import io.holdfast.driver.RangeResult;
import io.holdfast.driver.TxnRequest;
import io.holdfast.driver.TxnResult;
import io.holdfast.server.cli.Output;
import io.holdfast.server.cli.Visible;
import io.holdfast.server.cli.access.CommandFailure;
import io.holdfast.server.cli.access.ExitCodes;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** What has to happen so that keys hold what they are to hold. */
record Changes(List<Change> all) {
  /** A change takes two operations at most, and a store takes 128 unless it is told otherwise. */
  private static final int AT_ONCE_MAX = 64;

  private static final int BYTES_MAX = 1 << 20;

  /**
   * @param folder where the keys are
   * @param now what it holds, by the names in it
   * @param wanted what it is to hold
   * @param only whether whatever is not wanted has to go
   */
  static Changes between(
      Folder folder, SortedMap<Bytes, Held> now, SortedMap<Bytes, Held> wanted, boolean only) {
    List<Change> changes = new ArrayList<>();
    SortedSet<Bytes> names = new TreeSet<>(wanted.keySet());
    if (only) {
      names.addAll(now.keySet());
    }
    for (Bytes name : names) {
      Optional<Held> before = Optional.ofNullable(now.get(name));
      Optional<Held> after = Optional.ofNullable(wanted.get(name));
      boolean isSame = before.isPresent() && after.isPresent() && before.get().sameAs(after.get());
      if (!isSame) {
        changes.add(new Change(folder.key(name), before, after));
      }
    }
    return new Changes(changes);
  }

  boolean isEmpty() {
    return all.isEmpty();
  }

  /** For people: each key, and the lines that differ. */
  void show() {
    all.forEach(
        change ->
            Output.print(
                Visible.line(change.key().asUtf8())
                    + "\n"
                    + LineDifference.of(
                        change.before().map(Held::value), change.after().map(Held::value))));
  }

  /**
   * Makes them all, as many at once as a store takes. Nothing that somebody else has changed
   * meanwhile is overwritten.
   *
   * @return the revision of the last one
   */
  long make(Connection store) {
    long revision = 0;
    int done = 0;
    while (done < all.size()) {
      List<Change> next = atOnce(done);
      TxnResult result = store.txn(request(next));
      if (!result.succeeded()) {
        throw conflict(next, result, done);
      }
      revision = result.revision();
      done += next.size();
    }
    return revision;
  }

  private List<Change> atOnce(int start) {
    int end = start;
    int bytes = 0;
    do {
      bytes += all.get(end).size();
      end++;
    } while (end < all.size()
        && end - start < AT_ONCE_MAX
        && bytes + all.get(end).size() <= BYTES_MAX);
    return all.subList(start, end);
  }

  private static TxnRequest request(List<Change> changes) {
    List<Compare> conditions = changes.stream().map(Change::condition).toList();
    List<Operation> operations =
        changes.stream().flatMap(change -> change.operations().stream()).toList();
    List<Operation> look =
        changes.stream()
            .<Operation>map(change -> RangeRequest.of(KeyRange.single(change.key())).keysOnly())
            .toList();
    return new TxnRequest(conditions, operations, look);
  }

  private static CommandFailure conflict(List<Change> changes, TxnResult result, int done) {
    List<String> changed = new ArrayList<>();
    for (int i = 0; i < changes.size(); i++) {
      long expected = changes.get(i).before().map(Held::modRevision).orElse(0L);
      long found =
          ((RangeResult) result.results().get(i))
              .keyValues().stream().findFirst().map(one -> one.modRevision()).orElse(0L);
      if (found != expected) {
        changed.add(Visible.line(changes.get(i).key().asUtf8()));
      }
    }
    return new CommandFailure(
        ExitCodes.FAILED,
        "somebody else has changed "
            + changed.stream().collect(Collectors.joining(", "))
            + " meanwhile",
        (done == 0 ? "Nothing was changed" : "Only the first " + done + " keys were changed")
            + ": look at it again.");
  }
}
