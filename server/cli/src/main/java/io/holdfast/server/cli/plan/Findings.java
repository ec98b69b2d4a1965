package io.holdfast.server.cli.plan;

import io.holdfast.driver.admin.Preview.Finding;
import io.holdfast.driver.admin.Preview.Kind;
import io.holdfast.formats.layers.Layers;
import io.holdfast.formats.text.ShortList;
import io.holdfast.server.cli.access.CommandFailure;
import io.holdfast.server.cli.access.ExitCodes;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Prints the findings of a preview, and turns its refusals into a failure.
 *
 * @param root the key prefix of the application layers, if the user has named it
 * @param remedies the command's own remedies, which replace the usual ones
 */
public record Findings(Optional<String> root, Map<Kind, String> remedies) {
  private static final int WARNINGS_MAX = 20;
  private static final int NAMES_MAX = 5;

  /**
   * Returns whether a finding refuses the change itself, as a schema violation does, and not just
   * this user or these options, as a missing permission does. Only such findings fail a dry run.
   */
  public static boolean isError(Finding finding) {
    return finding.refusal()
        && finding.kind() != Kind.PERMISSION
        && finding.kind() != Kind.APPROVAL
        && finding.kind() != Kind.SPACE
        && !needsSteps(finding)
        && !isOlderCommit(finding);
  }

  /**
   * Returns whether a finding refuses to apply a Git commit that is older than the last applied
   * one. That is a conflict without a key; the store's own conflicts always have one.
   */
  private static boolean isOlderCommit(Finding finding) {
    return finding.kind() == Kind.CONFLICT && finding.key().isEmpty();
  }

  /** Returns whether a refusal means that this user may not make the write. */
  public static boolean isDenial(Finding refusal) {
    return List.of(Kind.PERMISSION, Kind.APPROVAL, Kind.RESERVED_KEY).contains(refusal.kind());
  }

  /** Returns whether a finding says that the changes are too large for one revision. */
  public static boolean needsSteps(Finding finding) {
    return finding.kind() == Kind.SIZE && finding.key().isEmpty();
  }

  /** Formats a finding as one line, not escaped for a terminal. */
  public static String line(Finding finding) {
    String level = isError(finding) ? "error: " : finding.refusal() ? "refused: " : "warning: ";
    return level + describe(finding);
  }

  /** Formats a finding's key and cause. */
  public static String describe(Finding finding) {
    // Omit the key for an approval rule, whose message already names its prefix.
    boolean withKey = !finding.key().isEmpty() && finding.kind() != Kind.APPROVAL;
    return (withKey ? finding.key() + ": " : "") + finding.message();
  }

  /**
   * Prints the warnings, up to a maximum number, and then all refusals. If many warnings differ
   * only in the property's name, or many refusals in their key, they are combined into one line.
   */
  public static void print(List<Finding> findings, Consumer<String> notes) {
    List<String> warnings =
        findings.stream()
            .filter(one -> !one.refusal())
            .collect(
                Collectors.groupingBy(
                    Findings::statementOf, LinkedHashMap::new, Collectors.toList()))
            .entrySet()
            .stream()
            .flatMap(similar -> summary(similar.getKey(), similar.getValue()))
            .distinct()
            .toList();
    warnings.stream().limit(WARNINGS_MAX).forEach(notes);
    if (warnings.size() > WARNINGS_MAX) {
      notes.accept("and " + (warnings.size() - WARNINGS_MAX) + " more warnings");
    }
    findings.stream()
        .filter(Finding::refusal)
        .collect(Collectors.groupingBy(Finding::message, LinkedHashMap::new, Collectors.toList()))
        .values()
        .forEach(same -> refusalLines(same).forEach(notes));
  }

  /** Returns one line if the same message refuses many keys. */
  private static List<String> refusalLines(List<Finding> same) {
    List<String> lines = same.stream().map(Findings::line).distinct().toList();
    return lines.size() <= NAMES_MAX
        ? lines
        : List.of(lines.get(0) + " (and the same for " + (lines.size() - 1) + " more keys)");
  }

  /**
   * Returns a finding's message without the property name that it starts with, so that equal
   * messages can be grouped. Returns an empty string if it starts otherwise.
   */
  private static String statementOf(Finding finding) {
    return !finding.property().isEmpty() && finding.message().startsWith(finding.property() + " ")
        ? finding.message().substring(finding.property().length())
        : "";
  }

  private static Stream<String> summary(String statement, List<Finding> similar) {
    List<String> names = similar.stream().map(Finding::property).distinct().toList();
    return statement.isEmpty() || names.size() <= NAMES_MAX
        ? similar.stream().map(Findings::line)
        : Stream.of("warning: each of " + ShortList.of(names, NAMES_MAX) + statement);
  }

  /**
   * Prints a preview's findings, and throws if the store would refuse the write. A dry run throws
   * only if the change itself is invalid ({@link #isError}), and otherwise prints a warning.
   */
  public void report(List<Finding> findings, boolean dryRun, Consumer<String> notes) {
    print(findings, notes);
    List<Finding> refusals = findings.stream().filter(Finding::refusal).toList();
    if (refusals.isEmpty()) {
      return;
    }
    if (!dryRun || refusals.stream().anyMatch(Findings::isError)) {
      throw failure(refusals, dryRun).unchanged();
    }
    notes.accept(
        "warning: the write would be refused: " + count(refusals) + ". " + remedy(refusals));
  }

  /**
   * Returns the failure for one or more refusals, with the exit code that the refused write would
   * have.
   */
  public CommandFailure failure(List<Finding> refusals, boolean dryRun) {
    boolean denied =
        !dryRun
            && refusals.stream().noneMatch(one -> one.kind() == Kind.SCHEMA)
            && refusals.stream().anyMatch(Findings::isDenial);
    return new CommandFailure(
        denied ? ExitCodes.REFUSED : ExitCodes.FAILED, count(refusals), remedy(refusals));
  }

  /** Summarizes refusals, as in {@code 2 schema violations, 1 missing permission}. */
  public static String count(List<Finding> refusals) {
    return refusals.stream()
        .collect(
            Collectors.groupingBy(
                Finding::kind,
                LinkedHashMap::new,
                Collectors.mapping(Findings::line, Collectors.toSet())))
        .entrySet()
        .stream()
        .map(
            one ->
                one.getValue().size()
                    + " "
                    + noun(one.getKey())
                    + (one.getValue().size() == 1 ? "" : "s"))
        .collect(Collectors.joining(", "));
  }

  private static String noun(Kind kind) {
    return switch (kind) {
      case PERMISSION -> "missing permission";
      case APPROVAL -> "required approval";
      case SCHEMA -> "schema violation";
      case QUOTA -> "exceeded quota";
      case SIZE -> "exceeded size limit";
      case CONFLICT -> "conflict";
      case RESERVED_KEY -> "reserved key";
      case DRAFT_NAME -> "unusable draft name";
      case SPACE -> "exceeded storage limit";
      case OTHER -> "other refusal";
    };
  }

  /** Returns the remedies for the first refusal of each kind, not escaped for a terminal. */
  public String remedy(List<Finding> refusals) {
    Map<Kind, String> byKind = new LinkedHashMap<>();
    // The remedy for a permission ends with a command to copy, so it comes last.
    refusals.stream()
        .sorted(Comparator.comparing(one -> one.kind() == Kind.PERMISSION))
        .forEach(one -> byKind.computeIfAbsent(one.kind(), first -> remedy(one)));
    return byKind.values().stream().filter(one -> !one.isEmpty()).collect(Collectors.joining(" "));
  }

  private String remedy(Finding refusal) {
    String key = refusal.key();
    if (refusal.kind() == Kind.SIZE && !key.isEmpty()) {
      return "Make the value smaller, or raise the members' --max-request-bytes.";
    }
    if (isOlderCommit(refusal)) {
      return "Apply the newest commit, or add --allow-older-commit to roll back.";
    }
    return remedies.getOrDefault(
        refusal.kind(),
        switch (refusal.kind()) {
          case PERMISSION ->
              "An administrator can grant it: holdfast role "
                  + (key.isEmpty() ? "grant-privilege ROLE PRIVILEGE" : grant(key));
          case APPROVAL -> "Propose the change with holdfast draft create.";
          case SCHEMA -> "Correct the values, or see holdfast schema --help.";
          case QUOTA -> "Run holdfast tenant list to see the tenant's usage and quotas.";
          case SIZE -> "Split the changes.";
          case CONFLICT -> "Review the current values and retry.";
          case DRAFT_NAME -> "Choose another name.";
          case SPACE ->
              "Delete keys and compact, then run holdfast alarm disarm. Until then,"
                  + " holdfast config rollback and small drafts still work.";
          case RESERVED_KEY, OTHER -> "";
        });
  }

  private String grant(String key) {
    String folder =
        Layers.of(root).prefixOf(key).orElse(key.substring(0, key.lastIndexOf('/') + 1));
    return "grant-permission ROLE "
        + (folder.isEmpty() ? "readwrite " + key : "--prefix readwrite " + folder);
  }
}
