package io.holdfast.server.configuration.change.usecase;

import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import io.holdfast.formats.keys.StoredValue;
import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.formats.layers.Layer;
import io.holdfast.formats.text.Octets;
import io.holdfast.server.apply.Operation;
import io.holdfast.server.configuration.change.Change;
import io.holdfast.server.configuration.change.Deadline;
import io.holdfast.server.configuration.change.Rollout;
import io.holdfast.server.configuration.change.RolloutKeys;
import io.holdfast.server.configuration.change.RolloutReader;
import io.holdfast.server.configuration.change.Summary;
import io.holdfast.server.configuration.change.Value;
import io.holdfast.server.configuration.change.approval.ApprovalRules;
import io.holdfast.server.configuration.change.approval.DeadlineEffect.Pending;
import io.holdfast.server.configuration.change.approval.WrittenKeys;
import io.holdfast.server.configuration.change.restore.KeyRestore;
import io.holdfast.server.configuration.change.restore.Restore;
import io.holdfast.server.configuration.check.EffectModel.State;
import io.holdfast.server.configuration.check.PendingRestores;
import io.holdfast.server.configuration.model.PendingRestore;
import io.holdfast.server.error.EtcdError;
import io.holdfast.server.error.StoreException;
import io.holdfast.server.mvcc.Key;
import io.holdfast.server.mvcc.KeyRange;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds the temporary changes that have yet to be undone, and checks new drafts against them. */
record TemporaryChanges(StepRunner steps, RolloutReader reader) {
  private static final int PROTECTED_MAX = 5;

  /**
   * Returns the temporary changes that have yet to be undone at their deadline, and that may have
   * changed keys of the application {@code owner}. Their target is that application or a parent
   * prefix such as {@code config/}.
   */
  static Stream<Rollout> pending(RecordIndex index, RolloutReader reader, ApplicationKeys owner) {
    return index.withDeadline(reader).stream()
        .filter(one -> owner.target().startsWith(one.target()))
        .flatMap(reader::rolloutOf)
        .filter(one -> one.draft().deadline().isPending());
  }

  /**
   * Returns the pending temporary changes of an application, including those of its shared layers.
   */
  private Stream<Rollout> reaching(ApplicationKeys application) {
    return reader.resolve(application).owners().stream()
        .flatMap(owner -> pending(steps.index(), reader, owner))
        .distinct();
  }

  /**
   * Returns the key changes of all temporary changes that have yet to be undone in the layer's
   * application.
   */
  static List<Change> near(RecordIndex index, RolloutReader reader, String layer) {
    return pending(index, reader, ApplicationKeys.of(layer).withoutProfile())
        .flatMap(one -> reader.changes(one.draft()).stream())
        .toList();
  }

  Restore restoreOf(Rollout done) {
    return Restore.of(reader, steps.member().store(), done);
  }

  /** Whether a rollout's deadline still has values to restore. */
  boolean awaitsRestore(Rollout rollout) {
    return rollout.draft().deadline().isPending() && restoreOf(rollout).isNeeded();
  }

  /**
   * If a new draft is temporary, checks that this is allowed. The draft must change only one
   * application and no property of another temporary change.
   */
  void admit(Rollout draft, List<Change> changes) {
    if (!draft.draft().deadline().exists()) {
      return;
    }
    if (draft.isWide()) {
      throw Change.invalid(
          "a temporary change belongs to one application; create a draft for each");
    }
    Map<Key, Optional<Value>> proposed =
        changes.stream().collect(Collectors.toMap(Change::key, Change::after));
    pending(steps.index(), reader, draft.place()).forEach(one -> requireApart(one, proposed));
  }

  /**
   * Refuses a new temporary change, {@code proposed}, if it sets a property that still has a
   * temporary value from the rollout {@code earlier}. The new change would save that temporary
   * value as the one to restore, and its deadline would then make it permanent.
   */
  private void requireApart(Rollout earlier, Map<Key, Optional<Value>> proposed) {
    Restore afterwards = Restore.assuming(reader, steps.member().store(), earlier, proposed);
    List<String> shared = new ArrayList<>();
    for (Map.Entry<Key, KeyRestore> key : restoreOf(earlier).keys().entrySet()) {
      Set<String> still = new HashSet<>(afterwards.keys().get(key.getKey()).temporary());
      key.getValue().temporary().stream().filter(one -> !still.contains(one)).forEach(shared::add);
    }
    if (!shared.isEmpty()) {
      throw new StoreException(
          EtcdError.ROLLOUT_STATE,
          earlier.title()
              + " has changed "
              + Restore.describe(shared)
              + " until "
              + earlier.draft().deadline().describeDue()
              + "; wait for that, or revert it first");
    }
  }

  /**
   * Throws ROLLOUT_STATE if the rollout is a temporary change that has yet to be undone. Called
   * before a rollout is deleted or replaced: it holds the previous values, so without it the change
   * would become permanent.
   */
  void requireRestored(Rollout rollout) {
    if (awaitsRestore(rollout)) {
      throw new StoreException(
          EtcdError.ROLLOUT_STATE,
          rollout.title()
              + " is undone at "
              + rollout.draft().deadline().describeDue()
              + "; wait for that, revert it, or run holdfast rollout cancel-deadline");
    }
  }

  /**
   * Refuses a further temporary change if a profile under an approval rule already has the maximum.
   * The limit exists because each write to its layers is checked against every combination of them.
   */
  void requireRoom(Rollout draft, Approval approval) {
    if (draft.draft().deadline().exists()
        && !approval.rules().isEmpty()
        && reaching(draft.place())
                .filter(one -> one.meets(draft.draft().layers()) && restoreOf(one).isNeeded())
                .count()
            >= PROTECTED_MAX) {
      throw new StoreException(
          EtcdError.ROLLOUT_STATE,
          "a protected profile can have up to "
              + PROTECTED_MAX
              + " temporary changes at a time; wait for a deadline, or revert one of them");
    }
  }

  /** Whether a write touches keys that can influence the properties of a temporary change. */
  static boolean isNear(Summary temporary, Operation write, ApprovalRules rules) {
    // Both config/shop,prod/ and config/shop/mail/ belong to config/shop/.
    String target = temporary.target();
    ApplicationKeys owner =
        Layer.of(target)
            .map(Layer::owner)
            .orElseGet(() -> ApplicationKeys.of(target).withoutProfile());
    return WrittenKeys.overlap(
        write, Lists.transform(ApprovedEffects.inputsOf(rules, owner), KeyRange::prefix));
  }

  /** Returns the temporary changes among these records that still have values to restore. */
  List<Pending> pendingAmong(List<Summary> records) {
    return records.stream()
        .flatMap(reader::rolloutOf)
        .filter(this::awaitsRestore)
        .map(this::pendingOf)
        .toList();
  }

  private Pending pendingOf(Rollout done) {
    List<Change> changes = reader.changes(done.draft());
    return new Pending(
        done,
        changes,
        state -> state.with(writesOf(done, restoreIn(state, done, changes), key -> true)),
        state -> restoreIn(state, done, changes).obstacle().isPresent());
  }

  /**
   * Computes how a temporary change would be undone if the application's keys were those in {@code
   * state}. The state may lack the keys of profiles that are not being checked, which does not
   * affect the result for the checked ones.
   */
  private Restore restoreIn(State state, Rollout done, List<Change> changes) {
    Map<Key, Optional<Value>> assumed = new HashMap<>();
    for (Change change : changes) {
      Optional<Value> value =
          Optional.ofNullable(state.keys().values().get(Octets.of(change.key().bytes())))
              .map(Value::of);
      assumed.put(change.key(), value);
    }
    return Restore.assuming(reader, steps.member().store(), done, assumed);
  }

  /**
   * Returns how each pending temporary change of an application will be undone, limited to the
   * rollouts and keys that the user may read.
   */
  List<PendingRestore> restoresOf(ApplicationKeys application, Permissions viewer) {
    List<PendingRestore> found = new ArrayList<>();
    for (Rollout one : reaching(application).filter(viewer::maySee).toList()) {
      Restore restore = restoreOf(one);
      Deadline deadline = one.draft().deadline();
      Deadline shown =
          viewer
              .shown(
                  restore
                      .obstacle()
                      .map(why -> one.with(one.draft().with(deadline.in(deadline.state(), why))))
                      .orElse(one))
              .draft()
              .deadline();
      if (restore.isNeeded()) {
        found.add(
            new PendingRestore(
                one.title() + "@" + one.draft().id(),
                one.draft().layers(),
                shown.durationMillis(),
                shown.dueMillis(),
                shown.state() == Deadline.State.FAILING,
                shown.detail(),
                writesOf(one, restore, viewer::mayRead)));
      }
    }
    return found;
  }

  /** See {@link PendingRestores#lastingValues}. */
  Map<Octets, Optional<StoredValue>> lastingValues(List<String> prefixes, Permissions viewer) {
    List<KeyRange> ranges = prefixes.stream().map(KeyRange::prefix).toList();
    Predicate<Key> wanted =
        key -> ranges.stream().anyMatch(range -> range.contains(key)) && viewer.mayRead(key);
    List<Rollout> near =
        steps.index().withDeadline(reader).stream()
            .sorted(Comparator.comparingLong(Summary::dueMillis))
            .flatMap(reader::rolloutOf)
            .filter(one -> one.draft().deadline().isPending())
            .filter(
                one ->
                    one.draft().layers().stream()
                        .map(KeyRange::prefix)
                        .anyMatch(layer -> ranges.stream().anyMatch(layer::overlaps)))
            .toList();
    Map<Key, Optional<Value>> restored = new HashMap<>();
    Map<Octets, Optional<StoredValue>> values = new TreeMap<>();
    for (Rollout done : near) {
      // Two temporary changes can have one document, so each restore starts from the earlier ones.
      Restore restore = Restore.assuming(reader, steps.member().store(), done, restored);
      Optional<String> obstacle =
          new Restore(Maps.filterKeys(restore.keys(), wanted::test)).obstacle();
      if (obstacle.isPresent()) {
        throw new StoreException(
            EtcdError.DRAFT_CONFLICT, "a temporary change cannot be left out: " + obstacle.get());
      }
      restore.changes().forEach(one -> restored.put(one.key(), one.after()));
      values.putAll(writesOf(done, restore, wanted));
    }
    return values;
  }

  /**
   * Returns the writes that undo a temporary change, for computing the resulting properties. If two
   * documents set one property, the one with the higher revision wins. So each write gets the
   * revision at which the temporary change was published, and documents written since still win.
   */
  private Map<Octets, Optional<StoredValue>> writesOf(
      Rollout done, Restore restore, Predicate<Key> included) {
    long published = reader.modRevision(RolloutKeys.completed(done.draft().id()));
    Map<Octets, Optional<StoredValue>> writes =
        Change.asWrites(
            restore.changes().stream().filter(one -> included.test(one.key())).toList());
    writes.replaceAll((key, value) -> value.map(one -> one.at(published)));
    return writes;
  }
}
