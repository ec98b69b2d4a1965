package io.holdfast.formats.importing;

import io.holdfast.formats.exporting.ExactExport;
import io.holdfast.formats.text.FileText;
import io.holdfast.formats.text.InvalidFileException;
import io.holdfast.formats.text.Position;
import io.holdfast.formats.text.Remedy;
import java.nio.charset.StandardCharsets;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Recognizes files in a Git checkout that are not usable configuration: ciphertext, a Git LFS
 * pointer, an unrendered template or a merge conflict. Parsing alone would miss them, because
 * almost any text is a valid properties file. Files that are already in the store are never
 * checked, and no error message quotes a file's content.
 */
public final class CheckoutContent {
  /**
   * The error for a symbolic link that Git wrote as a text file, with {@code core.symlinks=false}.
   */
  public static final String LINK_AS_TEXT =
      "this is a symbolic link that Git wrote as text; check it out with core.symlinks=true";

  private static final String CONFLICT = "a marker of a merge conflict; resolve the conflict";
  private static final String TEMPLATE = "an unrendered template, such as Helm's; render it first";
  private static final String ZEROS = "\0".repeat(8);
  private static final int HEADER_BYTES = 64;
  private static final int PATH_LENGTH_MAX = 4096;

  private record Sign(Pattern pattern, String problem) {
    Sign(String regex, String problem) {
      this(Pattern.compile(regex), problem);
    }
  }

  private static final List<Sign> AT_START =
      List.of(
          new Sign("\0GITCRYPT\0", "encrypted with git-crypt; run git-crypt unlock"),
          new Sign(
              "version https://(?:git-lfs|hawser)\\.github\\.com/spec/",
              "a Git LFS pointer instead of the file; run git lfs pull"),
          new Sign(
              "\\s*+(?:age-encryption\\.org/v|-----BEGIN AGE ENCRYPTED FILE-----)",
              encrypted("age")),
          new Sign("\\s*+-----BEGIN PGP (?:SIGNED )?MESSAGE-----", encrypted("PGP")),
          new Sign("Salted__|U2FsdGVkX1", encrypted("OpenSSL or transcrypt")),
          // Cygwin's form of a symbolic link. In a properties file, it would be read as a comment.
          new Sign("!<symlink>", LINK_AS_TEXT));

  private static final Pattern LINK =
      Pattern.compile(
          "(?i)(?:(?:\\.{0,2}|[a-z]:)/[^=:\\r\\n]++|[^=:#!\\s]+\\.(?:ya?ml|json|properties|env))\\R?");

  private static final List<Sign> IN_VALUES =
      List.of(
          new Sign("ENC\\[AES256_GCM,data:", encrypted("SOPS")),
          new Sign("\\$ANSIBLE_VAULT;\\d", encrypted("Ansible Vault")),
          // Detects an unrendered Helm template. "{{" alone is not enough, because a value may be a
          // template that the application uses. Require a name from Helm too, such as .Values.
          new Sign(
              "\\{\\{(?:[^{}]{0,200}?[\\s($-])?(?:\\.(?:Values|Release|Chart|Files)\\.|include \")",
              TEMPLATE));

  /** Matches Git's conflict markers, which start a line, even within a multi-line value. */
  private static final Pattern MARKER = Pattern.compile("(?:<{7}|>{7}|\\|{7})(?:\\s|$)");

  /**
   * Matches text that may be a Git conflict marker, such as {@code =======}. It is not proof:
   * within a value, the same text can be an underline or a banner. Likewise, the template patterns
   * below also match an application's own templates.
   */
  private static final Pattern POSSIBLE_MARKER =
      Pattern.compile("(?:<{7,}+|>{7,}+|\\|{7,}+|={7,}+)(?:\\s|$)");

  private static final Pattern POSSIBLE_TEMPLATE = Pattern.compile("\\{[{%]");
  private static final Pattern UNQUOTED_TEMPLATE = Pattern.compile("(?:^|\\s)\\{[{%]");

  private static final Pattern SECRET_OBJECT =
      Pattern.compile("(?m)(?:^kind|\"kind\") ?: *+[\"']?(SealedSecret|ExternalSecret)\\b");
  private static final Pattern CONFIG_MAP = Pattern.compile("kind\"? ?: *+[\"']?ConfigMap\\b");
  private static final Pattern EXACT_EXPORT =
      Pattern.compile("[\\s{\"']*+" + ExactExport.MARKER + "[\"']?:");

  private CheckoutContent() {}

  private static String encrypted(String tool) {
    return "encrypted with " + tool + ", which the store does not decrypt; decrypt the file first";
  }

  /**
   * Checks that a file is not ciphertext, a Git LFS pointer, a template or a merge conflict, and
   * then parses it.
   *
   * @param properties whether the file is in the {@code .properties} format
   * @throws InvalidFileException if the check or the parser fails
   */
  public static <T> T parse(byte[] content, boolean properties, Supplier<T> parser) {
    // Decode leniently: the patterns to find are ASCII, and an encrypted file is not valid text.
    String text = FileText.lenient(content);
    checkWhole(content, text);
    checkLines(text, properties);
    try {
      return parser.get();
    } catch (InvalidFileException invalid) {
      throw cause(text, invalid.position().line()).orElse(invalid);
    }
  }

  private static void checkWhole(byte[] content, String text) {
    // Match the signatures of encrypted and other unusable files against the first raw bytes too. A
    // binary header can be mistaken for UTF-16, and is then garbled in the decoded text.
    String header =
        new String(content, 0, Math.min(content.length, HEADER_BYTES), StandardCharsets.ISO_8859_1);
    for (Sign sign : AT_START) {
      if (sign.pattern.matcher(text).lookingAt() || sign.pattern.matcher(header).lookingAt()) {
        throw refusal(1, sign.problem);
      }
    }
    int zeros = text.indexOf(ZEROS);
    if (zeros >= 0) {
      throw refusal(
          Position.after(text.substring(0, zeros)).line(),
          "filled with zero bytes, as after a crash; check the file out again");
    }
    if (text.length() <= PATH_LENGTH_MAX && LINK.matcher(text).matches()) {
      throw refusal(1, LINK_AS_TEXT);
    }
    // Reject a Kubernetes SealedSecret or ExternalSecret, unless the file also has a ConfigMap. In
    // that case the import reads the ConfigMap and skips the other objects.
    Matcher object = SECRET_OBJECT.matcher(text);
    if (text.contains("apiVersion") && object.find() && !CONFIG_MAP.matcher(text).find()) {
      throw refusal(
          Position.after(text.substring(0, object.start())).line(),
          "a Kubernetes " + object.group(1) + ", whose values only its controller can read");
    }
  }

  private static void checkLines(String text, boolean properties) {
    // The values of an exact export (a lossless dump of keys) are not checked, because importing it
    // must restore whatever was stored.
    List<Sign> signs =
        EXACT_EXPORT.matcher(text).lookingAt()
            ? List.of()
            : IN_VALUES.stream().filter(sign -> sign.pattern.matcher(text).find()).toList();
    boolean continued = false;
    Iterator<String> lines = text.lines().iterator();
    for (int number = 1; lines.hasNext(); number++) {
      String line = lines.next();
      String start = line.stripLeading();
      if (!continued && (start.startsWith("#") || (properties && start.startsWith("!")))) {
        continue;
      }
      boolean startsWithName = properties && !continued;
      if (MARKER.matcher(line).lookingAt()
          || (startsWithName && POSSIBLE_MARKER.matcher(start).lookingAt())) {
        throw refusal(number, CONFLICT);
      }
      if (startsWithName && POSSIBLE_TEMPLATE.matcher(start).lookingAt()) {
        throw refusal(number, TEMPLATE);
      }
      int comment = properties ? -1 : line.indexOf(" # ");
      for (Sign sign : signs) {
        if (sign.pattern.matcher(comment < 0 ? line : line.substring(0, comment)).find()) {
          throw refusal(number, sign.problem);
        }
      }
      continued = properties && line.endsWith("\\");
    }
  }

  /**
   * Looks for a Git conflict marker or an unrendered template that explains a parse error at {@code
   * failedLine}. Earlier lines are searched too, because the YAML parser may fail only a few lines
   * after a marker.
   */
  private static Optional<InvalidFileException> cause(String text, int failedLine) {
    Optional<InvalidFileException> cause = Optional.empty();
    Iterator<String> lines = text.lines().iterator();
    for (int number = 1; number <= failedLine && lines.hasNext(); number++) {
      String line = lines.next();
      if (POSSIBLE_MARKER.matcher(line).lookingAt()) {
        cause = Optional.of(new InvalidFileException(new Position(number, 1), CONFLICT));
      } else if (number == failedLine && UNQUOTED_TEMPLATE.matcher(line).find()) {
        return Optional.of(
            new InvalidFileException(new Position(number, 1), TEMPLATE + ", or quote the value"));
      } else if (number < failedLine && !line.isBlank() && !line.startsWith(" ")) {
        cause = Optional.empty();
      }
    }
    return cause;
  }

  private static InvalidFileException refusal(int line, String problem) {
    return new InvalidFileException(
        new Position(line, 1), problem, Remedy.Option.AS_WRITTEN.to("store such text on purpose"));
  }
}
