package io.holdfast.server.application;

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
import io.holdfast.server.error.EtcdError;
import io.holdfast.server.grpc.PlanMessages;
import io.holdfast.server.member.FeatureContext;
import io.holdfast.server.member.replica.StoreView;
import io.holdfast.server.member.usecase.DraftService;
import io.holdfast.server.member.usecase.LayerRecord;
import io.holdfast.server.member.usecase.ListChange;
import io.holdfast.server.member.usecase.NamedLayers;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.service.Exemption;
import io.holdfast.server.service.PlanService;
import io.holdfast.server.service.Requester;
import io.holdfast.server.undo.Annotation;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Plans a new list of named shared layers for an application (docs/adr/0106). Each object is used
 * once.
 */
final class LayerUse {
  private static final int VIOLATIONS_MAX = 20;
  private static final int FINDING_CHARS_MAX = 450;

  private final FeatureContext context;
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

  private LayerUse(FeatureContext context, StoreView store, Requester who, ApplicationKeys wanted) {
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
  static CompletionStage<ApplicationUseResponse.Builder> run(
      FeatureContext context,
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
        replaceList(checks.rules().stream().anyMatch(rule -> rule.concerns(after)), approve);
      }
      warnOfOverrides();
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
    List<String> overrides =
        context
            .useCases()
            .extensions()
            .get(PlanService.class)
            .sharedOverrides(who.caller(), store.revision(), after);
    overrides.stream()
        .limit(VIOLATIONS_MAX)
        .forEach(
            one ->
                findings.warn(
                    "a shared value is overridden: "
                        + Ascii.truncate(one, FINDING_CHARS_MAX, "...")));
    if (!overrides.isEmpty()) {
      findings.add(
          Kind.OTHER,
          false,
          "a Config Server client can get the shared value instead (%d in all)"
              .formatted(overrides.size()),
          "If the application moves from such a client to the library, set the values that it needs in its own profile's layer.");
    }
  }

  private void keepList(boolean approve) {
    if (approve && record.proposal().isPresent()) {
      refuseOtherProposal();
    } else if (record.proposal().isPresent()) {
      change.parts().add("withdrawal of the list that waits for approval");
      record = record.using(record.uses());
    }
    context.directory(store, who.caller()).otherLayers(after).forEach(findings::warn);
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
        context
            .useCases()
            .extensions()
            .get(PlanService.class)
            .ofUses(who.caller(), store.revision(), before, after);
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
    String list =
        after.uses().isEmpty()
            ? "no shared layers"
            : "shared layers " + String.join(",", after.uses());
    if (isProtected && !approve) {
      propose(list);
      return;
    }
    DraftService drafts = context.useCases().extensions().get(DraftService.class);
    Optional<LayerRecord.Proposal> approved =
        record.proposal().filter(one -> approve && one.uses().equals(after.uses()));
    if (approve) {
      approved.ifPresentOrElse(
          one ->
              drafts
                  .objectionToUses(who.caller(), after, one)
                  .ifPresent(why -> findings.refuse(Kind.OTHER, why, "Ask another approver.")),
          this::refuseOtherProposal);
    }
    LayerRecord.Proposal own = proposal();
    LayerRecord.Proposal asked = approved.orElse(own);
    String message =
        Stream.of(asked.message(), own.message())
            .filter(one -> !one.isEmpty())
            .distinct()
            .collect(Collectors.joining("; "));
    change.log(
        new ListChange(
            before.uses(),
            after.uses(),
            asked.author(),
            approve ? own.author() : "",
            message,
            own.millis()));
    drafts
        .obstacleToUses(store, before, after)
        .ifPresent(
            why ->
                findings.refuse(
                    Kind.IN_USE, Findings.quoted(why), "Repeat the request when that has ended."));
    change.parts().add(list);
    record = record.using(after.uses());
    response.addNotes(
        "Running instances keep their layers. Put the setting into application.properties, and deploy the application.");
    for (ApplicationKeys layer : before.named()) {
      if (!after.named().contains(layer) && auth.isEnabled()) {
        response.addNotes(
            "Its roles may still read "
                + layer.application()
                + ". After the deployment, the layer's owner or root ends that with "
                + new LayerAccess(context, after, layer).command()
                + " --revoke.");
      }
    }
  }

  /**
   * Creates the record that asks for approval of the application's new list of shared layers, with
   * the signed-in caller (if any) as its author.
   */
  private LayerRecord.Proposal proposal() {
    Optional<Caller.SignedIn> author =
        who.caller() instanceof Caller.SignedIn known ? Optional.of(known) : Optional.empty();
    return new LayerRecord.Proposal(
        after.uses(),
        author.map(Caller.SignedIn::user).orElse(""),
        author.map(Caller.SignedIn::subject).orElse(""),
        Ascii.truncate(who.annotation().message(), Annotation.MESSAGE_CHARS_MAX, "..."),
        context.member().environment().wallMillis());
  }

  private void propose(String list) {
    if (who.has(Exemption.EMERGENCY)) {
      findings.refuse(
          Kind.OTHER,
          "the approval of a list cannot be skipped, because the list takes effect only with a deployment",
          "Set the values in the application's own layer instead.");
    } else if (who.caller() instanceof Caller.SignedIn) {
      LayerRecord.Proposal own = proposal();
      // Keep an identical pending proposal, so that repeating the request sends no second webhook.
      record = record.proposing(record.proposal().filter(own::isRepetitionOf).orElse(own));
      change.parts().add("request for approval of " + list);
      response.setNeedsApproval(true);
    } else {
      findings.refuse(
          Kind.OTHER,
          "the list needs approval, so its author must be an authenticated user",
          "Sign in, or remove the approval rule.");
    }
  }
}
