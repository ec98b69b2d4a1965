package io.holdfast.server.cli.gitops;

import static io.holdfast.server.cli.admin.RolloutCommand.withLayers;

import io.holdfast.driver.Bytes;
import io.holdfast.driver.Connection;
import io.holdfast.driver.admin.Administration;
import io.holdfast.driver.admin.Preview;
import io.holdfast.driver.admin.Preview.Finding;
import io.holdfast.driver.admin.Preview.Kind;
import io.holdfast.driver.rollout.Draft;
import io.holdfast.driver.rollout.KeyChange;
import io.holdfast.driver.rollout.KeyDiff;
import io.holdfast.driver.rollout.Rollout;
import io.holdfast.driver.rollout.Rollouts;
import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.server.cli.content.Change;
import io.holdfast.server.cli.plan.Plans;
import io.holdfast.server.cli.plan.Previewer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Creates, replaces and withdraws the drafts of {@code apply --draft NAME}. Afterwards, an
 * application has a draft of this name only if its files differ from its stored keys in the
 * selected profiles.
 */
record ApplicationDrafts(Connection store, FolderOptions options, String name, String message) {
  /** What happens to a draft. */
  enum Action {
    CREATE,
    KEEP,
    REPLACE,
    WITHDRAW;

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /**
   * One action on a draft, such as creating or withdrawing it.
   *
   * @param reference the draft's name and layers, such as {@code pool@shop,prod}
   * @param old the existing draft; empty if a new one is created
   */
  record Step(Action action, String reference, Optional<Rollout> old) {
    Step(Action action, Rollout old) {
      this(action, withLayers(old), Optional.of(old));
    }

    @Override
    public String toString() {
      return action + " " + old.map(ApplicationDrafts::describe).orElse("the draft " + reference);
    }
  }

  /**
   * The actions on one application's drafts, withdrawals first, and the refusals that prevent them.
   */
  record Update(List<Step> steps, List<Finding> refusals) {
    static final Update NONE = new Update(List.of(), List.of());

    long count(Action action) {
      return steps.stream().filter(step -> step.action == action).count();
    }

    /**
     * Returns whether to hide the error "a draft of this name already exists" that the store's
     * preview reports. The error is irrelevant if the existing draft is kept, or if this update
     * already fails with an error of its own.
     */
    boolean decidesOnName() {
      return count(Action.KEEP) > 0 || !refusals.isEmpty();
    }
  }

  /** Compares the drafts of an application with the changes that its files need. */
  Update compare(String application, List<Change> changes) {
    List<Step> steps = steps(application, changes);
    return new Update(
        steps,
        steps.stream()
            .filter(step -> step.action != Action.KEEP)
            .flatMap(step -> step.old.flatMap(old -> obstacle(step, old)).stream())
            .toList());
  }

  private List<Step> steps(String application, List<Change> changes) {
    ApplicationKeys keys = new ApplicationKeys(options.root(), application);
    Set<String> layers =
        changes.stream()
            .map(change -> keys.layerOf(change.key().asUtf8()).orElseThrow())
            .collect(Collectors.toSet());
    List<Step> steps = new ArrayList<>();
    Optional<Step> last = Optional.empty();
    List<Rollout> overlapping = new ArrayList<>();
    for (Rollout old : namesakes(keys.target())) {
      boolean sameLayers = layers.equals(Set.copyOf(old.draft().layers()));
      if (!isOpenAndSelected(old)) {
        if (overlaps(old, layers)) {
          overlapping.add(old);
        }
      } else if (last.isEmpty() && isSame(old, changes)) {
        last = Optional.of(new Step(Action.KEEP, old));
      } else if (last.isEmpty() && sameLayers) {
        last = Optional.of(new Step(Action.REPLACE, old));
      } else {
        steps.add(new Step(Action.WITHDRAW, old));
      }
    }
    if (!changes.isEmpty()) {
      String reference = name + "@" + keys.environmentOf(List.copyOf(layers));
      steps.add(
          last.orElse(
              overlapping.size() == 1 && mayChange(overlapping.get(0))
                  ? new Step(Action.REPLACE, overlapping.get(0))
                  : new Step(Action.CREATE, reference, Optional.empty())));
    }
    return steps;
  }

  /**
   * Returns the drafts with this name that can still be published, for all applications under
   * {@code --prefix}.
   */
  List<Rollout> open() {
    return namesakes("").stream()
        .filter(one -> ApplicationKeys.of(one.draft().target()).root().equals(options.root()))
        .filter(this::isOpenAndSelected)
        .toList();
  }

  private List<Rollout> namesakes(String target) {
    return rollouts().list(target).stream()
        .filter(one -> one.name().equals(name))
        .filter(one -> target.isEmpty() || one.draft().target().equals(target))
        .toList();
  }

  /**
   * Returns whether a draft can still be published and changes a layer that {@code --profile}
   * selects. A rolled-back draft can be started again; a completed one is only kept for a revert.
   */
  private boolean isOpenAndSelected(Rollout old) {
    return old.state() != Rollout.State.COMPLETED
        && old.draft().layers().stream().anyMatch(layer -> isSelected(old, layer));
  }

  private boolean isSelected(Rollout old, String key) {
    return options.hasProfile(ApplicationKeys.of(old.draft().target()).profileOf(key).orElse(""));
  }

  /**
   * Returns whether a new draft that changes {@code layers} would replace {@code old}, a draft of
   * the same name. It would if both change the same layer, or if either changes the application's
   * base layer, which every profile reads.
   */
  private static boolean overlaps(Rollout old, Set<String> layers) {
    String base = old.draft().target();
    return layers.contains(base)
        || old.draft().layers().contains(base)
        || !Collections.disjoint(layers, old.draft().layers());
  }

  /** Returns whether an old draft already has exactly these changes in the selected layers. */
  private boolean isSame(Rollout old, List<Change> changes) {
    if (changes.isEmpty()
        || (options.profiles().isEmpty() && old.draft().keys() != changes.size())) {
      return false;
    }
    Map<Bytes, KeyChange> wanted =
        changes.stream().collect(Collectors.toMap(Change::key, Change::conditional));
    List<KeyDiff> keys =
        rollouts().diff(Plans.withId(old), true).stream()
            .filter(key -> isSelected(old, key.key().asUtf8()))
            .toList();
    return keys.size() == wanted.size()
        && keys.stream()
            .allMatch(
                key ->
                    !key.conflict()
                        && wanted.containsKey(key.key())
                        && wanted.get(key.key()).value().equals(key.after()));
  }

  private Optional<Finding> obstacle(Step step, Rollout old) {
    // Choose the layer to name in the error. Prefer one that --profile does not select, because
    // that is where the user most likely lacks a permission.
    List<String> layers = old.draft().layers();
    String layer =
        layers.stream().filter(name -> !isSelected(old, name)).findFirst().orElse(layers.get(0));
    if (old.state().isActive()) {
      String cause = "the rollout " + step.reference + " is in progress with other changes";
      return Optional.of(new Finding(Kind.CONFLICT, true, 0, layer, "", cause));
    }
    if (step.action == Action.WITHDRAW && !mayChange(old)) {
      String cause = "you may not withdraw the draft " + step.reference + ", which the files lack";
      return Optional.of(new Finding(Kind.PERMISSION, true, 0, layer, "", cause));
    }
    return Optional.empty();
  }

  /**
   * Returns whether the user may change a draft, which needs the same permissions as changing its
   * keys. The draft's diff omits keys that the user may not read, so a shorter diff means no.
   */
  private boolean mayChange(Rollout old) {
    List<KeyChange> keys =
        rollouts().diff(Plans.withId(old), false).stream()
            .map(key -> new KeyChange(key.key(), Optional.empty(), OptionalLong.empty()))
            .toList();
    return keys.size() == old.draft().keys()
        && Previewer.of(store, List.of(keys), Preview.Options.DEFAULT).refusals().stream()
            .noneMatch(one -> one.kind() == Kind.PERMISSION && !one.key().isEmpty());
  }

  /**
   * Creates, replaces or withdraws an application's drafts so that they match the changes, and
   * reports each action to {@code done}.
   */
  void apply(String application, List<Change> changes, Consumer<String> done) {
    for (Step step : steps(application, changes)) {
      if (step.action == Action.WITHDRAW) {
        rollouts().delete(Plans.withId(step.old.orElseThrow()));
        done.accept("withdrew " + describe(step.old.orElseThrow()));
      } else if (step.action == Action.KEEP) {
        Rollout old = step.old.orElseThrow();
        done.accept("kept " + describe(rollouts().get(Plans.withId(old)).orElse(old)));
      } else {
        String target = new ApplicationKeys(options.root(), application).target();
        List<KeyChange> keys = changes.stream().map(Change::conditional).toList();
        Rollout created = rollouts().create(new Draft(name, target, message, keys, true));
        done.accept((step.old.isPresent() ? "replaced " : "created ") + describe(created));
      }
    }
  }

  private Rollouts rollouts() {
    return Administration.of(store).rollouts();
  }

  private static String describe(Rollout rollout) {
    Rollout.Content draft = rollout.draft();
    String state =
        rollout.state() == Rollout.State.DRAFT
            ? ""
            : ", " + rollout.state().name().toLowerCase(Locale.ROOT).replace('_', ' ');
    return "the draft %s (ID %s)%s%s%s"
        .formatted(
            withLayers(rollout),
            draft.id(),
            state,
            draft.approver().map(user -> ", approved by " + user).orElse(""),
            draft.needsApproval() ? ", needs approval" : "");
  }
}
