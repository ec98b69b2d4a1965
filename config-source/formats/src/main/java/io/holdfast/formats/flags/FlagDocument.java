package io.holdfast.formats.flags;

import io.holdfast.formats.text.WorkMeter;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The valid flags of a document in flagd's format, and why the others are invalid. Immutable. */
public final class FlagDocument {
  /** The configuration property that holds an application's feature flag definitions. */
  public static final String PROPERTY = "flagd";

  static final String FLAGS = "flags";
  static final String EVALUATORS = "$evaluators";
  static final String STATE = "state";
  static final String VARIANTS = "variants";
  static final String DEFAULT_VARIANT = "defaultVariant";
  static final String TARGETING = "targeting";

  private static final String METADATA = "metadata";
  private static final List<String> FIELDS =
      List.of(STATE, VARIANTS, DEFAULT_VARIANT, TARGETING, METADATA, "description", "flagType");
  private static final int NAMES_MAX = 20;
  private static final int TYPO_CHARS_MAX = 2;
  private static final int QUOTED_CHARS_MAX = 60;
  private static final long ENTRY_BYTES = 50;

  /**
   * The definition of a valid feature flag.
   *
   * @param metadata the flag's metadata, merged with the document's; the values are strings,
   *     numbers and booleans
   */
  public record Flag(
      boolean enabled,
      Map<?, ?> variants,
      Optional<String> defaultVariant,
      Optional<Rule> targeting,
      Map<?, ?> metadata) {}

  private final Map<String, Flag> flags = new LinkedHashMap<>();
  private final Map<String, String> invalidFlags = new LinkedHashMap<>();
  private Optional<String> unreadable = Optional.empty();
  private Map<?, ?> json = Map.of();

  private FlagDocument() {}

  /**
   * Parses flag definitions without throwing; {@link #problems} returns the errors. A blank text
   * defines no flags.
   */
  public static FlagDocument read(String text) {
    FlagDocument document = new FlagDocument();
    try {
      if (!text.isBlank()) {
        document.readFlags(FlagJson.object(FlagJson.parse(text), "the document"));
      }
    } catch (IllegalArgumentException invalid) {
      String hint = isYaml(text) ? "; YAML is not supported, so convert it to JSON" : "";
      document.unreadable = Optional.of("invalid flag definitions: " + invalid.getMessage() + hint);
    }
    return document;
  }

  private static boolean isYaml(String text) {
    String content = text.replace("\ufeff", "").strip();
    return !content.startsWith("{") && content.lines().anyMatch(line -> line.startsWith("flags:"));
  }

  /**
   * Returns whether a text may hold feature flag definitions, without parsing it. It only looks for
   * the JSON member names {@code "flags"} and {@code "variants"}.
   */
  public static boolean mayBeIn(String text) {
    return text.contains("\"flags\"") && text.contains("\"variants\"");
  }

  private void readFlags(Map<?, ?> root) {
    RuleParser rules = new RuleParser(FlagJson.optionalObject(root, EVALUATORS));
    Map<?, ?> shared = FlagJson.optionalObject(root, METADATA);
    FlagJson.object(root.get(FLAGS), FLAGS)
        .forEach(
            (name, fields) -> {
              try {
                flags.put(name.toString(), flag(FlagJson.object(fields, "it"), rules, shared));
              } catch (IllegalArgumentException invalid) {
                String problem = "invalid flag " + name + ": " + invalid.getMessage();
                WorkMeter.hold(ENTRY_BYTES + problem.length());
                invalidFlags.put(name.toString(), problem);
              }
            });
    json = root;
  }

  /** Returns the valid flags, in the order of the document. */
  public Map<String, Flag> flags() {
    return Collections.unmodifiableMap(flags);
  }

  /**
   * Returns a message for each invalid flag, or one with a position if the document cannot be
   * parsed.
   */
  public List<String> problems() {
    return unreadable.map(List::of).orElseGet(() -> List.copyOf(invalidFlags.values()));
  }

  /**
   * Returns a warning for each expression in a valid flag's targeting rule that cannot work as
   * written, such as a comparison with one argument.
   */
  public Stream<String> warnings() {
    return flags.entrySet().stream()
        .flatMap(
            flag ->
                flag.getValue().targeting().stream()
                    .flatMap(rule -> RuleWarnings.of(rule, flag.getValue().variants()).stream())
                    .map(warning -> "flag " + flag.getKey() + ": " + warning));
  }

  /** The names of all flags, also the invalid ones. */
  public Set<String> flagNames() {
    return written().keySet().stream().map(Object::toString).collect(Collectors.toSet());
  }

  /** The message for each invalid flag, by its name. */
  public Map<String, String> invalidFlags() {
    return Collections.unmodifiableMap(invalidFlags);
  }

  /**
   * Returns whether the document has the structure of flag definitions, even if some flags are
   * invalid.
   */
  public boolean isReadable() {
    return unreadable.isEmpty();
  }

  /**
   * Returns the document's top-level JSON object. The map is empty if the text does not have the
   * structure of flag definitions.
   */
  Map<?, ?> json() {
    return json;
  }

  /** All flags as they are written, also the invalid ones. */
  Map<?, ?> written() {
    return FlagJson.optionalObject(json, FLAGS);
  }

  /** Lists the first 20 member names of a JSON object, for an error message. */
  static String names(Map<?, ?> members) {
    return members.keySet().stream()
        .limit(NAMES_MAX)
        .map(Object::toString)
        .collect(Collectors.joining(", ", "[", members.size() > NAMES_MAX ? ", ...]" : "]"));
  }

  private static Flag flag(Map<?, ?> fields, RuleParser rules, Map<?, ?> sharedMetadata) {
    for (Object name : fields.keySet()) {
      if (!FIELDS.contains(name.toString()) && !name.toString().startsWith("$")) {
        throw new IllegalArgumentException("unknown field " + name + "; expected one of " + FIELDS);
      }
    }
    boolean enabled = "ENABLED".equals(fields.get(STATE));
    check(enabled || "DISABLED".equals(fields.get(STATE)), "state must be ENABLED or DISABLED");
    Map<?, ?> variants = FlagJson.object(fields.get(VARIANTS), VARIANTS);
    check(
        !variants.containsValue(null)
            && variants.values().stream()
                    .map(value -> value instanceof Number ? Number.class : value.getClass())
                    .distinct()
                    .count()
                == 1,
        "variants must have at least one value, and all of the same type");
    Optional<String> defaultVariant =
        Optional.ofNullable(fields.get(DEFAULT_VARIANT)).map(Object::toString);
    defaultVariant.ifPresent(name -> checkVariant(name, variants, "defaultVariant must be", ""));
    Optional<Rule> targeting =
        Optional.of(FlagJson.optionalObject(fields, TARGETING))
            .filter(rule -> !rule.isEmpty())
            .map(rules::parse);
    targeting.ifPresent(rule -> checkResults(rule, variants));
    Map<Object, Object> metadata = new HashMap<>(sharedMetadata);
    metadata.putAll(FlagJson.optionalObject(fields, METADATA));
    WorkMeter.hold(ENTRY_BYTES * metadata.size());
    check(
        metadata.values().stream()
            .allMatch(
                one -> one instanceof String || one instanceof Boolean || one instanceof Number),
        "metadata must contain only strings, numbers and booleans");
    return new Flag(enabled, variants, defaultVariant, targeting, metadata);
  }

  private static void checkResults(Rule rule, Map<?, ?> variants) {
    int number = 0;
    for (Rule result : RuleParser.results(rule)) {
      number++;
      if (result instanceof Rule.Literal literal
          && (literal.value() instanceof String || literal.value() instanceof Boolean)) {
        String place = "; its result number " + number + " is none of them";
        checkVariant(literal.value().toString(), variants, "targeting must return", place);
      }
    }
  }

  /**
   * Throws if a feature flag has no variant with this name. The error message quotes the name only
   * if it looks like a typo of a variant's name or of a boolean. Other text may be a variant's
   * value written by mistake, and could be a secret.
   *
   * @param rule the start of the message, such as "defaultVariant must be"
   * @param place the end of the message if the name is not quoted; may be empty
   */
  private static void checkVariant(String name, Map<?, ?> variants, String rule, String place) {
    if (!variants.containsKey(name)) {
      boolean quotable =
          Stream.concat(variants.keySet().stream(), Stream.of(true, false))
              .anyMatch(known -> resembles(name, known.toString()));
      throw new IllegalArgumentException(
          rule + " one of " + names(variants) + (quotable ? ", not " + quoted(name) : place));
    }
  }

  /**
   * Returns whether {@code text} looks like a typo of {@code name}: without their common start and
   * end, at most two of its characters remain. Case is ignored.
   */
  private static boolean resembles(String text, String name) {
    int shorter = Math.min(text.length(), name.length());
    int start = 0;
    while (start < shorter && text.regionMatches(true, start, name, start, 1)) {
      start++;
    }
    int end = 0;
    while (start + end < shorter
        && text.regionMatches(true, text.length() - 1 - end, name, name.length() - 1 - end, 1)) {
      end++;
    }
    return text.length() - start - end <= TYPO_CHARS_MAX;
  }

  /** Returns a name in quotes for a message, truncated if it is long. */
  static String quoted(String name) {
    return FlagJson.text(
        name.length() > QUOTED_CHARS_MAX ? name.substring(0, QUOTED_CHARS_MAX) + "..." : name);
  }

  private static void check(boolean valid, String problem) {
    if (!valid) {
      throw new IllegalArgumentException(problem);
    }
  }
}
