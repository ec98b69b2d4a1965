package io.holdfast.formats.exporting;

import com.google.gson.GsonBuilder;
import io.holdfast.formats.parse.Syntax;
import io.holdfast.formats.text.WorkMeter;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Properties;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.yaml.snakeyaml.DumperOptions;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.constructor.SafeConstructor;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.Tag;
import org.yaml.snakeyaml.representer.Representer;

/** Writes maps, lists, strings, numbers and booleans in each syntax. */
public final class Writers {
  /** The characters that YAML treats as line breaks, in addition to those of ASCII. */
  private static final String LINE_ENDS_OF_YAML = "\u0085\u2028\u2029";

  private static final Pattern INTEGER = Pattern.compile("0|-?[1-9]\\d{0,14}");

  /** Matches short decimals. It excludes 1.0 and 1.10, which a client would print differently. */
  private static final Pattern DECIMAL = Pattern.compile("-?(?:0|[1-9]\\d{0,6})\\.\\d{0,7}[1-9]");

  /** The memory of one level of a nested name: its node, its mapping and the writer's objects. */
  private static final long LEVEL_BYTES = 900;

  /**
   * Each level indents up to two lines by two characters, in a buffer that doubles and is copied.
   */
  private static final long INDENT_BYTES = 12;

  private Writers() {}

  /**
   * Reports a new node of a tree to the {@link WorkMeter}. A tree of deep names, and its indented
   * text, take far more memory than the names themselves.
   *
   * @param depth how many nodes are above it
   * @param first whether it is its parent's first member, which makes the parent a mapping or list
   */
  static void holdNode(int depth, boolean first) {
    WorkMeter.hold((first ? LEVEL_BYTES : 0) + INDENT_BYTES * depth);
  }

  /**
   * Returns a {@code Boolean} or {@code Long} for text such as {@code true} or {@code 8080}, so
   * that it is written without quotes. Other text is returned unchanged. That includes numbers such
   * as {@code 007}, which a parser might not read back as the same text.
   */
  public static Object typed(String text) {
    if (text.equals("true") || text.equals("false")) {
      return Boolean.valueOf(text);
    }
    return INTEGER.matcher(text).matches() ? Long.valueOf(text) : text;
  }

  /** Like {@link #typed}, but also returns a {@code Double} if that keeps the text. */
  public static Object typedWithDecimals(String text) {
    return DECIMAL.matcher(text).matches() && Double.valueOf(text).toString().equals(text)
        ? Double.valueOf(text)
        : typed(text);
  }

  /**
   * Writes nested maps and lists as JSON or YAML. Only YAML supports byte arrays as values, and
   * null as a map key.
   */
  static String tree(Map<String, ?> tree, Syntax syntax) {
    if (syntax == Syntax.JSON) {
      return tree.isEmpty()
          ? "{\n}\n"
          : new GsonBuilder().setPrettyPrinting().disableHtmlEscaping().create().toJson(tree)
              + "\n";
    }
    return yaml(tree, false);
  }

  /**
   * Writes a tree as YAML. With {@code escape}, text with control characters is escaped instead of
   * written as {@code !!binary}.
   */
  static String yaml(Map<String, ?> tree, boolean escape) {
    if (tree.isEmpty()) {
      return "";
    }
    DumperOptions options = new DumperOptions();
    options.setDefaultFlowStyle(DumperOptions.FlowStyle.BLOCK);
    options.setSplitLines(false);
    options.setNonPrintableStyle(
        escape ? DumperOptions.NonPrintableStyle.ESCAPE : DumperOptions.NonPrintableStyle.BINARY);
    options.setIndicatorIndent(2);
    options.setIndentWithIndicator(true);
    return new Yaml(new SafeConstructor(new LoaderOptions()), new BlockText(options), options)
        .dump(tree);
  }

  /**
   * Writes a properties file, sorted and in ASCII, which every reader of properties understands.
   */
  public static String properties(Map<String, String> values) {
    Properties properties = new Properties();
    values.forEach(properties::setProperty);
    ByteArrayOutputStream file = new ByteArrayOutputStream();
    try {
      properties.store(file, null);
    } catch (IOException impossible) {
      throw new UncheckedIOException(impossible);
    }
    return file.toString(StandardCharsets.ISO_8859_1)
        .lines()
        // Drop the timestamp comment, which would differ each time.
        .filter(line -> !line.startsWith("#"))
        .sorted()
        .map(line -> line + "\n")
        .collect(Collectors.joining());
  }

  /** Writes multi-line strings in YAML's literal block style ({@code |}) where possible. */
  private static final class BlockText extends Representer {
    BlockText(DumperOptions options) {
      super(options);
    }

    @Override
    protected Node representScalar(Tag tag, String value, DumperOptions.ScalarStyle style) {
      if (tag.equals(Tag.NULL)) {
        return super.representScalar(tag, "~", style);
      }
      if (value.chars().anyMatch(one -> LINE_ENDS_OF_YAML.indexOf(one) >= 0)) {
        // The value contains U+0085, U+2028 or U+2029, which YAML would read as ordinary line
        // breaks. Only the double-quoted style can escape them.
        return super.representScalar(tag, value, DumperOptions.ScalarStyle.DOUBLE_QUOTED);
      }
      boolean isLines = tag.equals(Tag.STR) && value.indexOf('\n') >= 0;
      return super.representScalar(tag, value, isLines ? DumperOptions.ScalarStyle.LITERAL : style);
    }
  }
}
