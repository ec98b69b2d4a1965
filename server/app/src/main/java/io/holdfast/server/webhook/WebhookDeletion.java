package io.holdfast.server.webhook;

import io.holdfast.server.configuration.extension.ApplicationDeletion;
import io.holdfast.server.configuration.extension.ApplicationStep;
import io.holdfast.server.input.Webhook;
import io.holdfast.server.mvcc.Key;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.service.KeyValueService;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** Deletes the webhooks that are only for a deleted application. */
record WebhookDeletion(KeyValueService keys) implements ApplicationDeletion.Part {
  @Override
  public void addTo(ApplicationDeletion deletion) {
    deletion
        .store()
        .forEach(
            KeyRange.prefix(Webhook.DEFINITIONS),
            true,
            pair -> {
              String name = Key.of(pair.key()).toString().substring(Webhook.DEFINITIONS.length());
              Webhook.decode(new String(pair.value(), StandardCharsets.UTF_8))
                  .filter(hook -> hook.target().equals(deletion.application().target()))
                  .ifPresent(
                      hook ->
                          deletion.add(
                              ApplicationDeletion.Stage.WEBHOOKS, "webhook " + name, remove(name)));
            });
  }

  private ApplicationStep remove(String name) {
    return ApplicationStep.deleting(
        keys,
        List.of(
            KeyRange.single(Key.of(Webhook.DEFINITIONS + name)),
            KeyRange.single(Key.of(Webhook.PROGRESS + name))));
  }
}
