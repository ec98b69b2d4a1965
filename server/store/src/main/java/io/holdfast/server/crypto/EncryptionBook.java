package io.holdfast.server.crypto;

import io.holdfast.server.backend.Bucket;
import io.holdfast.server.error.EtcdError;
import io.holdfast.server.mvcc.Key;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Collection;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * Stores the {@link EncryptionRules} in a bucket of the store, so that they are committed together
 * with the data. Committed commands change them on the event loop thread.
 */
public final class EncryptionBook {
  /** The name of the bucket that holds the rules. */
  public static final String BUCKET = "encryption";

  private static final int PREFIXES_MAX = 100;
  static final byte PREFIX = 'p';
  static final byte KEY_ID = 'k';
  static final byte[] CURRENT = {'c'};
  private static final byte[] ALL_RECORDS = {'r'};
  private static final byte[] NOTHING = {};

  private final Consumer<EncryptionRules> follower;
  private final SortedSet<Key> prefixes = new TreeSet<>();
  private final SortedSet<String> keyIds = new TreeSet<>();
  private Bucket bucket;
  private String keyId = "";
  private boolean allRecords;

  /**
   * Loads the rules from the bucket.
   *
   * @param follower receives the rules now, and whenever they change
   */
  public EncryptionBook(Bucket bucket, Consumer<EncryptionRules> follower) {
    this.follower = follower;
    load(bucket);
  }

  /** Switches to the bucket of another store, and loads its rules. */
  public void load(Bucket from) {
    bucket = from;
    prefixes.clear();
    keyIds.clear();
    keyId = from.get(CURRENT).map(EncryptionBook::text).orElse("");
    allRecords = from.get(ALL_RECORDS).isPresent();
    from.forEach(
        (key, value) -> {
          byte[] rest = Arrays.copyOfRange(key, 1, key.length);
          if (key[0] == PREFIX) {
            prefixes.add(Key.of(rest));
          } else if (key[0] == KEY_ID) {
            keyIds.add(text(rest));
          }
        });
    publish();
  }

  /**
   * Changes which prefixes are encrypted, and the key for new values.
   *
   * @param newKeyId the ID of the key for new values; empty to keep the current one
   * @throws io.holdfast.server.error.StoreException PREFIX_IS_NOT_ENCRYPTED,
   *     TOO_MANY_ENCRYPTED_PREFIXES
   */
  public void change(Collection<Key> marked, Collection<Key> unmarked, String newKeyId) {
    if (!prefixes.containsAll(unmarked)) {
      throw EtcdError.PREFIX_IS_NOT_ENCRYPTED.asException();
    }
    SortedSet<Key> changed = new TreeSet<>(prefixes);
    changed.removeAll(unmarked);
    changed.addAll(marked);
    if (changed.size() > PREFIXES_MAX) {
      throw EtcdError.TOO_MANY_ENCRYPTED_PREFIXES.asException();
    }
    unmarked.forEach(prefix -> bucket.remove(record(PREFIX, prefix.bytes())));
    marked.forEach(prefix -> bucket.put(record(PREFIX, prefix.bytes()), NOTHING));
    prefixes.clear();
    prefixes.addAll(changed);
    if (!newKeyId.isEmpty()) {
      keyId = newKeyId;
      keyIds.add(newKeyId);
      bucket.put(CURRENT, bytes(newKeyId));
      bucket.put(record(KEY_ID, bytes(newKeyId)), NOTHING);
    }
    publish();
  }

  /** Returns whether any prefix is encrypted with this key. An empty ID means the current key. */
  public boolean isEncryptingWith(String id) {
    return !prefixes.isEmpty() && (id.isEmpty() || id.equals(keyId));
  }

  /**
   * Makes the store's own records, such as those of rollouts, encrypted whenever any prefix is.
   * Does nothing in a store that has never used encryption.
   */
  public void coverAllRecords() {
    if (!keyIds.isEmpty() && !allRecords) {
      allRecords = true;
      bucket.put(ALL_RECORDS, NOTHING);
      publish();
    }
  }

  private void publish() {
    follower.accept(EncryptionRules.of(prefixes, allRecords, keyId, new TreeSet<>(keyIds)));
  }

  private static byte[] record(byte kind, byte[] name) {
    byte[] key = new byte[name.length + 1];
    key[0] = kind;
    System.arraycopy(name, 0, key, 1, name.length);
    return key;
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  private static String text(byte[] bytes) {
    return new String(bytes, StandardCharsets.UTF_8);
  }
}
