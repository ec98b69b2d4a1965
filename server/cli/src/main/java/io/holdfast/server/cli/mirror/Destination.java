package io.holdfast.server.cli.mirror;

import com.google.common.collect.Lists;
import io.holdfast.driver.Bytes;
import io.holdfast.driver.Connection;
import io.holdfast.driver.DeleteRequest;
import io.holdfast.driver.ErrorReason;
import io.holdfast.driver.ErrorState;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.Operation;
import io.holdfast.driver.PutRequest;
import io.holdfast.driver.RangeRequest;
import io.holdfast.driver.RangeResult;
import io.holdfast.driver.TxnRequest;
import io.holdfast.driver.TxnResult;
import io.holdfast.driver.WatchEvent;
import io.holdfast.driver.admin.Administration;
import io.holdfast.driver.rollout.KeyChange;
import io.holdfast.driver.rollout.Rollouts;
import io.holdfast.driver.rollout.Value;
import io.holdfast.server.cli.content.Folder;
import io.holdfast.server.reserved.CompanionKey;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Writes events to the other cluster in one revision, and retries while it is unreachable. */
final class Destination {
  /** The default limits of a transaction. */
  private static final int OPERATIONS_MAX = 128;

  private static final int BYTES_MAX = 1 << 20;
  private static final Duration PAUSE = Duration.ofSeconds(1);

  private final Connection store;
  private final PrefixMapping renaming;
  private final Consumer<String> notes;
  private boolean hasLargeRevisions = true;

  Destination(Connection store, PrefixMapping renaming, Consumer<String> notes) {
    this.store = store;
    this.renaming = renaming;
    this.notes = notes;
  }

  /**
   * Writes the last event of each key.
   *
   * @param units the events of a key and of its content type, which must share a revision
   * @param large whether to write more than a transaction takes
   * @return false if they are too much for one revision, and were not written
   */
  boolean write(List<List<WatchEvent>> units, boolean large) {
    // Empty for a delete.
    Map<Bytes, Optional<Bytes>> values = new LinkedHashMap<>();
    for (List<WatchEvent> unit : units) {
      for (WatchEvent event : unit) {
        values.put(
            renaming.of(event.keyValue().key()),
            Optional.of(event.keyValue().value())
                .filter(any -> event.type() == WatchEvent.Type.PUT));
      }
    }
    long bytes =
        values.entrySet().stream()
            .mapToLong(
                one -> (long) one.getKey().length() + one.getValue().map(Bytes::length).orElse(0))
            .sum();
    if (units.size() == 1 || (values.size() <= OPERATIONS_MAX && bytes <= BYTES_MAX)) {
      try {
        transactions(operations(values));
        return true;
      } catch (HoldfastException refused) {
        if (units.size() == 1
            || (refused.errorState() != ErrorState.MESSAGE_TOO_LARGE
                && refused.reason() != ErrorReason.TOO_MANY_OPERATIONS)) {
          throw refused;
        }
      }
    }
    return large && hasLargeRevisions && writeLarge(values);
  }

  private boolean writeLarge(Map<Bytes, Optional<Bytes>> values) {
    Map<Bytes, Optional<Bytes>> loneTypes = new LinkedHashMap<>(values);
    List<KeyChange> changes = new ArrayList<>();
    values.forEach(
        (key, value) -> {
          if (CompanionKey.owner(key.toByteArray()).isEmpty()) {
            Bytes typeKey = Folder.typeKey(key);
            Optional<Bytes> type = values.getOrDefault(typeKey, Optional.empty());
            changes.add(
                new KeyChange(
                    key, value.map(bytes -> new Value(bytes, type)), OptionalLong.empty()));
            loneTypes.remove(key);
            if (value.isPresent()
                ? type.filter(name -> name.length() > 0).isPresent()
                : type.isEmpty()) {
              loneTypes.remove(typeKey);
            }
          }
        });
    if (changes.size() > Rollouts.KEYS_MAX) {
      return false;
    }
    try {
      detachLeases(changes);
      retrying(() -> Administration.of(store).rollouts().apply(changes));
    } catch (HoldfastException refused) {
      hasLargeRevisions = refused.errorState() != ErrorState.NOT_SUPPORTED;
      if (mayPassInParts(refused)) {
        return false;
      }
      throw refused;
    }
    transactions(operations(loneTypes));
    return true;
  }

  /** A large revision has limits of its own, and needs a user who may also read the keys. */
  private static boolean mayPassInParts(HoldfastException refused) {
    return switch (refused.errorState()) {
      case NOT_SUPPORTED, INVALID_ARGUMENT, MESSAGE_TOO_LARGE, INVALID_AUTHORISATION -> true;
      case PERMISSION_DENIED -> refused.reason() == ErrorReason.OTHER;
      default -> false;
    };
  }

  /** A large revision keeps the lease of a key, but the copy must not expire with it. */
  private void detachLeases(List<KeyChange> changes) {
    List<Operation> reads =
        changes.stream()
            .filter(change -> change.value().isPresent())
            .<Operation>map(change -> RangeRequest.of(KeyRange.single(change.key())).keysOnly())
            .toList();
    transactions(
        transactions(reads).stream()
            .flatMap(result -> result.results().stream())
            .flatMap(result -> ((RangeResult) result).keyValues().stream())
            .filter(pair -> pair.leaseId() != 0)
            .<Operation>map(pair -> PutRequest.of(pair.key(), Bytes.EMPTY).keepingValue())
            .toList());
  }

  private static List<Operation> operations(Map<Bytes, Optional<Bytes>> values) {
    List<Operation> operations = new ArrayList<>();
    values.forEach(
        (key, value) ->
            operations.add(
                value.isPresent()
                    ? PutRequest.of(key, value.get())
                    : DeleteRequest.of(KeyRange.single(key))));
    return operations;
  }

  private List<TxnResult> transactions(List<Operation> operations) {
    List<TxnResult> results = new ArrayList<>();
    for (List<Operation> part : Lists.partition(operations, OPERATIONS_MAX)) {
      results.add(retrying(() -> store.txn(new TxnRequest(List.of(), part, List.of()))));
    }
    return results;
  }

  /** The requests have no conditions, so it does no harm if one is executed twice. */
  private <T> T retrying(Supplier<T> request) {
    while (true) {
      try {
        return request.get();
      } catch (HoldfastException failed) {
        if (!failed.errorState().isTransient() || Thread.currentThread().isInterrupted()) {
          throw failed;
        }
        notes.accept("destination unreachable, retrying: " + failed.getMessage());
        LockSupport.parkNanos(PAUSE.toNanos());
      }
    }
  }
}
