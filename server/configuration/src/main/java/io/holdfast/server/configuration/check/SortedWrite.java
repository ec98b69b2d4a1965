package io.holdfast.server.configuration.check;

import com.google.common.collect.Iterables;
import io.holdfast.formats.schema.SchemaKey;
import io.holdfast.formats.text.WorkMeter;
import io.holdfast.server.apply.Command;
import io.holdfast.server.mvcc.Key;
import io.holdfast.server.mvcc.KeyRange;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;

/** A write sorted by key, so that the puts and deletes under a prefix are found without a scan. */
final class SortedWrite {
  private static final long KEY_BYTES = 50;

  private final NavigableMap<byte[], Command.Put> puts = new TreeMap<>(Arrays::compareUnsigned);
  private final NavigableMap<byte[], KeyRange> deletedKeys = new TreeMap<>(Arrays::compareUnsigned);
  private final List<KeyRange> deletedRanges = new ArrayList<>();

  SortedWrite(Write write) {
    WorkMeter.hold(KEY_BYTES * (write.puts().size() + write.deletes().size()));
    write.puts().stream()
        .filter(put -> !Catalog.KEYS.contains(put.key()))
        .forEach(put -> puts.put(put.key().bytes(), put));
    for (KeyRange deleted : write.deletes()) {
      if (deleted.isSingle()) {
        deletedKeys.put(deleted.start(), deleted);
      } else {
        deletedRanges.add(deleted);
      }
    }
  }

  /** Returns the part of the write that is under some prefixes. */
  Write under(List<String> prefixes) {
    Write part = new Write(new ArrayList<>(), new ArrayList<>());
    for (String prefix : prefixes) {
      KeyRange range = KeyRange.prefix(prefix);
      WorkMeter.spend(KEY_BYTES * deletedRanges.size());
      part.puts().addAll(puts.subMap(range.start(), range.end()).values());
      part.deletes().addAll(deletedKeys.subMap(range.start(), range.end()).values());
      deletedRanges.stream().filter(range::overlaps).forEach(part.deletes()::add);
    }
    WorkMeter.spend(KEY_BYTES * (part.puts().size() + part.deletes().size()));
    return part;
  }

  /** Whether a part of the write is under some prefixes. */
  boolean touches(List<String> prefixes) {
    for (String prefix : prefixes) {
      KeyRange range = KeyRange.prefix(prefix);
      WorkMeter.spend(KEY_BYTES * (1 + deletedRanges.size()));
      if (hasKeyIn(puts, range)
          || hasKeyIn(deletedKeys, range)
          || Iterables.any(deletedRanges, range::overlaps)) {
        return true;
      }
    }
    return false;
  }

  private static boolean hasKeyIn(NavigableMap<byte[], ?> keys, KeyRange range) {
    byte[] first = keys.ceilingKey(range.start());
    return first != null && range.contains(first);
  }

  boolean deletes(SchemaKey name) {
    byte[] key = Key.of(name.key()).bytes();
    return deletedKeys.containsKey(key) || deletesAll(KeyRange.single(key));
  }

  /** Whether one of the write's deleted ranges contains all these keys. */
  boolean deletesAll(KeyRange keys) {
    WorkMeter.spend(KEY_BYTES * deletedRanges.size());
    return deletedRanges.stream().anyMatch(range -> range.containsAll(keys));
  }
}
