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
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses properties with the JDK, one entry at a time so that each has its line number. */
public final class PropertiesParser {
  /** Separates sections, as in Spring Boot. */
  private static final Pattern SECTION_BREAK = Pattern.compile("[#!]---[ \\t]*");

  private static final Pattern BLANK_OR_COMMENT = Pattern.compile("[ \\t\\f]*+(?:[#!]|\\z)");

  /** The start of {@code hosts[]=a,b}, which Spring Boot expands to indexed names. */
  private static final Pattern LIST_NAME =
      Pattern.compile("\\s*+([^\\s=:]+)\\[](?=[\\s=:]|$)\\s*+[=:]?");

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
    return sections(text, false, warnings);
  }

  /** As Spring Boot does: it expands {@code hosts[]}, and ignores a separator next to a comment. */
  public static List<Section> parseAsSpring(String text, Warnings warnings) {
    return sections(text, true, warnings);
  }

  private static List<Section> sections(String text, boolean spring, Warnings warnings) {
    List<Section> sections = new ArrayList<>();
    Map<String, Entry> entries = new LinkedHashMap<>();
    List<String> lines = text.lines().map(PropertiesParser::held).toList();
    int next = 0;
    char comment = 0;
    Limits limits = new Limits(text.length());
    while (next < lines.size()) {
      int first = next++;
      String line = lines.get(first);
      boolean startsWithName = !line.isEmpty() && Character.isLetter(line.charAt(0));
      boolean separator = !startsWithName && SECTION_BREAK.matcher(line).matches();
      if (separator && line.charAt(0) != comment) {
        if (!spring || !entries.isEmpty()) {
          sections.add(new Section(entries));
        }
        entries = new LinkedHashMap<>();
      } else if (startsWithName || !BLANK_OR_COMMENT.matcher(line).lookingAt()) {
        while (next < lines.size() && continues(lines.get(next - 1))) {
          next++;
        }
        List<String> logical = lines.subList(first, next);
        for (List<String> one :
            spring ? expanded(logical, limits, new Position(first + 1, 1)) : List.of(logical)) {
          add(entries, one, first + 1, warnings);
        }
        comment = 0;
      } else if (spring) {
        comment = line.isBlank() ? 0 : line.stripLeading().charAt(0);
        boolean reopens = comment != 0 && entries.isEmpty() && !sections.isEmpty();
        if (reopens) {
          entries = sections.remove(sections.size() - 1).entries();
        }
        if (reopens || separator) {
          warnings.add(
              new Position(next, 1),
              "Spring Boot ignores a #--- next to a comment; move the comment to start a section");
        }
      }
    }
    sections.add(new Section(entries));
    return sections;
  }

  /** One logical line for each element of {@code hosts[]=a,b}; any other line as it is. */
  private static List<List<String>> expanded(List<String> lines, Limits limits, Position position) {
    String text = String.join("\n", lines);
    Matcher name = LIST_NAME.matcher(text);
    if (!name.lookingAt()) {
      return List.of(lines);
    }
    List<List<String>> elements = new ArrayList<>();
    int start = name.end();
    do {
      int end = start;
      while (end < text.length() && text.charAt(end) != ',') {
        end = Math.min(text.length(), end + (text.charAt(end) == '\\' ? 2 : 1));
      }
      String element = name.group(1) + "[" + elements.size() + "]=" + text.substring(start, end);
      limits.count(element.length(), position);
      elements.add(List.of(element));
      start = end + 1;
    } while (start < text.length());
    return elements;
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
