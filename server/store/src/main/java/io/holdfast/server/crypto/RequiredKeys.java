package io.holdfast.server.crypto;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Collections;
import java.util.SortedSet;
import java.util.TreeSet;

/** Collects the IDs of the encryption keys that are needed to read a snapshot or backup. */
public final class RequiredKeys {
  private final SortedSet<String> ids = new TreeSet<>();
  private String current = "";
  private boolean coverAllKeys;

  /** Examines one stored record, and ignores it unless it holds encryption settings. */
  public void learn(String bucket, byte[] key, byte[] value) {
    if (!bucket.equals(EncryptionBook.BUCKET) || key.length == 0) {
      return;
    }
    if (key[0] == EncryptionBook.KEY_ID) {
      ids.add(new String(key, 1, key.length - 1, StandardCharsets.UTF_8));
    } else if (Arrays.equals(key, EncryptionBook.CURRENT)) {
      current = new String(value, StandardCharsets.UTF_8);
    } else if (key.length == 1 && key[0] == EncryptionBook.PREFIX) {
      coverAllKeys = true;
    }
  }

  /** Whether the new values of all keys are encrypted. */
  public boolean coverAllKeys() {
    return coverAllKeys;
  }

  public SortedSet<String> ids() {
    return Collections.unmodifiableSortedSet(ids);
  }

  /** Returns the ID of the key for new values, or an empty string if there is none. */
  public String current() {
    return current;
  }
}
