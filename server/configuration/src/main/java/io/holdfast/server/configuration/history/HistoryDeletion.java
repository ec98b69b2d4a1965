package io.holdfast.server.history;

import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.server.member.FeatureContext;
import io.holdfast.server.member.usecase.ApplicationDeletion;
import java.util.Optional;

/** Purges the history of a deleted application. */
record HistoryDeletion(FeatureContext context) implements ApplicationDeletion.Part {
  @Override
  public void addTo(ApplicationDeletion deletion) {
    ApplicationKeys application = deletion.application();
    Scope scope = new Scope(application.root(), application.application(), Optional.empty());
    deletion.run(
        ApplicationDeletion.Stage.HISTORY,
        who -> {
          ApplicationPurge purge = new ApplicationPurge(context, who.caller(), scope);
          return purge
              .removeHistory()
              .thenCompose(revision -> purge.awaitMembers())
              .thenAccept(report -> report.body().getRemainingList().forEach(deletion::warn));
        });
  }
}
