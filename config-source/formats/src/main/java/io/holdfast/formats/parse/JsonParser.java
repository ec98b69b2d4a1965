package io.holdfast.formats.parse;

import com.google.gson.Strictness;
import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonToken;
import io.holdfast.formats.text.InvalidFileException;
import io.holdfast.formats.text.Octets;
import io.holdfast.formats.text.Position;
import io.holdfast.formats.text.Warnings;
import io.holdfast.formats.text.WorkMeter;
import java.io.EOFException;
import java.io.IOException;
import java.io.Reader;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/** Parses JSON with Gson. Numbers stay as written. Comments are skipped, with a warning. */
public final class JsonParser {
  private static final Pattern ESCAPE = Pattern.compile("\\\\.");

  private final Source source;
  private final JsonReader json;
  private final List<Position> duplicates = new ArrayList<>();

  private JsonParser(String text) {
    source = new Source(text);
    json = new JsonReader(source);
    json.setStrictness(Strictness.STRICT);
  }

  /**
   * The file's document; none if it is blank.
   *
   * @param asWritten refuses a repeated name
   * @throws InvalidFileException if the text is invalid or beyond the limits
   */
  public static List<Tree> parse(String original, boolean asWritten, Warnings warnings) {
    WorkMeter.hold(2L * original.length());
    String text = JsonComments.remove(original, warnings);
    if (text.isBlank()) {
      return List.of();
    }
    JsonParser parser = new JsonParser(text);
    try {
      Tree document = parser.tree(0);
      if (parser.json.peek() != JsonToken.END_DOCUMENT) {
        throw new IOException("unexpected text after the document");
      }
      parser.duplicates.forEach(position -> Duplicates.report(position, asWritten, warnings));
      return List.of(document);
    } catch (IOException invalid) {
      throw new InvalidFileException(
          parser.source.position(),
          invalid instanceof EOFException
              ? "invalid JSON: unexpected end of the text"
              : "invalid JSON: unexpected character; check for a trailing comma, a missing comma or quote, and backslashes");
    }
  }

  /**
   * Like {@link #parse}, for a value that is already in the store. It may be valid only as YAML,
   * with unquoted names or a trailing comma, and its readers must keep their properties.
   */
  public static List<Tree> parseStored(String text, boolean asWritten, Warnings warnings) {
    try {
      return parse(text, asWritten, warnings);
    } catch (InvalidFileException notJson) {
      try {
        String yaml = asYaml(JsonComments.remove(text, new Warnings()));
        return YamlParser.parse(yaml, asWritten, warnings);
      } catch (InvalidFileException notYamlEither) {
        throw notJson;
      }
    }
  }

  /** SnakeYAML accepts neither tabs between values nor escaped slashes. */
  private static String asYaml(String json) {
    return ESCAPE
        .matcher(json.replace('\t', ' '))
        .replaceAll(escape -> escape.group().endsWith("/") ? "/" : "$0");
  }

  private Tree tree(int depth) throws IOException {
    WorkMeter.hold(Tree.NODE_BYTES);
    JsonToken token = json.peek();
    Position position = source.position();
    if (depth > Tree.DEPTH_MAX) {
      throw Limits.tooDeep(position);
    }
    return switch (token) {
      case BEGIN_OBJECT -> object(depth, position);
      case BEGIN_ARRAY -> array(depth, position);
      case BOOLEAN -> new Tree.Scalar(Octets.utf8(String.valueOf(json.nextBoolean())), position);
      case NULL -> {
        json.nextNull();
        yield new Tree.Null(position);
      }
      default -> new Tree.Scalar(Octets.utf8(json.nextString()), position);
    };
  }

  private Tree object(int depth, Position position) throws IOException {
    Map<String, Tree.Member> members = new LinkedHashMap<>();
    json.beginObject();
    while (json.hasNext()) {
      Position start = source.position();
      String name = json.nextName();
      if (members.put(name, new Tree.Member(name, false, tree(depth + 1), start)) != null) {
        duplicates.add(start);
      }
    }
    json.endObject();
    return new Tree.Mapping(List.copyOf(members.values()), position);
  }

  private Tree array(int depth, Position position) throws IOException {
    List<Tree> elements = new ArrayList<>();
    json.beginArray();
    while (json.hasNext()) {
      elements.add(tree(depth + 1));
    }
    json.endArray();
    return new Tree.Sequence(elements, position);
  }

  /** Hands out one character at a time, since Gson has no method that returns its position. */
  private static final class Source extends Reader {
    private final String text;
    private int index;
    private int line = 1;
    private int column;

    Source(String text) {
      this.text = text;
    }

    /** That of the last character read. */
    Position position() {
      return new Position(line, Math.max(1, column));
    }

    @Override
    public int read(char[] buffer, int offset, int length) {
      if (index == text.length()) {
        return -1;
      }
      if (index > 0 && text.charAt(index - 1) == '\n') {
        line++;
        column = 0;
      }
      column++;
      buffer[offset] = text.charAt(index++);
      return 1;
    }

    @Override
    public void close() {
      index = text.length();
    }
  }
}
