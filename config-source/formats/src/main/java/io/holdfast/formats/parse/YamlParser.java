package io.holdfast.formats.parse;

import io.holdfast.formats.text.InvalidFileException;
import io.holdfast.formats.text.Octets;
import io.holdfast.formats.text.Position;
import io.holdfast.formats.text.Warnings;
import io.holdfast.formats.text.WorkMeter;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.composer.Composer;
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
import org.yaml.snakeyaml.parser.ParserImpl;
import org.yaml.snakeyaml.resolver.Resolver;

/**
 * Parses YAML with SnakeYAML, and interprets it as SmallRye Config does: numbers and dates stay as
 * written, {@code yes} and {@code on} are {@code true}, and the last of two equal names wins.
 */
public final class YamlParser {
  private static final Set<String> TRUE = Set.of("true", "yes", "on");
  private static final Set<String> FALSE = Set.of("false", "no", "off");

  /** SnakeYAML takes longer ones for text, unless they have a tag. */
  private static final int NUMBER_LENGTH_MAX = 1024;

  private final boolean asWritten;

  /** Present if the file is read as Spring Boot reads it. */
  private final Optional<Numbers> numbers;

  private final Warnings warnings;
  private final Limits aliasLimits;
  private final Set<Node> anchored = Collections.newSetFromMap(new IdentityHashMap<>());

  /** The numbers of YAML 1.1. */
  private static final class Numbers extends SafeConstructor {
    Numbers() {
      super(new LoaderOptions());
    }

    String text(ScalarNode node) {
      return getConstructor(node).construct(node).toString();
    }
  }

  private YamlParser(String text, boolean asWritten, boolean spring, Warnings warnings) {
    this.numbers = spring ? Optional.of(new Numbers()) : Optional.empty();
    this.asWritten = asWritten;
    this.warnings = warnings;
    this.aliasLimits = new Limits(text.length());
  }

  /**
   * The documents of a file, without empty ones.
   *
   * @param asWritten leaves booleans and null names as text, and refuses a repeated name
   * @throws InvalidFileException if the text is invalid or beyond the limits
   */
  public static List<Tree> parse(String text, boolean asWritten, Warnings warnings) {
    return documents(text, new YamlParser(text, asWritten, false, warnings));
  }

  /**
   * As Spring Boot does: {@code 010} is 8, and a name that is a number or a boolean gets brackets.
   */
  public static List<Tree> parseAsSpring(String text, Warnings warnings) {
    return documents(text, new YamlParser(text, false, true, warnings));
  }

  private static List<Tree> documents(String text, YamlParser reader) {
    LoaderOptions options = new LoaderOptions();
    options.setCodePointLimit(Integer.MAX_VALUE);
    options.setMaxAliasesForCollections(Integer.MAX_VALUE);
    options.setNestingDepthLimit(Tree.DEPTH_MAX);
    YamlInput input = new YamlInput(text);
    List<Tree> documents = new ArrayList<>();
    try {
      Composer composer = new Composer(new ParserImpl(input, options), new Resolver(), options);
      while (composer.checkNode()) {
        documents.add(reader.tree(composer.getNode(), 0, false));
      }
    } catch (MarkedYAMLException invalid) {
      throw YamlErrors.describe(invalid, text);
    } catch (YAMLException invalid) {
      Position position = position(input.getMark());
      throw String.valueOf(invalid.getMessage()).startsWith("Nesting Depth")
          ? Limits.tooDeep(position)
          : new InvalidFileException(position, "invalid YAML");
    }
    documents.removeIf(Tree.Null.class::isInstance);
    return documents;
  }

  static Position position(Mark mark) {
    return new Position(mark.getLine() + 1, mark.getColumn() + 1);
  }

  /** {@code inAlias}: whether the node is reached through an alias, and so counts as growth. */
  private Tree tree(Node node, int depth, boolean inAlias) {
    Position position = position(node.getStartMark());
    if (depth > Tree.DEPTH_MAX) {
      throw Limits.tooDeep(position);
    }
    boolean repeated = inAlias || (node.getAnchor() != null && !anchored.add(node));
    int length = node instanceof ScalarNode one ? one.getValue().length() : 0;
    WorkMeter.hold(Tree.NODE_BYTES + length);
    if (repeated) {
      aliasLimits.count(length, position);
    }
    if (node instanceof ScalarNode scalar) {
      return scalar(scalar, position);
    }
    if (node instanceof SequenceNode sequence) {
      return new Tree.Sequence(
          sequence.getValue().stream().map(one -> tree(one, depth + 1, repeated)).toList(),
          position);
    }
    return mapping((MappingNode) node, depth, repeated);
  }

  private Tree scalar(ScalarNode node, Position position) {
    Tag tag = node.getTag();
    if (tag.equals(Tag.NULL)) {
      return new Tree.Null(position);
    }
    if (tag.equals(Tag.BINARY)) {
      try {
        return new Tree.Scalar(
            Octets.of(Base64.getDecoder().decode(node.getValue().replaceAll("\\s", ""))), position);
      } catch (IllegalArgumentException notBase64) {
        throw new InvalidFileException(position, "a !!binary value is not valid base64");
      }
    }
    if (!tag.startsWith(Tag.PREFIX)) {
      warnings.add(position, "the ! at the start is a YAML tag and is dropped; quote the value");
    }
    if (numbers.isPresent() && isNumber(node)) {
      return new Tree.Scalar(Octets.utf8(number(node, position)), position);
    }
    boolean isBoolean = tag.equals(Tag.BOOL) && !asWritten;
    return new Tree.Scalar(
        Octets.utf8(isBoolean ? bool(node.getValue(), position) : node.getValue()),
        position,
        tag.equals(Tag.STR) && !node.isPlain());
  }

  private static boolean isNumber(ScalarNode node) {
    return (node.getTag().equals(Tag.INT) || node.getTag().equals(Tag.FLOAT))
        && node.getValue().length() <= NUMBER_LENGTH_MAX;
  }

  private String number(ScalarNode node, Position position) {
    String value;
    try {
      value = numbers.orElseThrow().text(node);
    } catch (NumberFormatException | IndexOutOfBoundsException | YAMLException invalid) {
      throw new InvalidFileException(position, "invalid number; quote it to keep it as text");
    }
    if (!value.equals(node.getValue())) {
      warnings.add(
          position,
          "Spring Boot rewrites numbers, such as 010 to 8 and 1.10 to 1.1; quote them to keep them");
    }
    return value;
  }

  private String bool(String written, Position position) {
    String word = written.toLowerCase(Locale.ROOT);
    if (!TRUE.contains(word) && !FALSE.contains(word)) {
      throw new InvalidFileException(position, "a !!bool value is neither true nor false");
    }
    String value = Boolean.toString(TRUE.contains(word));
    if (!word.equals(value)) {
      warnings.add(position, "YAML reads yes, no, on and off as booleans; quote them to keep them");
    }
    return value;
  }

  /**
   * A name that is present wins as a whole over what {@code <<} brings. As in SnakeYAML, each name
   * has the place where it first occurs.
   */
  private Tree mapping(MappingNode node, int depth, boolean inAlias) {
    Map<String, Tree.Member> members = new LinkedHashMap<>();
    Map<String, Tree.Member> all = new LinkedHashMap<>();
    for (NodeTuple tuple : node.getValue()) {
      Node name = tuple.getKeyNode();
      if (name.getTag().equals(Tag.MERGE)) {
        Tree value = tree(tuple.getValueNode(), depth + 1, inAlias);
        merge(value instanceof Tree.Sequence list ? list.elements() : List.of(value), all);
      } else if (name instanceof ScalarNode scalar) {
        Tree key = tree(name, depth + 1, inAlias);
        Tree.Member member = member(scalar, key, tree(tuple.getValueNode(), depth + 1, inAlias));
        add(members, member);
        all.put(member.name(), member);
      } else {
        skipComplexName(position(name.getStartMark()));
      }
    }
    return new Tree.Mapping(List.copyOf(all.values()), position(node.getStartMark()));
  }

  private static void merge(List<Tree> sources, Map<String, Tree.Member> members) {
    for (Tree source : sources) {
      if (!(source instanceof Tree.Mapping mapping)) {
        throw new InvalidFileException(source.position(), "<< can merge only mappings");
      }
      mapping.members().forEach(member -> members.putIfAbsent(member.name(), member));
    }
  }

  /** An unquoted placeholder of a template looks like this, and gives an application nothing. */
  private void skipComplexName(Position position) {
    String problem = "a list or mapping is used as a name; quote values that start with {{";
    if (asWritten) {
      throw new InvalidFileException(position, problem);
    }
    warnings.add(position, "skipped: " + problem);
  }

  private Tree.Member member(ScalarNode node, Tree key, Tree value) {
    if (numbers.isPresent() && (isNumber(node) || node.getTag().equals(Tag.BOOL))) {
      return new Tree.Member("[" + ((Tree.Scalar) key).value() + "]", false, value, key.position());
    }
    return key instanceof Tree.Scalar name
        ? new Tree.Member(name.value().toString(), false, value, key.position())
        : new Tree.Member(asWritten ? node.getValue() : "", !asWritten, value, key.position());
  }

  private void add(Map<String, Tree.Member> members, Tree.Member member) {
    if (members.put(member.name(), member) != null) {
      Duplicates.report(member.position(), asWritten, warnings);
    }
  }
}
