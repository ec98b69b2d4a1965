package io.holdfast.server.configuration.change.usecase;

import com.google.common.collect.Sets;
import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.server.apply.Operation;
import io.holdfast.server.apply.Precondition;
import io.holdfast.server.configuration.change.Change;
import io.holdfast.server.configuration.change.Draft;
import io.holdfast.server.configuration.change.Purpose;
import io.holdfast.server.configuration.change.Rollout;
import io.holdfast.server.configuration.change.RolloutKeys;
import io.holdfast.server.configuration.change.RolloutReader;
import io.holdfast.server.configuration.change.RolloutReader.Stored;
import io.holdfast.server.configuration.change.Texts;
import io.holdfast.server.configuration.change.approval.ApprovalRules;
import io.holdfast.server.configuration.change.approval.DraftEffect;
import io.holdfast.server.configuration.change.approval.DraftEffect.Interference;
import io.holdfast.server.configuration.change.approval.DraftEffect.Verdict;
import io.holdfast.server.configuration.change.approval.RecordedEffect;
import io.holdfast.server.configuration.change.approval.WrittenKeys;
import io.holdfast.server.configuration.model.StoredJson;
import io.holdfast.server.error.EtcdError;
import io.holdfast.server.error.StoreException;
import io.holdfast.server.member.replica.PinnedView;
import io.holdfast.server.member.replica.StoreView;
import io.holdfast.server.mvcc.Key;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.mvcc.KeyValue;
import io.holdfast.server.mvcc.MvccStore;
import io.holdfast.server.undo.UndoEntry;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Compares what drafts would change now with what their approvers saw (docs/adr/0099). */
record ApprovedEffects(StepRunner steps, RolloutReader reader) {
  static final String ALTERED = "another change has altered its effect, so it needs a new approval";

  /**
   * Returns the prefixes of all keys that can influence which property values a draft for this
   * application changes.
   */
  static List<String> inputsOf(ApprovalRules rules, ApplicationKeys target) {
    ApplicationKeys place = rules.resolve(target);
    return place.isReadByOthers() ? List.of(place.root()) : place.prefixes();
  }

  private DraftEffect effect(Rollout rollout, Approval approval) {
    return effect(rollout, approval, reader.view(), approval.changes());
  }

  private DraftEffect effect(
      Rollout rollout, Approval approval, StoreView view, List<Change> changes) {
    return new DraftEffect(
        steps.effects(), view, rollout.place(), changes, approval.rules(), approval.all());
  }

  /**
   * Returns a serialized {@link RecordedEffect}: hashes of the property changes that the draft
   * would make if it were published now. It is stored, to detect later that the draft's effect has
   * changed.
   */
  byte[] record(Rollout rollout, Approval approval) {
    return StoredJson.write(effect(rollout, approval).record());
  }

  /**
   * Whether the draft, applied to the stored keys, still makes the property changes that were
   * approved.
   */
  boolean isAsApproved(Rollout rollout, Approval approval) {
    return withApproved(rollout, approval, Interference.NONE).same();
  }

  private Verdict withApproved(Rollout rollout, Approval approval, Interference interference) {
    return compare(
        rollout, approval, RolloutKeys.approvedEffect(rollout.draft().id()), interference);
  }

  /**
   * Checks whether a draft still makes the property changes whose digests are stored under {@code
   * key}. A draft from an earlier Holdfast release has no such key. It is then compared with the
   * changes that it would have made at the revision at which it was created.
   *
   * @param interference a pending write and other rollouts to take into account
   */
  private Verdict compare(Rollout rollout, Approval approval, Key key, Interference interference) {
    if (approval.rules().isEmpty()) {
      return new Verdict(true, Set.of());
    }
    RecordedEffect recorded =
        reader
            .pair(key)
            .map(pair -> RecordedEffect.parse(pair.value()))
            .orElseGet(() -> RecordedEffect.of(reader.creationOf(rollout.draft()), List.of()));
    return effect(rollout, approval).compare(recorded, at(recorded.revision()), interference);
  }

  /**
   * Returns the store at an earlier revision. If that is compacted, the view has only the keys that
   * have not been written since.
   */
  private StoreView at(long revision) {
    MvccStore store = steps.member().store();
    return revision >= Math.max(1, store.compactRevision()) && revision <= reader.revision()
        ? new PinnedView(store, revision, bytes -> {})
        : new SomeKeys(reader.view(), pair -> pair.modRevision() <= revision);
  }

  /**
   * Returns the ID that a reviewer must send to approve a draft. Normally that is the draft's own
   * ID. If other writes have altered which property values the draft changes, a digest of the
   * current property changes is appended, so the ID identifies what was reviewed. The digest uses
   * only keys that the reviewer may read.
   */
  String reviewId(Rollout rollout, Approval approval, Permissions reviewer) {
    String id = rollout.draft().id();
    if (!rollout.canStart()
        || compare(rollout, approval, RolloutKeys.createdEffect(id), Interference.NONE).same()) {
      return id;
    }
    RecordedEffect seen = effectFor(reviewer, rollout, approval).record();
    return id + Draft.REVIEW_MARK + Texts.digest(seen.digests() + seen.layers());
  }

  /**
   * Returns the property changes that a draft makes, computed only from keys that the user may
   * read.
   */
  DraftEffect effectFor(Permissions viewer, Rollout rollout, Approval approval) {
    return effect(
        rollout,
        approval,
        new SomeKeys(reader.view(), pair -> viewer.mayRead(Key.of(pair.key()))),
        approval.changes().stream().filter(one -> viewer.mayRead(one.key())).toList());
  }

  /**
   * Whether the property changes that the approver saw are recorded. They are not if an earlier
   * release stored the approval.
   */
  boolean isRecorded(Rollout rollout) {
    return reader.modRevision(RolloutKeys.approvedEffect(rollout.draft().id())) > 0;
  }

  /**
   * Whether a user has written, without an approved rollout, to the base layer or a shared layer of
   * the draft's applications since the draft was created.
   */
  boolean hasWrittenSince(Rollout draft, String user) {
    long created = reader.creationOf(draft.draft());
    List<UndoEntry> own = new ArrayList<>();
    for (ApplicationKeys owner :
        draft.reach().owners().stream()
            .flatMap(one -> reader.resolve(one).owners().stream())
            .distinct()
            .toList()) {
      steps
          .member()
          .applier()
          .undo()
          .table()
          .forEachEntry(
              Key.of(owner.target()),
              entry -> {
                if (entry.firstRevision() > created
                    && entry.user().equals(user)
                    && !isReviewed(owner, entry.firstRevision())) {
                  own.add(entry);
                }
              });
    }
    return !own.isEmpty();
  }

  /** Whether a revision has published an approved rollout, or restored a temporary one. */
  private boolean isReviewed(ApplicationKeys owner, long revision) {
    return steps
        .index()
        .changing(reader, owner)
        .filter(one -> one.reviewed() || one.purpose().kind() == Purpose.Kind.RESTORE)
        .anyMatch(one -> reader.publicationOf(one.draftId()) == revision);
  }

  /**
   * Returns the approved rollouts in progress that a write would cause to roll back, because it
   * alters their property changes. Omits those that the writer may not see.
   */
  List<Rollout> alteredBy(Operation write, Permissions writer) {
    return approvedUnder(steps.gate().rules().activeKeysNear(WrittenKeys.of(write))).stream()
        .map(Stored::rollout)
        .filter(one -> writer.maySee(one) && !after(write, one, Set.of()).same())
        .toList();
  }

  /** Whether a rollout is in progress on the basis of an approval, and not as an emergency. */
  static boolean isApproved(Rollout active) {
    return active.isActive() && !active.timeline().approvals().isEmpty();
  }

  /**
   * Checks whether a rollout in progress would still make its approved property changes after a
   * write.
   *
   * @param ending the names of the rollouts that end with the write, whose changes are ignored
   */
  Verdict after(Operation write, Rollout active, Set<String> ending) {
    return withApproved(
        active,
        steps.approval(reader, reader.changes(active.draft())),
        new Interference(Optional.of(write), place -> overlays(place, active, ending)));
  }

  /**
   * Checks whether a draft makes its approved property changes even on instances that are also
   * selected for other rollouts.
   */
  Verdict besideOthers(Rollout draft, Approval approval) {
    return withApproved(
        draft,
        approval,
        new Interference(Optional.empty(), place -> overlays(place, draft, Set.of())));
  }

  /**
   * Throws ROLLOUT_STATE if rolling out a draft in stages would alter the property changes of an
   * approved rollout in progress.
   *
   * @return the layers that this check has read
   */
  Set<KeyRange> requireNoneAltered(Rollout draft, List<Change> changes, Permissions permissions) {
    Set<KeyRange> layers = new HashSet<>();
    for (Stored other : approvedUnder(activeKeysNear(draft))) {
      Rollout active = other.rollout();
      Interference stages =
          new Interference(
              Optional.empty(),
              place ->
                  Stream.concat(overlays(place, active, Set.of()).stream(), Stream.of(changes))
                      .toList());
      Verdict verdict =
          withApproved(active, steps.approval(reader, reader.changes(active.draft())), stages);
      if (!verdict.same()) {
        throw new StoreException(
            EtcdError.ROLLOUT_STATE,
            draft.title()
                + " would alter the effect of "
                + describe(active, permissions)
                + ", which is in progress; start it when that has ended");
      }
      layers.addAll(verdict.layers());
    }
    return layers;
  }

  static String describe(Rollout approved, Permissions permissions) {
    return permissions.maySee(approved)
        ? "the approved rollout " + approved.title() + "@" + Texts.shortened(approved.environment())
        : "an approved rollout";
  }

  /**
   * Returns the precondition for starting a draft: neither these layers nor the related rollouts in
   * progress have changed since they were read.
   */
  Precondition unchanged(Rollout draft, Set<KeyRange> layers) {
    return Precondition.unchanged(Sets.union(activeKeysNear(draft), layers), reader.revision());
  }

  private Set<KeyRange> activeKeysNear(Rollout draft) {
    ApprovalRules rules = steps.gate().rules();
    ApplicationKeys place = rules.resolve(draft.place());
    Set<KeyRange> near =
        rules.activeKeysNear(draft.draft().layers().stream().map(KeyRange::prefix));
    return near.isEmpty() || draft.isWide() || !place.isReadByOthers()
        ? near
        : rules.activeKeysOfReaders(place);
  }

  /**
   * Returns the approved rollouts in progress that these ranges of {@link RolloutKeys#ACTIVE} keys
   * point to.
   */
  List<Stored> approvedUnder(Collection<KeyRange> activeKeys) {
    return reader.activeTargets(activeKeys).stream()
        .flatMap(target -> steps.active(reader, target))
        .filter(one -> isApproved(one.rollout()))
        .toList();
  }

  /**
   * Returns the changes of each other rollout in progress that could select the application's
   * instances, except the rollouts named in {@code ending}.
   */
  private List<List<Change>> overlays(ApplicationKeys place, Rollout own, Set<String> ending) {
    return place.owners().stream()
        .flatMap(owner -> steps.activeChanging(reader, owner))
        .map(Stored::rollout)
        .distinct()
        .filter(one -> !one.name().equals(own.name()) && !ending.contains(one.name()))
        .map(one -> reader.changes(one.draft()))
        .toList();
  }

  private record SomeKeys(StoreView all, Predicate<KeyValue> kept) implements StoreView {
    @Override
    public long revision() {
      return all.revision();
    }

    @Override
    public void forEach(KeyRange range, boolean withValues, Consumer<KeyValue> visitor) {
      all.forEach(
          range,
          withValues,
          pair -> {
            if (kept.test(pair)) {
              visitor.accept(pair);
            }
          });
    }
  }
}
