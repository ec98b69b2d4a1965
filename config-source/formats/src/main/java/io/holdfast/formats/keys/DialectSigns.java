package io.holdfast.formats.keys;

import io.holdfast.formats.text.Octets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Infers whether configuration is for Spring Boot or SmallRye Config from top-level names, such as
 * {@code spring} and {@code quarkus}.
 */
public final class DialectSigns {
  /**
   * The advice to print if it is unknown whether an application uses Spring Boot or SmallRye
   * Config.
   */
  public static final String REMEDY = "choose with --dialect spring or --dialect smallrye";

  private static final String START = "(?m)^[\"']?(?:" + ProfileNames.IN_TEXT + ")?";

  /**
   * A pattern for what follows a name that has nested properties: a dot, or a colon that opens a
   * YAML mapping.
   */
  private static final String MEMBERS = "(?:\\.|[\"']?:[ \\t]*+[{#\\r\\n])";

  private static final Pattern SPRING =
      Pattern.compile(
          START
              + "(?:(?:spring|eureka)"
              + MEMBERS
              + "|logging[.:][\\s{]*+level"
              + MEMBERS
              + "|management[.:][\\s{]*+endpoints?"
              + MEMBERS
              + ")");
  private static final Pattern SMALLRYE =
      Pattern.compile(START + "(?:quarkus|mp|smallrye)" + MEMBERS);
  private static final Pattern PROFILE = Pattern.compile("(?m)^[\"']?%(?!YAML |TAG )");

  private DialectSigns() {}

  /**
   * Infers whether configuration is written for Spring Boot or SmallRye Config. Returns empty if
   * the texts suggest neither or both.
   *
   * @param texts the contents of configuration files, or property names
   */
  public static Optional<Dialect> of(List<String> texts) {
    boolean spring = occurs(SPRING, texts, "spring", "eureka", "logging", "management");
    boolean smallrye = occurs(SMALLRYE, texts, "quarkus", "mp", "smallrye");
    if (spring) {
      return smallrye ? Optional.empty() : Optional.of(Dialect.SPRING);
    }
    return smallrye || occurs(PROFILE, texts, ProfileNames.MARK)
        ? Optional.of(Dialect.SMALLRYE)
        : Optional.empty();
  }

  /**
   * Returns whether the pattern occurs in any of the texts. Every match contains one of {@code
   * words}, so those are searched for first, which is much faster.
   */
  private static boolean occurs(Pattern sign, List<String> texts, String... words) {
    for (String text : texts) {
      for (String word : words) {
        if (text.contains(word) && sign.matcher(text).find()) {
          return true;
        }
      }
    }
    return false;
  }

  /**
   * Infers whether stored keys are for Spring Boot or SmallRye Config. The keys are relative to
   * their layer's key prefix, such as {@code config/shop/}.
   */
  public static Optional<Dialect> ofKeys(Stream<Map.Entry<Octets, StoredValue>> keys) {
    List<String> texts = new ArrayList<>();
    keys.forEach(
        key -> {
          String path = key.getKey().toString();
          boolean isFile =
              StoredDocument.of(path, key.getValue().contentType())
                  .filter(one -> one.prefix().isEmpty())
                  .isPresent();
          texts.add(
              isFile
                  ? key.getValue().plainText().orElse(key.getValue().value().toString())
                  : path.replace('/', '.'));
        });
    return of(texts);
  }
}
