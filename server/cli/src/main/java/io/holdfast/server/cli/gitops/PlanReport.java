package io.holdfast.server.cli.gitops;

import io.holdfast.driver.admin.Plan;
import io.holdfast.driver.admin.Preview.Finding;
import io.holdfast.driver.admin.Preview.Kind;
import io.holdfast.driver.shared.internal.JsonText;
import io.holdfast.formats.importing.ApplicationFile;
import io.holdfast.formats.importing.LocalProperties;
import io.holdfast.formats.keys.Dialect;
import io.holdfast.formats.layers.Layers;
import io.holdfast.server.cli.access.Output;
import io.holdfast.server.cli.content.Change;
import io.holdfast.server.cli.gitops.ApplicationDrafts.Step;
import io.holdfast.server.cli.plan.Findings;
import io.holdfast.server.cli.plan.PlanJson;
import io.holdfast.server.cli.plan.PlanText;
import io.holdfast.server.cli.plan.Plans;
import io.holdfast.server.cli.plan.RevealHint;
import io.holdfast.server.cli.text.Notes;
import io.holdfast.server.cli.text.TerminalText;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import picocli.CommandLine.Model.CommandSpec;

/**
 * Prints the plan of a folder as it is computed. Notes go to standard error in every output format.
 */
final class PlanReport {
  /** The output formats, with their names on the command line. */
  enum Form {
    simple,
    json,
    markdown
  }

  private final CommandSpec command;
  private final Form form;
  private final Plan.Options options;
  private final Refusals refusals;
  private final MarkdownPlan markdown = new MarkdownPlan();
  private final Set<String> generalNotes = new LinkedHashSet<>();
  private final Set<String> givenAdvice = new HashSet<>();
  private int applications;
  private int changed;
  private long keys;
  private long violations;
  private long withdrawn;
  private boolean masked;
  private boolean forAnotherUser;

  PlanReport(CommandSpec command, Form form, String root, boolean reveal, WriteOptions write) {
    this.command = command;
    this.form = form;
    options = Plan.Options.DEFAULT.withPrefix(root).withReveal(reveal);
    refusals = new Refusals(root, write);
  }

  /** Leaves out the permissions that the user lacks, because somebody else applies the plan. */
  void ignorePermissions() {
    forAnotherUser = true;
  }

  Plan.Options options() {
    return options;
  }

  Refusals refusals() {
    return refusals;
  }

  /** Prints a note that belongs to no single application, at most once. */
  void note(String text) {
    if (generalNotes.add(text)) {
      print(text);
    }
  }

  private void print(String note) {
    Notes.print(command, note);
    markdown.addNote(note);
  }

  /** Refuses the plan for a reason that the store cannot know. The text has the remedy. */
  void refuse(String text) {
    Finding refusal = new Finding(Kind.OTHER, true, 0, "", "", text);
    generalNotes.add(refuse(refusal));
  }

  void addViolations(long count) {
    violations += count;
  }

  /**
   * Prints the changes and findings of one application. {@code plan}, the effect on its properties,
   * is empty if nothing changes or the store cannot compute it.
   */
  void add(FolderPreview.Entry entry, Optional<Plan> plan, List<Finding> previewed) {
    Comparison one = entry.one();
    List<Finding> findings = new ArrayList<>(previewed);
    findings.removeIf(any -> any.kind() == Kind.DRAFT_NAME && entry.drafts().decidesOnName());
    findings.addAll(entry.drafts().refusals());
    findings.addAll(entry.ofCommits());
    findings.removeIf(any -> forAnotherUser && any.kind() == Kind.PERMISSION);
    List<Change> changes = one.changes().all();
    String files =
        one.name()
            + ": read "
            + one.files().stream().map(PlanReport::describe).collect(Collectors.joining(", "))
            + (one.merged().dialect() == Dialect.SPRING ? ", by Spring's rules" : "");
    if (!one.files().isEmpty()) {
      Notes.print(command, files);
    }
    if (!changes.isEmpty()) {
      printLocalNotes(one);
    }
    List<String> notes = new ArrayList<>(entry.notes());
    Findings.print(findings.stream().filter(any -> !any.refusal()).toList(), notes::add);
    notes.forEach(this::print);
    findings.stream().filter(Finding::refusal).forEach(any -> notes.add(refuse(one.name(), any)));
    if (form == Form.json) {
      Map<String, Object> json = json(one, plan, notes);
      json.put("findings", findings.stream().map(PlanReport::json).toList());
      json.put("drafts", entry.drafts().steps().stream().map(PlanReport::json).toList());
      Output.print((applications == 0 ? "{\"applications\":[" : ",") + JsonText.of(json));
    } else {
      StringBuilder text = new StringBuilder(changes.isEmpty() ? "" : text(one, plan));
      for (Step step : entry.drafts().steps()) {
        text.append(TerminalText.line(one.name() + ": will " + step)).append('\n');
      }
      masked |= !options.reveal() && text.indexOf("***") >= 0;
      if (form == Form.simple) {
        Output.print(text.toString());
      } else if (!text.isEmpty()) {
        text.toString().lines().forEach(markdown::addChange);
        markdown.addFiles(files);
      }
    }
    withdrawn += entry.drafts().count(ApplicationDrafts.Action.WITHDRAW);
    applications++;
    changed += changes.isEmpty() ? 0 : 1;
    keys += changes.size();
  }

  /**
   * Prints notes on properties that must stay in the application's own files, such as those fixed
   * at build time. The notes concern the files and not the change, so they go only to standard
   * error.
   */
  private void printLocalNotes(Comparison one) {
    List<String> notes = one.files().stream().flatMap(file -> file.localNotes().stream()).toList();
    notes.forEach(note -> Notes.print(command, note));
    String advice = LocalProperties.advice(one.merged().dialect());
    if ((!notes.isEmpty() || one.files().stream().anyMatch(ApplicationFile::isDialectKnown))
        && givenAdvice.add(advice)) {
      Notes.print(command, advice);
    }
  }

  /**
   * Prints and records a reason why the store would refuse the write, and returns the printed line.
   * If the finding names no key, the line names the application instead.
   */
  private String refuse(String application, Finding found) {
    return refuse(
        found.key().isEmpty()
            ? new Finding(found.kind(), true, 0, "", "", application + ": " + found.message())
            : found);
  }

  private String refuse(Finding refusal) {
    refusals.add(refusal);
    String line = Findings.line(refusal);
    Notes.print(command, line);
    markdown.addError(line);
    return line;
  }

  private static String describe(ApplicationFile file) {
    String profile = file.source().profile();
    return file.source().path()
        + (profile.isEmpty() ? "" : " as the profile " + profile)
        + file.withImported().stream()
            .skip(1)
            .map(one -> " with " + one.source().path())
            .collect(Collectors.joining())
        + (file.isDocument() ? " (stored whole, for its profile expressions)" : "");
  }

  private String text(Comparison one, Optional<Plan> plan) {
    if (plan.filter(Plan::hasChanges).isPresent()) {
      return PlanText.of(plan.get()) + otherDeletions(one, plan.get());
    }
    // There is no property diff to show, so list the changed keys. Either the store cannot compute
    // one, or the changes affect only how the properties are stored.
    return TerminalText.line(one.name())
        + ", by key:\n"
        + one.changes().all().stream()
            .map(
                change ->
                    plan.isPresent()
                        ? "  " + TerminalText.line(change.key().asUtf8()) + "\n"
                        : text(change))
            .collect(Collectors.joining())
        + plan.map(PlanText::of).orElse("");
  }

  /**
   * Lists the deleted keys that the property diff does not show, such as a duplicate that another
   * spelling of the same property overrides.
   */
  private static String otherDeletions(Comparison one, Plan plan) {
    if (one.changes().all().stream().allMatch(change -> change.after().isPresent())) {
      return "";
    }
    Set<String> shown =
        Plans.changes(plan.applications())
            .flatMap(change -> change.before().stream())
            .map(Plan.Value::key)
            .collect(Collectors.toSet());
    return one.changes().all().stream()
        .filter(change -> change.after().isEmpty())
        .map(change -> change.key().asUtf8())
        .filter(key -> !shown.contains(key))
        .map(key -> "  also deletes " + TerminalText.line(key) + "\n")
        .collect(Collectors.joining());
  }

  private String text(Change change) {
    boolean secret = !options.reveal() && change.looksSecret(Layers.of(options.prefix()));
    return TerminalText.line(change.key().asUtf8()) + "\n" + change.difference(secret);
  }

  private static Map<String, Object> json(Comparison one, Optional<Plan> plan, List<String> notes) {
    return JsonText.object(
        "application", one.name(),
        "files", one.files().stream().map(PlanReport::json).toList(),
        "keys", one.changes().all().stream().map(PlanReport::json).toList(),
        "plan", plan.map(PlanJson::of).orElse(null),
        "notes", notes);
  }

  private static Map<String, Object> json(ApplicationFile file) {
    return JsonText.object(
        "path",
        file.source().path(),
        "profile",
        file.source().profile(),
        "document",
        file.isDocument());
  }

  private static Map<String, Object> json(Change change) {
    return JsonText.object(
        "key",
        change.key().asUtf8(),
        "action",
        change.after().isEmpty() ? "delete" : change.before().isEmpty() ? "create" : "update");
  }

  private static Map<String, Object> json(Finding finding) {
    return JsonText.object(
        "kind", finding.kind().name().toLowerCase(Locale.ROOT),
        "refusal", finding.refusal(),
        "key", finding.key().isEmpty() ? null : finding.key(),
        "property", finding.property().isEmpty() ? null : finding.property(),
        "message", finding.message());
  }

  private static Map<String, Object> json(Step step) {
    return JsonText.object(
        "action", step.action().toString(),
        "draft", step.reference(),
        "id", step.old().map(old -> old.draft().id()).orElse(null));
  }

  /** Prints the summary. At least one application must have been added. */
  void end() {
    if (masked) {
      print(RevealHint.TEXT);
    }
    String all = applications + (applications == 1 ? " application" : " applications");
    String summary =
        (changed == 0
                ? (withdrawn == 0 ? "Nothing" : "No keys") + " to change in " + all + "."
                : "Plan: "
                    + keys
                    + (keys == 1 ? " key" : " keys")
                    + " to change in "
                    + changed
                    + " of "
                    + all
                    + ".")
            + (withdrawn == 0 ? "" : " Drafts to withdraw: " + withdrawn + ".")
            + (violations == 0 ? "" : " Schema violations: " + violations + ".")
            + (refusals.count() == 0 ? "" : " Refusals: " + refusals.count() + ".");
    if (!refusals.remedy().isEmpty()) {
      markdown.addError(refusals.remedy());
    }
    Output.print(
        switch (form) {
          case simple -> summary + "\n";
          case markdown -> markdown.text(summary);
          case json ->
              "],"
                  + JsonText.of(
                          JsonText.object(
                              "changed",
                              changed,
                              "violations",
                              violations,
                              "notes",
                              generalNotes,
                              "refusals",
                              refusals.count()))
                      .substring(1)
                  + "\n";
        });
  }
}
