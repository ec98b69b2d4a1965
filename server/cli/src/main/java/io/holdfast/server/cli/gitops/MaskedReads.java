package io.holdfast.server.cli.gitops;

import io.holdfast.driver.Bytes;
import io.holdfast.driver.Connection;
import io.holdfast.driver.ErrorState;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.admin.Preview;
import io.holdfast.server.cli.content.Change;
import io.holdfast.server.cli.content.Folder;
import io.holdfast.server.cli.plan.Previewer;
import io.holdfast.server.cli.rpc.KeyContent;
import io.holdfast.server.cli.rpc.StoreQueries;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.stream.Collectors;

/**
 * Reads layers for {@code plan}. A user who may only plan a layer gets its keys with the secrets
 * masked, and has to ask the store whether a file has the same secret. Thread-safe.
 */
final class MaskedReads implements StoredApplication.Reader {
  private final Connection store;
  private volatile boolean masked;

  MaskedReads(Connection store) {
    this.store = store;
  }

  @Override
  public SortedMap<Bytes, KeyContent> read(Folder folder) {
    try {
      return folder.read(store, 0);
    } catch (HoldfastException failed) {
      if (failed.errorState() != ErrorState.PERMISSION_DENIED) {
        throw failed;
      }
      SortedMap<Bytes, KeyContent> keys =
          folder.contents(StoreQueries.maskedKeys(store, folder.path()).orElseThrow(() -> failed));
      masked = true;
      return keys;
    }
  }

  @Override
  public String role() {
    return "planner";
  }

  /** Replaces each masked value with that of the files, if the store says that they are equal. */
  @Override
  public Optional<StoredApplication> corrected(StoredApplication stored, List<Change> changes) {
    List<Change> updates =
        changes.stream().filter(Comparison.CREATES.or(Comparison.DELETES).negate()).toList();
    if (!masked || updates.isEmpty()) {
      return Optional.empty();
    }
    Preview preview =
        Previewer.of(
            store,
            List.of(updates.stream().map(Change::conditional).toList()),
            Preview.Options.DEFAULT);
    Set<Bytes> equal =
        preview.writes().stream()
            .filter(write -> write.action() == Preview.Action.NONE)
            .map(Preview.Write::key)
            .collect(Collectors.toSet());
    SortedMap<Bytes, KeyContent> keys = stored.contents();
    for (Change update : updates) {
      if (equal.contains(update.key())) {
        KeyContent held = update.before().orElseThrow();
        Bytes value = update.after().orElseThrow().value();
        keys.put(
            update.key(),
            new KeyContent(value, held.contentType(), held.modRevision(), held.leaseId()));
      }
    }
    return Optional.of(StoredApplication.of(stored.place(), keys)).filter(any -> !equal.isEmpty());
  }
}
