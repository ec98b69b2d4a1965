package io.holdfast.server.configuration.change.approval;

import io.holdfast.formats.keys.ListNames;
import io.holdfast.formats.keys.StoredValue;
import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.formats.text.Octets;
import io.holdfast.formats.text.WorkMeter;
import io.holdfast.server.apply.Command;
import io.holdfast.server.apply.Operation;
import io.holdfast.server.configuration.change.Change;
import io.holdfast.server.configuration.change.Rollout;
import io.holdfast.server.configuration.check.EffectModel;
import io.holdfast.server.configuration.check.EffectModel.NewValue;
import io.holdfast.server.configuration.check.EffectModel.State;
import io.holdfast.server.member.replica.StoreView;
import io.holdfast.server.mvcc.KeyRange;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/**
 * Checks that a write cannot bypass an approval rule by way of a temporary change, which is undone
 * automatically at its deadline. For example, a temporary change sets a property in {@code prod},
 * and the write changes the same property in the base layer. The new base value is hidden for now,
 * but would take effect in {@code prod} at the deadline, without approval.
 *
 * <p>For each profile under an approval rule, a write must meet two conditions:
 *
 * <ul>
 *   <li>If a deadline changes a property after the write, the new value must be one that the
 *       property had before the write, or that a deadline would have given it without the write.
 *   <li>If the write leaves a temporary value as it is, the deadlines must still undo that value.
 * </ul>
 *
 * <p>Every combination of deadlines is checked, because each can be cancelled, delayed or reverted
 * early.
 *
 * <p>Use it inside {@link EffectModel#withinLimits}. Not thread-safe.
 */
public final class DeadlineEffect {
  /** The maximum number of temporary changes in one application whose combinations are checked. */
  private static final int PENDING_MAX = 8;

  /**
   * A temporary change whose previous values have yet to be restored at its deadline.
   *
   * @param restore given the application's keys and values, returns them as they would be after the
   *     deadline
   * @param blocked given the application's keys and values, tests whether they were edited in a way
   *     that prevents restoring the previous values
   */
  public record Pending(
      Rollout rollout,
      List<Change> changes,
      UnaryOperator<State> restore,
      Predicate<State> blocked) {}

  /**
   * Why a write must be refused: a deadline would then leave a property with a value that no
   * approver has seen.
   *
   * @param property empty if there are too many deadlines to check
   * @param stays whether the property would keep its temporary value, instead of getting a new one
   */
  public record Unseen(
      Rollout rollout, ApplicationKeys application, Optional<String> property, boolean stays) {
    public Unseen(Rollout rollout, ApplicationKeys application, Optional<String> property) {
      this(rollout, application, property, false);
    }
  }

  private final EffectModel model;
  private final StoreView view;
  private final Set<KeyRange> layers = new HashSet<>();

  public DeadlineEffect(EffectModel model, StoreView view) {
    this.model = model;
    this.view = view;
  }

  /**
   * Returns the key ranges that the checks have read so far. Their results hold only while these
   * are unchanged.
   */
  public Set<KeyRange> layers() {
    return layers;
  }

  /**
   * Returns the property that a deadline would leave with an unapproved value after this write, or
   * empty if the write is safe. The transaction must have no comparisons.
   */
  public Optional<Unseen> of(Command.Txn write, List<Pending> pending, ApprovalRules rules) {
    Set<ProtectedProfiles> reached = new LinkedHashSet<>();
    pending.forEach(one -> reached.addAll(reachedBy(one, rules)));
    return reached.stream()
        .filter(
            one ->
                WrittenKeys.overlap(
                    write, one.place().prefixes().stream().map(KeyRange::prefix).toList()))
        .map(one -> WorkMeter.part(() -> in(one, write, pending)))
        .flatMap(Optional::stream)
        .findFirst();
  }

  /**
   * Returns a temporary change that affects a profile under an approval rule, and that could no
   * longer be undone after this write.
   */
  public Optional<Rollout> blockedBy(
      Command.Txn write, List<Pending> pending, ApprovalRules rules) {
    return pending.stream()
        .filter(one -> WorkMeter.part(() -> blocks(write, one, rules)))
        .map(Pending::rollout)
        .findFirst();
  }

  /**
   * Whether a write would prevent undoing a temporary change. All its keys are restored in one
   * transaction, so even an edit of another profile's document can block it.
   */
  private boolean blocks(Operation write, Pending pending, ApprovalRules rules) {
    List<KeyRange> own = pending.rollout.draft().layers().stream().map(KeyRange::prefix).toList();
    if (!WrittenKeys.overlap(write, own) || reachedBy(pending, rules).isEmpty()) {
      return false;
    }
    layers.addAll(own);
    ApplicationKeys place = pending.rollout.place().withoutProfile();
    return model.read(view, place, own, Optional.of(write)).stream().anyMatch(pending.blocked)
        && model.read(view, place, own, Optional.empty()).stream().noneMatch(pending.blocked);
  }

  private List<ProtectedProfiles> reachedBy(Pending pending, ApprovalRules rules) {
    return ProtectedProfiles.reading(
        pending.rollout.place(), pending.changes, rules, root -> model.applications(view, root));
  }

  private Optional<Unseen> in(ProtectedProfiles profiles, Operation write, List<Pending> all) {
    ApplicationKeys place = profiles.place();
    Map<Octets, Optional<StoredValue>> previous =
        Change.asWrites(
            all.stream()
                .flatMap(one -> one.changes.stream())
                .filter(one -> place.layerOf(one.key().toString()).isPresent())
                .map(Change::inverse)
                .toList());
    ProfileReading reading =
        ProfileReading.of(model, view, profiles, Set.of(), Optional.of(write), previous);
    List<Pending> pending =
        all.stream().filter(one -> changesAny(one.changes, reading.layers())).toList();
    if (pending.isEmpty() || !WrittenKeys.overlap(write, reading.layers())) {
      return Optional.empty();
    }
    layers.addAll(reading.layers());
    if (pending.size() > PENDING_MAX) {
      return Optional.of(new Unseen(pending.get(0).rollout, place, Optional.empty()));
    }
    State stored = model.read(view, place, reading.layers(), Optional.empty()).get(0);
    List<Unseen> found = new ArrayList<>();
    for (State written : reading.states()) {
      Set<NewValue> known = newValues(written, stored, reading);
      forEachCombination(
          stored, pending, (last, then) -> known.addAll(newValues(written, then, reading)));
      forEachCombination(
          written,
          pending,
          (last, then) ->
              newValues(written, then, reading).stream()
                  .filter(value -> !known.contains(value))
                  .findFirst()
                  .map(value -> new Unseen(last.rollout, place, Optional.of(value.name())))
                  .ifPresent(found::add));
      for (List<String> list : reading.lists()) {
        WorkMeter.part(() -> madePermanent(stored, written, pending, list, place))
            .ifPresent(found::add);
      }
    }
    return found.stream().findFirst();
  }

  /**
   * Finds a property whose temporary value the write would make permanent: the write does not
   * change the property, but the deadlines would no longer restore it.
   */
  private Optional<Unseen> madePermanent(
      State stored, State written, List<Pending> all, List<String> list, ApplicationKeys place) {
    Set<String> changed = differing(stored, written, list);
    State without = stored;
    State with = written;
    for (Pending pending : all) {
      without = pending.restore.apply(without);
      with = pending.restore.apply(with);
      Set<String> lost = differing(stored, without, list);
      lost.removeAll(changed);
      lost.removeAll(differing(written, with, list));
      if (!lost.isEmpty()) {
        return Optional.of(new Unseen(pending.rollout, place, lost.stream().findFirst(), true));
      }
    }
    return Optional.empty();
  }

  /**
   * Returns the names of the properties that differ between two sets of keys. All elements of a
   * list count as one property, because a deadline restores a list as a whole.
   */
  private Set<String> differing(State from, State to, List<String> list) {
    Set<String> names = new TreeSet<>();
    model.newValues(from, to, list).forEach(value -> names.add(ListNames.root(value.name())));
    return names;
  }

  /**
   * Returns which profiles to validate against the schemas when a temporary change is undone. The
   * predicate takes an application's prefix and its active profiles.
   *
   * <p>If the change affects a profile under an approval rule, such as {@code prod}, the
   * application's unprotected profiles are not validated. Otherwise anybody who may edit {@code
   * dev} could block the undo in {@code prod} by storing an invalid value.
   */
  public static BiPredicate<String, List<String>> checkedProfiles(
      Rollout done, List<Change> restore, ApprovalRules rules) {
    // The lambda "root -> Set.of()" stands in for listing the applications under a prefix such as
    // config/, which is needed only for a rule on that whole prefix. Leaving them out is harmless:
    // such a rule protects all their profiles, so all must be validated, and that is also what
    // happens for an application that is missing from "reached".
    List<ProtectedProfiles> reached =
        ProtectedProfiles.reading(done.place(), restore, rules, root -> Set.of()).stream()
            .filter(one -> changesAny(restore, one.layersOf(one.ownLists().stream())))
            .toList();
    return (target, active) ->
        reached.stream()
            .noneMatch(one -> one.place().target().equals(target) && !one.includes(active));
  }

  private static boolean changesAny(List<Change> changes, Set<KeyRange> layers) {
    return changes.stream()
        .anyMatch(one -> layers.stream().anyMatch(layer -> layer.contains(one.key().bytes())));
  }

  /**
   * For each combination of the pending deadlines, passes the visitor the keys as they would be
   * afterwards, and the temporary change that was undone last.
   */
  private static void forEachCombination(
      State state, List<Pending> pending, BiConsumer<Pending, State> visitor) {
    for (int index = 0; index < pending.size(); index++) {
      State restored = pending.get(index).restore.apply(state);
      if (!restored.keys().values().equals(state.keys().values())) {
        visitor.accept(pending.get(index), restored);
        forEachCombination(restored, pending.subList(index + 1, pending.size()), visitor);
      }
    }
  }

  private Set<NewValue> newValues(State from, State to, ProfileReading reading) {
    Set<NewValue> values = new LinkedHashSet<>();
    reading
        .lists()
        .forEach(list -> values.addAll(WorkMeter.part(() -> model.newValues(from, to, list))));
    return values;
  }
}
