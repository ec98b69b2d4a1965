package io.holdfast.server.tenant;

import io.holdfast.server.auth.Tenant;
import io.holdfast.server.configuration.extension.ApplicationDeletion;
import io.holdfast.server.configuration.extension.ApplicationStep;
import io.holdfast.server.error.EtcdError;
import io.holdfast.server.member.replica.MemberContext;

/**
 * When an application is deleted, deletes the tenants whose prefixes lie in its layers. It also
 * keeps the deletion from removing a role that owns any other tenant.
 */
record TenantDeletion(MemberContext member, TenantUseCases tenants)
    implements ApplicationDeletion.Part {
  @Override
  public void addTo(ApplicationDeletion deletion) {
    for (Tenant tenant : member.applier().auth().tenants().byName().values()) {
      if (deletion.application().isOwn(tenant.prefix().toString())) {
        ApplicationStep delete = who -> tenants.delete(who.caller(), tenant.name());
        deletion.add(
            ApplicationDeletion.Stage.TENANTS,
            "tenant " + tenant.name(),
            delete.doneIf(EtcdError.TENANT_NOT_FOUND));
      } else {
        deletion.keepRole(tenant.owner());
      }
    }
  }
}
