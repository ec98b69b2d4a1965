package io.holdfast.server.input.keys;

import io.holdfast.server.input.Utf8;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.yaml.snakeyaml.DumperOptions;
import org.yaml.snakeyaml.DumperOptions.FlowStyle;
import org.yaml.snakeyaml.DumperOptions.ScalarStyle;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.constructor.SafeConstructor;
import org.yaml.snakeyaml.error.Mark;
import org.yaml.snakeyaml.error.MarkedYAMLException;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.NodeTuple;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;
import org.yaml.snakeyaml.nodes.Tag;
import org.yaml.snakeyaml.representer.Representer;

/**
 * Keys as YAML: written flat, a key on a line; read also when they are nested, as applications have
 * them. Values are taken as they are written: 1.10 is a version, too.
 */
final class YamlKeys {
  private static final int VALUES_MAX = 100_000;
  private static final int DEPTH_MAX = 100;
  private static final int CHARACTERS_MAX = 64 << 20;
  private static final Pattern UNUSUAL_BLANK = Pattern.compile("[\\h&&[^ \t]]");

  private final NavigableMap<String, byte[]> values = new TreeMap<>();
  private final Budget budget;

  private YamlKeys(Budget budget) {
    this.budget = budget;
  }

  /** Anchors can name each other or themselves: a few lines may stand for endlessly many. */
  private static final class Budget {
    private static final int GROWTH_MAX = 8;
    private static final int CHARACTERS_FREE = 4 << 20;

    private int nodesLeft = VALUES_MAX;
    private long charactersLeft;

    Budget(String text) {
      charactersLeft = (long) GROWTH_MAX * text.length() + CHARACTERS_FREE;
    }

    void spend(String path, Node node, int depth) {
      if (--nodesLeft < 0 || depth > DEPTH_MAX) {
        throw new IllegalArgumentException(
            "it has more than " + VALUES_MAX + " values, or is nested deeper than " + DEPTH_MAX);
      }
      charactersLeft -=
          path.length() + (node instanceof ScalarNode scalar ? scalar.getValue().length() : 0);
      if (charactersLeft < 0) {
        throw new IllegalArgumentException(
            "its anchors and nested names make it more than " + GROWTH_MAX + " times as long");
      }
    }
  }

  static SortedMap<String, byte[]> read(String text) {
    LoaderOptions options = new LoaderOptions();
    options.setCodePointLimit(CHARACTERS_MAX);
    options.setNestingDepthLimit(DEPTH_MAX);
    YamlKeys keys = new YamlKeys(new Budget(text));
    try {
      for (Node document : new Yaml(options).composeAll(new StringReader(text))) {
        keys.addDocument(document);
      }
    } catch (MarkedYAMLException wrong) {
      // Its message quotes the line, and that may hold a password.
      Mark place = wrong.getProblemMark();
      throw new IllegalArgumentException(
          wrong.getProblem() + at(place) + unusualBlank(text, place.getLine()), wrong);
    } catch (YAMLException beyondLimits) {
      throw new IllegalArgumentException(beyondLimits.getMessage(), beyondLimits);
    }
    return keys.values;
  }

  private static String at(Mark place) {
    return " (line " + (place.getLine() + 1) + ", column " + (place.getColumn() + 1) + ")";
  }

  /** YAML takes the blanks of web pages for letters, and people cannot see them. */
  private static String unusualBlank(String text, int line) {
    boolean isThere =
        text.lines()
            .skip(Math.max(0, line - 1))
            .limit(2)
            .anyMatch(one -> UNUSUAL_BLANK.matcher(one).find());
    return isThere ? ": a blank there is none that YAML knows; type it anew" : "";
  }

  private void addDocument(Node document) {
    if (document instanceof MappingNode mapping) {
      addAll("", mapping, 0);
    } else if (!document.getTag().equals(Tag.NULL)) {
      throw new IllegalArgumentException(
          "names with their values are missing, as in greeting: hello"
              + at(document.getStartMark()));
    }
  }

  private void addAll(String before, MappingNode mapping, int depth) {
    List<Node> merged = new ArrayList<>();
    for (NodeTuple entry : mapping.getValue()) {
      if (!(entry.getKeyNode() instanceof ScalarNode name)) {
        throw new IllegalArgumentException(
            "a name is no text" + at(entry.getKeyNode().getStartMark()));
      }
      if (name.getTag().equals(Tag.MERGE)) {
        merged.add(entry.getValueNode());
      } else {
        // A name that is not printable stands there in base64.
        boolean isBinary = name.getTag().equals(Tag.BINARY);
        String own = isBinary ? new String(value(name), StandardCharsets.UTF_8) : name.getValue();
        add(before + own, entry.getValueNode(), depth + 1);
      }
    }
    merged.forEach(node -> merge(before, node, depth));
  }

  /** What "&lt;&lt;" brings along counts only where nothing else is said. */
  private void merge(String before, Node node, int depth) {
    budget.spend(before, node, depth);
    if (node instanceof SequenceNode several) {
      several.getValue().forEach(one -> merge(before, one, depth + 1));
    } else if (node instanceof MappingNode mapping) {
      YamlKeys others = new YamlKeys(budget);
      others.addAll(before, mapping, depth + 1);
      others.values.forEach(values::putIfAbsent);
    }
  }

  private void add(String path, Node node, int depth) {
    budget.spend(path, node, depth);
    if (node instanceof MappingNode mapping && !mapping.getValue().isEmpty()) {
      addAll(path + "/", mapping, depth);
    } else if (node instanceof SequenceNode sequence && !sequence.getValue().isEmpty()) {
      for (int index = 0; index < sequence.getValue().size(); index++) {
        add(path + "[" + index + "]", sequence.getValue().get(index), depth + 1);
      }
    } else if (values.put(path, value(node)) != null) {
      throw new IllegalArgumentException(path + " stands there twice" + at(node.getStartMark()));
    }
  }

  private static byte[] value(Node node) {
    if (!(node instanceof ScalarNode scalar) || scalar.getTag().equals(Tag.NULL)) {
      return new byte[0];
    }
    return scalar.getTag().equals(Tag.BINARY)
        ? Base64.getMimeDecoder().decode(scalar.getValue())
        : scalar.getValue().getBytes(StandardCharsets.UTF_8);
  }

  static String write(SortedMap<String, byte[]> values) {
    if (values.isEmpty()) {
      return "";
    }
    Map<String, Object> plain = new LinkedHashMap<>();
    values.forEach(
        (name, value) -> plain.put(name, Utf8.text(value).<Object>map(text -> text).orElse(value)));
    DumperOptions options = new DumperOptions();
    options.setDefaultFlowStyle(FlowStyle.BLOCK);
    options.setSplitLines(false);
    return new Yaml(new SafeConstructor(new LoaderOptions()), new AsPeopleWrite(options), options)
        .dump(plain);
  }

  /** Lines stay lines, where YAML can write them so. */
  private static final class AsPeopleWrite extends Representer {
    AsPeopleWrite(DumperOptions options) {
      super(options);
    }

    @Override
    protected Node representScalar(Tag tag, String value, ScalarStyle style) {
      if (value.chars().anyMatch(one -> JsonKeys.LINE_ENDS_OF_YAML.indexOf(one) >= 0)) {
        // Only there are they escaped; elsewhere each would be read as an ordinary line end.
        return super.representScalar(tag, value, ScalarStyle.DOUBLE_QUOTED);
      }
      boolean isLines = tag.equals(Tag.STR) && value.indexOf('\n') >= 0;
      return super.representScalar(tag, value, isLines ? ScalarStyle.LITERAL : style);
    }
  }
}
