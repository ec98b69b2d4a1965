package io.holdfast.jdbc.internal;

import org.h2.value.CompareMode;

/**
 * Orders text as the store orders keys: by its UTF-8 bytes, which is by code points. {@link
 * String#compareTo} differs: it puts characters above U+FFFF before those from U+E000 to U+FFFF.
 */
final class KeyOrder extends CompareMode {
  KeyOrder() {
    super("KEY_ORDER", 0);
  }

  @Override
  public int compareString(String left, String right, boolean ignoreCase) {
    if (ignoreCase) {
      return super.compareString(left, right, true);
    }
    int common = Math.min(left.length(), right.length());
    for (int index = 0; index < common; index++) {
      char one = left.charAt(index);
      char other = right.charAt(index);
      if (one != other) {
        boolean beyond = Character.isSurrogate(one);
        return beyond == Character.isSurrogate(other)
            ? Character.compare(one, other)
            : beyond ? 1 : -1;
      }
    }
    return Integer.compare(left.length(), right.length());
  }
}
