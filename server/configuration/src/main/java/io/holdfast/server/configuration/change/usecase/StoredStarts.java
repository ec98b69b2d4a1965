package io.holdfast.server.configuration.change.usecase;

import io.holdfast.formats.saved.StartRecord;
import io.holdfast.formats.saved.StartValues;
import io.holdfast.formats.text.WorkMeter;
import io.holdfast.server.apply.Command;
import io.holdfast.server.configuration.change.RolloutReader;
import io.holdfast.server.configuration.change.StartScope;
import io.holdfast.server.configuration.change.Transaction;
import io.holdfast.server.logging.SparseLog;
import io.holdfast.server.mvcc.Key;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.mvcc.KeyValue;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutput;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Reads and updates what is stored about the starts of one application version: its {@link
 * StartRecord}, and the configuration values of its last successful start (the "last good values").
 * Updates are collected in a transaction. Each object is used once.
 */
final class StoredStarts {
  private static final SparseLog UNREADABLE =
      SparseLog.of(System.getLogger(StoredStarts.class.getName()));

  /**
   * The last good values are split across keys of this size. Each must fit into the request of a
   * client that copies or re-encrypts it.
   */
  private static final int PART_BYTES = 256 << 10;

  /**
   * The number in the name of the first key that holds last good values. Starting at 100 gives all
   * numbers three digits, so that the keys are read in order.
   */
  private static final int FIRST_PART = 100;

  private interface Encoder {
    void write(DataOutput out) throws IOException;
  }

  private interface Decoder<T> {
    T read(DataInputStream in) throws IOException;
  }

  private final RolloutReader reader;
  private final StartScope scope;
  private final String name;
  private final Transaction transaction;
  private final StartRecord record;

  StoredStarts(RolloutReader reader, StartScope scope, String version, String program) {
    this.reader = reader;
    this.scope = scope;
    // One application version can have several main classes ("programs"), such as a service and a
    // batch job, and each gets its own start record. Earlier client libraries sent no program name.
    // If a record without one exists, keep using it.
    boolean unnamed = program.isEmpty() || reader.pair(recordKey(scope.name(version))).isPresent();
    this.name = scope.name(unnamed ? version : version + "\n" + program);
    this.transaction = new Transaction(reader).unlessChanged(recordKey(name));
    this.record =
        read(KeyRange.single(recordKey(name)), StartRecord::read).orElse(StartRecord.NONE);
  }

  StartRecord record() {
    return record;
  }

  Transaction transaction() {
    return transaction;
  }

  /**
   * Returns the configuration values saved at the application's last successful start. Returns
   * empty if none are saved, or if someone has deleted or edited the keys that store them.
   */
  Optional<StartValues> goodValues() {
    return read(parts(name), StartValues::read)
        .filter(values -> values.fingerprint().equals(record.good()));
  }

  void store(StartRecord next) {
    if (next.equals(record)) {
      return;
    }
    transaction.put(Command.Put.of(recordKey(name), bytes(next::write)));
    if (record.equals(StartRecord.NONE) || !next.good().equals(record.good())) {
      evictVersions(!next.good().isEmpty());
    }
  }

  void storeGoodValues(StartValues values) {
    Set<Key> unused = new LinkedHashSet<>(reader.names(parts(name)).toList());
    byte[] all = bytes(values::write);
    for (int from = 0; from < all.length; from += PART_BYTES) {
      Key key = Key.of(StartScope.VALUES + name + "." + (FIRST_PART + from / PART_BYTES));
      unused.remove(key);
      transaction.put(
          Command.Put.of(
              key, Arrays.copyOfRange(all, from, Math.min(all.length, from + PART_BYTES))));
    }
    unused.forEach(transaction::deleteIfPresent);
  }

  void deleteGoodValues() {
    reader.names(parts(name)).forEach(transaction::deleteIfPresent);
  }

  /**
   * Stores the metric labels of the latest fallback to the last good values, or deletes them if
   * {@code notice} is empty.
   */
  void storeFallback(Optional<byte[]> notice) {
    Key key = Key.of(StartScope.FALLBACKS + scope.name());
    if (!Arrays.equals(reader.pair(key).map(KeyValue::value).orElse(null), notice.orElse(null))) {
      transaction.replace(key, notice);
    }
  }

  /**
   * Deletes the start records of the oldest application versions beyond the limit. Versions that
   * have started successfully are counted separately from the others, so that failing versions do
   * not displace them.
   */
  private void evictVersions(boolean started) {
    List<String> evicted =
        reader.keys(KeyRange.prefix(StartScope.RECORDS + scope.name())).stream()
            .sorted(Comparator.comparingLong(KeyValue::modRevision).reversed())
            .map(pair -> Key.of(pair.key()).toString().substring(StartScope.RECORDS.length()))
            .filter(other -> !other.equals(name) && started == (reader.count(parts(other)) > 0))
            .skip(StartRecord.VERSIONS_MAX - 1L)
            .toList();
    for (String other : evicted) {
      transaction.replace(recordKey(other), Optional.empty());
      reader.names(parts(other)).forEach(transaction::deleteIfPresent);
    }
  }

  private static Key recordKey(String name) {
    return Key.of(StartScope.RECORDS + name);
  }

  private static KeyRange parts(String name) {
    return KeyRange.prefix(StartScope.VALUES + name + ".");
  }

  private <T> Optional<T> read(KeyRange range, Decoder<T> decoder) {
    ByteArrayOutputStream all = new ByteArrayOutputStream();
    reader.view().forEach(range, true, pair -> all.writeBytes(pair.value()));
    if (all.size() == 0) {
      return Optional.empty();
    }
    WorkMeter.hold(3L * all.size());
    try {
      return Optional.of(
          decoder.read(new DataInputStream(new ByteArrayInputStream(all.toByteArray()))));
    } catch (IOException malformed) {
      UNREADABLE.say(
          () -> "the key " + Key.of(range.start()) + " is unreadable; the next start replaces it");
      return Optional.empty();
    }
  }

  private static byte[] bytes(Encoder encoder) {
    ByteArrayOutputStream all = new ByteArrayOutputStream();
    try {
      encoder.write(new DataOutputStream(all));
    } catch (IOException impossible) {
      throw new UncheckedIOException(impossible);
    }
    WorkMeter.hold(3L * all.size());
    return all.toByteArray();
  }
}
