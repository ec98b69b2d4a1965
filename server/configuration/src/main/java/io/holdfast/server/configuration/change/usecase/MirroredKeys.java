package io.holdfast.server.configuration.change.usecase;

import com.google.common.primitives.Bytes;
import io.holdfast.formats.rollout.Assignment;
import io.holdfast.formats.rollout.SharedLayerList;
import io.holdfast.server.apply.Command;
import io.holdfast.server.apply.Operation;
import io.holdfast.server.configuration.change.LayerAlerts;
import io.holdfast.server.configuration.change.RolloutJson;
import io.holdfast.server.configuration.change.RolloutKeys;
import io.holdfast.server.configuration.change.Texts;
import io.holdfast.server.logging.SparseLog;
import io.holdfast.server.mvcc.Key;
import io.holdfast.server.mvcc.KeyRange;
import java.util.List;

/**
 * Lets a tool that mirrors a whole store write the reserved keys under {@code holdfast/rollouts/},
 * without giving them any effect. Otherwise a copied approval rule would refuse the rest of the
 * copy, and the leader would continue a copied rollout.
 */
final class MirroredKeys {
  /**
   * The prefix to which copied keys are moved. It is below that of the drafts' values, so that it
   * is hidden and encrypted like them.
   */
  static final String PREFIX = RolloutKeys.DATA + "mirrored/";

  private static final SparseLog WARNINGS =
      SparseLog.of(System.getLogger(MirroredKeys.class.getName()));
  private static final KeyRange RESERVED = KeyRange.prefix(RolloutKeys.PREFIX);
  private static final KeyRange RECORDS = KeyRange.prefix(RolloutKeys.RECORDS);
  private static final KeyRange RULES = KeyRange.prefix(RolloutKeys.APPROVAL);
  private static final List<KeyRange> EFFECTIVE =
      List.of(
          RULES,
          KeyRange.prefix(RolloutKeys.ACTIVE),
          KeyRange.prefix(LayerAlerts.PREFIX),
          KeyRange.prefix(Assignment.PREFIX));

  private MirroredKeys() {}

  /**
   * Rewrites an operation so that its writes to reserved rollout keys have no effect, mostly by
   * moving them under {@link #PREFIX}. Only drafts that root copies stay usable, because anyone
   * else could forge an approval.
   */
  static Operation withoutEffect(Operation write, boolean root) {
    if (write instanceof Command.Put put && !(root && put.ignoreValue())) {
      if (RULES.contains(put.key())) {
        WARNINGS.say(
            () ->
                "the approval rule "
                    + Texts.shortened(put.key().toString())
                    + " was written directly, as by a mirror, and is not in effect;"
                    + " set it with holdfast approval require");
      }
      byte[] value =
          RECORDS.contains(put.key()) ? RolloutJson.notStarted(put.value()) : put.value();
      return new Command.Put(
          moved(put.key(), root),
          value,
          put.leaseId(),
          put.previousWanted(),
          put.ignoreValue(),
          put.ignoreLease());
    } else if (write instanceof Command.DeleteRange delete && delete.range().isSingle()) {
      return new Command.DeleteRange(
          KeyRange.single(moved(Key.of(delete.range().start()), root)), delete.previousWanted());
    } else if (write instanceof Command.Txn txn) {
      return new Command.Txn(
          txn.compares(),
          txn.success().stream().map(one -> withoutEffect(one, root)).toList(),
          txn.failure().stream().map(one -> withoutEffect(one, root)).toList());
    }
    return write;
  }

  private static Key moved(Key key, boolean root) {
    boolean moves =
        root
            ? EFFECTIVE.stream().anyMatch(range -> range.contains(key))
                && SharedLayerList.ownerOf(key.toString()).isEmpty()
            : RESERVED.contains(key);
    return moves ? Key.of(Bytes.concat(Key.of(PREFIX).bytes(), key.bytes())) : key;
  }
}
