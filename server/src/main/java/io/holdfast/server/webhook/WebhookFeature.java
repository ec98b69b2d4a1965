package io.holdfast.server.webhook;

import com.google.common.collect.Iterables;
import io.holdfast.server.apply.Command;
import io.holdfast.server.apply.Feature;
import io.holdfast.server.apply.Operation;
import io.holdfast.server.auth.Caller;
import io.holdfast.server.error.EtcdError;
import io.holdfast.server.error.StoreException;
import io.holdfast.server.input.Webhook;
import io.holdfast.server.member.FeatureContext;
import io.holdfast.server.member.ServerFeature;
import io.holdfast.server.member.duty.Duty;
import io.holdfast.server.member.usecase.ApplicationDeletion;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.ops.MetricSource;
import io.holdfast.server.service.WritePhase;

/** Guards the keys of webhooks, and lets the leader deliver their messages. */
public final class WebhookFeature implements ServerFeature {
  private static final KeyRange KEYS = KeyRange.prefix(Webhook.PREFIX);

  @Override
  public void install(FeatureContext context) {
    context.useCases().hiddenValues().hide(KEYS);
    context.addCheck(
        WritePhase.VALIDATION,
        (write, next) -> {
          if (!(write.command() instanceof Operation operation) || !changesWebhook(operation)) {
            return next.proceed(write);
          }
          // The steps of a draft run with the role root added, which the viewer lacks.
          checkRoot(context, write.requester().viewer());
          return context
              .replica()
              .commands()
              .require(Feature.WEBHOOKS)
              .thenCompose(supported -> next.proceed(write));
        });
    Dispatcher dispatcher = new Dispatcher(context);
    context.add(
        ApplicationDeletion.Part.class, new WebhookDeletion(context.useCases().keyValues()));
    context.add(Duty.class, dispatcher);
    context.add(
        MetricSource.class,
        families ->
            families
                .by("webhook", dispatcher.deliveries(), Delivery::name)
                .gauge(
                    "holdfast_webhook_failing",
                    "Whether the leader's last attempt to deliver to a webhook failed (1) or not (0).",
                    one -> one.isFailing() ? 1 : 0));
  }

  private static void checkRoot(FeatureContext context, Caller caller) {
    try {
      context.member().applier().auth().checkRoot(caller);
    } catch (StoreException refusal) {
      throw refusal.error() == EtcdError.PERMISSION_DENIED
          ? new StoreException(
              EtcdError.RESERVED_KEY,
              Webhook.PREFIX + " is reserved for webhooks, which only root may change")
          : refusal;
    }
  }

  /** Whoever may delete a wider range, such as all keys, can still do so. */
  private static boolean changesWebhook(Operation operation) {
    if (operation instanceof Command.Txn txn) {
      return Iterables.any(txn.success(), WebhookFeature::changesWebhook)
          || Iterables.any(txn.failure(), WebhookFeature::changesWebhook);
    }
    return (operation instanceof Command.Put put && KEYS.contains(put.key()))
        || (operation instanceof Command.DeleteRange delete
            && KEYS.contains(delete.range().start())
            && KEYS.containsAll(delete.range()));
  }
}
