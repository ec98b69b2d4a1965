package io.holdfast.server.cli;

import io.holdfast.driver.Bytes;
import io.holdfast.driver.Compare;
import io.holdfast.driver.Compare.Relation;
import io.holdfast.driver.Compare.Target;
import io.holdfast.driver.KeyRange;
import io.holdfast.server.cli.text.ShellWords;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses transaction conditions in etcdctl's syntax: {@code mod("key") > "7"}. */
final class Condition {
  private static final Pattern FORM =
      Pattern.compile(
          "\\s*(\\w+)\\s*\\(\\s*(\"(?:[^\"\\\\]|\\\\.)*\"|'[^']*'|[^()\"']+?)\\s*\\)"
              + "\\s*(!=|=|<|>)\\s*("
              + ShellWords.PART
              + ")\\s*");

  private static final Map<String, Target> TARGETS =
      Map.of(
          "c", Target.CREATE_REVISION,
          "create", Target.CREATE_REVISION,
          "m", Target.MOD_REVISION,
          "mod", Target.MOD_REVISION,
          "ver", Target.VERSION,
          "version", Target.VERSION,
          "val", Target.VALUE,
          "value", Target.VALUE,
          "lease", Target.LEASE);

  private static final Map<String, Relation> RELATIONS =
      Map.of(
          "=", Relation.EQUAL,
          "!=", Relation.NOT_EQUAL,
          "<", Relation.LESS,
          ">", Relation.GREATER);

  private static final int DECIMAL = 10;
  private static final int HEXADECIMAL = 16;

  private Condition() {}

  /**
   * Parses one condition.
   *
   * @throws IllegalArgumentException if it is invalid; the message shows the expected syntax
   */
  static Compare of(String line) {
    Matcher found = FORM.matcher(line);
    if (!found.matches() || !TARGETS.containsKey(found.group(1))) {
      throw new IllegalArgumentException(
          "expected a comparison such as mod(\"key\") = \"7\", with version, create,"
              + " mod, value or lease, and =, !=, < or >");
    }
    Target target = TARGETS.get(found.group(1));
    KeyRange key = KeyRange.single(ShellWords.unquoted(found.group(2)));
    Relation relation = RELATIONS.get(found.group(3));
    String expected = ShellWords.unquoted(found.group(4));
    return target == Target.VALUE
        ? Compare.value(key, relation, Bytes.utf8(expected))
        : Compare.number(key, target, relation, number(target, expected));
  }

  private static long number(Target target, String text) {
    try {
      return Long.parseUnsignedLong(text, target == Target.LEASE ? HEXADECIMAL : DECIMAL);
    } catch (NumberFormatException none) {
      throw new IllegalArgumentException(
          "invalid " + (target == Target.LEASE ? "lease ID" : "number") + ": " + text);
    }
  }
}
