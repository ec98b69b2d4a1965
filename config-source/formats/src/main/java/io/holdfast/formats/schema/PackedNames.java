package io.holdfast.formats.schema;

import java.util.AbstractList;
import java.util.List;
import java.util.RandomAccess;

/**
 * An immutable list of short strings, stored concatenated in one string. That takes about a third
 * of the memory of separate strings.
 */
public final class PackedNames extends AbstractList<String> implements RandomAccess {
  private final String text;
  private final int[] ends;

  private PackedNames(List<String> names) {
    StringBuilder all = new StringBuilder();
    ends = new int[names.size()];
    int index = 0;
    for (String name : names) {
      ends[index++] = all.append(name).length();
    }
    text = all.toString();
  }

  public static List<String> of(List<String> names) {
    return names instanceof PackedNames ? names : new PackedNames(names);
  }

  @Override
  public String get(int index) {
    return text.substring(index == 0 ? 0 : ends[index - 1], ends[index]);
  }

  @Override
  public int size() {
    return ends.length;
  }
}
