package io.holdfast.server.cli.content;

import io.holdfast.driver.Bytes;
import io.holdfast.driver.Connection;
import io.holdfast.driver.admin.Plan;
import io.holdfast.driver.admin.Preview;
import io.holdfast.driver.rollout.KeyChange;
import io.holdfast.formats.keys.Dialect;
import io.holdfast.formats.layers.Layers;
import io.holdfast.server.cli.access.CommandFailure;
import io.holdfast.server.cli.access.Output;
import io.holdfast.server.cli.access.OverrideOption;
import io.holdfast.server.cli.plan.PlanText;
import io.holdfast.server.cli.plan.Previewer;
import io.holdfast.server.cli.plan.RevealHint;
import io.holdfast.server.cli.plan.SecretKeys;
import io.holdfast.server.cli.text.Notes;
import java.io.PrintWriter;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/**
 * The options that control how changes are shown: the diff of the keys on standard output, and
 * their effect on application properties on standard error.
 */
public final class PreviewOptions {
  @Spec(Spec.Target.MIXEE)
  private CommandSpec spec;

  @Option(names = "--reveal", description = "Print the values of secrets.")
  private boolean reveal;

  @Option(
      names = "--prefix",
      paramLabel = "prefix",
      description = "What the layers of applications start with, if not with config/.")
  private String root;

  /**
   * The dialect (Spring Boot or SmallRye Config) in which the preview reads the keys; an empty
   * string lets the store decide.
   */
  private String dialect = "";

  /** Maps each key to the key that it is copied from; null except in a copy. */
  private UnaryOperator<Bytes> origin;

  /** The folder of an import whose output may be shortened. */
  private Optional<Folder> imported = Optional.empty();

  void summarizeImportInto(Folder folder) {
    imported = Optional.of(folder);
  }

  /**
   * Marks the changes as a copy between two folders, so that a value is also masked if it is a
   * secret under its source key.
   */
  void copyFrom(Folder source, Folder target) {
    Bytes prefix = Bytes.utf8(target.path());
    origin = key -> key.startsWith(prefix) ? source.key(key.dropFirst(prefix.length())) : key;
  }

  /**
   * Sets the dialect (Spring Boot or SmallRye Config) that the preview uses for applications whose
   * dialect the store does not know.
   */
  void assume(Dialect assumed) {
    dialect = assumed.toString();
  }

  boolean reveals() {
    return reveal;
  }

  Optional<String> root() {
    return Optional.ofNullable(root);
  }

  /**
   * Asks the store to preview writes, one revision for each list in {@code revisions}, as if those
   * in {@code earlier} had already been written.
   */
  Preview ask(
      Connection store,
      OverrideOption override,
      List<List<Change>> earlier,
      List<List<Change>> revisions) {
    Plan.Options plan = Plan.Options.DEFAULT.withReveal(reveal).withDialect(dialect);
    return Previewer.of(
        store,
        conditional(revisions),
        Preview.Options.DEFAULT
            .withSchemaOverride(override.isGiven())
            .withAssumed(conditional(earlier))
            .withPlan(root().map(plan::withPrefix).orElse(plan)));
  }

  private static List<List<KeyChange>> conditional(List<List<Change>> revisions) {
    return revisions.stream().map(all -> all.stream().map(Change::conditional).toList()).toList();
  }

  void show(Connection store, Changes changes, Preview preview, boolean dryRun) {
    List<Change> shown = Stream.concat(changes.all().stream(), changes.spared().stream()).toList();
    Predicate<Bytes> encrypted = origin == null ? key -> false : SecretKeys.encrypted(store);
    Set<String> secrets = new HashSet<>();
    Plan plan = preview.plan();
    if (!reveal) {
      secrets.addAll(SecretKeys.in(preview));
      secrets.addAll(secrets(store, changes.spared(), key -> key));
      Set<String> copied =
          origin == null ? Set.of() : copiedSecrets(store, shown, secrets, encrypted);
      secrets.addAll(copied);
      plan = copied.isEmpty() ? plan : SecretKeys.masking(plan, copied);
    }
    Layers layers = Layers.of(root());
    // If the store could not preview the writes (as with etcd), nothing has checked the old values
    // for secrets, so guess from names and values.
    boolean guess =
        !reveal
            && preview.writes().stream().anyMatch(one -> one.action() == Preview.Action.UNKNOWN);
    Predicate<Change> masked =
        one -> secrets.contains(one.key().asUtf8()) || (guess && one.looksSecret(layers));
    boolean brief =
        imported.isPresent() && ImportSummary.isNeeded(changes.differences(masked), plan);
    if (brief) {
      Output.print(new ImportSummary(imported.get(), layers).ofKeys(changes));
    } else {
      changes.differences(masked).forEach(Output::print);
    }
    if (origin != null) {
      requireEncryption(changes, encrypted, dryRun);
    }
    changes.order().notes().forEach(note -> Notes.print(spec, note));
    boolean touchesLayer =
        changes.all().stream().anyMatch(one -> layers.prefixOf(one.key().asUtf8()).isPresent());
    if (Previewer.hasPlan(preview)
        && (touchesLayer || !plan.applications().isEmpty() || !plan.notes().isEmpty())) {
      PrintWriter err = spec.commandLine().getErr();
      err.print(brief ? ImportSummary.ofPlan(plan) : PlanText.of(plan));
      err.flush();
    }
    if (brief) {
      Notes.print(spec, ImportSummary.HINT);
    } else if (shown.stream().anyMatch(masked) || RevealHint.isNeeded(plan.applications())) {
      Notes.print(spec, RevealHint.TEXT);
    }
  }

  boolean isCopy() {
    return origin != null;
  }

  private void requireEncryption(Changes changes, Predicate<Bytes> encrypted, boolean dryRun) {
    long exposed =
        changes.all().stream()
            .filter(one -> one.after().isPresent())
            .filter(one -> !encrypted.test(one.key()) && encrypted.test(origin.apply(one.key())))
            .count();
    String cause =
        "the target is not encrypted, so "
            + exposed
            + " encrypted value(s) would be stored there in plaintext";
    if (exposed > 0 && dryRun) {
      Notes.print(spec, "warning: the copy would be refused: " + cause);
    } else if (exposed > 0) {
      throw CommandFailure.failed(
              cause, "First run holdfast encryption add for the target, as an administrator.")
          .unchanged();
    }
  }

  /**
   * Asks the store which of the changes' values would be secrets if they were stored under other
   * keys.
   *
   * @param place maps the key of each change to the key under which its value is tested
   * @return those of the mapped keys that would hold a secret
   */
  private Set<String> secrets(Connection store, List<Change> changes, UnaryOperator<Bytes> place) {
    List<KeyChange> puts = changes.stream().map(one -> one.putAt(place.apply(one.key()))).toList();
    return puts.isEmpty()
        ? Set.of()
        : SecretKeys.among(store, List.of(puts), root(), note -> Notes.print(spec, note));
  }

  /**
   * Returns the target keys of a copy whose values are secrets under their source keys. The preview
   * of the target alone cannot detect those.
   */
  private Set<String> copiedSecrets(
      Connection store, List<Change> changes, Set<String> known, Predicate<Bytes> encrypted) {
    Set<String> sources = secrets(store, changes, origin);
    return changes.stream()
        .map(Change::key)
        .filter(
            key ->
                sources.contains(origin.apply(key).asUtf8())
                    && (encrypted.test(origin.apply(key)) || !known.contains(key.asUtf8())))
        .map(Bytes::asUtf8)
        .collect(Collectors.toSet());
  }
}
