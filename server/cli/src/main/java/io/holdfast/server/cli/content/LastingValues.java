package io.holdfast.server.cli.content;

import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.holdfast.driver.Bytes;
import io.holdfast.driver.Connection;
import io.holdfast.driver.ErrorState;
import io.holdfast.driver.HoldfastException;
import io.holdfast.server.cli.access.CommandFailure;
import io.holdfast.server.cli.plan.Plans;
import io.holdfast.server.cli.rpc.KeyContent;
import io.holdfast.server.cli.rpc.StoreQueries;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * The values that keys will have once their temporary changes are undone. A copy has no deadline,
 * so the commands that make one take these instead of the stored values.
 *
 * @param byKey has only the keys that a deadline will change; an empty value means a deletion
 */
public record LastingValues(SortedMap<Bytes, Optional<KeyContent>> byKey) {
  /**
   * Calls a function that reads keys under some prefixes, and passes it their lasting values. Fails
   * if a temporary change begins or ends meanwhile, because the keys might not match them then.
   */
  public static <T> T around(
      Connection store, List<String> prefixes, Function<LastingValues, T> reading) {
    LastingValues before = read(store, prefixes);
    T result = reading.apply(before);
    if (!before.equals(read(store, prefixes))) {
      throw CommandFailure.failed(
          "a temporary change has just begun or ended", "Run the command again.");
    }
    return result;
  }

  /**
   * Reads the lasting values for a command that writes. If the store cannot tell them, it gets a
   * note and none, because its write may be the very repair of a restore that fails.
   */
  public static LastingValues forWriting(
      Connection store, List<String> prefixes, Consumer<String> notes) {
    try {
      return read(store, prefixes);
    } catch (HoldfastException failed) {
      if (failed.errorState() != ErrorState.WRONG_STATE) {
        throw failed;
      }
      notes.accept("warning: temporary values count as lasting ones: " + failed.summary());
      return new LastingValues(new TreeMap<>());
    }
  }

  static LastingValues read(Connection store, List<String> prefixes) {
    return new LastingValues(
        Plans.ifAvailable(() -> StoreQueries.restores(store, prefixes)).orElseGet(TreeMap::new));
  }

  /** Gives some keys, by their full names, their lasting values. */
  public void applyTo(Map<Bytes, KeyContent> keys) {
    byKey.forEach((key, lasting) -> keys.compute(key, (same, temporary) -> lasting.orElse(null)));
  }

  /** Whether a temporary change has added a key, which its deadline deletes. */
  public boolean isAdded(Bytes key) {
    return byKey.containsKey(key) && byKey.get(key).isEmpty();
  }

  /** Returns those of the keys with one of these prefixes. */
  public LastingValues under(List<String> prefixes) {
    return new LastingValues(
        Maps.filterKeys(
            byKey, key -> prefixes.stream().map(Bytes::utf8).anyMatch(key::startsWith)));
  }

  /**
   * Returns the changes for files that describe lasting values. A temporary change stays if the
   * files agree with what its deadline restores.
   *
   * @param ofStored the changes that make the stored keys match the files
   * @param ofLasting those that would make the lasting values match them
   * @throws CommandFailure if the files have a temporary value, which no write can make last
   */
  public Changes spare(Changes ofStored, Supplier<Changes> ofLasting, Consumer<String> notes) {
    if (byKey.isEmpty()) {
      return ofStored;
    }
    Set<Bytes> differing = keysOf(ofLasting.get());
    Sets.difference(differing, keysOf(ofStored)).forEach(this::requireNotTemporary);
    List<Change> kept = new ArrayList<>();
    for (Change change : ofStored.all()) {
      if (byKey.containsKey(change.key()) && !differing.contains(change.key())) {
        notes.accept(change.key().asUtf8() + " keeps its temporary change until the deadline");
      } else {
        kept.add(change);
      }
    }
    return new Changes(kept, ofStored.spared(), ofStored.order());
  }

  private static Set<Bytes> keysOf(Changes changes) {
    return changes.all().stream().map(Change::key).collect(Collectors.toSet());
  }

  /** Fails if a deadline will undo what a key has now, even if it is written again. */
  public void requireNotTemporary(Bytes key) {
    if (byKey.containsKey(key)) {
      throw CommandFailure.failed(
          key.asUtf8() + " is as you ask, but only until the deadline of a temporary change",
          "To keep it, run holdfast rollout cancel-deadline with the rollout that holdfast config show names.");
    }
  }

  /** Returns a note for each key whose stored value is not the lasting one. */
  public List<String> notes() {
    return byKey.keySet().stream()
        .map(key -> key.asUtf8() + " has a temporary change, which is left out")
        .toList();
  }
}
