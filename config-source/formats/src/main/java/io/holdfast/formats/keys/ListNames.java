package io.holdfast.formats.keys;

import java.util.List;
import java.util.regex.Pattern;

/**
 * Finds the list indexes in a property name. For example, {@code doors[1].colors[0]} belongs to the
 * lists {@code doors} and {@code doors[1].colors}.
 */
public final class ListNames {
  private static final Pattern INDEX = Pattern.compile("\\[(\\d+)](?=$|[.\\[])");

  /**
   * The maximum number of list indexes that are parsed in a name, because parsing each one copies
   * the name. Further indexes count as plain text.
   */
  private static final int DEPTH_MAX = 16;

  /**
   * One list index in a property name, such as {@code [0]} in {@code hosts[0].port}.
   *
   * @param list the name up to the opening bracket
   * @param first whether the index is 0
   * @param rest the name after the closing bracket
   */
  public record Element(String list, boolean first, String rest) {}

  private ListNames() {}

  /**
   * Returns one element for each list index in a property name, from left to right. For example,
   * {@code doors[1].colors[0]} has two.
   */
  public static List<Element> elements(String name) {
    if (name.indexOf('[') < 0) {
      return List.of();
    }
    return INDEX
        .matcher(name)
        .results()
        .limit(DEPTH_MAX)
        .map(
            index ->
                new Element(
                    name.substring(0, index.start()),
                    index.group(1).equals("0"),
                    name.substring(index.end())))
        .toList();
  }

  /** Returns a name up to its first bracket: {@code hosts[0].port} gives {@code hosts}. */
  public static String root(String name) {
    int bracket = name.indexOf('[');
    return bracket < 0 ? name : name.substring(0, bracket);
  }
}
