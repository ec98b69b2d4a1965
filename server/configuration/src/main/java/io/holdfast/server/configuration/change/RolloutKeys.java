package io.holdfast.server.configuration.change;

import com.google.common.base.Strings;
import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.formats.rollout.Assignment;
import io.holdfast.formats.rollout.ReportKey;
import io.holdfast.server.mvcc.Key;
import io.holdfast.server.mvcc.KeyRange;
import java.util.HexFormat;

/** The names of the keys that hold drafts and rollouts. */
public final class RolloutKeys {
  public static final String PREFIX = Assignment.ROLLOUTS;
  public static final String RECORDS = PREFIX + "records/";

  /**
   * Separates a rollout's name from the digest of its layers, which is appended if another rollout
   * already has that name.
   */
  public static final char SCOPE_MARK = '~';

  /**
   * The prefix of the keys that mark rollouts in progress. There is one key for each target (the
   * key prefix that a rollout changes, such as {@code config/shop/}). It holds the name of one of
   * the target's rollouts in progress, and is rewritten whenever one starts or ends.
   */
  public static final String ACTIVE = PREFIX + "active/";

  /**
   * A key without a value that keeps two queued rollouts from beginning to restart instances at the
   * same moment. The transaction that takes a rollout out of the queue rewrites this key, and fails
   * if another transaction has rewritten it first.
   */
  public static final Key DEQUEUED = Key.of(PREFIX + "dequeued");

  /**
   * The prefix of the keys that store approval rules. A rule's key is this prefix followed by the
   * prefix that the rule protects, such as {@code config/shop,prod/}. Its value is the role that an
   * approver needs.
   */
  public static final String APPROVAL = PREFIX + "approval/";

  /** The prefix of the instance reports. */
  public static final String INSTANCES = ReportKey.PREFIX;

  public static final String DATA = PREFIX + "data/";

  private static final int TARGET_CHARS_MAX = 500;
  private static final String INTERNAL = "holdfast/";

  private RolloutKeys() {}

  /**
   * Parses the prefix that a user has given as a draft's target, such as {@code config/shop/}.
   * Throws INVALID_ROLLOUT if it is invalid.
   */
  public static ApplicationKeys parseTarget(String prefix) {
    if (prefix.length() > TARGET_CHARS_MAX
        || !prefix.endsWith("/")
        || ApplicationKeys.of(prefix).application().isEmpty()) {
      throw Change.invalid(
          "expected a prefix of up to 500 characters that ends with a name and a slash, such as"
              + " config/shop/");
    }
    if (prefix.startsWith(INTERNAL)) {
      throw Change.invalid("the keys under " + INTERNAL + " belong to the store");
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

  /**
   * Returns the range with a draft's changes and its other data. The {@link Rollout} record itself
   * is stored elsewhere.
   */
  public static KeyRange data(String draftId) {
    return KeyRange.prefix(DATA + draftId + "/");
  }

  public static KeyRange parts(String draftId) {
    return KeyRange.prefix(DATA + draftId + "/part/");
  }

  public static Key part(String draftId, int number) {
    return Key.of(DATA + draftId + "/part/" + padded(number));
  }

  /**
   * Returns the key that records which property changes a draft would have made when it was
   * created. Only a draft that needs approval has it.
   */
  public static Key createdEffect(String draftId) {
    return Key.of(DATA + draftId + "/effect/created");
  }

  /**
   * Returns the key that records which property changes a draft would have made when it was last
   * approved.
   */
  public static Key approvedEffect(String draftId) {
    return Key.of(DATA + draftId + "/effect/approved");
  }

  /**
   * Whether a key under {@link #DATA} is a {@link #createdEffect} or an {@link #approvedEffect}.
   */
  public static boolean isEffect(String key) {
    return key.endsWith("/effect/created") || key.endsWith("/effect/approved");
  }

  /**
   * Returns the key with a note on how a draft was made, such as which keys were left out when it
   * was copied from another profile.
   */
  public static Key note(String draftId) {
    return Key.of(DATA + draftId + "/note");
  }

  /**
   * Returns the key that marks an emergency draft, which one request both creates and publishes
   * without approval.
   */
  public static Key emergency(String draftId) {
    return Key.of(DATA + draftId + "/emergency");
  }

  /**
   * Returns the key that marks a draft as published. It is created in the same transaction that
   * writes the draft's changes.
   */
  public static Key completed(String draftId) {
    return Key.of(DATA + draftId + "/completed");
  }

  /**
   * Returns the prefix of the keys that list, by ID, the instances that have started with a draft's
   * changes in any attempt to roll it out.
   */
  public static String startedWith(String draftId) {
    return DATA + draftId + "/started/";
  }

  /**
   * Returns the key prefix under which a rollout lists the instances that needed a restart when it
   * completed. There is one key for each, ending in the instance's ID.
   */
  public static String awaitingRestart(String draftId) {
    return DATA + draftId + "/awaiting/";
  }

  /**
   * Returns the key prefix of a user's uploads: changes that are too large for one request, and are
   * stored piece by piece until they are used.
   */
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
