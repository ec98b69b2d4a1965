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
import io.holdfast.server.cli.plan.SecretKeys.Shown;
import java.io.PrintWriter;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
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

  /** For a copy: the key from which a key gets its value. */
  private Function<String, Optional<String>> origins = key -> Optional.empty();

  void copyFrom(Function<String, Optional<String>> sources) {
    origins = sources;
  }

  void assume(Dialect assumed) {
    dialect = assumed;
  }

  Optional<String> root() {
    return Optional.ofNullable(root);
  }

  void show(Connection store, Changes changes) {
    Optional<Plan> plan = changes.isEmpty() ? Optional.empty() : plan(store, changes);
    Set<String> secrets = new HashSet<>();
    if (!reveal) {
      List<Shown> shown =
          Stream.concat(changes.all().stream(), changes.spared().stream())
              .map(Change::shown)
              .toList();
      secrets.addAll(secrets(store, shown, plan));
      Set<String> copied = copiedSecrets(store, shown, secrets);
      secrets.addAll(copied);
      plan = plan.map(one -> copied.isEmpty() ? one : SecretKeys.masking(one, copied));
    }
    changes.show(one -> secrets.contains(one.key().asUtf8()));
    warnOfLostEncryption(store, changes);
    changes.order().notes().forEach(note -> Notes.print(spec, note));
    if (plan.filter(
            one -> !one.applications().isEmpty() || !one.notes().isEmpty() || touchesLayer(changes))
        .isPresent()) {
      PrintWriter err = spec.commandLine().getErr();
      err.print(PlanText.of(plan.orElseThrow()));
      err.flush();
    }
  }

  private void warnOfLostEncryption(Connection store, Changes changes) {
    Map<Bytes, Bytes> sources = new HashMap<>();
    changes.all().stream()
        .filter(one -> one.after().isPresent())
        .forEach(
            one ->
                origins
                    .apply(one.key().asUtf8())
                    .ifPresent(from -> sources.put(one.key(), Bytes.utf8(from))));
    if (sources.isEmpty()) {
      return;
    }
    Predicate<Bytes> encrypted = SecretKeys.encrypted(store);
    sources
        .entrySet()
        .removeIf(one -> encrypted.test(one.getKey()) || !encrypted.test(one.getValue()));
    if (!sources.isEmpty()) {
      Notes.print(
          spec,
          "warning: the target is not encrypted, so "
              + sources.size()
              + " encrypted value(s) would be stored there in plaintext; run `holdfast encryption add`"
              + " for the target, and `holdfast defrag --erase` if they are copied already");
    }
  }

  private Set<String> secrets(Connection store, List<Shown> keys, Optional<Plan> plan) {
    return SecretKeys.among(store, keys, root(), plan, note -> Notes.print(spec, note));
  }

  /** The keys whose values are a secret where they come from, which their plan cannot know. */
  private Set<String> copiedSecrets(Connection store, List<Shown> keys, Set<String> known) {
    Map<String, Shown> sources = new HashMap<>();
    for (Shown one : keys) {
      origins
          .apply(one.key().asUtf8())
          .ifPresent(
              from -> sources.put(one.key().asUtf8(), new Shown(Bytes.utf8(from), one.values())));
    }
    if (sources.isEmpty()) {
      return Set.of();
    }
    Predicate<Bytes> encrypted = SecretKeys.encrypted(store);
    Set<String> secrets = secrets(store, List.copyOf(sources.values()), Optional.empty());
    sources
        .entrySet()
        .removeIf(
            one ->
                !encrypted.test(one.getValue().key())
                    && (known.contains(one.getKey())
                        || !secrets.contains(one.getValue().key().asUtf8())));
    return sources.keySet();
  }

  private boolean touchesLayer(Changes changes) {
    return changes.all().stream()
        .anyMatch(one -> Layers.of(root()).prefixOf(one.key().asUtf8()).isPresent());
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
