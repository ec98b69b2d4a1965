package io.holdfast.formats.parse;

import io.holdfast.formats.text.InvalidFileException;
import io.holdfast.formats.text.Octets;
import io.holdfast.formats.text.Position;
import io.holdfast.formats.text.Warnings;
import io.holdfast.formats.text.WorkMeter;
import java.io.IOException;
import java.io.StringReader;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.regex.Pattern;

/** Parses properties with the JDK, one entry at a time so that each has its line number. */
public final class PropertiesParser {
  /** Separates sections, as in Spring Boot. */
  private static final Pattern SECTION_BREAK = Pattern.compile("[#!]---[ \\t]*");

  private static final Pattern BLANK_OR_COMMENT = Pattern.compile("[ \\t\\f]*+(?:[#!]|\\z)");

  private static final long LINE_BYTES = 64;

  /** The JDK allocates new buffers for each entry. */
  private static final int ENTRY_STEPS = 1_000;

  private PropertiesParser() {}

  /**
   * The sections of a file.
   *
   * @throws InvalidFileException for a malformed Unicode escape
   */
  public static List<Section> parse(String text, Warnings warnings) {
    List<Section> sections = new ArrayList<>();
    Map<String, Entry> entries = new LinkedHashMap<>();
    List<String> lines = text.lines().map(PropertiesParser::held).toList();
    int next = 0;
    while (next < lines.size()) {
      int first = next++;
      String line = lines.get(first);
      boolean startsWithName = !line.isEmpty() && Character.isLetter(line.charAt(0));
      if (!startsWithName && SECTION_BREAK.matcher(line).matches()) {
        sections.add(new Section(entries));
        entries = new LinkedHashMap<>();
      } else if (startsWithName || !BLANK_OR_COMMENT.matcher(line).lookingAt()) {
        while (next < lines.size() && continues(lines.get(next - 1))) {
          next++;
        }
        add(entries, lines.subList(first, next), first + 1, warnings);
      }
    }
    sections.add(new Section(entries));
    return sections;
  }

  private static String held(String line) {
    WorkMeter.hold(LINE_BYTES + line.length());
    return line;
  }

  private static boolean continues(String line) {
    int end = line.length();
    while (end > 0 && line.charAt(end - 1) == '\\') {
      end--;
    }
    return (line.length() - end) % 2 == 1;
  }

  /** The entry of one logical line, if it has one. */
  private static Set<? extends Map.Entry<?, ?>> load(List<String> lines, int line) {
    String first = lines.get(0);
    int equals = plainSeparator(first);
    if (equals > 0) {
      return Set.of(Map.entry(first.substring(0, equals), first.substring(equals + 1)));
    }
    WorkMeter.spend(ENTRY_STEPS);
    Properties one = new Properties();
    try {
      one.load(new StringReader(String.join("\n", lines)));
    } catch (IOException impossible) {
      throw new UncheckedIOException(impossible);
    } catch (IllegalArgumentException malformed) {
      throw new InvalidFileException(
          new Position(line, Math.max(0, first.indexOf("\\u")) + 1),
          "\\u is not followed by four hexadecimal digits; write a backslash as \\\\");
    }
    return one.entrySet();
  }

  /** The position of {@code =} in a line that has no escapes or blanks to remove; otherwise -1. */
  private static int plainSeparator(String line) {
    int equals = line.indexOf('=');
    if (equals < 0 || line.indexOf('\\') >= 0) {
      return -1;
    }
    for (int index = 0; index <= Math.min(equals + 1, line.length() - 1); index++) {
      if (line.charAt(index) <= ' ' || line.charAt(index) == ':') {
        return -1;
      }
    }
    return equals;
  }

  private static void add(
      Map<String, Entry> entries, List<String> lines, int line, Warnings warnings) {
    Position position = new Position(line, 1);
    for (Map.Entry<?, ?> one : load(lines, line)) {
      String name = (String) one.getKey();
      String value = (String) one.getValue();
      if (value.endsWith(" ") || value.endsWith("\t")) {
        warnings.add(position, "trailing whitespace is part of the value in a properties file");
      }
      if (entries.put(name, new Entry(name, Octets.utf8(value), position)) != null) {
        Duplicates.report(position, false, warnings);
      }
    }
  }
}
