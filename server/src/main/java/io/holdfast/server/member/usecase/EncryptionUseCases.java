package io.holdfast.server.member.usecase;

import io.holdfast.server.apply.Command;
import io.holdfast.server.auth.Caller;
import io.holdfast.server.encryption.EncryptionRules;
import io.holdfast.server.encryption.KeyRing;
import io.holdfast.server.error.EtcdError;
import io.holdfast.server.error.StoreException;
import io.holdfast.server.member.replica.MemberContext;
import io.holdfast.server.member.replica.ReadPath;
import io.holdfast.server.mvcc.Key;
import io.holdfast.server.service.EncryptionService;
import io.holdfast.server.service.EncryptionStatus;
import io.holdfast.server.service.Response;
import io.holdfast.server.transport.Integrity;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;

/**
 * What is encrypted on disks, changed through the log. A key is used only once every member has it:
 * one that lacked it could not apply the next entry.
 */
final class EncryptionUseCases implements EncryptionService {
  private static final System.Logger LOGGER = System.getLogger(EncryptionUseCases.class.getName());

  private final MemberContext member;
  private final AuthChanges changes;
  private final ReadPath reads;
  private final LongFunction<Integrity> peers;
  private final Executor workers;

  /**
   * @param peers other members by their ids
   * @param workers read keys from files
   */
  EncryptionUseCases(
      MemberContext member,
      AuthChanges changes,
      ReadPath reads,
      LongFunction<Integrity> peers,
      Executor workers) {
    this.member = member;
    this.changes = changes;
    this.reads = reads;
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
    try {
      member.applier().auth().checkRoot(caller);
    } catch (StoreException refusal) {
      return CompletableFuture.failedStage(refusal);
    }
    return firstKey()
        .thenCompose(
            keyId ->
                knownToAll(keyId)
                    .thenCompose(
                        known ->
                            changes.make(
                                caller, new Command.EncryptionChange(marked, unmarked, keyId))));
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
    Set<Long> others = new HashSet<>(member.applier().members().membership().members().keySet());
    others.remove(member.identity().memberId());
    List<CompletableFuture<Void>> answers = new ArrayList<>();
    for (long id : others) {
      answers.add(
          peers
              .apply(id)
              .report(0)
              .toCompletableFuture()
              .orTimeout(member.requestTimeoutNanos(), TimeUnit.NANOSECONDS)
              .handle(
                  (report, failure) -> {
                    if (failure != null || !report.encryptionKeys().contains(keyId)) {
                      LOGGER.log(
                          System.Logger.Level.WARNING,
                          "encryption key "
                              + keyId
                              + " is not used yet: member "
                              + Long.toHexString(id)
                              + (failure == null ? " does not have it" : " cannot be asked"));
                      throw EtcdError.ENCRYPTION_KEY_IS_MISSING.asException();
                    }
                    return null;
                  }));
    }
    return CompletableFuture.allOf(answers.toArray(CompletableFuture[]::new));
  }
}
