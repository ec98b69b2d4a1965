package io.holdfast.server.configuration.change.usecase;

import io.holdfast.server.configuration.change.Change;
import io.holdfast.server.configuration.change.Event;
import io.holdfast.server.configuration.change.Link;
import io.holdfast.server.configuration.change.Purpose;
import io.holdfast.server.configuration.change.Rollout;
import io.holdfast.server.configuration.change.RolloutReader;
import io.holdfast.server.configuration.change.RolloutReader.Stored;
import io.holdfast.server.configuration.change.Transaction;
import io.holdfast.server.error.EtcdError;
import io.holdfast.server.error.StoreException;
import io.holdfast.server.mvcc.Key;
import io.holdfast.server.service.Requester;
import java.util.List;
import java.util.Optional;

/**
 * What publishing a draft writes. This is the only step that differs between the kinds of drafts.
 */
record Publication(StepRunner steps, RolloutReader reader) {

  /** Returns the keys that have changed since a draft was created, and so keep it from starting. */
  List<Key> conflicts(Rollout draft, List<Change> changes) {
    return draft.is(Purpose.Kind.KEEP) ? List.of() : reader.conflicts(changes);
  }

  /** Returns why a request to keep a temporary change has become pointless. */
  Optional<String> whyOutdated(Rollout draft) {
    if (!draft.is(Purpose.Kind.KEEP) || !draft.canStart()) {
      return Optional.empty();
    }
    return originalOf(draft)
        .map(one -> new DeadlineSteps(steps, reader).whyNotPending(one.rollout()))
        .orElse(Optional.of(draft.draft().purpose().original().title() + " was deleted"));
  }

  boolean isPossible(Rollout draft, List<Change> changes) {
    return conflicts(draft, changes).isEmpty() && whyOutdated(draft).isEmpty();
  }

  void requirePossible(Rollout draft, List<Change> changes) {
    List<Key> conflicts = conflicts(draft, changes);
    if (!conflicts.isEmpty()) {
      throw Transaction.conflict(conflicts);
    }
    whyOutdated(draft)
        .ifPresent(
            why -> {
              throw new StoreException(EtcdError.ROLLOUT_STATE, why);
            });
  }

  /** Returns the changes that schemas and quotas check, like those of a direct write. */
  static List<Change> ofValues(Rollout draft, List<Change> changes) {
    return draft.is(Purpose.Kind.KEEP) || draft.is(Purpose.Kind.SHARED_LAYERS)
        ? List.of()
        : changes;
  }

  /**
   * Returns a transaction with everything that a started rollout publishes. Throws if it no longer
   * can be published.
   *
   * @param writer decides which values the schemas see, and whether they may be violated
   */
  Transaction writes(Requester writer, Rollout started, List<Change> changes) {
    Transaction transaction = new Transaction(reader);
    if (started.is(Purpose.Kind.KEEP)) {
      requirePossible(started, changes);
      Stored temporary = originalOf(started).orElseThrow();
      return transaction.store(
          new DeadlineSteps(steps, reader).kept(temporary.rollout(), started),
          temporary.modRevision());
    }
    transaction.changeAll(changes);
    if (started.is(Purpose.Kind.SHARED_LAYERS)) {
      new SharedLayerLists(steps, reader).publish(writer, started, changes.get(0), transaction);
    }
    if (started.draft().purpose().reverts()) {
      Event reverted =
          Event.of(Event.Kind.REVERTED, started.start().user(), steps.nowMillis(), "")
              .about(Link.to(started));
      originalOf(started)
          .ifPresent(one -> transaction.store(one.rollout().with(reverted), one.modRevision()));
    }
    return transaction;
  }

  /** Returns the rollout that a draft undoes or keeps, unless it was deleted or replaced. */
  Optional<Stored> originalOf(Rollout draft) {
    Link link = draft.draft().purpose().original();
    return steps.index().named(reader, link.title()).stream()
        .flatMap(reader::recordOf)
        .filter(one -> one.rollout().draft().id().equals(link.draftId()))
        .findFirst();
  }
}
