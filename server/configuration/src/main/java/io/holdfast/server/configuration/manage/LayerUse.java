package io.holdfast.server.configuration.manage;

import com.google.common.base.Ascii;
import io.holdfast.api.etcdserverpb.ResponseHeader;
import io.holdfast.api.holdfastpb.ApplicationFinding.Kind;
import io.holdfast.api.holdfastpb.ApplicationUseResponse;
import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.server.auth.AccessKind;
import io.holdfast.server.auth.AuthState;
import io.holdfast.server.auth.Caller;
import io.holdfast.server.auth.Permission;
import io.holdfast.server.auth.Privilege;
import io.holdfast.server.configuration.change.Rollout;
import io.holdfast.server.configuration.change.usecase.DraftService;
import io.holdfast.server.configuration.change.usecase.Status;
import io.holdfast.server.configuration.change.usecase.StatusText;
import io.holdfast.server.configuration.check.PlanMessages;
import io.holdfast.server.configuration.check.PlanService;
import io.holdfast.server.configuration.model.LayerRecord;
import io.holdfast.server.configuration.model.NamedLayers;
import io.holdfast.server.error.EtcdError;
import io.holdfast.server.member.replica.StoreView;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.service.Exemption;
import io.holdfast.server.service.Requester;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.CompletionStage;

/**
 * Plans a new list of named shared layers for an application (docs/adr/0106). Each object is used
 * once.
 */
public final class LayerUse {
  private static final int VIOLATIONS_MAX = 20;
  private static final int FINDING_CHARS_MAX = 450;

  private final ManageContext context;
  private final StoreView store;
  private final Requester who;
  private final AuthState auth;
  private final ApplicationKeys before;
  private final ApplicationKeys after;
  private final LayerChange change;
  private final Findings findings;
  private final LayerChecks checks;
  private final ApplicationUseResponse.Builder response = ApplicationUseResponse.newBuilder();
  private LayerRecord record;

  private LayerUse(ManageContext context, StoreView store, Requester who, ApplicationKeys wanted) {
    this.context = context;
    this.store = store;
    this.who = who;
    this.auth = context.member().applier().auth();
    this.record = new NamedLayers(store).recordOf(wanted);
    this.before = new NamedLayers(store).resolve(wanted);
    this.after = before.using(wanted.uses());
    this.change = new LayerChange(context, store, wanted);
    this.findings = change.findings();
    this.checks = new LayerChecks(context, store, who.caller(), findings);
  }

  /**
   * Plans a change of an application's list of shared layers and, unless it is a preview, applies
   * it. {@code wanted} is the application with its new list.
   */
  public static CompletionStage<ApplicationUseResponse.Builder> run(
      ManageContext context,
      Requester who,
      ApplicationKeys wanted,
      boolean approve,
      boolean preview) {
    return LayerChange.run(
        context,
        who,
        preview,
        (current, store) -> new LayerUse(context, store, current, wanted).plan(approve));
  }

  private LayerChange.Planned<ApplicationUseResponse.Builder> plan(boolean approve) {
    for (String prefix : after.ownPrefixes()) {
      auth.checkKeys(who.caller(), KeyRange.prefix(prefix), AccessKind.READ);
      auth.checkKeys(who.caller(), KeyRange.prefix(prefix), AccessKind.WRITE);
    }
    List<ApplicationKeys> added =
        after.named().stream().filter(one -> !before.named().contains(one)).toList();
    LayerChecks.checkNames(after, findings);
    if (!checks.exists(after)) {
      findings.refuse(
          Kind.NOT_FOUND,
          "there is no application " + Findings.quoted(after.target()),
          "Create it with holdfast application create.");
    } else if (!findings.hasRefusal()) {
      checks.checkAdded(after, added);
    }
    if (!findings.hasRefusal()) {
      added.forEach(change::adding);
      after.named().forEach(layer -> grant(layer, added.contains(layer)));
      checks.warnOfEncryption(after, checks.isEncrypted(after));
      if (after.uses().equals(before.uses())) {
        keepList(approve);
      } else {
        compare();
        // The caller may not see every rule that applies.
        replaceList(!context.drafts().rulesOf(store, Caller.CLUSTER, after).isEmpty(), approve);
        warnOfOverrides();
      }
      change.store(record);
      response.setSetting(Settings.sharedLayers(after));
    }
    return new LayerChange.Planned<>(
        change, response.addAllParts(change.parts()).addAllFindings(findings.all()));
  }

  /**
   * Grants the application's roles read permission on a shared layer. It does so even if the new
   * list of shared layers still awaits approval, because the approver must be able to read the
   * layer.
   */
  private void grant(ApplicationKeys layer, boolean added) {
    LayerAccess access = new LayerAccess(context, after, layer);
    SortedMap<String, List<Permission>> missing = access.missing();
    if (missing.isEmpty() || access.mayBeGrantedBy(who.caller())) {
      change.changeRoles(
          layer, access.describe(missing.keySet(), who.caller()), access.grant(missing));
      record = record.granting(List.of(layer.application()));
    } else if (added) {
      findings.refuse(
          Kind.OTHER,
          "the roles of "
              + Findings.quoted(after.application())
              + " may not read "
              + layer.target(),
          "Have its owner or root run " + access.command() + ".");
    } else {
      checks.warnOfAccess(access);
    }
  }

  private void warnOfOverrides() {
    if (after.uses().isEmpty()) {
      return;
    }
    List<String> overrides = context.plans().sharedOverrides(who.caller(), store.revision(), after);
    overrides.stream()
        .limit(VIOLATIONS_MAX)
        .forEach(
            one ->
                findings.warn(
                    "for a Config Server client, the source of a value can change: "
                        + Ascii.truncate(one, FINDING_CHARS_MAX, "...")));
    if (!overrides.isEmpty()) {
      findings.add(
          Kind.OTHER,
          false,
          "for such clients, the list replaces the order in spring.cloud.config.name, at the next start or refresh (%d in all)"
              .formatted(overrides.size()),
          "To keep such a value, first set it in the application's own layer of that profile.");
    }
  }

  private void keepList(boolean approve) {
    Optional<DraftService.WaitingList> waiting = context.drafts().waitingList(store, after);
    if (approve && waiting.isPresent()) {
      refuseOtherProposal();
    } else if (waiting.isPresent()) {
      change.parts().add("withdrawal of the list that waits for approval");
      change.endWith(current -> context.drafts().rollouts().delete(current, waiting.get().name()));
    }
  }

  private void refuseOtherProposal() {
    findings.refuse(
        Kind.CONFLICT,
        "nobody has asked for this list",
        "See the one that waits for approval with holdfast application describe.");
  }

  /**
   * Adds to the response how the new list of shared layers changes the application's properties,
   * and validates the new values against its schemas.
   */
  private void compare() {
    PlanService.UsesVerdict verdict =
        context.plans().ofUses(who.caller(), store.revision(), before, after);
    response.setPlan(
        PlanMessages.response(
            ResponseHeader.newBuilder().setRevision(store.revision()).build(), verdict.plan()));
    boolean override = who.has(Exemption.SCHEMA_OVERRIDE);
    if (override
        && !verdict.violations().isEmpty()
        && !auth.hasPrivilege(who.caller(), Privilege.OVERRIDE_SCHEMA)) {
      throw EtcdError.SCHEMA_OVERRIDE_DENIED.asException();
    }
    verdict.violations().stream()
        .limit(VIOLATIONS_MAX)
        .forEach(
            one ->
                findings.add(
                    Kind.OTHER,
                    !override,
                    "schema violation: " + Ascii.truncate(one, FINDING_CHARS_MAX, "..."),
                    override
                        ? ""
                        : "Correct the value, or set it in the application's own layer first."));
    verdict.warnings().stream().limit(VIOLATIONS_MAX).forEach(findings::warn);
  }

  private void replaceList(boolean isProtected, boolean approve) {
    DraftService drafts = context.drafts();
    String list =
        after.uses().isEmpty()
            ? "no shared layers"
            : "shared layers " + String.join(",", after.uses());
    boolean waits = isProtected && !approve && !who.has(Exemption.EMERGENCY);
    Optional<DraftService.WaitingList> asked =
        drafts.waitingList(store, after).filter(one -> one.uses().equals(after.uses()));
    if (approve && asked.isEmpty()) {
      refuseOtherProposal();
    } else if (waits && !(who.caller() instanceof Caller.SignedIn)) {
      findings.refuse(
          Kind.OTHER,
          "the list needs approval, so its author must be an authenticated user",
          "Sign in, or remove the approval rule.");
    }
    drafts
        .obstacleToUses(store, before, after)
        .filter(any -> !waits || !drafts.isUpgraded())
        .ifPresent(
            why ->
                findings.refuse(
                    Kind.IN_USE, Findings.quoted(why), "Repeat the request when that has ended."));
    change.parts().add(waits ? "request for approval of " + list : list);
    if (waits && asked.isEmpty()) {
      change.supersedeOthers();
    }
    response.setNeedsApproval(waits);
    change.endWith(
        current ->
            (approve
                    ? drafts.approveList(current, asked.orElseThrow())
                    : drafts.proposeList(current, after))
                .thenAccept(this::describe));
  }

  private void describe(Status status) {
    Rollout rollout = status.rollout();
    response
        .setNeedsApproval(status.review().needsApproval())
        .setRollout(rollout.title() + "@" + status.draftId());
    if (rollout.state() == Rollout.State.DRAFT) {
      response.addNotes(rollout.title() + ": " + new StatusText(status).summary());
      return;
    }
    response.addNotes(
        "The list is %s. Follow the instances with holdfast rollout status %2$s --wait, or undo it with holdfast rollout %3$s %2$s."
            .formatted(
                rollout.isActive() ? "rolled out in stages" : "stored",
                rollout.title(),
                rollout.isActive() ? "abort" : "revert"));
    for (ApplicationKeys layer : before.named()) {
      if (!after.named().contains(layer) && auth.isEnabled()) {
        response.addNotes(
            "Its roles may still read "
                + layer.application()
                + ". The layer's owner or root ends that with "
                + new LayerAccess(context, after, layer).command()
                + " --revoke.");
      }
    }
  }
}
