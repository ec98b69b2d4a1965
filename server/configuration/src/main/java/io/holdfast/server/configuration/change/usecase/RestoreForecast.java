package io.holdfast.server.configuration.change.usecase;

import io.holdfast.formats.keys.StoredValue;
import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.formats.text.Octets;
import io.holdfast.formats.text.WorkMeter;
import io.holdfast.server.apply.Command;
import io.holdfast.server.apply.Operation;
import io.holdfast.server.auth.Caller;
import io.holdfast.server.configuration.change.Change;
import io.holdfast.server.configuration.change.Present;
import io.holdfast.server.configuration.change.Rollout;
import io.holdfast.server.configuration.change.RolloutKeys;
import io.holdfast.server.configuration.change.RolloutReader;
import io.holdfast.server.configuration.change.Summary;
import io.holdfast.server.configuration.change.Value;
import io.holdfast.server.configuration.change.approval.ChosenBranches;
import io.holdfast.server.configuration.change.approval.WrittenKeys;
import io.holdfast.server.configuration.change.restore.Restore;
import io.holdfast.server.configuration.check.PendingRestores;
import io.holdfast.server.configuration.model.PendingRestore;
import io.holdfast.server.member.replica.StoreView;
import io.holdfast.server.mvcc.Key;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.reserved.CompanionKey;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Computes what a write amounts to after the deadlines of temporary changes. Thread-safe. */
record RestoreForecast(StepRunner steps) implements PendingRestores {
  @Override
  public List<PendingRestore> pendingRestores(
      StoreView store, Caller caller, ApplicationKeys application) {
    return new TemporaryChanges(steps, new RolloutReader(store))
        .restoresOf(application, steps.permissions(caller));
  }

  @Override
  public Map<Octets, Optional<StoredValue>> lastingValues(
      StoreView store, Caller caller, List<String> prefixes) {
    return new TemporaryChanges(steps, new RolloutReader(store))
        .lastingValues(prefixes, steps.permissions(caller));
  }

  @Override
  public boolean mayAffect(Operation write) {
    return steps
        .index()
        .mayHaveDeadline(one -> TemporaryChanges.isNear(one, write, steps.gate().rules()));
  }

  @Override
  public List<Future> futuresOf(
      Operation operation, StoreView store, StoreView assumed, Caller caller) {
    RolloutReader reader = new RolloutReader(store);
    List<Summary> near =
        steps.index().withDeadline(reader).stream()
            .filter(one -> TemporaryChanges.isNear(one, operation, steps.gate().rules()))
            .sorted(Comparator.comparingLong(Summary::dueMillis))
            .toList();
    // A write of a temporary change's own record is its restore, which must not wait for others.
    if (near.isEmpty()
        || WrittenKeys.overlap(
            operation,
            near.stream().map(one -> KeyRange.single(RolloutKeys.record(one.name()))).toList())) {
      return List.of();
    }
    Command.Txn write = ChosenBranches.of(operation, assumed).write();
    Permissions viewer = steps.permissions(caller);
    List<Operation> restores = new ArrayList<>();
    Map<Key, Optional<Value>> rewritten = new LinkedHashMap<>();
    List<Future> futures = new ArrayList<>();
    for (Rollout done : near.stream().flatMap(reader::rolloutOf).toList()) {
      // Two temporary changes can have one document, so each restore starts from the earlier ones.
      Map<Key, Optional<Value>> without = valuesAfter(restores, reader, done);
      Map<Key, Optional<Value>> with = valuesAfter(write.success(), reader, done);
      with.replaceAll(rewritten::getOrDefault);
      List<Change> plain = readable(reader, done, without, viewer);
      plain.forEach(one -> restores.addAll(operations(one.key(), one.after())));
      readable(reader, done, with, viewer).stream()
          .filter(one -> with.containsKey(one.key()))
          .forEach(one -> rewritten.put(one.key(), one.after()));
      if (!plain.isEmpty()) {
        futures.add(
            new Future(
                Optional.of(done).filter(viewer::maySee).map(Rollout::title),
                List.copyOf(restores),
                replacing(write, rewritten)));
      }
    }
    return futures;
  }

  private List<Change> readable(
      RolloutReader reader, Rollout done, Map<Key, Optional<Value>> assumed, Permissions viewer) {
    return Restore.assuming(reader, steps.member().store(), done, assumed).changes().stream()
        .filter(one -> viewer.mayRead(one.key()))
        .toList();
  }

  /** Returns the values that some puts and deletes give the keys of a temporary change. */
  private static Map<Key, Optional<Value>> valuesAfter(
      List<Operation> writes, RolloutReader reader, Rollout done) {
    Map<Key, Optional<Value>> values = new HashMap<>();
    Set<Key> keys =
        reader.changes(done.draft()).stream().map(Change::key).collect(Collectors.toSet());
    Map<Key, byte[]> types = new HashMap<>();
    for (Operation write : writes) {
      if (write instanceof Command.DeleteRange delete) {
        WorkMeter.spend(keys.size());
        keys.stream()
            .filter(delete.range()::contains)
            .forEach(key -> values.put(key, Optional.empty()));
      } else if (write instanceof Command.Put put && !put.ignoreValue()) {
        CompanionKey.owner(put.key().bytes())
            .ifPresent(owner -> types.put(Key.of(owner), put.value()));
        if (keys.contains(put.key())) {
          values.put(put.key(), Optional.of(Value.of(put.value(), new byte[0])));
        }
      }
    }
    values.replaceAll(
        (key, value) ->
            value.map(
                one -> new Value(one.bytes(), Octets.of(types.getOrDefault(key, new byte[0])))));
    return values;
  }

  /** Returns a write in which some keys get other values. */
  private static Command.Txn replacing(Command.Txn write, Map<Key, Optional<Value>> values) {
    List<Operation> operations = new ArrayList<>(write.success());
    operations.removeIf(
        one ->
            one instanceof Command.Put put
                && values.containsKey(
                    CompanionKey.owner(put.key().bytes()).map(Key::of).orElse(put.key())));
    values.forEach((key, value) -> operations.addAll(operations(key, value)));
    return new Command.Txn(List.of(), operations, List.of());
  }

  private static List<Operation> operations(Key key, Optional<Value> value) {
    return new Present(key, 0, 0, false).become(value);
  }
}
