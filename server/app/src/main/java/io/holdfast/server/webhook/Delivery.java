package io.holdfast.server.webhook;

import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.formats.layers.Reach;
import io.holdfast.server.apply.Command;
import io.holdfast.server.apply.Compare;
import io.holdfast.server.auth.Caller;
import io.holdfast.server.configuration.extension.Audiences;
import io.holdfast.server.configuration.extension.Notice;
import io.holdfast.server.configuration.extension.Notice.Candidate;
import io.holdfast.server.input.Webhook;
import io.holdfast.server.input.WebhookProgress;
import io.holdfast.server.input.WebhookProgress.Failures;
import io.holdfast.server.input.WebhookProgress.Retry;
import io.holdfast.server.logging.SparseLog;
import io.holdfast.server.member.FeatureContext;
import io.holdfast.server.member.replica.MemberContext;
import io.holdfast.server.member.replica.PinnedView;
import io.holdfast.server.member.replica.WriteRequest;
import io.holdfast.server.mvcc.Key;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.mvcc.KeyValue;
import io.holdfast.server.service.Requester;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * Sends the messages of one webhook, one at a time, when its {@link Schedule} allows. Runs on the
 * dispatcher's thread.
 */
final class Delivery {
  private static final System.Logger LOGGER = System.getLogger(Delivery.class.getName());
  private static final SparseLog DROPS = SparseLog.of(LOGGER);
  private static final int BATCH_MAX = 32;
  private static final String UNREADABLE = "the leader cannot read the next message";
  private static final Comparator<Candidate> ORDER =
      Comparator.comparingLong(Candidate::revision).thenComparing(Candidate::subject);

  private final FeatureContext context;
  private final MemberContext member;
  private final Executor thread;
  private final Sender sender;
  private final KeyValue definition;
  private final Webhook hook;

  /** The application whose events the webhook receives; empty for all. */
  private final Optional<ApplicationKeys> audience;

  private final Schedule schedule;
  private final NavigableSet<Candidate> batch = new TreeSet<>(ORDER);

  private volatile WebhookProgress progress;
  private Optional<WebhookProgress> stored;

  /** The revision up to which the store has no further message for this webhook. */
  private long scannedRevision;

  private int unsavedAttempts;

  /**
   * Whether a due retry is sent before the next new message. False after a retry has failed, until
   * a new message was tried, so that failing retries cannot block new messages.
   */
  private boolean retriesFirst = true;

  /** Whether every message up to {@link #scannedRevision} is delivered, and that is stored. */
  private boolean idle;

  private boolean waiting;
  private boolean stopped;

  Delivery(
      FeatureContext context, Executor thread, Sender sender, KeyValue definition, Webhook hook) {
    this.context = context;
    this.member = context.member();
    this.thread = thread;
    this.sender = sender;
    this.definition = definition;
    this.hook = hook;
    this.audience =
        Optional.of(hook.target()).filter(target -> !target.isEmpty()).map(ApplicationKeys::of);
    PinnedView view = PinnedView.of(member.store());
    Optional<KeyValue> pair = view.versionAt(progressKey(), view.revision());
    long storedRevision = pair.map(KeyValue::modRevision).orElse(0L);
    // Ignore stored progress whose revision is impossible here: it was copied from another store.
    stored =
        pair.flatMap(one -> WebhookProgress.decode(new String(one.value(), StandardCharsets.UTF_8)))
            .filter(
                one ->
                    one.revision() >= definition.createRevision()
                        && one.revision() < storedRevision);
    WebhookProgress first =
        new WebhookProgress(
            definition.createRevision(), "", "", Instant.ofEpochMilli(now()), Failures.NONE);
    schedule = new Schedule(stored.orElse(first), () -> member.environment().random().nextDouble());
    if (definition.modRevision() > storedRevision) {
      schedule.resume();
    }
    progress = schedule.progress();
    if (isCopied()) {
      String cause =
          "this is a restored copy; to enable the webhook, run holdfast webhook set "
              + name()
              + " --url-file FILE";
      schedule.failed(new Failure(Failure.Kind.GONE, cause), now());
    }
  }

  /** Whether the webhook came with a backup of other members, and nobody has set it since. */
  private boolean isCopied() {
    long copied = member.store().copiedRevision();
    return definition.createRevision() <= copied
        && Webhook.setAt(new String(definition.value(), StandardCharsets.UTF_8)) < copied;
  }

  String name() {
    return Key.of(definition.key()).toString().substring(Webhook.DEFINITIONS.length());
  }

  long modRevision() {
    return definition.modRevision();
  }

  /** Returns the last published progress. May be called on any thread. */
  WebhookProgress progress() {
    return progress;
  }

  void stop() {
    stopped = true;
  }

  /**
   * Passes the revisions after {@code since}, up to {@code until}, if they have no message for this
   * webhook. Returns true if it has done so, and nothing is left to send or store.
   */
  boolean skip(long since, long until, Audiences news) {
    if (!idle || scannedRevision < since || audience.isEmpty() || news.includes(audience.get())) {
      return false;
    }
    scannedRevision = Math.max(scannedRevision, until);
    return true;
  }

  /** Sends the next message or stores the progress, unless a request or write is in flight. */
  void advance() {
    if (waiting || stopped) {
      return;
    }
    idle = false;
    try {
      if (unsavedAttempts < BATCH_MAX && schedule.mayAttempt(now())) {
        sendOne();
      }
    } catch (RuntimeException failure) {
      Dispatcher.warn(failure);
      batch.clear();
      schedule.failed(new Failure(Failure.Kind.UNREACHABLE, UNREADABLE), now());
    }
    publish();
    if (!waiting) {
      save();
    }
    idle &= !waiting;
  }

  private void sendOne() {
    if (retriesFirst) {
      sendRetry();
    }
    sendNew();
    sendRetry();
  }

  /**
   * Retries the next failed message that is due. The message is rebuilt from the store, so that the
   * stored list of retries need not contain property names or users' text.
   */
  private void sendRetry() {
    while (!waiting) {
      Optional<Retry> due = schedule.due(now());
      if (due.isEmpty()) {
        return;
      }
      Retry retry = due.get();
      List<Candidate> found = new ArrayList<>();
      scan(
          PinnedView.of(member.store()),
          retry.revision(),
          one -> {
            if (one.revision() == retry.revision() && digestOf(one).equals(retry.digest())) {
              found.add(one);
            }
          });
      if (found.isEmpty()) {
        schedule.drop(retry);
      } else if (!send(found.get(0), (message, failure) -> retried(retry, failure))) {
        schedule.remove(retry);
      }
    }
  }

  private void retried(Retry retry, Optional<Failure> failure) {
    retriesFirst = failure.isEmpty();
    failure.ifPresentOrElse(
        one -> schedule.retryFailed(retry, one, now()), () -> schedule.remove(retry));
  }

  private void sendNew() {
    if (!waiting && batch.isEmpty()) {
      fillBatch();
    }
    while (!waiting && !batch.isEmpty()) {
      Candidate next = batch.pollFirst();
      if (!send(next, (message, failure) -> attempted(next, message, failure))) {
        schedule.pass(next.revision(), next.subject());
      }
    }
  }

  private void attempted(Candidate next, Message.Reference message, Optional<Failure> failure) {
    retriesFirst = true;
    if (failure.isEmpty() || schedule.nextFailed(message, failure.get(), now())) {
      schedule.pass(next.revision(), next.subject());
    } else {
      batch.clear();
    }
  }

  private void fillBatch() {
    PinnedView view = PinnedView.of(member.store());
    if (view.revision() != scannedRevision) {
      WebhookProgress at = schedule.progress();
      Candidate last = new Candidate(at.revision(), at.subject(), Optional::empty);
      scan(
          view,
          Math.max(last.revision(), scannedRevision + 1),
          found -> {
            if (ORDER.compare(found, last) > 0 && batch.add(found) && batch.size() > BATCH_MAX) {
              batch.pollLast();
            }
          });
    }
    if (batch.isEmpty()) {
      scannedRevision = view.revision();
      schedule.foundNoMessage(now());
      idle = schedule.progress().failures().waiting().isEmpty();
    }
  }

  private void scan(PinnedView view, long fromRevision, Consumer<Candidate> found) {
    for (Notice.Source source : context.useCases().extensions().all(Notice.Source.class)) {
      source.scan(view, fromRevision, audience, found);
    }
  }

  /** Starts sending a message. Returns false if the event yields no message for this webhook. */
  private boolean send(Candidate one, BiConsumer<Message.Reference, Optional<Failure>> done) {
    long timeMillis = 0;
    CompletionStage<Optional<Failure>> attempt;
    try {
      Optional<Notice> notice = one.notice().get().filter(this::isWanted);
      if (notice.isEmpty()) {
        return false;
      }
      timeMillis = notice.get().timeMillis();
      Instant now = Instant.ofEpochMilli(now());
      attempt =
          sender.send(
              hook,
              "msg_" + one.revision() + "_" + digestOf(one),
              now,
              Message.body(notice.get(), one.revision(), hook, now));
    } catch (RuntimeException failure) {
      Dispatcher.warn(failure);
      attempt =
          CompletableFuture.completedStage(
              Optional.of(new Failure(Failure.Kind.FAILED, UNREADABLE)));
    }
    Message.Reference message = new Message.Reference(one.revision(), digestOf(one), timeMillis);
    unsavedAttempts++;
    after(
        attempt,
        failure -> {
          if (failure.isEmpty()) {
            schedule.accepted(now());
          }
          done.accept(message, failure);
        });
    return true;
  }

  /**
   * Whether the webhook subscribes to a notice's event and profile. A layer without a profile
   * matches every profile.
   */
  private boolean isWanted(Notice notice) {
    return hook.wants(notice.event())
        && (hook.profiles().isEmpty()
            || notice.layers().stream()
                .anyMatch(
                    layer -> Reach.profileOf(layer).map(hook.profiles()::contains).orElse(true)));
  }

  private String digestOf(Candidate one) {
    return Message.digest(member.identity().clusterId(), one);
  }

  /** Publishes the progress to other threads, and logs new failures and dropped messages. */
  private void publish() {
    WebhookProgress before = progress;
    WebhookProgress current = schedule.progress();
    progress = current;
    if (current.failures().disabled() && !before.failures().disabled()) {
      LOGGER.log(
          System.Logger.Level.WARNING, "disabled the webhook " + name() + ": " + current.error());
    } else if (!current.error().isEmpty() && before.error().isEmpty()) {
      LOGGER.log(
          System.Logger.Level.WARNING,
          "cannot deliver to the webhook " + name() + ": " + current.error() + "; retrying");
    }
    if (current.failures().dropped() > before.failures().dropped()) {
      DROPS.say(
          () -> "dropped a message of the webhook " + name() + ": " + current.failures().cause());
    }
  }

  /**
   * Stores the webhook's delivery progress. If that fails, for example in a full store, delivery
   * continues, but the next leader resends the messages since the last stored progress.
   */
  private void save() {
    unsavedAttempts = 0;
    Optional<WebhookProgress> current = Optional.of(progress);
    if (stored.equals(current) || stopped) {
      return;
    }
    Command.Txn write =
        new Command.Txn(
            List.of(
                Compare.number(
                    KeyRange.single(Key.of(definition.key())),
                    Compare.Target.MOD,
                    Compare.Relation.EQUAL,
                    modRevision())),
            List.of(
                Command.Put.of(progressKey(), progress.encode().getBytes(StandardCharsets.UTF_8))),
            List.of());
    after(
        context
            .replica()
            .commands()
            .chain()
            .submit(new WriteRequest(Requester.of(Caller.CLUSTER), write)),
        written -> stored = current);
  }

  private <T> void after(CompletionStage<T> step, Consumer<T> next) {
    waiting = true;
    step.whenCompleteAsync(
        (result, failure) -> {
          waiting = false;
          if (failure == null) {
            next.accept(result);
            advance();
          } else {
            Dispatcher.warn(failure);
          }
        },
        thread);
  }

  private Key progressKey() {
    return Key.of(Webhook.PROGRESS + name());
  }

  private long now() {
    return member.environment().wallMillis();
  }
}
