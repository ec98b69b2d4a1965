package io.holdfast.server.configuration.check;

import io.holdfast.formats.keys.SecretLines;
import io.holdfast.formats.keys.SecretLines.Span;
import io.holdfast.formats.keys.StoredClaim;
import io.holdfast.formats.text.Octets;
import io.holdfast.formats.text.WorkMeter;
import io.holdfast.server.configuration.check.application.SecretRule;
import io.holdfast.server.service.Secrecy;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Decides whether one key's value holds secrets, and finds the spans of its text to mask. */
final class ValueSecrets {
  private static final long NAME_STEPS = 2_000;
  private static final int PATH_CHARS_MAX = 500;
  private static final Pattern NAME =
      Pattern.compile("(?<![\\w.-])([\\w.-]{1,200}+)(?=[\"']?[ \\t]{0,20}+[:=>])");

  /**
   * Matches line breaks other than LF and CRLF. With them, the parser's line numbers are
   * unreliable, so the whole document is masked.
   */
  private static final Pattern OTHER_LINE_BREAK = Pattern.compile("\r(?!\n)|[\u0085\u2028\u2029]");

  /** Matches a YAML alias, whose value is written elsewhere in the document. */
  private static final Pattern ALIAS = Pattern.compile("[\\s\\[,]\\*[\\w-]++[\\s\\],}]*+(?:#|$)");

  private enum Kind {
    ORDINARY,
    CONTAINS_SECRET,
    SECRET
  }

  private record Parent(int column, String path) {}

  private final KeyProperties properties;
  private final Octets bytes;
  private final SecretRule rule;
  private final Set<String> secrets = new HashSet<>();

  ValueSecrets(KeyProperties properties, Octets bytes, SecretRule rule) {
    this.properties = properties;
    this.bytes = bytes;
    this.rule = rule;
  }

  /**
   * Finds the secrets in the value. Whether it is encrypted at rest is not considered.
   *
   * @param neighbors looks up the values of a property in other keys
   * @param declarations whether a schema or a user may have declared some property name secret
   */
  Secrecy find(Function<String, List<String>> neighbors, boolean declarations) {
    StoredClaim whole = properties.whole();
    if (rule.isSecret(whole, neighbors)) {
      properties.claims().forEach(claim -> secrets.add(claim.name()));
      return secret(List.of());
    }
    return properties.entries().isEmpty() ? ofText(declarations) : ofDocument();
  }

  private Secrecy ofText(boolean declarations) {
    String text = bytes.toString();
    boolean byForm = SecretRule.hasSecretForm(properties.whole().property().value());
    Map<Integer, Integer> declared = declarations ? declaredNamesIn(text) : Map.of();
    if (!byForm && declared.isEmpty()) {
      return ordinary();
    }
    SecretLines lines = new SecretLines(text);
    declared.forEach(lines::maskValue);
    secrets.add(properties.whole().name());
    return secret(lines.spans());
  }

  /**
   * Finds the names of declared secrets in a text without parsing it, so that it works for an
   * invalid document too. Indentation is taken as nesting. Returns, by line number, the column at
   * which the line's first such name ends.
   */
  private Map<Integer, Integer> declaredNamesIn(String text) {
    Map<Integer, Integer> found = new TreeMap<>();
    Deque<Parent> parents = new ArrayDeque<>();
    Matcher name = NAME.matcher(text);
    int line = 0;
    int lineStart = 0;
    int lineEnd = text.indexOf('\n');
    while (name.find()) {
      while (lineEnd >= 0 && lineEnd < name.start()) {
        line++;
        lineStart = lineEnd + 1;
        lineEnd = text.indexOf('\n', lineStart);
      }
      int column = name.start() - lineStart;
      while (!parents.isEmpty() && parents.peek().column >= column) {
        parents.pop();
      }
      String path = (parents.isEmpty() ? "" : parents.peek().path + ".") + name.group(1);
      if (isDeclared(name.group(1)) || (!parents.isEmpty() && isDeclared(path))) {
        found.putIfAbsent(line, name.end() - lineStart);
      }
      if (path.length() < PATH_CHARS_MAX) {
        parents.push(new Parent(column, path));
      }
    }
    return found;
  }

  private boolean isDeclared(String name) {
    WorkMeter.spend(NAME_STEPS);
    return rule.isDeclared(SecretRule.claim(properties.whole().property().key(), name, "", true));
  }

  private Secrecy ofDocument() {
    NavigableMap<Integer, Kind> byLine = new TreeMap<>();
    for (KeyProperties.Entry entry : properties.entries()) {
      Kind kind = kindOf(entry.claim());
      byLine.merge(entry.line(), kind, (one, other) -> one.compareTo(other) < 0 ? other : one);
      if (kind != Kind.ORDINARY) {
        secrets.add(entry.claim().name());
      }
    }
    // Also search the document's raw text. The parsed entries omit comments and duplicates that a
    // later entry replaces, and both can contain secrets.
    String text = properties.whole().property().value();
    if (secrets.isEmpty() && !SecretRule.hasSecretForm(text)) {
      return ordinary();
    }
    SecretLines lines = new SecretLines(bytes.toString());
    int count = lines.lines().size();
    if (bytes.text().isEmpty()
        || OTHER_LINE_BREAK.matcher(bytes.toString()).find()
        || byLine.lastKey() >= count) {
      return secret(List.of());
    }
    if (!secrets.isEmpty()) {
      declaredNamesIn(bytes.toString()).forEach(lines::maskValue);
    }
    for (int line = 0; line < count; line++) {
      Kind kind = byLine.get(line);
      if (kind == null) {
        lines.showStructure(line);
      } else if (kind == Kind.ORDINARY) {
        lines.show(line);
      } else if (ALIAS.matcher(lines.lines().get(line)).find()) {
        return secret(List.of());
      }
    }
    byLine.forEach(
        (line, kind) -> {
          int end = Objects.requireNonNullElse(byLine.higherKey(line), count);
          if (kind == Kind.SECRET || (kind != Kind.ORDINARY && !lines.masksAny(line, end))) {
            lines.maskEntry(line, end);
          }
        });
    List<Span> spans = lines.spans();
    return secrets.isEmpty() && spans.isEmpty() ? ordinary() : secret(spans);
  }

  private Kind kindOf(StoredClaim claim) {
    WorkMeter.spend(NAME_STEPS);
    if (rule.isSecret(claim, properties::valuesOf)) {
      return Kind.SECRET;
    }
    return SecretRule.hasSecretForm(claim.property().value())
        ? Kind.CONTAINS_SECRET
        : Kind.ORDINARY;
  }

  private Secrecy secret(List<Span> parts) {
    return new Secrecy(true, false, secrets, bytes.text().isPresent() ? parts : List.of());
  }

  private static Secrecy ordinary() {
    return new Secrecy(false, false, Set.of(), List.of());
  }
}
