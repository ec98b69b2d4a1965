package io.holdfast.server.crypto;

import io.holdfast.server.error.StartupException;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.mvcc.ValueSeal;
import java.util.TreeSet;

/** Encrypts values according to the replicated rules, with this member's keys. */
public final class SealedValues implements ValueSeal {
  private final KeyRing keys;

  private volatile EncryptionRules rules =
      EncryptionRules.of(new TreeSet<>(), false, "", new TreeSet<>());

  public SealedValues(KeyRing keys) {
    this.keys = keys;
  }

  public KeyRing keys() {
    return keys;
  }

  public EncryptionRules rules() {
    return rules;
  }

  /**
   * Applies new encryption rules.
   *
   * @throws StartupException when a value may need a key that this member does not have
   */
  public void follow(EncryptionRules changed) {
    keys.require(changed.keyIds());
    rules = changed;
  }

  @Override
  public boolean covers(KeyRange range) {
    return rules.cover(range);
  }

  @Override
  public byte[] seal(byte[] key, long place, byte[] value) {
    return keys.key(rules.keyId()).seal(key, place, value);
  }

  @Override
  public byte[] open(byte[] key, byte[] sealed) {
    return keys.key(ValueKey.idOf(sealed)).open(key, sealed);
  }
}
