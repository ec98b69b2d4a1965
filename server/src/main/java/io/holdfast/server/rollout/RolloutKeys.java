package io.holdfast.server.rollout;

import com.google.common.base.Strings;
import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.formats.rollout.Assignment;
import io.holdfast.formats.rollout.ReportKey;
import io.holdfast.server.error.EtcdError;
import io.holdfast.server.error.StoreException;
import io.holdfast.server.mvcc.Key;
import io.holdfast.server.mvcc.KeyRange;
import java.util.HexFormat;

/** The names of the keys that hold drafts and rollouts. */
public final class RolloutKeys {
  public static final String PREFIX = Assignment.ROLLOUTS;
  public static final String RECORDS = PREFIX + "records/";

  /** Separates a name from the scope that makes it unique. */
  public static final char SCOPE_MARK = '~';

  /** By target: the name of one of its rollouts in progress. Each start and end rewrites it. */
  public static final String ACTIVE = PREFIX + "active/";

  /**
   * Has no value. Each run that leaves the queue of restarts rewrites it, so no two leave at once.
   */
  public static final Key DEQUEUED = Key.of(PREFIX + "dequeued");

  /** By prefix: the approver's role. */
  public static final String APPROVAL = PREFIX + "approval/";

  /** Where instances report. */
  public static final String INSTANCES = ReportKey.PREFIX;

  public static final String DATA = PREFIX + "data/";

  private static final int TARGET_CHARS_MAX = 500;
  private static final String INTERNAL = "holdfast/";

  private RolloutKeys() {}

  /** Checks the prefix that a user has given; throws INVALID_ROLLOUT. */
  public static ApplicationKeys parseTarget(String prefix) {
    if (prefix.length() > TARGET_CHARS_MAX
        || !prefix.endsWith("/")
        || ApplicationKeys.of(prefix).application().isEmpty()) {
      throw new StoreException(
          EtcdError.INVALID_ROLLOUT,
          "expected a prefix of up to 500 characters that ends with a name and a slash, such as"
              + " config/shop/");
    }
    if (prefix.startsWith(INTERNAL)) {
      throw new StoreException(
          EtcdError.INVALID_ROLLOUT, "the keys under " + INTERNAL + " belong to the store");
    }
    return ApplicationKeys.of(prefix);
  }

  public static Key record(String name) {
    return Key.of(RECORDS + name);
  }

  public static Key active(String target) {
    return Key.of(ACTIVE + target);
  }

  public static Key approval(String prefix) {
    return Key.of(APPROVAL + prefix);
  }

  /** All that belongs to a draft, except its record. */
  public static KeyRange data(String draftId) {
    return KeyRange.prefix(DATA + draftId + "/");
  }

  public static KeyRange parts(String draftId) {
    return KeyRange.prefix(DATA + draftId + "/part/");
  }

  public static Key part(String draftId, int number) {
    return Key.of(DATA + draftId + "/part/" + padded(number));
  }

  /** What a draft that needs approval would have changed when it was created. */
  public static Key createdEffect(String draftId) {
    return Key.of(DATA + draftId + "/effect/created");
  }

  /** What it would have changed when it was last approved. */
  public static Key approvedEffect(String draftId) {
    return Key.of(DATA + draftId + "/effect/approved");
  }

  /** Whether a key under {@link #DATA} is one of these two. */
  public static boolean isEffect(String key) {
    return key.endsWith("/effect/created") || key.endsWith("/effect/approved");
  }

  /** What the draft's origin says of it, such as the keys that a promotion has left out. */
  public static Key note(String draftId) {
    return Key.of(DATA + draftId + "/note");
  }

  /** Marks a draft that the same request goes on to publish without its approval. */
  public static Key emergency(String draftId) {
    return Key.of(DATA + draftId + "/emergency");
  }

  /** Created by the transaction that writes the changes. */
  public static Key completed(String draftId) {
    return Key.of(DATA + draftId + "/completed");
  }

  /** Followed by the ID of each instance that has started with the changes, in any run. */
  public static String startedWith(String draftId) {
    return DATA + draftId + "/started/";
  }

  /** Followed by the ID of each instance that needed a restart when the rollout completed. */
  public static String awaitingRestart(String draftId) {
    return DATA + draftId + "/awaiting/";
  }

  /** What the parts of all of a user's uploads start with. */
  public static String uploadsOf(String user) {
    return DATA + "upload/" + HexFormat.of().formatHex(Key.of(user).bytes()) + "/";
  }

  public static Key uploadPart(String user, long uploadId, int number) {
    return Key.of(uploadsOf(user) + Long.toHexString(uploadId) + "/" + padded(number));
  }

  private static String padded(int number) {
    return Strings.padStart(Integer.toString(number), 4, '0');
  }
}
