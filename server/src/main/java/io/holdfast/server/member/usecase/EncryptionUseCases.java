package io.holdfast.server.member.usecase;

import io.holdfast.server.apply.Command;
import io.holdfast.server.apply.Feature;
import io.holdfast.server.auth.Caller;
import io.holdfast.server.encryption.EncryptionRules;
import io.holdfast.server.encryption.KeyRing;
import io.holdfast.server.error.EtcdError;
import io.holdfast.server.error.IndeterminateException;
import io.holdfast.server.error.StoreException;
import io.holdfast.server.member.replica.EarlierWrites;
import io.holdfast.server.member.replica.MemberContext;
import io.holdfast.server.member.replica.ReadPath;
import io.holdfast.server.mvcc.Key;
import io.holdfast.server.service.EncryptionService;
import io.holdfast.server.service.EncryptionStatus;
import io.holdfast.server.service.Response;
import io.holdfast.server.transport.Integrity;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;

/**
 * What is encrypted on disks, changed through the log. A key is used only once every member has it:
 * one that lacked it could not apply the next entry.
 */
final class EncryptionUseCases implements EncryptionService {
  private static final System.Logger LOGGER = System.getLogger(EncryptionUseCases.class.getName());

  private static final long FIRST_PAUSE_MILLIS = 10;

  private final MemberContext member;
  private final AuthChanges changes;
  private final ReadPath reads;
  private final EarlierWrites earlierWrites;
  private final LongFunction<Integrity> peers;
  private final Executor workers;
  private final ScheduledExecutorService timer;

  /**
   * @param peers other members by their ids
   * @param workers read keys from files
   */
  EncryptionUseCases(
      MemberContext member,
      AuthChanges changes,
      ReadPath reads,
      EarlierWrites earlierWrites,
      LongFunction<Integrity> peers,
      Executor workers,
      ScheduledExecutorService timer) {
    this.timer = timer;
    this.member = member;
    this.changes = changes;
    this.reads = reads;
    this.earlierWrites = earlierWrites;
    this.peers = peers;
    this.workers = workers;
  }

  @Override
  public CompletionStage<Response<EncryptionStatus>> status(Caller caller) {
    return reads.read(
        true,
        false,
        store -> {
          member.applier().auth().checkRoot(caller);
          EncryptionRules rules = member.config().encryption().rules();
          return new Response<>(
              member.header(store.currentRevision()),
              new EncryptionStatus(rules.ranges(), rules.keyId(), rules.keyIds()));
        });
  }

  @Override
  public CompletionStage<Response<Void>> change(
      Caller caller, List<Key> marked, List<Key> unmarked) {
    return changes.commands().gate().pass(() -> checkAndChange(caller, marked, unmarked));
  }

  private CompletionStage<Response<Void>> checkAndChange(
      Caller caller, List<Key> marked, List<Key> unmarked) {
    try {
      member.applier().auth().checkRoot(caller);
    } catch (StoreException refusal) {
      return CompletableFuture.failedStage(refusal);
    }
    CompletionStage<Response<Void>> change =
        firstKey()
            // An old member lacks the key too, but the remedy is an upgrade.
            .thenCompose(
                keyId -> changes.commands().require(Feature.ENCRYPTION).thenApply(all -> keyId))
            .thenCompose(
                keyId ->
                    knownToAll(keyId)
                        .thenCompose(
                            known ->
                                changes.make(
                                    caller,
                                    new Command.EncryptionChange(marked, unmarked, keyId))));
    boolean onlyRemoves = marked.isEmpty() && !unmarked.isEmpty();
    return onlyRemoves
        ? change
        : change.thenCompose(response -> inEffectEverywhere().thenApply(all -> response));
  }

  /**
   * Each member encrypts what its own clients write, so each must know the rule, and must have
   * finished the writes that it encoded before. Then all must have logged those writes.
   */
  private CompletionStage<Void> inEffectEverywhere() {
    return appliedByAll(member.node().status().commitIndex())
        .thenCompose(all -> earlierWrites.settled())
        .thenCompose(
            all ->
                reads
                    .confirm()
                    .exceptionallyCompose(
                        failure ->
                            CompletableFuture.failedStage(
                                new IndeterminateException(EtcdError.ENCRYPTION_IS_NOT_CONFIRMED))))
        .thenCompose(this::appliedByAll);
  }

  private CompletableFuture<Void> appliedByAll(long index) {
    long deadlineNanos = member.nanoTime() + member.requestTimeoutNanos();
    List<CompletableFuture<Void>> answers = new ArrayList<>();
    for (long id : otherMembers()) {
      CompletableFuture<Void> applied = new CompletableFuture<>();
      answers.add(applied);
      new Confirmation(id, index, deadlineNanos, applied).ask();
    }
    return CompletableFuture.allOf(answers.toArray(CompletableFuture<?>[]::new));
  }

  private Set<Long> otherMembers() {
    Set<Long> others = new TreeSet<>(member.applier().members().membership().members().keySet());
    others.remove(member.identity().memberId());
    return others;
  }

  /** Asks one member until it has applied an index. */
  private final class Confirmation {
    private final long memberId;
    private final long index;
    private final long deadlineNanos;
    private final CompletableFuture<Void> applied;
    private long pauseMillis = FIRST_PAUSE_MILLIS;

    Confirmation(long memberId, long index, long deadlineNanos, CompletableFuture<Void> applied) {
      this.memberId = memberId;
      this.index = index;
      this.deadlineNanos = deadlineNanos;
      this.applied = applied;
    }

    void ask() {
      report(memberId)
          .whenComplete((report, failure) -> answered(failure == null && hasApplied(report)));
    }

    /** A release that does not tell its index cannot be waited for. */
    private boolean hasApplied(Integrity.Report report) {
      return report.usage().map(usage -> usage.appliedIndex() >= index).orElse(true);
    }

    private void answered(boolean hasApplied) {
      if (hasApplied) {
        applied.complete(null);
      } else if (member.nanoTime() - deadlineNanos >= 0 || timer.isShutdown()) {
        LOGGER.log(
            System.Logger.Level.WARNING,
            "member " + Long.toHexString(memberId) + " has not confirmed the encryption change");
        applied.completeExceptionally(
            new IndeterminateException(EtcdError.ENCRYPTION_IS_NOT_CONFIRMED));
      } else {
        pauseMillis += pauseMillis / 2;
        timer.schedule(this::ask, pauseMillis, TimeUnit.MILLISECONDS);
      }
    }
  }

  private CompletableFuture<Integrity.Report> report(long memberId) {
    return peers
        .apply(memberId)
        .report(0)
        .toCompletableFuture()
        .orTimeout(member.requestTimeoutNanos(), TimeUnit.NANOSECONDS);
  }

  private CompletableFuture<String> firstKey() {
    KeyRing keys = member.config().encryption().keys();
    CompletableFuture<String> first = new CompletableFuture<>();
    try {
      workers.execute(
          () -> {
            keys.refresh();
            keys.first()
                .ifPresentOrElse(
                    first::complete,
                    () -> first.completeExceptionally(EtcdError.NO_ENCRYPTION_KEY.asException()));
          });
    } catch (RejectedExecutionException busy) {
      first.completeExceptionally(EtcdError.TOO_MANY_REQUESTS.asException());
    }
    return first;
  }

  /** Fails unless every other member says that it has the key. */
  private CompletableFuture<Void> knownToAll(String keyId) {

    List<CompletableFuture<Void>> answers = new ArrayList<>();
    for (long id : otherMembers()) {
      answers.add(
          report(id)
              .handle(
                  (report, failure) -> {
                    if (failure != null || !report.encryptionKeys().contains(keyId)) {
                      LOGGER.log(
                          System.Logger.Level.WARNING,
                          "encryption key "
                              + keyId
                              + " is not used yet: member "
                              + Long.toHexString(id)
                              + (failure == null ? " does not have it" : " is unreachable"));
                      throw EtcdError.ENCRYPTION_KEY_IS_MISSING.asException();
                    }
                    return null;
                  }));
    }
    return CompletableFuture.allOf(answers.toArray(CompletableFuture[]::new));
  }
}
