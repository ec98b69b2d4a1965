package io.holdfast.server.cli.content;

import io.holdfast.driver.Bytes;
import io.holdfast.driver.Connection;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.admin.Plan;
import io.holdfast.driver.rollout.KeyChange;
import io.holdfast.formats.keys.Dialect;
import io.holdfast.formats.layers.Layers;
import io.holdfast.server.cli.plan.PlanText;
import io.holdfast.server.cli.plan.Plans;
import io.holdfast.server.cli.plan.SecretKeys;
import java.io.PrintWriter;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** How changes are shown: the keys on standard output, and the plan on standard error. */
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

  private Dialect dialect = Dialect.SMALLRYE;

  void assume(Dialect assumed) {
    dialect = assumed;
  }

  Optional<String> root() {
    return Optional.ofNullable(root);
  }

  void show(Connection store, Changes changes) {
    Optional<Plan> plan = changes.isEmpty() ? Optional.empty() : plan(store, changes);
    Set<String> secrets = reveal || plan.isEmpty() ? Set.of() : secrets(store, changes, plan.get());
    changes.show(one -> !reveal && (secrets.contains(one.key().asUtf8()) || isSecret(one)));
    changes.order().notes().forEach(note -> Notes.print(spec, note));
    if (plan.filter(
            one -> !one.applications().isEmpty() || !one.notes().isEmpty() || touchesLayer(changes))
        .isPresent()) {
      PrintWriter err = spec.commandLine().getErr();
      err.print(PlanText.of(plan.orElseThrow()));
      err.flush();
    }
  }

  /** The plan decides on the keys that it names. */
  private Set<String> secrets(Connection store, Changes changes, Plan plan) {
    Set<String> secrets = SecretKeys.in(plan);
    Set<String> named =
        plan.applications().stream()
            .flatMap(one -> one.profiles().stream())
            .flatMap(one -> one.changes().stream())
            .flatMap(one -> Stream.concat(one.before().stream(), one.after().stream()))
            .map(Plan.Value::key)
            .collect(Collectors.toSet());
    List<Bytes> open =
        Stream.concat(changes.all().stream(), changes.spared().stream())
            .filter(one -> !named.contains(one.key().asUtf8()) && !isSecret(one))
            .map(Change::key)
            .toList();
    try {
      secrets.addAll(SecretKeys.among(store, open, root()));
    } catch (HoldfastException failed) {
      Notes.print(spec, "cannot tell which values are secrets: " + failed.getMessage());
      open.forEach(key -> secrets.add(key.asUtf8()));
    }
    return secrets;
  }

  private boolean touchesLayer(Changes changes) {
    return changes.all().stream()
        .anyMatch(one -> Layers.of(root()).prefixOf(one.key().asUtf8()).isPresent());
  }

  private boolean isSecret(Change change) {
    return LineDifference.isSecret(
        change.key().asUtf8(),
        Layers.of(root()),
        change.before().map(KeyContent::value),
        change.after().map(KeyContent::value));
  }

  /** The plan only informs, so its failure does not stop the write. */
  private Optional<Plan> plan(Connection store, Changes changes) {
    List<List<KeyChange>> steps =
        changes.order().revisions(changes.all()).stream()
            .map(step -> step.stream().map(Change::conditional).toList())
            .toList();
    Plan.Options options = Plan.Options.DEFAULT.withReveal(reveal).withDialect(dialect.toString());
    try {
      return Plans.ofSteps(store, steps, root().map(options::withPrefix).orElse(options));
    } catch (HoldfastException failed) {
      Notes.print(spec, "cannot show which properties change: " + failed.getMessage());
      return Optional.empty();
    }
  }
}
