package io.holdfast.server.crypto;

import io.holdfast.server.mvcc.Key;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.reserved.RecordKeys;
import java.util.List;
import java.util.SortedSet;

/**
 * The replicated encryption settings, on which all members agree. Immutable.
 *
 * @param ranges the prefixes that were selected for encryption
 * @param allRecords whether all of Holdfast's own records ({@link RecordKeys}), such as rollouts
 *     and schemas, are encrypted as soon as any prefix is; if false, only the values in drafts are
 * @param keyId the key for new values; empty if none has been used yet
 * @param keyIds all keys that were ever used, because some value may still need them
 */
public record EncryptionRules(
    List<KeyRange> ranges, boolean allRecords, String keyId, SortedSet<String> keyIds) {
  private static final KeyRange DRAFTS = KeyRange.prefix(RecordKeys.FOLDER + "rollouts/data/");
  private static final KeyRange RECORDS = KeyRange.prefix(RecordKeys.FOLDER);

  static EncryptionRules of(
      SortedSet<Key> prefixes, boolean allRecords, String keyId, SortedSet<String> keyIds) {
    return new EncryptionRules(
        prefixes.stream().map(prefix -> KeyRange.prefix(prefix.bytes())).toList(),
        allRecords,
        keyId,
        keyIds);
  }

  /** Whether all keys are encrypted, because the empty prefix is selected. */
  public boolean coverAllKeys() {
    return ranges.contains(KeyRange.prefix(new byte[0]));
  }

  /** Whether a new value of any of these keys is stored encrypted. */
  public boolean cover(KeyRange keys) {
    if (ranges.isEmpty()) {
      return false;
    }
    for (int i = 0; i < ranges.size(); i++) {
      if (ranges.get(i).overlaps(keys)) {
        return true;
      }
    }
    return allRecords
        ? RECORDS.overlaps(keys) || RecordKeys.contains(keys.start())
        : DRAFTS.overlaps(keys);
  }
}
