package io.holdfast.server.configuration.check.json;

import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.json.JsonReadFeature;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.BooleanNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.holdfast.formats.parse.JsonParser;
import io.holdfast.formats.parse.Syntax;
import io.holdfast.formats.parse.Tree;
import io.holdfast.formats.text.Warnings;
import io.holdfast.formats.text.WorkMeter;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.yaml.snakeyaml.DumperOptions;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.constructor.AbstractConstruct;
import org.yaml.snakeyaml.constructor.SafeConstructor;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.Tag;
import org.yaml.snakeyaml.representer.Representer;
import org.yaml.snakeyaml.resolver.Resolver;

/**
 * Reads text as typed JSON values. The parsers of the {@code formats} module decide what is valid,
 * and bound its size and depth, but do not keep types.
 */
final class JsonValues {
  private static final ObjectMapper JSON =
      JsonMapper.builder()
          .enable(JsonReadFeature.ALLOW_JAVA_COMMENTS)
          .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
          .build();

  private static final Pattern INTEGER = Pattern.compile("[-+]?\\d{1,1000}");
  private static final Pattern DECIMAL =
      Pattern.compile("[-+]?(\\d{1,1000}+(\\.\\d{0,1000}+)?|\\.\\d{1,1000}+)([eE][-+]?\\d{1,9})?");

  private JsonValues() {}

  /**
   * The documents of a file.
   *
   * @throws IllegalArgumentException if it is invalid; the message quotes no value
   */
  static List<JsonNode> ofDocument(Syntax syntax, String text) {
    if (syntax == Syntax.PROPERTIES) {
      return syntax.sections(text, new Warnings()).stream()
          .<JsonNode>map(
              section -> {
                ObjectNode object = JSON.createObjectNode();
                section
                    .entries()
                    .forEach((name, one) -> object.set(name, ofProperty(one.value().toString())));
                return object;
              })
          .toList();
    }
    if (syntax == Syntax.JSON) {
      JsonParser.parseStored(text, false, new Warnings());
    } else {
      syntax.trees(text, false, new Warnings());
    }
    try {
      return syntax == Syntax.JSON ? List.of(JSON.readTree(text)) : ofYaml(text);
    } catch (JsonProcessingException invalid) {
      // Not the cause: its message quotes the text.
      throw new IllegalArgumentException(positionOf(invalid) + "not standard JSON");
    } catch (RuntimeException invalid) {
      throw new IllegalArgumentException("a value does not have the type that its tag states");
    }
  }

  private static JsonNode ofProperty(String text) {
    JsonNode spelled =
        switch (text) {
          case "true" -> BooleanNode.TRUE;
          case "false" -> BooleanNode.FALSE;
          case "null" -> JSON.nullNode();
          default -> numberOrString(text);
        };
    return new UntypedText(text, spelled, true);
  }

  private static JsonNode numberOrString(String text) {
    if (INTEGER.matcher(text).matches()) {
      return JSON.getNodeFactory().numberNode(new BigInteger(text));
    }
    double number = DECIMAL.matcher(text).matches() ? Double.parseDouble(text) : Double.NaN;
    return Double.isFinite(number)
        ? JSON.getNodeFactory().numberNode(number)
        : TextNode.valueOf(text);
  }

  private static String positionOf(JsonProcessingException invalid) {
    JsonLocation at = invalid.getLocation();
    return at == null ? "" : "line " + at.getLineNr() + ", column " + at.getColumnNr() + ": ";
  }

  /** What a plain value may mean: JSON if it is that, and a string. */
  static List<JsonNode> meaningsOf(String text) {
    WorkMeter.hold(Tree.NODE_BYTES * text.chars().filter(one -> ",{[".indexOf(one) >= 0).count());
    JsonNode string = TextNode.valueOf(text);
    try {
      JsonNode parsed = JSON.readTree(text);
      if (parsed.isBoolean()
          || parsed.isNull()
          || (parsed.isNumber() && Double.isFinite(parsed.doubleValue()))) {
        return List.of(new UntypedText(text, parsed, false));
      }
      return parsed.isMissingNode() ? List.of(string) : List.of(parsed, string);
    } catch (JsonProcessingException notJson) {
      return List.of(string);
    }
  }

  private static List<JsonNode> ofYaml(String text) {
    LoaderOptions options = new LoaderOptions();
    options.setMaxAliasesForCollections(Integer.MAX_VALUE);
    options.setNestingDepthLimit(Integer.MAX_VALUE);
    DumperOptions unused = new DumperOptions();
    Yaml yaml =
        new Yaml(
            new IgnoringCustomTags(options),
            new Representer(unused),
            unused,
            options,
            new Yaml12());
    List<JsonNode> documents = new ArrayList<>();
    yaml.loadAll(text).forEach(document -> documents.add(tree(document)));
    // A file that ends with --- has an empty document after it.
    documents.removeIf(JsonNode::isNull);
    return documents.isEmpty() ? List.of(JSON.nullNode()) : documents;
  }

  private static JsonNode tree(Object value) {
    if (value instanceof Map<?, ?> map) {
      ObjectNode object = JSON.createObjectNode();
      map.forEach((name, member) -> object.set(String.valueOf(name), tree(member)));
      return object;
    }
    if (value instanceof Iterable<?> elements) {
      ArrayNode array = JSON.createArrayNode();
      elements.forEach(element -> array.add(tree(element)));
      return array;
    }
    return value == null ? JSON.nullNode() : JSON.valueToTree(value);
  }

  /** Reads a node with a tag such as {@code !override} by its kind. */
  private static final class IgnoringCustomTags extends SafeConstructor {
    IgnoringCustomTags(LoaderOptions options) {
      super(options);
      yamlConstructors.put(
          null,
          new AbstractConstruct() {
            @Override
            public Object construct(Node node) {
              return yamlConstructors.get(standardTagOf(node)).construct(node);
            }
          });
    }

    private static Tag standardTagOf(Node node) {
      return switch (node.getNodeId()) {
        case mapping -> Tag.MAP;
        case sequence -> Tag.SEQ;
        default -> Tag.STR;
      };
    }
  }

  /** The types of YAML 1.2, in which {@code on}, {@code no}, dates and times are strings. */
  private static final class Yaml12 extends Resolver {
    @Override
    protected void addImplicitResolvers() {
      addImplicitResolver(Tag.BOOL, Pattern.compile("true|True|TRUE|false|False|FALSE"), "tTfF");
      addImplicitResolver(
          Tag.INT, Pattern.compile("[-+]?(0|[1-9][0-9]*)|0x[0-9a-fA-F]+"), "-+0123456789");
      addImplicitResolver(
          Tag.FLOAT,
          Pattern.compile("[-+]?(\\.[0-9]+|[0-9]+(\\.[0-9]*)?)([eE][-+]?[0-9]+)?"),
          "-+0123456789.");
      addImplicitResolver(Tag.MERGE, MERGE, "<");
      addImplicitResolver(Tag.NULL, NULL, "~nN\0");
      addImplicitResolver(Tag.NULL, EMPTY, null);
    }
  }
}
