package io.holdfast.server.reserved;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * The keys of the records about applications: drafts, rollouts, approval rules, alerts, instance
 * reports and schemas. An instance whose connection has a namespace writes its own below that.
 */
public final class RecordKeys {
  /** What these keys start with, after any namespace. */
  public static final String FOLDER = "holdfast/";

  private static final byte[] FOLDER_BYTES = FOLDER.getBytes(StandardCharsets.UTF_8);

  private static final byte[] COORDINATION =
      (FOLDER + "coordination/").getBytes(StandardCharsets.UTF_8);

  private RecordKeys() {}

  /** Whether a key is in a folder of that name, at any depth. */
  public static boolean contains(byte[] key) {
    return isIn(FOLDER_BYTES, key);
  }

  /** Whether a key's lease outlasts the loss of a member. Others wait for a lock or an election. */
  public static boolean hasGracePeriod(byte[] key) {
    return contains(key) && !isIn(COORDINATION, key);
  }

  private static boolean isIn(byte[] folder, byte[] key) {
    int length = folder.length;
    for (int start = 0; start + length <= key.length; start++) {
      if ((start == 0 || key[start - 1] == '/')
          && Arrays.equals(key, start, start + length, folder, 0, length)) {
        return true;
      }
    }
    return false;
  }
}
