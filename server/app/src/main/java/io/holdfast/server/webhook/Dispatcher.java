package io.holdfast.server.webhook;

import io.holdfast.server.apply.Precondition;
import io.holdfast.server.configuration.extension.Audiences;
import io.holdfast.server.configuration.extension.Notice;
import io.holdfast.server.error.Causes;
import io.holdfast.server.error.StoreException;
import io.holdfast.server.input.Webhook;
import io.holdfast.server.logging.SparseLog;
import io.holdfast.server.member.FeatureContext;
import io.holdfast.server.member.duty.Duty;
import io.holdfast.server.member.replica.MemberContext;
import io.holdfast.server.member.replica.PinnedView;
import io.holdfast.server.mvcc.Key;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.mvcc.KeyValue;
import io.holdfast.server.mvcc.RangeQuery;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;

/** Keeps one {@link Delivery} for each webhook while this member is the leader. */
final class Dispatcher implements Duty {
  private static final SparseLog FAILURES =
      SparseLog.of(System.getLogger(Dispatcher.class.getName()));
  private static final RangeQuery DEFINITIONS =
      RangeQuery.builder(KeyRange.prefix(Webhook.DEFINITIONS)).keysOnly(true).build();

  private final FeatureContext context;
  private final MemberContext member;
  private final Executor thread;
  private final Sender sender = new Sender();
  private final AtomicBoolean running = new AtomicBoolean();
  private final Map<Key, Delivery> deliveries = new ConcurrentHashMap<>();

  /** The revision of the definitions that the deliveries were opened for; 0 if incomplete. */
  private long listedRevision;

  /** The revision at which the deliveries were last advanced. */
  private long advancedRevision;

  Dispatcher(FeatureContext context) {
    this.context = context;
    this.member = context.member();
    this.thread = context.thread("-webhooks");
  }

  List<Delivery> deliveries() {
    return List.copyOf(deliveries.values());
  }

  @Override
  public String name() {
    return "webhooks";
  }

  @Override
  public Duration period() {
    return Duration.ofMillis(500);
  }

  @Override
  public void run(long nowNanos) {
    try {
      if ((!deliveries.isEmpty() || !definitions().isEmpty())
          && running.compareAndSet(false, true)) {
        thread.execute(this::advance);
      }
    } catch (RuntimeException failure) {
      warn(failure);
    }
  }

  private List<KeyValue> definitions() {
    return member.node().status().isLeader()
        ? member.store().inspect(DEFINITIONS, bytes -> {}).keyValues()
        : List.of();
  }

  private void advance() {
    try {
      PinnedView view = PinnedView.of(member.store());
      if (deliveries.isEmpty()
          || !member.node().status().isLeader()
          || !Precondition.unchanged(List.of(DEFINITIONS.range()), listedRevision)
              .holdsIn(view.store())) {
        listedRevision = 0;
        updateDeliveries();
        listedRevision = view.revision();
      }
      long since = advancedRevision;
      advancedRevision = view.revision();
      Optional<Audiences> news = audiencesAfter(since, view);
      for (Delivery delivery : deliveries.values()) {
        if (news.isEmpty() || !delivery.skip(since, view.revision(), news.get())) {
          delivery.advance();
        }
      }
    } catch (RuntimeException failure) {
      warn(failure);
    } finally {
      running.set(false);
    }
  }

  /** Returns empty if they are unknown. Each delivery then scans the store, and notes a failure. */
  private Optional<Audiences> audiencesAfter(long revision, PinnedView view) {
    try {
      return Optional.of(
          new Audiences(
              context.useCases().extensions().all(Notice.Source.class), view, revision + 1));
    } catch (RuntimeException failure) {
      warn(failure);
      return Optional.empty();
    }
  }

  private void updateDeliveries() {
    Map<Key, Long> revisions =
        definitions().stream()
            .collect(Collectors.toMap(pair -> Key.of(pair.key()), KeyValue::modRevision));
    deliveries.forEach(
        (key, delivery) -> {
          if (delivery.modRevision() != revisions.getOrDefault(key, 0L)) {
            deliveries.remove(key).stop();
          }
        });
    revisions
        .keySet()
        .forEach(key -> deliveries.computeIfAbsent(key, first -> open(key).orElse(null)));
  }

  private Optional<Delivery> open(Key key) {
    PinnedView view = PinnedView.of(member.store());
    return view.versionAt(key, view.revision())
        .flatMap(
            pair ->
                Webhook.decode(new String(pair.value(), StandardCharsets.UTF_8))
                    .map(hook -> new Delivery(context, thread, sender, pair, hook)));
  }

  /**
   * Logs a failure, which the next run retries. The exception's message is omitted, as it could
   * quote a URL or a value.
   */
  static void warn(Throwable failure) {
    Throwable cause = Causes.unwrap(failure);
    FAILURES.say(
        () ->
            "cannot read or store the state of a webhook: "
                + (cause instanceof StoreException refusal
                    ? refusal.error()
                    : cause.getClass().getName()));
  }
}
