package io.holdfast.server.configuration.manage;

import io.holdfast.server.auth.Caller;
import io.holdfast.server.configuration.change.usecase.DraftService;
import io.holdfast.server.configuration.check.PendingRestores;
import io.holdfast.server.configuration.check.PlanService;
import io.holdfast.server.configuration.extension.ApplicationDeletion;
import io.holdfast.server.configuration.extension.EncryptionService;
import io.holdfast.server.configuration.model.ApplicationDirectory;
import io.holdfast.server.member.replica.MemberContext;
import io.holdfast.server.member.replica.Replica;
import io.holdfast.server.member.replica.StoreView;
import io.holdfast.server.member.usecase.UseCases;
import io.holdfast.server.service.SecretService;
import java.util.function.Supplier;

/**
 * What the operations on applications work with.
 *
 * @param deletionParts everything else that stores something for an application
 * @param encryption available once all features are installed
 */
public record ManageContext(
    Replica replica,
    UseCases useCases,
    ApplicationDirectory.Source directories,
    PlanService plans,
    SecretService secrets,
    DraftService drafts,
    PendingRestores restores,
    Iterable<ApplicationDeletion.Part> deletionParts,
    Supplier<EncryptionService> encryption,
    RoleIndex roles) {
  public MemberContext member() {
    return replica.context();
  }

  /** Returns the directory of the applications that a caller may see. */
  ApplicationDirectory directory(StoreView store, Caller caller) {
    return directories.open(store, caller);
  }
}
