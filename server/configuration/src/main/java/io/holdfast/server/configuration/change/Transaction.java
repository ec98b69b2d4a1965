package io.holdfast.server.configuration.change;

import io.holdfast.formats.rollout.Assignment;
import io.holdfast.formats.rollout.ErrorRequest;
import io.holdfast.formats.rollout.RestartRequest;
import io.holdfast.server.apply.Command;
import io.holdfast.server.apply.Compare;
import io.holdfast.server.apply.Operation;
import io.holdfast.server.apply.Precondition;
import io.holdfast.server.configuration.change.machine.Instance;
import io.holdfast.server.configuration.model.NamedLayers;
import io.holdfast.server.error.EtcdError;
import io.holdfast.server.error.StoreException;
import io.holdfast.server.mvcc.Key;
import io.holdfast.server.mvcc.KeyRange;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Builds the single transaction that changes the state of a draft or rollout. It takes effect only
 * if the keys that it was built from are unchanged, so a change is never made twice, whichever
 * members attempt it.
 */
public final class Transaction {
  private final RolloutReader reader;
  private final List<Compare> compares = new ArrayList<>();
  private final List<Operation> operations = new ArrayList<>();
  private Precondition precondition = Precondition.NONE;

  public Transaction(RolloutReader reader) {
    this.reader = reader;
  }

  public Command.Txn build() {
    return new Command.Txn(compares, operations, List.of());
  }

  public Precondition precondition() {
    return precondition;
  }

  /**
   * Adds a precondition, such as that a key range is unchanged. A precondition also detects that a
   * key in the range was deleted, which an etcd revision comparison on the range does not.
   */
  public Transaction onlyIf(Precondition more) {
    precondition = precondition.and(more);
    return this;
  }

  /**
   * Stores a rollout's record, provided that its key still has {@code modRevision}, which is 0 for
   * a new record.
   */
  public Transaction store(Rollout rollout, long modRevision) {
    Key key = RolloutKeys.record(rollout.name());
    compares.add(Present.unchanged(key, modRevision));
    return put(key, RolloutJson.write(rollout, reader.revision()));
  }

  public Transaction storeParts(String draftId, List<byte[]> parts) {
    for (int number = 0; number < parts.size(); number++) {
      put(RolloutKeys.part(draftId, number), parts.get(number));
    }
    return this;
  }

  public Transaction deleteData(Draft draft) {
    return delete(RolloutKeys.data(draft.id()));
  }

  public Transaction deleteWhole(Summary stored) {
    Key key = RolloutKeys.record(stored.name());
    compares.add(Present.unchanged(key, stored.modRevision()));
    return delete(KeyRange.single(key)).delete(RolloutKeys.data(stored.draftId()));
  }

  public Transaction deleteIfPresent(Key key) {
    return delete(KeyRange.single(key));
  }

  /** Fails the transaction if the key was written or deleted since it was read. */
  public Transaction unlessChanged(Key key) {
    compares.add(Present.unchanged(key, reader.modRevision(key)));
    return this;
  }

  /**
   * Fails the transaction if an approval rule or a list of shared layers was added or changed after
   * a revision.
   */
  public Transaction underRulesOf(long revision) {
    return unlessWrittenSince(KeyRange.prefix(RolloutKeys.APPROVAL), revision)
        .unlessWrittenSince(NamedLayers.RECORDS, Math.min(revision, reader.revision()));
  }

  public Transaction unlessWrittenSince(KeyRange keys, long revision) {
    compares.add(Compare.number(keys, Compare.Target.MOD, Compare.Relation.LESS, revision + 1));
    return this;
  }

  /** Writes a key, or deletes it for an empty value, unless it has changed since it was read. */
  public Transaction replace(Key key, Optional<byte[]> value) {
    unlessChanged(key);
    return value.isPresent() ? put(key, value.get()) : delete(KeyRange.single(key));
  }

  /**
   * Marks a rollout as in progress. The transaction fails if another rollout of its target starts
   * or ends first.
   */
  public Transaction activate(Rollout rollout) {
    Key key = RolloutKeys.active(rollout.target());
    return unlessChanged(key).put(key, utf8(rollout.name()));
  }

  public Transaction assign(Rollout rollout, List<Instance> instances) {
    int spreadMillis = rollout.run().spreadMillis(instances.size());
    for (Instance instance : instances) {
      Assignment assignment = rollout.assignment(instance, spreadMillis);
      put(Key.of(assignment.key()), utf8(assignment.value()));
    }
    return this;
  }

  /**
   * Selects a starting instance for the rollout, and records that it started with the changes. That
   * record outlives a rollback, after which the instance needs a restart.
   */
  public Transaction join(Rollout rollout, Instance instance) {
    Assignment assignment = rollout.assignment(instance, 0);
    return put(Key.of(assignment.key()), utf8(assignment.value()))
        .put(startedWith(rollout, instance), new byte[0]);
  }

  /** Deselects instances that are stopping, or that the changes do not affect. */
  public Transaction release(Rollout rollout, List<Instance> instances) {
    for (Instance instance : instances) {
      delete(KeyRange.single(Key.of(rollout.assignment(instance, 0).key())));
      if (rollout.run().options().restart()) {
        delete(KeyRange.single(startedWith(rollout, instance)));
      }
    }
    return this;
  }

  private static Key startedWith(Rollout rollout, Instance instance) {
    return Key.of(RolloutKeys.startedWith(rollout.draft().id()) + instance.id());
  }

  /**
   * Marks instances as needing a restart, because they still run with other values than the stored
   * ones. One key is written for each instance, under the draft's ID.
   */
  public Transaction awaitRestart(Draft draft, List<Instance> instances) {
    String prefix = RolloutKeys.awaitingRestart(draft.id());
    instances.forEach(one -> put(Key.of(prefix + one.id()), new byte[0]));
    return this;
  }

  public Transaction request(List<RestartRequest> written, List<RestartRequest> deleted) {
    written.forEach(one -> put(Key.of(one.key()), utf8(one.value())));
    deleted.forEach(one -> deleteIfPresent(Key.of(one.key())));
    return this;
  }

  /** Asks these instances for their counts of errors, and deletes the requests to all others. */
  public Transaction requestErrors(Rollout rollout, List<Instance> asked) {
    List<ErrorRequest> requests =
        asked.stream()
            .map(
                one ->
                    new ErrorRequest(
                        one.application(), one.id(), rollout.run().id(), rollout.run().check()))
            .toList();
    List<String> keys = requests.stream().map(ErrorRequest::key).toList();
    requests.forEach(one -> put(Key.of(one.key()), utf8(one.value())));
    reader.errorRequests(rollout).stream()
        .filter(one -> !keys.contains(one.key()))
        .forEach(one -> deleteIfPresent(Key.of(one.key())));
    return this;
  }

  public Transaction unassign(Rollout rollout) {
    reader.assignments(rollout).forEach(one -> delete(KeyRange.single(Key.of(one.key()))));
    return requestErrors(rollout, List.of());
  }

  /**
   * Marks a rollout as no longer in progress, and deselects its instances.
   *
   * @param other the name of another rollout of the same target that is still in progress, if any
   */
  public Transaction deactivate(Rollout rollout, Optional<String> other) {
    Key key = RolloutKeys.active(rollout.target());
    unassign(rollout).unlessChanged(key);
    return other.isPresent() ? put(key, utf8(other.get())) : delete(KeyRange.single(key));
  }

  /**
   * Adds the put or delete of one key. {@code present} is the key's metadata as it was read, and
   * the transaction fails if the key has been modified since.
   */
  public Transaction change(Present present, Change change) {
    compares.add(Present.unchanged(present.key(), present.modRevision()));
    operations.addAll(present.become(change.after()));
    return this;
  }

  /**
   * Adds the writes of a draft's changes. Throws DRAFT_CONFLICT if a key no longer has the value
   * that it had when the draft was created.
   */
  public Transaction changeAll(List<Change> changes) {
    List<Key> conflicts = new ArrayList<>();
    for (Change change : changes) {
      RolloutReader.Held held = reader.held(change.key());
      if (!held.value().equals(change.before())) {
        conflicts.add(change.key());
      }
      change(held.present(), change);
    }
    if (!conflicts.isEmpty()) {
      throw conflict(conflicts);
    }
    return this;
  }

  public static StoreException conflict(List<Key> keys) {
    return new StoreException(
        EtcdError.DRAFT_CONFLICT,
        Texts.keys(keys) + " changed after the draft was created; create it again");
  }

  public Transaction markCompleted(Draft draft) {
    KeyRange started = KeyRange.prefix(RolloutKeys.startedWith(draft.id()));
    if (reader.count(started) > 0) {
      delete(started);
    }
    return put(RolloutKeys.completed(draft.id()), new byte[0]);
  }

  public Transaction addAll(List<Operation> writes) {
    operations.addAll(writes);
    return this;
  }

  private Transaction put(Key key, byte[] value) {
    return put(Command.Put.of(key, value));
  }

  public Transaction put(Command.Put put) {
    operations.add(put);
    return this;
  }

  private Transaction delete(KeyRange range) {
    operations.add(new Command.DeleteRange(range, false));
    return this;
  }

  private static byte[] utf8(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }
}
