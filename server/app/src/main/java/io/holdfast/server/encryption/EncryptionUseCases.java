package io.holdfast.server.encryption;

import io.holdfast.formats.schema.SchemaKey;
import io.holdfast.server.apply.Command;
import io.holdfast.server.auth.AuthState;
import io.holdfast.server.auth.Caller;
import io.holdfast.server.crypto.EncryptionRules;
import io.holdfast.server.crypto.KeyRing;
import io.holdfast.server.error.EtcdError;
import io.holdfast.server.error.IndeterminateException;
import io.holdfast.server.error.StoreException;
import io.holdfast.server.logging.WaitLog;
import io.holdfast.server.member.FeatureContext;
import io.holdfast.server.member.replica.EarlierWrites;
import io.holdfast.server.member.replica.MemberContext;
import io.holdfast.server.member.replica.ReadPath;
import io.holdfast.server.member.usecase.AuthChanges;
import io.holdfast.server.member.usecase.OtherMembers;
import io.holdfast.server.mvcc.Key;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.service.Response;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;

/**
 * Reads and changes the rules for encryption at rest, which are replicated through Raft. A key is
 * used only once every member has it: a member without it could not apply the next entry.
 */
public final class EncryptionUseCases {
  private static final System.Logger LOGGER = System.getLogger(EncryptionUseCases.class.getName());

  private final MemberContext member;
  private final AuthChanges changes;
  private final ReadPath reads;
  private final EarlierWrites earlierWrites;
  private final OtherMembers others;
  private final Executor workers;
  private final Map<Long, WaitLog> waits = new HashMap<>();

  EncryptionUseCases(FeatureContext context) {
    this.member = context.member();
    this.changes = new AuthChanges(member, context.replica().commands());
    this.reads = context.replica().reads();
    this.others = context.useCases().others();
    this.earlierWrites = context.replica().earlierWrites();
    this.workers = context.replica().workers();
  }

  /** Returns the current rules for encryption at rest. Requires root. */
  public CompletionStage<Response<EncryptionRules>> status(Caller caller) {
    return reads.read(
        true,
        false,
        store -> {
          member.applier().auth().checkRoot(caller);
          EncryptionRules rules = member.config().encryption().rules();
          return new Response<>(member.header(store.currentRevision()), rules);
        });
  }

  /**
   * Returns the encrypted key ranges that the caller may read, so that client tools can avoid
   * copying their values to an unencrypted place.
   */
  public CompletionStage<Response<List<KeyRange>>> readableRanges(Caller caller) {
    return reads.read(
        true,
        false,
        store -> {
          AuthState auth = member.applier().auth();
          auth.checkUser(caller);
          List<KeyRange> all = member.config().encryption().rules().ranges();
          return new Response<>(
              member.header(store.currentRevision()),
              auth.isUnrestricted(caller) || auth.isRoot(caller)
                  ? all
                  : all.stream()
                      .flatMap(range -> auth.readableParts(auth.asPlanner(caller), range).stream())
                      .toList());
        });
  }

  /**
   * Changes the encrypted prefixes, and makes the first of this member's configured encryption keys
   * the one for new values. Stored values stay as they are until they are written again. Requires
   * root.
   *
   * @param marked prefixes to encrypt; an empty one matches every key
   * @param unmarked prefixes to stop encrypting
   */
  public CompletionStage<Response<Void>> change(
      Caller caller, List<Key> marked, List<Key> unmarked) {
    return changes.commands().gate().pass(() -> checkAndChange(caller, marked, unmarked));
  }

  /**
   * Writes all stored versions of an application's schema again, so that the current encryption
   * rules apply to them. The order in which they were written decides which one is in effect, so a
   * single Raft log entry rewrites them all in that order. Requires root.
   *
   * @param target the application's key prefix, such as {@code config/shop/}
   */
  CompletionStage<Response<Void>> rewriteSchemas(Caller caller, String target) {
    Key versions = Key.of(new SchemaKey(target, SchemaKey.Kind.APPLICATION, "").key());
    return changes.make(caller, new Command.OrderedRewrite(versions));
  }

  /** Fails unless all members have the first of this member's configured encryption keys. */
  CompletionStage<Void> checkMembers() {
    return firstKey().thenCompose(this::knownToAll);
  }

  private CompletionStage<Response<Void>> checkAndChange(
      Caller caller, List<Key> marked, List<Key> unmarked) {
    try {
      member.applier().auth().checkRoot(caller);
    } catch (StoreException refusal) {
      return CompletableFuture.failedStage(refusal);
    }
    boolean onlyRemoves = marked.isEmpty() && !unmarked.isEmpty();
    String current = member.config().encryption().rules().keyId();
    CompletionStage<Response<Void>> change =
        firstKey()
            .thenCompose(
                keyId ->
                    // Removing a prefix must work while a member is down, unless it changes the
                    // key.
                    (onlyRemoves && keyId.equals(current)
                            ? CompletableFuture.<Void>completedFuture(null)
                            : knownToAll(keyId))
                        .thenCompose(
                            known ->
                                changes.make(
                                    caller,
                                    new Command.EncryptionChange(marked, unmarked, keyId))));
    return onlyRemoves
        ? change
        : change.thenCompose(response -> inEffectEverywhere().thenApply(all -> response));
  }

  /**
   * Completes when a new encryption rule is in effect on all members. Each member encrypts the
   * writes of its own clients, so it must have applied the rule and finished the writes that it had
   * already encoded without it. All members must then have applied those writes.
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

  private CompletionStage<Void> appliedByAll(long index) {
    return others
        .awaitApplied(index, member.requestTimeoutNanos())
        .thenAccept(
            missing -> {
              for (long id : missing) {
                LOGGER.log(
                    System.Logger.Level.WARNING,
                    "member " + Long.toHexString(id) + " has not confirmed the encryption change");
              }
              if (!missing.isEmpty()) {
                throw new IndeterminateException(EtcdError.ENCRYPTION_IS_NOT_CONFIRMED);
              }
            });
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

  /** Fails unless every other member reports that it has this encryption key. */
  private CompletableFuture<Void> knownToAll(String keyId) {

    List<CompletableFuture<Void>> answers = new ArrayList<>();
    for (long id : others.ids()) {
      answers.add(
          others
              .report(id)
              .handle(
                  (report, failure) -> {
                    if (failure != null || !report.encryptionKeys().contains(keyId)) {
                      logWait(
                          id,
                          keyId
                              + ": member "
                              + Long.toHexString(id)
                              + (failure == null ? " does not have it" : " is unreachable"));
                      throw EtcdError.ENCRYPTION_KEY_IS_MISSING.asException();
                    }
                    return null;
                  }));
    }
    return CompletableFuture.allOf(answers.toArray(CompletableFuture[]::new));
  }

  /** The bootstrap retries every second, so a reason that stays the same is logged rarely. */
  private synchronized void logWait(long memberId, String reason) {
    waits
        .computeIfAbsent(memberId, id -> new WaitLog(LOGGER, "cannot change encryption with key "))
        .log(reason + "; all members must be running with the key", member.nanoTime());
  }
}
