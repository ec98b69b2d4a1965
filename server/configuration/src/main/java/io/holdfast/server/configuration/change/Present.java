package io.holdfast.server.configuration.change;

import com.google.common.primitives.Bytes;
import io.holdfast.server.apply.Command;
import io.holdfast.server.apply.Compare;
import io.holdfast.server.apply.Operation;
import io.holdfast.server.mvcc.Key;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.reserved.CompanionKey;
import java.util.List;
import java.util.Optional;

/**
 * The current metadata of a key that is about to be written.
 *
 * @param modRevision 0 if it does not exist
 * @param typed whether a companion key with its content type exists, even an outdated one
 */
public record Present(Key key, long modRevision, long leaseId, boolean typed) {
  public static Key typeKey(Key key) {
    return Key.of(Bytes.concat(key.bytes(), CompanionKey.suffix()));
  }

  /**
   * Returns the condition that a key has this modification revision, where 0 means that it does not
   * exist.
   */
  public static Compare unchanged(Key key, long modRevision) {
    return Compare.number(
        KeyRange.single(key), Compare.Target.MOD, Compare.Relation.EQUAL, modRevision);
  }

  /** Returns the operations that give the key a value, or delete it. */
  public List<Operation> become(Optional<Value> value) {
    Operation deleteType = new Command.DeleteRange(KeyRange.single(typeKey(key)), false);
    if (value.isEmpty()) {
      Operation delete = new Command.DeleteRange(KeyRange.single(key), false);
      return typed ? List.of(delete, deleteType) : List.of(delete);
    }
    Operation put =
        new Command.Put(key, value.get().bytes().toByteArray(), 0, false, false, leaseId != 0);
    byte[] type = value.get().contentType().toByteArray();
    return type.length == 0
        ? List.of(put)
        : List.of(put, new Command.Put(typeKey(key), type, leaseId, false, false, false));
  }
}
