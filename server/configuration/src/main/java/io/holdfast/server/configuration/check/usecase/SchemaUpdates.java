package io.holdfast.server.configuration.check.usecase;

import io.holdfast.server.apply.AppliedListener;
import io.holdfast.server.apply.Command;
import io.holdfast.server.apply.Operation;
import io.holdfast.server.configuration.check.Catalog;
import io.holdfast.server.configuration.check.SchemaCache;
import io.holdfast.server.configuration.check.Write;
import io.holdfast.server.configuration.model.NamedLayers;
import io.holdfast.server.member.replica.MemberContext;
import io.holdfast.server.member.replica.PinnedView;
import io.holdfast.server.member.replica.StoreView;
import io.holdfast.server.mvcc.CommittedRevision;
import io.holdfast.server.mvcc.Event;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.mvcc.MvccStore;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;

/** Keeps the index of schemas current. Applied changes are reported on the Raft loop. */
final class SchemaUpdates implements AppliedListener {
  private final MemberContext member;
  private final SchemaCache cache;

  /**
   * The keys written by the batch of Raft entries that is being applied, if they hold schemas or an
   * application's list of shared layers.
   */
  private final Queue<byte[]> unreported = new ConcurrentLinkedQueue<>();

  SchemaUpdates(MemberContext member, SchemaCache cache) {
    this.member = member;
    this.cache = cache;
    reload(member.store(), cache.index()::reload);
  }

  /**
   * Updates the schema index right after a write that this member has received. Waiting for the
   * {@link AppliedListener} callbacks would be too late, because the client gets its response
   * before they run.
   *
   * @param deletedTargets the keys or prefixes whose schemas the write may have deleted
   */
  void written(List<Write> writes, Set<String> deletedTargets) {
    writes.forEach(this::written);
    deletedTargets.forEach(this::reload);
  }

  private void written(Write write) {
    long revision = member.store().currentRevision();
    Set<String> targets = new HashSet<>();
    for (Command.Put put : write.puts()) {
      cache.index().written(put.key().bytes(), put.value(), revision).ifPresent(targets::add);
    }
    for (KeyRange deleted : write.deletes()) {
      cache.index().written(deleted.start(), new byte[0], revision).ifPresent(targets::add);
    }
    targets.forEach(this::reload);
  }

  /**
   * Updates the schema index for the batch of Raft entries that is being applied. A client can read
   * a schema before the batch ends, and then expects it to be in effect.
   */
  void includeCurrentBatch() {
    for (byte[] key : unreported) {
      cache
          .index()
          .written(key, new byte[0], member.store().currentRevision())
          .ifPresent(this::reload);
    }
  }

  @Override
  public void executing(Command command) {
    if (command instanceof Operation operation) {
      noteSchemaKeys(operation);
    }
  }

  private void noteSchemaKeys(Operation operation) {
    if (operation instanceof Command.Txn txn) {
      txn.success().forEach(this::noteSchemaKeys);
      txn.failure().forEach(this::noteSchemaKeys);
    } else if (operation instanceof Command.Put put
        && (Catalog.KEYS.contains(put.key()) || NamedLayers.RECORDS.contains(put.key()))) {
      unreported.add(put.key().bytes());
    } else if (operation instanceof Command.DeleteRange delete
        && Catalog.KEYS.containsAll(delete.range())) {
      unreported.add(delete.range().start());
    }
  }

  @Override
  public void batchApplied(List<CommittedRevision> committed) {
    update(committed);
    unreported.clear();
  }

  private void update(List<CommittedRevision> committed) {
    Set<String> targets = new HashSet<>();
    for (CommittedRevision revision : committed) {
      if (revision.isLarge()) {
        reload(member.store(), cache.index()::reload);
        return;
      }
      for (Event event : revision.events()) {
        cache
            .index()
            .written(event.keyValue().key(), event.keyValue().value(), revision.revision())
            .ifPresent(targets::add);
      }
    }
    targets.forEach(this::reload);
  }

  @Override
  public void stateReplaced(MvccStore store) {
    reload(store, cache.index()::reload);
    cache.clear();
  }

  private void reload(String target) {
    reload(member.store(), view -> cache.index().reload(view, target));
  }

  /**
   * Reloads from a current view of the store. The view is taken under the lock, so that an older
   * one never follows a newer one.
   */
  private synchronized void reload(MvccStore store, Consumer<StoreView> reader) {
    PinnedView.retrying(
        () -> {
          reader.accept(PinnedView.of(store));
          return store;
        });
  }
}
