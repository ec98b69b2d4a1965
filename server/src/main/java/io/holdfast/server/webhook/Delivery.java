package io.holdfast.server.webhook;

import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.server.apply.Command;
import io.holdfast.server.apply.Compare;
import io.holdfast.server.auth.Caller;
import io.holdfast.server.input.Webhook;
import io.holdfast.server.input.Webhook.Progress;
import io.holdfast.server.member.FeatureContext;
import io.holdfast.server.member.replica.MemberContext;
import io.holdfast.server.member.replica.PinnedView;
import io.holdfast.server.member.replica.WriteRequest;
import io.holdfast.server.member.usecase.Notice;
import io.holdfast.server.member.usecase.Notice.Candidate;
import io.holdfast.server.mvcc.Key;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.mvcc.KeyValue;
import io.holdfast.server.service.Requester;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Sends the messages of one webhook in order, one at a time. Runs on the dispatcher's thread. */
final class Delivery {
  private static final System.Logger LOGGER = System.getLogger(Delivery.class.getName());
  private static final int BATCH_MAX = 32;
  private static final long PAUSE_SECONDS_MAX = 30;
  private static final Comparator<Candidate> ORDER =
      Comparator.comparingLong(Candidate::revision).thenComparing(Candidate::subject);

  private final FeatureContext context;
  private final MemberContext member;
  private final Executor thread;
  private final Sender sender;
  private final KeyValue definition;
  private final Webhook hook;
  private final NavigableSet<Candidate> batch = new TreeSet<>(ORDER);

  private volatile Progress progress;
  private Optional<Progress> stored;

  /** All messages up to this revision are delivered. */
  private long scannedRevision;

  private long pauseSeconds;
  private long notBeforeNanos;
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
    PinnedView view = PinnedView.of(member.store());
    // A position outside these bounds was copied from another store.
    stored =
        view.versionAt(progressKey(), view.revision())
            .flatMap(
                pair ->
                    Progress.decode(new String(pair.value(), StandardCharsets.UTF_8))
                        .filter(
                            one ->
                                one.revision() >= definition.createRevision()
                                    && one.revision() < pair.modRevision()));
    progress = stored.orElseGet(() -> new Progress(definition.createRevision(), "", "", now()));
    notBeforeNanos = member.nanoTime();
  }

  String name() {
    return Key.of(definition.key()).toString().substring(Webhook.DEFINITIONS.length());
  }

  long modRevision() {
    return definition.modRevision();
  }

  /** Any thread. */
  boolean isFailing() {
    return !progress.error().isEmpty();
  }

  void stop() {
    stopped = true;
  }

  /** Takes the next step, unless one is in flight or a failed one is not due again. */
  void advance() {
    if (waiting || stopped || member.nanoTime() - notBeforeNanos < 0) {
      return;
    }
    try {
      if (batch.isEmpty()) {
        scan();
      }
      sendNext();
    } catch (RuntimeException failure) {
      Dispatcher.warn(failure);
      failed("the leader cannot read the next message");
    }
  }

  private void scan() {
    PinnedView view = PinnedView.of(member.store());
    if (view.revision() == scannedRevision) {
      return;
    }
    Candidate last = new Candidate(progress.revision(), progress.subject(), Optional::empty);
    Optional<ApplicationKeys> audience =
        Optional.of(hook.target()).filter(target -> !target.isEmpty()).map(ApplicationKeys::of);
    for (Notice.Source source : context.useCases().extensions().all(Notice.Source.class)) {
      source.scan(
          view,
          Math.max(last.revision(), scannedRevision + 1),
          audience,
          found -> {
            if (ORDER.compare(found, last) > 0 && batch.add(found) && batch.size() > BATCH_MAX) {
              batch.pollLast();
            }
          });
    }
    if (batch.isEmpty()) {
      scannedRevision = view.revision();
      moveTo(last);
    }
  }

  private void sendNext() {
    while (!batch.isEmpty() && !stopped) {
      Candidate next = batch.pollFirst();
      Optional<Notice> notice =
          next.notice().get().filter(one -> hook.events().contains(one.event()));
      if (notice.isPresent()) {
        String id = Message.id(member.identity().clusterId(), next);
        after(
            sender.send(
                hook, id, now(), Message.body(notice.get(), next.revision(), hook.console())),
            error -> error.ifPresentOrElse(this::failed, () -> delivered(next)));
        return;
      }
      moveTo(next);
    }
    save();
  }

  private void delivered(Candidate message) {
    moveTo(message);
    if (batch.isEmpty()) {
      save();
    } else {
      advance();
    }
  }

  private void moveTo(Candidate done) {
    pauseSeconds = 0;
    progress =
        new Progress(done.revision(), done.subject(), "", isFailing() ? now() : progress.since());
  }

  private void failed(String error) {
    if (!isFailing()) {
      LOGGER.log(
          System.Logger.Level.WARNING,
          "cannot deliver to the webhook " + name() + ": " + error + "; retrying");
    }
    batch.clear();
    progress =
        new Progress(
            progress.revision(), progress.subject(), error, isFailing() ? progress.since() : now());
    pauseSeconds = Math.min(PAUSE_SECONDS_MAX, Math.max(1, 2 * pauseSeconds));
    notBeforeNanos = member.nanoTime() + TimeUnit.SECONDS.toNanos(pauseSeconds);
    save();
  }

  /** If this fails, as in a full store, delivery continues, and the next leader repeats more. */
  private void save() {
    Optional<Progress> current = Optional.of(progress);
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
          } else {
            Dispatcher.warn(failure);
          }
        },
        thread);
  }

  private Key progressKey() {
    return Key.of(Webhook.PROGRESS + name());
  }

  private Instant now() {
    return Instant.ofEpochMilli(member.environment().wallMillis());
  }
}
