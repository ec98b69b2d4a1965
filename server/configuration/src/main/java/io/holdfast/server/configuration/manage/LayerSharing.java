package io.holdfast.server.configuration.manage;

import io.holdfast.api.holdfastpb.ApplicationFinding.Kind;
import io.holdfast.api.holdfastpb.ApplicationShareResponse;
import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.server.auth.Permission;
import io.holdfast.server.configuration.model.LayerRecord;
import io.holdfast.server.configuration.model.NamedLayers;
import io.holdfast.server.error.EtcdError;
import io.holdfast.server.member.replica.StoreView;
import io.holdfast.server.service.Requester;
import java.util.List;
import java.util.SortedMap;
import java.util.concurrent.CompletionStage;

/** Gives the roles of an application read permission on a named shared layer, or takes it back. */
public record LayerSharing(ManageContext context, Requester who, LayerAccess access) {
  public CompletionStage<ApplicationShareResponse.Builder> run(boolean revoke, boolean preview) {
    return LayerChange.run(
        context,
        who,
        preview,
        (current, store) -> new LayerSharing(context, current, access).plan(store, revoke));
  }

  private LayerChange.Planned<ApplicationShareResponse.Builder> plan(
      StoreView store, boolean revoke) {
    ApplicationKeys layer = access.layer();
    LayerChange change = new LayerChange(context, store, access.application());
    Findings findings = change.findings();
    if (!access.mayBeGrantedBy(who.caller())) {
      throw EtcdError.PERMISSION_DENIED.asException();
    }
    Deletion.refuseWhileUnfinished(store, access.application(), findings);
    LayerChecks.checkNames(access.application().using(List.of(layer.application())), findings);
    if (!findings.hasRefusal()) {
      if (!revoke && !new LayerChecks(context, store, who.caller(), findings).exists(layer)) {
        findings.refuse(
            Kind.NOT_FOUND,
            "there is no shared layer " + layer.target(),
            "Create it with holdfast application create.");
      } else if (!revoke && access.roles().isEmpty()) {
        findings.refuse(
            Kind.NOT_FOUND,
            "no role belongs to the application " + Findings.quoted(access.application().target()),
            "Check the name. Without authentication, a layer needs no sharing.");
      } else if (revoke) {
        revoke(store, change);
      } else {
        SortedMap<String, List<Permission>> missing = access.missing();
        change.changeRoles(
            access.layer(), access.describe(missing.keySet(), who.caller()), access.grant(missing));
        change.store(
            new NamedLayers(store)
                .recordOf(access.application())
                .granting(List.of(layer.application())));
      }
    }
    return new LayerChange.Planned<>(
        change,
        ApplicationShareResponse.newBuilder()
            .addAllParts(change.parts())
            .addAllFindings(findings.all()));
  }

  /**
   * Plans the revocation of the roles' read permission on the shared layer. It refuses while the
   * application uses the layer, because its instances would stop getting changes and could not
   * restart.
   */
  private void revoke(StoreView store, LayerChange change) {
    NamedLayers records = new NamedLayers(store);
    String layer = access.layer().application();
    String application = Findings.quoted(access.application().application());
    LayerRecord record = records.recordOf(access.application());
    if (record.uses().contains(layer)) {
      change
          .findings()
          .refuse(
              Kind.IN_USE,
              application + " uses " + layer + ", and its instances could not start without it",
              "Have its editors remove the layer with holdfast application use first.");
    } else if (context.drafts().isRead(store, access.layer(), access.application())) {
      LayerChecks.refuseWhileRead(access.layer(), List.of(access.application()), change.findings());
    }
    SortedMap<String, List<Permission>> held = access.revocable(records);
    change.changeRoles(
        access.layer(), access.describe(held.keySet(), who.caller()), access.revoke(held));
    change.store(record.revoking(layer));
  }
}
