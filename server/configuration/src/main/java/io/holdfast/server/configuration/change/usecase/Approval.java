package io.holdfast.server.configuration.change.usecase;

import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.server.apply.Precondition;
import io.holdfast.server.auth.AccessKind;
import io.holdfast.server.auth.AuthState;
import io.holdfast.server.auth.Caller;
import io.holdfast.server.configuration.change.ApprovalRule;
import io.holdfast.server.configuration.change.Change;
import io.holdfast.server.configuration.change.Draft;
import io.holdfast.server.configuration.change.Event;
import io.holdfast.server.configuration.change.Identity;
import io.holdfast.server.configuration.change.Rollout;
import io.holdfast.server.configuration.change.RolloutKeys;
import io.holdfast.server.configuration.change.RolloutReader;
import io.holdfast.server.configuration.change.Texts;
import io.holdfast.server.configuration.change.Transaction;
import io.holdfast.server.configuration.change.approval.ApprovalRules;
import io.holdfast.server.configuration.change.approval.Coverage;
import io.holdfast.server.configuration.model.NamedLayers;
import io.holdfast.server.mvcc.Key;
import io.holdfast.server.mvcc.KeyRange;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What the approval rules require of one draft.
 *
 * @param rules the rules that cover its changes
 */
record Approval(
    List<ApprovalRule> rules, List<Change> changes, ApprovalRules all, ApprovedEffects effects) {
  static final String DISTURBED =
      "another rollout in progress alters the approved effect; start it when that has ended";
  private static final String OF_READER =
      "root or an approver of an application that the change reaches";

  /**
   * Finds the approval rules that apply to a draft. It reads no stored value except those of the
   * changed keys, so the result is the same for everyone who may read these keys.
   */
  static Approval of(
      ApprovalRules all, ApprovedEffects effects, List<Change> changes, Predicate<Key> readable) {
    Set<Key> known = changes.stream().map(Change::key).filter(readable).collect(Collectors.toSet());
    return new Approval(
        new Coverage(all, effects.reader(), known::contains).addAll(changes).rules(),
        changes,
        all,
        effects);
  }

  /**
   * Makes a transaction fail if a rule or a list of shared layers that can concern the draft has
   * changed since this object was made.
   *
   * <p>Checking a draft of a named shared layer takes long if many applications use it, so only
   * their rules and lists count. Other applications could otherwise keep it from being published.
   */
  Transaction underRules(Rollout draft, Transaction transaction) {
    RolloutReader reader = effects.reader();
    ApplicationKeys layer = all.resolve(draft.place());
    if (draft.isWide() || !layer.used()) {
      return transaction.underRulesOf(all.revision());
    }
    NamedLayers named = new NamedLayers(reader.view());
    Set<ApplicationKeys> concerned = new HashSet<>(Set.of(layer));
    concerned.addAll(named.users(layer));
    concerned.addAll(named.readers(layer));
    List<KeyRange> keys = new ArrayList<>(ApprovalRules.keysOfRules(concerned));
    keys.addAll(List.of(NamedLayers.usersOf(layer), NamedLayers.readersOf(layer)));
    concerned.forEach(one -> keys.add(KeyRange.single(NamedLayers.keyOf(one))));
    // The rules were taken after the reader's revision was fixed, so they are at least as new.
    return transaction.onlyIf(Precondition.unchanged(keys, reader.revision()));
  }

  /** Says who has to approve the draft, and why. The draft must need an approval. */
  String requirement() {
    List<String> needs = new ArrayList<>();
    if (!roles().isEmpty()) {
      needs.add("needs the role " + Texts.shortened(String.join(" and ", roles())));
    }
    if (hasImpliedRule()) {
      needs.add("must be " + OF_READER);
    }
    String prefix = Texts.shortened(rules.get(0).prefix());
    return "must be approved by "
        + (required() > 1 ? required() + " users" : "someone")
        + " other than its author, because "
        + (rules.get(0).isImplied()
            ? "a protected profile reads the shared layer " + prefix
            : "of the rule on " + prefix)
        + (needs.isEmpty() ? "" : "; the approver " + String.join(", and ", needs));
  }

  boolean hasImpliedRule() {
    return rules.stream().anyMatch(ApprovalRule::isImplied);
  }

  private boolean hasOnlyImpliedRules() {
    return !rules.isEmpty() && rules.stream().allMatch(ApprovalRule::isImplied);
  }

  /** Whether a user is an approver under one of the stored rules behind each implied rule. */
  private boolean approvesForReaders(Permissions reviewer) {
    return rules.stream()
        .filter(ApprovalRule::isImplied)
        .allMatch(rule -> rule.reached().stream().anyMatch(one -> isApprover(reviewer, one)));
  }

  private static boolean isApprover(Permissions reviewer, ApprovalRule stored) {
    KeyRange keys = KeyRange.prefix(stored.prefix());
    return reviewer.may(keys, AccessKind.READ)
        && reviewer.may(keys, AccessKind.WRITE)
        && missingRole(List.of(stored), reviewer.auth(), reviewer.caller()).isEmpty();
  }

  List<String> roles() {
    return rolesOf(rules);
  }

  private static List<String> rolesOf(List<ApprovalRule> rules) {
    return rules.stream()
        .map(ApprovalRule::approverRole)
        .filter(role -> !role.isEmpty())
        .distinct()
        .toList();
  }

  private static Optional<String> missingRole(
      List<ApprovalRule> rules, AuthState auth, Caller approver) {
    return rolesOf(rules).stream()
        .filter(role -> !auth.isRoot(approver) && !auth.hasRole(approver, role))
        .findFirst();
  }

  /**
   * Returns the layers for which the reviewer lacks the permissions to approve the draft. Only
   * changes that an approval rule covers count, because the author could write the others directly.
   * If no rule covers the draft, all changes count. Under an implied rule, read permission is
   * enough, because the approver belongs to an application that only reads the shared layer.
   */
  private List<String> missingLayers(Permissions reviewer, Rollout rollout) {
    Map<String, List<Change>> byLayer = new TreeMap<>();
    for (Change change : changes) {
      if (!reviewer.mayChange(List.of(change))) {
        String layer =
            change.newList().isPresent()
                ? "all layers of the application"
                : rollout.layerOf(change.key().toString());
        byLayer.computeIfAbsent(layer, first -> new ArrayList<>()).add(change);
      }
    }
    if (!rules.isEmpty()) {
      byLayer.values().removeIf(some -> needsNoWritePermission(reviewer, some));
    }
    return List.copyOf(byLayer.keySet());
  }

  private boolean needsNoWritePermission(Permissions reviewer, List<Change> some) {
    boolean readable = some.stream().allMatch(one -> reviewer.mayRead(one.key()));
    return of(all, effects, some, key -> true).rules().stream()
        .allMatch(rule -> rule.isImplied() && readable);
  }

  /** Returns why a user cannot approve or reject a draft, or empty if they can. */
  Optional<String> objection(Permissions reviewer, Rollout rollout) {
    Identity author = rollout.draft().writtenBy();
    if (reviewer.user().isEmpty() || author.name().isEmpty()) {
      return Optional.of("the author and the approver must both be authenticated users");
    }
    if (author.couldBe(reviewer.caller())) {
      return Optional.of("the author cannot approve their own draft, or reject it");
    }
    if (!approvesForReaders(reviewer)) {
      return Optional.of("the approver must be " + OF_READER);
    }
    List<String> layers = missingLayers(reviewer, rollout);
    if (!layers.isEmpty()) {
      return Optional.of(
          "the approver needs "
              + (hasOnlyImpliedRules() ? "read" : "read and write")
              + " permission on "
              + layers.stream()
                  .map(
                      layer ->
                          rollout.isWide() && !reviewer.mayReadSome(List.of(layer))
                              ? "the layers of other applications"
                              : layer)
                  .distinct()
                  .map(Texts::shortened)
                  .collect(Collectors.joining(" and ")));
    }
    return missingRole(rules, reviewer.auth(), reviewer.caller())
        .map(role -> "the approver needs the role " + Texts.shortened(role));
  }

  /**
   * Whether the draft needs an approval and has none. An approval does not suffice if the rules now
   * require a role that they did not require when it was given.
   */
  private boolean wasNeverGiven(Rollout draft) {
    return isShortOf(
        draft.timeline().approvals().stream()
            .filter(one -> one.roles().containsAll(roles()))
            .count());
  }

  private boolean isShortOf(long approvals) {
    return approvals < required();
  }

  /** Returns how many approvers the strictest rule requires. */
  int required() {
    return rules.stream()
        .flatMap(rule -> rule.stored().stream())
        .mapToInt(rule -> rule.policy().approvers())
        .max()
        .orElse(0);
  }

  /** Returns the approvals that would count if the draft still had its approved effect. */
  private Stream<Event> valid(AuthState auth, Rollout draft) {
    return draft.timeline().approvals().stream()
        .filter(one -> rules.isEmpty() || objectionToApprover(auth, draft, one).isEmpty());
  }

  List<String> approvers(AuthState auth, Rollout draft) {
    return valid(auth, draft).map(Event::user).toList();
  }

  boolean isGivenBy(Permissions reviewer, Rollout draft) {
    return valid(reviewer.auth(), draft).anyMatch(one -> reviewer.is(one.actor()))
        && !isOutdated(draft);
  }

  boolean isMissing(AuthState auth, Rollout rollout) {
    return lacksApprover(auth, rollout) || isOutdated(rollout);
  }

  /**
   * Whether other writes have altered which property values the draft changes since it was
   * approved.
   */
  boolean isOutdated(Rollout rollout) {
    return !rollout.timeline().approvals().isEmpty() && !effects.isAsApproved(rollout, this);
  }

  private String whyOutdated(Rollout rollout) {
    return "the approval by "
        + Texts.shortened(
            rollout.timeline().approvals().stream()
                .map(Event::user)
                .collect(Collectors.joining(" and ")))
        + (effects.isRecorded(rollout)
            ? " has ended, because other changes have altered what the draft does"
            : " has ended, because an earlier release stored it, and its layers have been written since");
  }

  /**
   * Whether a draft needs an approval and has no valid one. Until the rollout starts, an approval
   * is valid only while the approver still has the required roles and permissions.
   */
  boolean lacksApprover(AuthState auth, Rollout rollout) {
    return isShortOf(valid(auth, rollout).count());
  }

  /**
   * Says why a draft's stored approval does not count. Returns empty if it counts, or if the draft
   * has none.
   */
  Optional<String> whyInvalid(AuthState auth, Rollout rollout) {
    if (isOutdated(rollout)) {
      return Optional.of(whyOutdated(rollout));
    }
    return rollout.timeline().approvals().stream()
        .filter(any -> lacksApprover(auth, rollout))
        .flatMap(
            one ->
                objectionToApprover(auth, rollout, one)
                    .map(
                        why ->
                            "the approval by "
                                + Texts.shortened(one.user())
                                + " no longer counts, because "
                                + why)
                    .stream())
        .findFirst();
  }

  /** Returns why the user who approved a draft could not do so now, or empty if they could. */
  private Optional<String> objectionToApprover(AuthState auth, Rollout rollout, Event given) {
    Draft draft = rollout.draft();
    Optional<Caller> known = given.signature().caller(auth, given.user());
    if (known.isEmpty()) {
      return Optional.of("that user was deleted or has a new password");
    }
    Caller approver = known.get();
    if (draft.writtenBy().couldBe(approver)) {
      return Optional.of("that user may be the draft's author");
    }
    Optional<String> role = missingRole(rules, auth, approver);
    if (role.isPresent()) {
      return Optional.of("that user lacks the role " + Texts.shortened(role.get()));
    }
    Permissions permissions = new Permissions(auth, approver);
    if (!approvesForReaders(permissions)) {
      return Optional.of("that user is not " + OF_READER);
    }
    if (!missingLayers(permissions, rollout).isEmpty()) {
      return Optional.of("that user lacks read or write permission on a protected layer");
    }
    return Optional.of("the rules now require a role that they did not require then")
        .filter(any -> !given.roles().containsAll(roles()));
  }

  /**
   * Whether a rollout in progress has lost its approval. That happens if its property changes are
   * no longer the approved ones, or if a rule was added since that the approval does not satisfy.
   */
  boolean isMissingSinceStart(AuthState auth, Rollout active) {
    return active.timeline().skippedApproval().isEmpty()
        && (wasNeverGiven(active)
            || (hasRuleNewerThan(active.draft()) && lacksApprover(auth, active))
            || isOutdated(active));
  }

  private boolean hasRuleNewerThan(Draft draft) {
    RolloutReader reader = effects.reader();
    long created = reader.creationOf(draft);
    return rules.stream()
        .flatMap(rule -> rule.stored().stream())
        .anyMatch(
            rule ->
                reader.creationOf(KeyRange.single(RolloutKeys.approval(rule.prefix()))) > created);
  }
}
