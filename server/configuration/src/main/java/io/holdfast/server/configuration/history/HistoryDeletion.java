package io.holdfast.server.configuration.history;

import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.server.configuration.extension.ApplicationDeletion;
import java.util.Optional;

/** Purges the history of a deleted application. */
public record HistoryDeletion(HistoryContext context) implements ApplicationDeletion.Part {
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
