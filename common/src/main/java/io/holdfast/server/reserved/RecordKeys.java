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

  private RecordKeys() {}

  /** Whether a key is in a folder of that name, at any depth. */
  public static boolean contains(byte[] key) {
    int length = FOLDER_BYTES.length;
    for (int start = 0; start + length <= key.length; start++) {
      if ((start == 0 || key[start - 1] == '/')
          && Arrays.equals(key, start, start + length, FOLDER_BYTES, 0, length)) {
        return true;
      }
    }
    return false;
  }
}
