package io.holdfast.server.configuration.check;

import io.holdfast.formats.keys.StoredValue;
import io.holdfast.formats.text.Octets;
import io.holdfast.server.apply.Command;
import io.holdfast.server.apply.Operation;
import io.holdfast.server.error.EtcdError;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.reserved.CompanionKey;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The puts and deletes that an operation performs at one revision. A transaction with comparisons
 * has one such write for each possible outcome.
 */
public record Write(List<Command.Put> puts, List<KeyRange> deletes) {
  private static final Write NOTHING = new Write(List.of(), List.of());
  private static final int OUTCOMES_MAX = 64;
  private static final int SMALL_BYTES = 8 << 10;

  /**
   * Returns the possible outcomes of an operation: one write for each combination of transaction
   * branches that changes keys matching {@code inQuestion}. The transaction's conditions are not
   * evaluated, because the keys may change before it is applied.
   *
   * @throws io.holdfast.server.error.StoreException TOO_MANY_BRANCHES_FOR_SCHEMA_CHECK
   */
  public static List<Write> outcomesOf(Operation operation, Predicate<KeyRange> inQuestion) {
    List<Write> outcomes = outcomes(operation, inQuestion);
    if (outcomes.size() == 1) {
      return outcomes.get(0).isEmpty() ? List.of() : outcomes;
    }
    return outcomes.stream().filter(write -> !write.isEmpty()).toList();
  }

  /** Returns the puts in all branches of an operation. */
  static List<Command.Put> allPuts(Operation operation) {
    if (operation instanceof Command.Txn txn) {
      return Stream.concat(txn.success().stream(), txn.failure().stream())
          .flatMap(one -> allPuts(one).stream())
          .toList();
    }
    return operation instanceof Command.Put put ? List.of(put) : List.of();
  }

  private static List<Write> outcomes(Operation operation, Predicate<KeyRange> inQuestion) {
    if (operation instanceof Command.Put put && inQuestion.test(ownerOf(put.key().bytes()))) {
      return List.of(new Write(List.of(put), List.of()));
    }
    if (operation instanceof Command.DeleteRange delete
        && inQuestion.test(
            delete.range().isSingle() ? ownerOf(delete.range().start()) : delete.range())) {
      return List.of(new Write(List.of(), List.of(delete.range())));
    }
    if (!(operation instanceof Command.Txn txn)) {
      return List.of(NOTHING);
    }
    List<Write> success = outcomes(txn.success(), inQuestion);
    return txn.compares().isEmpty()
        ? success
        : Stream.concat(success.stream(), outcomes(txn.failure(), inQuestion).stream())
            .distinct()
            .toList();
  }

  private static List<Write> outcomes(List<Operation> branch, Predicate<KeyRange> inQuestion) {
    List<Write> combined = List.of(new Write(new ArrayList<>(), new ArrayList<>()));
    for (Operation operation : branch) {
      List<Write> next = outcomes(operation, inQuestion);
      if (combined.size() * next.size() > OUTCOMES_MAX) {
        throw EtcdError.TOO_MANY_BRANCHES_FOR_SCHEMA_CHECK.asException();
      }
      List<Write> longer = new ArrayList<>();
      for (Write start : combined) {
        for (Write end : next) {
          Write both =
              next.size() == 1
                  ? start
                  : new Write(new ArrayList<>(start.puts), new ArrayList<>(start.deletes));
          both.puts.addAll(end.puts);
          both.deletes.addAll(end.deletes);
          longer.add(both);
        }
      }
      combined = longer;
    }
    return combined;
  }

  /**
   * Returns a key as a single-key range. For a key that stores another key's content type, returns
   * that other key.
   */
  static KeyRange ownerOf(byte[] key) {
    return KeyRange.single(CompanionKey.owner(key).orElse(key));
  }

  /** Whether the keys and values that this write puts total at most 8 KiB. */
  boolean isSmall() {
    long bytes = 0;
    for (Command.Put put : puts) {
      bytes += put.key().bytes().length + put.value().length;
    }
    return bytes <= SMALL_BYTES;
  }

  boolean isEmpty() {
    return puts.isEmpty() && deletes.isEmpty();
  }

  /**
   * Returns the written keys. A key that stores a content type is replaced by the key that it
   * describes.
   */
  public Stream<KeyRange> ranges() {
    return Stream.concat(
        puts.stream().map(put -> ownerOf(put.key().bytes())),
        deletes.stream().map(one -> one.isSingle() ? ownerOf(one.start()) : one));
  }

  boolean touches(KeyRange range) {
    return ranges().anyMatch(range::overlaps);
  }

  /**
   * Returns a map from each written key to its new value, or to an empty value if the key is
   * deleted. There is no map if the outcome cannot be known without reading the store, as for a
   * range delete or a put with {@code ignoreValue}.
   */
  Optional<Map<Octets, Optional<StoredValue>>> byKey() {
    if (puts.stream().anyMatch(Command.Put::ignoreValue)
        || !deletes.stream().allMatch(KeyRange::isSingle)) {
      return Optional.empty();
    }
    Map<Octets, Optional<StoredValue>> values = new LinkedHashMap<>();
    for (KeyRange deleted : deletes) {
      if (CompanionKey.owner(deleted.start()).isEmpty()) {
        values.put(Octets.of(deleted.start()), Optional.empty());
      }
    }
    KeyState.EMPTY
        .after(this)
        .values()
        .forEach((key, value) -> values.put(key, Optional.of(value)));
    // A key's content type is stored in a separate key. If the write changes only the content type,
    // the key keeps its stored value, which is not known here. Return empty in that case.
    return ranges().allMatch(key -> values.containsKey(Octets.of(key.start())))
        ? Optional.of(values)
        : Optional.empty();
  }
}
