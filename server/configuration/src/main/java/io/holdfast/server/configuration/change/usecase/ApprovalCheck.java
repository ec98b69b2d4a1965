package io.holdfast.server.configuration.change.usecase;

import com.google.common.collect.Iterables;
import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.formats.layers.Layer;
import io.holdfast.server.apply.AppliedListener;
import io.holdfast.server.apply.Command;
import io.holdfast.server.apply.CommandResult;
import io.holdfast.server.apply.Compare;
import io.holdfast.server.apply.Operation;
import io.holdfast.server.apply.RequestRules;
import io.holdfast.server.apply.WriteCost;
import io.holdfast.server.auth.AccessKind;
import io.holdfast.server.auth.Caller;
import io.holdfast.server.configuration.change.ApprovalRule;
import io.holdfast.server.configuration.change.RolloutKeys;
import io.holdfast.server.configuration.change.RolloutReader;
import io.holdfast.server.configuration.change.Texts;
import io.holdfast.server.configuration.change.approval.ApprovalRules;
import io.holdfast.server.configuration.change.approval.DocumentWrite;
import io.holdfast.server.configuration.change.approval.WrittenKeys;
import io.holdfast.server.configuration.model.Lifecycle;
import io.holdfast.server.configuration.model.NamedLayers;
import io.holdfast.server.configuration.model.StoreErrors;
import io.holdfast.server.error.EtcdError;
import io.holdfast.server.error.StoreException;
import io.holdfast.server.member.replica.ClientWork;
import io.holdfast.server.member.replica.MemberContext;
import io.holdfast.server.member.replica.PinnedView;
import io.holdfast.server.member.replica.Replica;
import io.holdfast.server.member.replica.StoreView;
import io.holdfast.server.member.replica.WriteCheck;
import io.holdfast.server.member.replica.WritePreview;
import io.holdfast.server.member.replica.WriteRequest;
import io.holdfast.server.mvcc.CommittedRevision;
import io.holdfast.server.mvcc.Event;
import io.holdfast.server.mvcc.Key;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.mvcc.MvccStore;
import io.holdfast.server.reserved.CompanionKey;
import io.holdfast.server.service.Exemption;
import io.holdfast.server.service.Requester;
import io.holdfast.server.service.Response;
import io.holdfast.server.service.WriteFinding;
import io.holdfast.server.service.WriteFinding.Kind;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Refuses direct writes to keys that require approval, and to the keys that hold drafts and rules,
 * before they are proposed. Checks run on any thread; applied changes are reported to it on the
 * Raft loop.
 */
public final class ApprovalCheck implements AppliedListener, WriteCheck {
  private static final KeyRange RESERVED = KeyRange.prefix(RolloutKeys.PREFIX);
  private static final KeyRange RULES = KeyRange.prefix(RolloutKeys.APPROVAL);

  static final String RESERVED_CAUSE = RolloutKeys.PREFIX + " holds drafts and approval rules";

  private static final int ATTEMPTS_MAX = 100;

  private final Replica replica;
  private final MemberContext member;
  private final Emergencies emergencies;
  private final ClientWork work;
  private final RecordIndex records;
  private volatile ApprovalRules rules;

  /** The rules that any thread has read last. They may be newer than {@code rules}. */
  private StoredRules lastRead;

  /**
   * Whether the Raft entries being applied may change an approval rule or a list of shared layers.
   * Clients can see such a change before {@code rules} is updated, so the rules are read from the
   * store meanwhile.
   */
  private volatile boolean rulesChanging;

  public ApprovalCheck(Replica replica) {
    this.replica = replica;
    this.member = replica.context();
    this.emergencies = new Emergencies(member);
    this.work = replica.clientWork();
    this.records = new RecordIndex(member::store);
    stateReplaced(member.store());
  }

  /**
   * Returns the index of rollout records, in which this check finds temporary changes. A write to a
   * property that a profile overrides only temporarily still needs approval, because the written
   * value takes effect when the override is undone.
   */
  RecordIndex records() {
    return records;
  }

  /** Checks a write. Throws, or fails with, APPROVAL_REQUIRED, RESERVED_KEY or EMERGENCY_DENIED. */
  @Override
  public CompletionStage<Response<CommandResult>> check(WriteRequest request, Next next) {
    ApprovalRules all = rules();
    Caller caller = request.caller();
    if (request.command() instanceof Command.LeaseRevoke revoke && !all.all().isEmpty()) {
      return replica
          .reads()
          .confirm()
          .thenCompose(
              index -> checkDeletion(caller, replica.lessor().unsortedKeys(revoke.leaseId())))
          .thenCompose(allowed -> next.proceed(request));
    }
    if (!(request.command() instanceof Operation write) || !concerns(all, write)) {
      return next.proceed(request);
    }
    List<List<Operation>> branches = new ArrayList<>();
    collect(List.of(write), isRoot(caller), branches);
    if (request.preview().isPresent()) {
      return preview(request, request.preview().get(), all, branches)
          .thenCompose(reported -> next.proceed(request));
    }
    Optional<StoreException> refusal =
        branches.stream()
            .flatMap(List::stream)
            .flatMap(one -> refusal(caller, one, all).stream())
            .findFirst();
    if (refusal.isPresent()) {
      return next.proceed(despite(request, refusal.get()));
    }
    if (all.all().isEmpty()) {
      return next.proceed(
          request.with((Command) MirroredKeys.withoutEffect(write, isRoot(caller))));
    }
    DocumentWrite documents = new DocumentWrite(all, branches);
    return PinnedView.retrying(
            () -> documents.isPlain(new RolloutReader(PinnedView.of(member.store()))))
        ? next.proceed(request)
        : passDocuments(request, documents, next, 1);
  }

  /**
   * Runs this check for a dry run. Adds a finding to {@code preview} for every written key that is
   * reserved for storing rollouts, and for every approval rule that covers the write. A real write
   * would stop at the first such problem.
   */
  private CompletionStage<Void> preview(
      WriteRequest request,
      WritePreview preview,
      ApprovalRules all,
      List<List<Operation>> branches) {
    Caller caller = request.caller();
    List<KeyRange> guarded = guardedKeys(request);
    Set<ApprovalRule> covering = new LinkedHashSet<>();
    for (Operation write : Iterables.concat(branches)) {
      KeyRange keys = keysOf(write);
      covering.addAll(all.coveringName(keys));
      if (isReserved(caller, keys, all) && CompanionKey.owner(keys.start()).isEmpty()) {
        preview.add(
            new WriteFinding(
                Kind.RESERVED_KEY,
                !skips(request.requester(), guarded, preview),
                Key.of(keys.start()).toString(),
                "",
                RESERVED_CAUSE));
      }
    }
    DocumentWrite documents = new DocumentWrite(all, branches);
    return work.run(caller, request::isGone, view -> verdict(caller, documents, preview.over(view)))
        .thenAccept(
            verdict -> {
              covering.addAll(verdict.rules());
              report(request.requester(), covering, guarded, true, preview);
            });
  }

  /**
   * Adds a finding to a preview for each approval rule that covers a draft. The finding is a
   * refusal if the draft is to be published at once and does not skip the approval as an emergency.
   * Otherwise it is a warning.
   */
  void report(Requester who, Approval approval, boolean publishes, WritePreview preview) {
    report(who, approval.rules(), guardedKeys(approval), publishes, preview);
  }

  private void report(
      Requester who,
      Collection<ApprovalRule> covering,
      List<KeyRange> guarded,
      boolean publishes,
      WritePreview preview) {
    for (ApprovalRule rule : covering) {
      boolean refusal = publishes && !skips(who, guarded, preview);
      preview.add(new WriteFinding(Kind.APPROVAL, refusal, rule.prefix(), "", causeOf(rule)));
    }
  }

  /**
   * Whether a previewed write asks to skip approval as an emergency. Adds a finding if the caller
   * may not.
   */
  private boolean skips(Requester who, List<KeyRange> guarded, WritePreview preview) {
    boolean emergency = who.has(Exemption.EMERGENCY);
    if (emergency && !emergencies.maySkip(who.caller(), guarded)) {
      preview.add(Kind.PERMISSION, "", EtcdError.EMERGENCY_DENIED.asException());
    }
    return emergency;
  }

  /**
   * Returns the written keys that are reserved for rollouts, or that may need approval under a
   * rule.
   */
  private List<KeyRange> guardedKeys(WriteRequest request) {
    ApprovalRules all = rules();
    return WrittenKeys.of((Operation) request.command())
        .filter(keys -> RESERVED.overlaps(keys) || all.concerns(keys))
        .toList();
  }

  private static List<KeyRange> guardedKeys(Approval approval) {
    return approval.changes().stream()
        .map(change -> Permissions.guarding(change.key()))
        .filter(approval.all()::concerns)
        .toList();
  }

  /**
   * Checks the documents and base layer values in a write against the approval rules, and passes
   * the write to the next check.
   *
   * <p>If the keys that this check has read change before the write is applied, the check is
   * repeated. Otherwise the write could overwrite a document that an approved draft has just
   * changed. It could also set a base value that takes effect because a draft has just deleted the
   * profile's override.
   */
  private CompletionStage<Response<CommandResult>> passDocuments(
      WriteRequest request, DocumentWrite documents, Next next, int attempt) {
    if (attempt > ATTEMPTS_MAX) {
      return CompletableFuture.failedStage(EtcdError.TOO_MANY_REQUESTS.asException());
    }
    Caller caller = request.caller();
    Operation write = (Operation) request.command();
    return work.admit(
            caller,
            WriteCost.requestBytes(write),
            () -> work.run(caller, request::isGone, view -> verdict(caller, documents, view)))
        .thenCompose(
            verdict -> {
              if (!verdict.rules().isEmpty()) {
                return next.proceed(despite(request, required(verdict.rules().get(0))));
              }
              return proceed(request.onlyIf(verdict.overrides()), verdict.conditions(), next)
                  .exceptionallyCompose(
                      StoreErrors.replacing(EtcdError.PRECONDITION_FAILED, Optional.empty()))
                  .thenCompose(
                      done ->
                          done.map(CompletableFuture::completedStage)
                              .orElseGet(
                                  () -> passDocuments(request, documents, next, attempt + 1)));
            });
  }

  /**
   * Passes the write on, guarded by conditions. Completes with empty if a condition does not hold.
   */
  private static CompletionStage<Optional<Response<CommandResult>>> proceed(
      WriteRequest request, List<Compare> conditions, Next next) {
    if (conditions.isEmpty()) {
      return next.proceed(request).thenApply(Optional::of);
    }
    Command.Txn guarded =
        new Command.Txn(conditions, List.of((Operation) request.command()), List.of());
    RequestRules.checkTxn(guarded, Integer.MAX_VALUE);
    return next.proceed(request.with(guarded))
        .thenApply(
            done ->
                inner((CommandResult.Txn) done.body())
                    .map(body -> new Response<>(done.header(), body)));
  }

  private DocumentWrite.Verdict verdict(Caller caller, DocumentWrite documents, StoreView view) {
    RolloutReader reader = new RolloutReader(view);
    return documents.check(
        reader,
        new Permissions(member.applier().auth(), caller)::mayRead,
        layer -> TemporaryChanges.near(records, reader, layer));
  }

  private static Optional<CommandResult> inner(CommandResult.Txn guarded) {
    return guarded.results().stream()
        .findFirst()
        .map(
            one ->
                one instanceof CommandResult.Txn nested
                    ? new CommandResult.Txn(
                        guarded.revision(), nested.succeeded(), nested.results())
                    : (CommandResult) one);
  }

  private WriteRequest despite(WriteRequest request, StoreException refusal) {
    return request.by(emergencies.admitWrite(request.requester(), guardedKeys(request), refusal));
  }

  /** Lets a draft proceed without its approval, or throws; see {@link Emergencies#admit}. */
  Caller despite(Requester who, Approval approval, StoreException refusal) {
    return emergencies.admit(who, guardedKeys(approval), refusal);
  }

  boolean wouldSkip(Requester who, Approval approval) {
    return emergencies.wouldAdmit(who, guardedKeys(approval));
  }

  /**
   * Describes the rules whose approvers need a role. Those of an application that is being deleted
   * are left out, because the deletion removes its roles before its rules.
   */
  public List<String> rulesNaming(String role) {
    List<ApplicationKeys> deleted =
        PinnedView.retrying(() -> Lifecycle.beingDeleted(PinnedView.of(member.store())));
    return rules().all().stream()
        .filter(rule -> rule.approverRole().equals(role))
        .filter(rule -> deleted.stream().noneMatch(one -> one.isOwn(rule.prefix())))
        .map(rule -> "approval rule " + rule.prefix())
        .toList();
  }

  ApprovalRules rules() {
    return rulesChanging ? readChanges() : rules;
  }

  /**
   * Fails if revoking a lease would delete keys that may be deleted only with approval. A key can
   * get a lease from its tenant's default TTL, for example.
   */
  private CompletionStage<Void> checkDeletion(Caller caller, List<Key> keys) {
    ApprovalRules all = rules();
    List<Operation> deletes =
        keys.stream()
            .<Operation>map(key -> new Command.DeleteRange(KeyRange.single(key), false))
            .filter(delete -> concerns(all, delete))
            .toList();
    if (deletes.isEmpty()) {
      return CompletableFuture.completedStage(null);
    }
    return work.run(
            caller,
            () -> false,
            view ->
                deletes.stream()
                    .flatMap(one -> refusal(caller, one, all).stream())
                    .findFirst()
                    .or(
                        () ->
                            verdict(caller, new DocumentWrite(all, List.of(deletes)), view)
                                .rules()
                                .stream()
                                .findFirst()
                                .map(ApprovalCheck::required)))
        .thenCompose(
            refusal ->
                refusal
                    .map(CompletableFuture::<Void>failedStage)
                    .orElseGet(() -> CompletableFuture.completedStage(null)));
  }

  long emergenciesTotal() {
    return emergencies.total();
  }

  private static boolean concerns(ApprovalRules all, Operation write) {
    return WrittenKeys.anyMatch(write, keys -> RESERVED.overlaps(keys) || all.concerns(keys));
  }

  private static KeyRange keysOf(Operation write) {
    return write instanceof Command.Put put
        ? KeyRange.single(put.key())
        : ((Command.DeleteRange) write).range();
  }

  /**
   * Adds one list to {@code all} with the puts and deletes of this transaction branch, and one for
   * each nested branch. If the caller is the root user, puts that keep both the value and the lease
   * are skipped, because they only re-encrypt a key.
   */
  private static void collect(List<Operation> branch, boolean root, List<List<Operation>> all) {
    List<Operation> own = new ArrayList<>();
    all.add(own);
    for (Operation one : branch) {
      if (one instanceof Command.Txn txn) {
        collect(txn.success(), root, all);
        collect(txn.failure(), root, all);
      } else if (one instanceof Command.DeleteRange
          || (one instanceof Command.Put put
              && !(root && put.ignoreValue() && put.ignoreLease()))) {
        own.add(one);
      }
    }
  }

  private Optional<StoreException> refusal(Caller caller, Operation write, ApprovalRules all) {
    KeyRange keys = keysOf(write);
    List<ApprovalRule> covering = all.coveringName(keys);
    if (!covering.isEmpty()) {
      return Optional.of(required(covering.get(0)));
    }
    return isReserved(caller, keys, all)
        ? Optional.of(
            new StoreException(EtcdError.RESERVED_KEY, RESERVED_CAUSE + "; use their commands"))
        : Optional.empty();
  }

  private boolean isReserved(Caller caller, KeyRange keys, ApprovalRules all) {
    return RESERVED.overlaps(keys) && !(all.all().isEmpty() && treatsWholeStore(caller, keys));
  }

  /**
   * Whether a write counts as an operation on the whole store, such as mirroring it or deleting all
   * keys. While no approval rule exists, such a write may include the keys reserved for rollouts.
   */
  private boolean treatsWholeStore(Caller caller, KeyRange keys) {
    return isRoot(caller)
        || keys.containsAll(RESERVED)
        || (keys.isSingle()
            && member.applier().auth().allows(caller, KeyRange.all(), AccessKind.WRITE));
  }

  private boolean isRoot(Caller caller) {
    return member.applier().auth().isRoot(caller);
  }

  private static StoreException required(ApprovalRule rule) {
    return new StoreException(
        EtcdError.APPROVAL_REQUIRED,
        causeOf(rule)
            + "; see holdfast draft create"
            + (rule.isImplied()
                ? " --application "
                    + Texts.shortened(ApplicationKeys.of(rule.prefix()).application())
                : ""));
  }

  /** Describes a rule. An implied one names no reader, because the caller may not know them. */
  private static String causeOf(ApprovalRule rule) {
    if (rule.isImplied()) {
      return Texts.shortened(rule.prefix())
          + " is a shared layer, and this change reaches a protected profile, so it needs an"
          + " approved draft";
    }
    return Texts.shortened(rule.prefix())
        + " changes only through an approved draft"
        + (Layer.hasProfile(rule.prefix())
            ? ", as do the base values that its profile inherits"
            : "");
  }

  @Override
  public void executing(Command command) {
    if (command instanceof Operation write
        && WrittenKeys.anyMatch(
            write, keys -> RULES.overlaps(keys) || NamedLayers.RECORDS.overlaps(keys))) {
      rulesChanging = true;
    }
  }

  @Override
  public void batchApplied(List<CommittedRevision> committed) {
    for (CommittedRevision revision : committed) {
      if (revision.isLarge() || changesRules(revision.events())) {
        rules = readChanges();
        break;
      }
    }
    rulesChanging = false;
  }

  private static boolean changesRules(List<Event> events) {
    for (Event event : events) {
      byte[] key = event.keyValue().key();
      if (RULES.contains(key) || NamedLayers.RECORDS.contains(key)) {
        return true;
      }
    }
    return false;
  }

  @Override
  public synchronized void stateReplaced(MvccStore store) {
    lastRead = PinnedView.retrying(() -> StoredRules.read(PinnedView.of(store)));
    rules = lastRead.index();
  }

  /** Synchronized, so that the threads that need the same change index it only once. */
  private synchronized ApprovalRules readChanges() {
    lastRead = PinnedView.retrying(() -> lastRead.at(PinnedView.of(member.store())));
    return lastRead.index();
  }
}
