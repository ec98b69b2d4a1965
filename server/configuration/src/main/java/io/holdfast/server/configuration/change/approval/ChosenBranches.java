package io.holdfast.server.configuration.change.approval;

import io.holdfast.formats.text.WorkMeter;
import io.holdfast.server.apply.Command;
import io.holdfast.server.apply.Compare;
import io.holdfast.server.apply.Operation;
import io.holdfast.server.member.replica.StoreView;
import io.holdfast.server.mvcc.KeyRange;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * The puts and deletes that a transaction would perform at one revision, after its comparisons are
 * evaluated.
 *
 * @param write those operations, without comparisons; it has none if the transaction would be
 *     refused
 * @param read the keys that the result depends on
 */
public record ChosenBranches(Command.Txn write, Set<KeyRange> read) {

  public static ChosenBranches of(Operation operation, StoreView view) {
    List<Operation> chosen = new ArrayList<>();
    Set<KeyRange> read = new HashSet<>();
    choose(operation, view, chosen, read);
    boolean refused = false;
    for (Operation one : chosen) {
      if (one instanceof Command.Put put && (put.ignoreValue() || put.ignoreLease())) {
        KeyRange key = KeyRange.single(put.key());
        read.add(key);
        refused |=
            !holds(Compare.number(key, Compare.Target.MOD, Compare.Relation.GREATER, 0), view);
      }
    }
    return new ChosenBranches(
        new Command.Txn(List.of(), refused ? List.of() : chosen, List.of()), read);
  }

  private static void choose(
      Operation operation, StoreView view, List<Operation> chosen, Set<KeyRange> read) {
    if (!(operation instanceof Command.Txn txn)) {
      chosen.add(operation);
      return;
    }
    boolean holds = true;
    for (Compare compare : txn.compares()) {
      read.add(compare.range());
      holds &= holds(compare, view);
    }
    (holds ? txn.success() : txn.failure()).forEach(one -> choose(one, view, chosen, read));
  }

  private static boolean holds(Compare compare, StoreView view) {
    return WorkMeter.part(
        () ->
            compare.holdsIn(
                (query, visitor) -> view.forEach(query.range(), !query.keysOnly(), visitor)));
  }
}
