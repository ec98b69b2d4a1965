package io.holdfast.server.webhook;

import com.google.common.collect.Iterables;
import io.holdfast.server.apply.Command;
import io.holdfast.server.apply.Operation;
import io.holdfast.server.auth.Caller;
import io.holdfast.server.configuration.extension.ApplicationDeletion;
import io.holdfast.server.error.EtcdError;
import io.holdfast.server.error.StoreException;
import io.holdfast.server.input.Webhook;
import io.holdfast.server.member.FeatureContext;
import io.holdfast.server.member.ServerFeature;
import io.holdfast.server.member.duty.Duty;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.ops.MetricFamilies;
import io.holdfast.server.ops.MetricSource;
import io.holdfast.server.service.WritePhase;
import java.util.List;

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
          // Only root may change webhooks. Check viewer(), which is the user who asked for the
          // write. Checking caller() would not do: when a rollout writes a draft's changes,
          // caller() has the root role added.
          checkRoot(context, write.requester().viewer());
          return next.proceed(write);
        });
    Dispatcher dispatcher = new Dispatcher(context);
    context.add(
        ApplicationDeletion.Part.class, new WebhookDeletion(context.useCases().keyValues()));
    context.add(Duty.class, dispatcher);
    context.add(MetricSource.class, families -> addMetrics(families, dispatcher.deliveries()));
  }

  private static void addMetrics(MetricFamilies families, List<Delivery> deliveries) {
    MetricFamilies.Rows<Delivery> rows = families.by("webhook", deliveries, Delivery::name);
    rows.gauge(
        "holdfast_webhook_failing",
        "Whether the leader's last attempt to deliver to a webhook failed (1) or not (0).",
        one -> one.progress().error().isEmpty() ? 0 : 1);
    rows.gauge(
        "holdfast_webhook_disabled",
        "Whether a webhook is disabled, after status 410 or in a restored copy (1) or not (0).",
        one -> one.progress().failures().disabled() ? 1 : 0);
    rows.gauge(
        "holdfast_webhook_waiting_messages",
        "The messages of a webhook that have failed and wait for a retry.",
        one -> one.progress().failures().waiting().size());
    rows.counter(
        "holdfast_webhook_dropped_messages_total",
        "The messages of a webhook that were given up since it was last set.",
        one -> (double) one.progress().failures().dropped());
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

  /**
   * Whether an operation changes a webhook's keys specifically. Deleting a wider range, such as all
   * keys, does not count, so it stays allowed.
   */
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
