package io.holdfast.server.apply;

import io.holdfast.server.alarm.AlarmBook;
import io.holdfast.server.auth.AuthState;
import io.holdfast.server.auth.AuthStore;
import io.holdfast.server.auth.Caller;
import io.holdfast.server.auth.Tenant;
import io.holdfast.server.auth.TokenBook;
import io.holdfast.server.backend.Backend;
import io.holdfast.server.crypto.EncryptionBook;
import io.holdfast.server.crypto.EncryptionRules;
import io.holdfast.server.error.InvariantViolation;
import io.holdfast.server.error.StoreException;
import io.holdfast.server.lease.Lessor;
import io.holdfast.server.mvcc.CommittedRevision;
import io.holdfast.server.mvcc.Key;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.mvcc.MvccStore;
import io.holdfast.server.node.port.PreparedState;
import io.holdfast.server.node.port.ReceivedSnapshot;
import io.holdfast.server.node.port.SnapshotContent;
import io.holdfast.server.node.port.StateMachine;
import io.holdfast.server.raft.log.Entry;
import io.holdfast.server.raft.log.EntryType;
import io.holdfast.server.raft.log.SnapshotMetadata;
import io.holdfast.server.raft.membership.ConfState;
import io.holdfast.server.raft.membership.LoggedConfChange;
import io.holdfast.server.undo.UndoBounds;
import io.holdfast.server.undo.UndoEntry;
import io.holdfast.server.undo.UndoLog;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The state machine: executes committed entries in the order of the log, each exactly once.
 *
 * <p>An entry is at most one transaction of the key space, and what it does depends on the state
 * and its command alone. A command that is refused (an unknown lease, a compacted revision) is
 * refused on every member and changes nothing on any. If a local request waits for an entry, it is
 * answered, and its command is not decoded a second time.
 *
 * <p><b>Durability.</b> Entries are durable in the log before they come here. {@link #commit}
 * writes data and applied index in one version of the store; after a crash the entries above that
 * version are applied again.
 *
 * <p><b>Threads.</b> The loop thread, unless a method says otherwise.
 */
public final class Applier implements StateMachine {
  /** The bucket of the leases. */
  public static final String LEASE_BUCKET = "leases";

  /** The bucket of the alarms. */
  public static final String ALARM_BUCKET = "alarms";

  private static final int COMPACTION_WORK_MAX = 1000;

  /** Answers are given in the middle of a batch when they hold so much. */
  private static final long ANSWER_BYTES_MAX = ReadBudget.BYTES_MAX;

  /** Listeners are told in the middle of a batch when its events hold so much. */
  private static final long EVENT_BYTES_MAX = 4L << 20;

  /** Revoking a lease with no more keys than this is quick. */
  private static final int QUICK_LEASE_KEYS_MAX = 32;

  /** Entries above this size are not quick: decrypting one may take long by itself. */
  private static final int QUICK_ENTRY_BYTES_MAX = 64 << 10;

  /** Quick entries add up too. */
  private static final long QUICK_NANOS_MAX = 5_000_000;

  private record Answer(
      CompletableFuture<CommandResult> future, CommandResult result, StoreException refusal) {
    void give() {
      if (refusal == null) {
        future.complete(result);
      } else {
        future.completeExceptionally(refusal);
      }
    }
  }

  private final Lessor lessor;
  private final MemberDirectory members;
  private final AlarmBook alarms;
  private final AuthStore auth;
  private final TokenBook tokens;
  private final AuthExecutor authExecutor;
  private final CommandFormat format;
  private final PendingRequests pending;
  private final LongSupplier nanoTime;
  private final SnapshotInstaller installer;
  private final List<AppliedListener> listeners = new ArrayList<>();
  private ApplyObserver observer = ApplyObserver.NOBODY;
  private AppliedTrail trail = AppliedTrail.NOBODY;
  private Runnable progress = () -> {};
  private EncryptionBook encryption;
  private boolean removing;
  private long removalStartNanos;
  private final List<Answer> answers = new ArrayList<>();
  private final List<Runnable> afterCompaction = new ArrayList<>();
  private long answerBytes;
  private volatile Backend backend;
  private volatile MvccStore store;
  private volatile UndoLog undo;
  private KeySpaceWriter keySpace;

  /** The entry whose command is being executed; null between commands. */
  private byte[] executing;

  private long index;
  private long term;
  private volatile long appliedIndex;
  private volatile long appliedTerm;

  /**
   * Takes over an opened state; attaches the keys that have leases.
   *
   * @param lessor made of {@link #LEASE_BUCKET} of the backend
   * @param tokens where users that sign in are noted
   * @param nanoTime monotonic time, for the leases that this member keeps time of when it leads
   * @param installer puts received snapshots in the place of the state
   */
  public Applier(
      Backend backend,
      MvccStore store,
      Lessor lessor,
      TokenBook tokens,
      CommandFormat format,
      PendingRequests pending,
      LongSupplier nanoTime,
      SnapshotInstaller installer) {
    this.lessor = lessor;
    this.members = new MemberDirectory(backend.bucket(MemberDirectory.BUCKET));
    this.alarms = new AlarmBook(backend.bucket(ALARM_BUCKET));
    this.auth = new AuthStore(backend.bucket(AuthStore.BUCKET));
    this.tokens = tokens;
    this.authExecutor = new AuthExecutor(auth, tokens);
    this.format = format;
    this.pending = pending;
    this.nanoTime = nanoTime;
    this.installer = installer;
    this.encryption = new EncryptionBook(backend.bucket(EncryptionBook.BUCKET), rules -> {});
    adopt(backend, store);
    store.forEachLeasedKey(lessor::attach);
  }

  /** Adds a listener; before the first entry is applied. */
  public void addListener(AppliedListener listener) {
    listeners.add(listener);
  }

  /** Adds a listener that is notified before the others. */
  public void addFirstListener(AppliedListener listener) {
    listeners.add(0, listener);
  }

  /** Says who is told how long work takes; before the first entry is applied. */
  public void observe(ApplyObserver told) {
    observer = told;
  }

  /** Says who is told of commands and their callers; before the first entry is applied. */
  public void follow(AppliedTrail told) {
    trail = told;
  }

  /**
   * Says who is told whose values are to be encrypted; before the first entry is applied. What it
   * throws ends the member.
   */
  public void encrypt(Consumer<EncryptionRules> told) {
    encryption = new EncryptionBook(backend.bucket(EncryptionBook.BUCKET), told);
  }

  /** The store as it is now; a snapshot may replace it. Any thread. */
  public MvccStore store() {
    return store;
  }

  /** The file of the store as it is now; a snapshot may replace it. Any thread. */
  public Backend backend() {
    return backend;
  }

  /** The history of applications; never older than a {@link #store} taken before. Any thread. */
  public UndoLog undo() {
    return undo;
  }

  /** Who belongs to the cluster. Any thread. */
  public MemberDirectory members() {
    return members;
  }

  /** The standing alarms. Any thread reads; only committed commands change them. */
  public AlarmBook alarms() {
    return alarms;
  }

  /** Users and permissions at the applied index. Any thread. */
  public AuthState auth() {
    return auth.state();
  }

  /** Any thread. */
  @Override
  public long appliedIndex() {
    return appliedIndex;
  }

  /** Any thread. */
  @Override
  public long appliedTerm() {
    return appliedTerm;
  }

  /** Any thread. */
  @Override
  public ConfState confState() {
    return members.membership().confState();
  }

  @Override
  public void apply(List<Entry> committed) {
    applyAll(committed, false);
  }

  @Override
  public int applyQuick(List<Entry> committed) {
    return applyAll(committed, true);
  }

  @Override
  public void onProgress(Runnable listener) {
    progress = listener;
  }

  private int applyAll(List<Entry> committed, boolean onlyQuickOnes) {
    int count = 0;
    long start = onlyQuickOnes && committed.size() > 1 ? nanoTime.getAsLong() : 0;
    for (Entry entry : committed) {
      if (onlyQuickOnes
          && (entry.data().length > QUICK_ENTRY_BYTES_MAX
              || (count > 0 && nanoTime.getAsLong() - start > QUICK_NANOS_MAX))) {
        break;
      }
      if (entry.index() > index && !apply(entry, onlyQuickOnes)) {
        break;
      }
      count++;
      if (answerBytes >= ANSWER_BYTES_MAX || store.committedBytes() >= EVENT_BYTES_MAX) {
        publish();
      }
    }
    publish();
    maintain();
    return count;
  }

  /**
   * Removes a bounded part of what has been compacted away. To be called now and then when no
   * entries are applied.
   *
   * @return whether there is more to do
   */
  public boolean maintain() {
    boolean more = store.isCompacting() && removeCompacted();
    if (!more && !afterCompaction.isEmpty()) {
      List<Runnable> due = List.copyOf(afterCompaction);
      afterCompaction.clear();
      due.forEach(Runnable::run);
    }
    return more;
  }

  /** Runs a task as soon as the store has no compacted records left, which may be at once. */
  public void whenCompacted(Runnable task) {
    if (store.isCompacting()) {
      afterCompaction.add(task);
    } else {
      task.run();
    }
  }

  private boolean removeCompacted() {
    long start = nanoTime.getAsLong();
    if (!removing) {
      removing = true;
      removalStartNanos = start;
    }
    boolean more = store.compactStep(COMPACTION_WORK_MAX);
    long end = nanoTime.getAsLong();
    observer.removalStep(end - start);
    if (!more) {
      removing = false;
      observer.removalEnded(end - removalStartNanos);
    }
    return more;
  }

  /**
   * Writes a bounded part of the key index down, when that is due. To be called now and then.
   *
   * @return whether there is more to do
   */
  public boolean checkpointStep() {
    return store.checkpointStep();
  }

  /** Whether a key index that is written down is of no use before the store is made durable. */
  public boolean checkpointWaits() {
    return backend.indexFile().isWaiting();
  }

  /** Gives up what {@link #checkpointStep} has begun. */
  public void giveUpCheckpoint() {
    store.giveUpCheckpoint();
  }

  @Override
  public void commit() {
    backend.commit(index, term);
  }

  /** Any thread. */
  @Override
  public long sync() {
    Backend current = backend;
    trail.sync();
    current.sync();
    return current.syncedAppliedIndex();
  }

  @Override
  public SnapshotContent openSnapshot(ConfState confState) {
    commit();
    return new StateSnapshot(backend.snapshot(), new SnapshotMetadata(index, term, confState));
  }

  /** Any one thread. */
  @Override
  public PreparedState prepare(ReceivedSnapshot snapshot) throws IOException {
    return installer.prepare(snapshot);
  }

  @Override
  public void install(PreparedState prepared) {
    PreparedStore state = (PreparedStore) prepared;
    long expected = state.metadata().index();
    InvariantViolation.check(
        state.backend().appliedIndex() == expected,
        "a snapshot's state is the one at its index",
        "index " + state.backend().appliedIndex() + " in a snapshot of " + expected);
    store.giveUpCheckpoint();
    trail.skipping(index, expected, state.store().currentRevision());
    state.exchange(backend);
    lessor.reload(state.backend().bucket(LEASE_BUCKET));
    members.load(state.backend().bucket(MemberDirectory.BUCKET));
    alarms.load(state.backend().bucket(ALARM_BUCKET));
    // The snapshot may have deleted any user, or changed any password. End the tokens before that.
    tokens.endAll();
    auth.load(state.backend().bucket(AuthStore.BUCKET));
    encryption.load(state.backend().bucket(EncryptionBook.BUCKET));
    adopt(state.backend(), state.store());
    state.attachTo(lessor);
    listeners.forEach(listener -> listener.stateReplaced(state.store()));
    membershipApplied();
  }

  private void adopt(Backend newBackend, MvccStore newStore) {
    undo =
        new UndoLog(
            newBackend.bucket(Backend.UNDO_BUCKET),
            newStore.seal(),
            newStore,
            UndoBounds.DEFAULT,
            layer -> auth().tenants().ownerOf(KeyRange.prefix(layer.bytes())).map(Tenant::prefix),
            this::describeWriter);
    backend = newBackend;
    store = newStore;
    store.keepCommitted();
    store.onProgress(() -> progress.run());
    removing = false;
    keySpace = new KeySpaceWriter(newStore, lessor, undo);
    index = newBackend.appliedIndex();
    term = newBackend.appliedTerm();
    appliedIndex = index;
    appliedTerm = term;
  }

  private UndoEntry describeWriter(long revision) {
    String user = format.caller(executing) instanceof Caller.SignedIn known ? known.user() : "";
    return new UndoEntry(revision, revision, user, format.annotation(executing));
  }

  /** Returns whether the entry was applied. */
  private boolean apply(Entry entry, boolean onlyIfQuick) {
    InvariantViolation.check(
        entry.index() == index + 1,
        "entries are applied in the order of the log",
        "entry " + entry.index() + " after " + index);
    // A new leader's entry of its own term is empty.
    boolean hasCommand = entry.type() != EntryType.CONFIG_CHANGE && entry.data().length > 0;
    PendingRequests.Pending request =
        hasCommand ? pending.find(format.requestId(entry.data()), entry.data()) : null;
    Command command =
        request != null ? request.command() : hasCommand ? format.decode(entry.data()) : null;
    if (onlyIfQuick && !isQuick(command)) {
      return false;
    }
    index = entry.index();
    term = entry.term();
    if (entry.type() == EntryType.CONFIG_CHANGE) {
      applyConfigChange(entry);
    } else if (hasCommand) {
      applyCommand(entry.data(), command, request == null ? null : pending.remove(request.id()));
    }
    for (int i = 0; i < listeners.size(); i++) {
      listeners.get(i).entryApplied(entry, store.currentRevision());
    }
    return true;
  }

  private boolean isQuick(Command command) {
    if (command instanceof Operation write) {
      return WriteCost.isQuick(write);
    }
    if (command instanceof Command.EncryptionChange
        || command instanceof Command.HistoryChange
        || command instanceof Command.OrderedRewrite
        || command instanceof Command.TenantSet
        || command instanceof Command.TenantDelete) {
      // These may go through the whole undo log, or through many values.
      return false;
    }
    return !(command instanceof Command.LeaseRevoke revoke)
        || lessor.keyCount(revoke.leaseId()) <= QUICK_LEASE_KEYS_MAX;
  }

  private void applyCommand(byte[] data, Command command, PendingRequests.Pending request) {
    progress.run();
    keySpace.answered(request != null);
    CommandResult result = null;
    StoreException refusal = null;
    List<Key> ended =
        trail != AppliedTrail.NOBODY
                && command instanceof Command.LeaseRevoke revoke
                && lessor.exists(revoke.leaseId())
            ? lessor.keysToRevoke(revoke.leaseId(), progress)
            : List.of();
    long start = nanoTime.getAsLong();
    executing = data;
    listeners.forEach(listener -> listener.executing(command));
    try {
      checkPermission(data, command);
      AlarmGate.check(alarms, command, format, data);
      format.precondition(data).check(store);
      result = execute(command);
    } catch (StoreException e) {
      refusal = e;
    }
    executing = null;
    observer.executed(command, refusal != null, nanoTime.getAsLong() - start);
    tell(data, command, result, refusal, ended);
    long readBytes = keySpace.takeReadBytes();
    if (request == null) {
      return;
    }
    answerBytes += readBytes;
    Answer answer = new Answer(request.result(), result, refusal);
    if (refusal == null && command instanceof Command.Compact compact && compact.physical()) {
      afterCompaction.add(answer::give);
    } else {
      answers.add(answer);
    }
  }

  private void tell(
      byte[] data, Command command, CommandResult result, StoreException refusal, List<Key> ended) {
    if (trail != AppliedTrail.NOBODY) {
      trail.applied(
          new AppliedCommand(
              index,
              format.caller(data),
              command,
              store.currentRevision(),
              Optional.ofNullable(result),
              Optional.ofNullable(refusal).map(StoreException::error),
              ended));
    }
  }

  /** The caller is read only when it matters: this is on the way of every command. */
  private void checkPermission(byte[] data, Command command) {
    AuthState state = auth.state();
    if (state.isEnabled()) {
      PermissionGate.check(state, format.caller(data), command, lessor::unsortedKeys);
    }
  }

  /** Raft has followed the change since it was logged; this is what the members are told of it. */
  private void applyConfigChange(Entry entry) {
    LoggedConfChange logged = LoggedConfChange.decode(entry.data());
    byte[] context = logged.change().context();
    if (context.length == 0) {
      members.apply(logged.confState());
      membershipApplied();
      return;
    }
    PendingRequests.Pending request = pending.take(format.requestId(context), context);
    Command command = request == null ? format.decode(context) : request.command();
    if (command instanceof Command.Founding founding) {
      if (!members.membership().isEmpty()) {
        store.markRestored();
      }
      members.apply(founding);
    } else if (command instanceof Command.MembershipChange change) {
      members.apply(change, logged.confState());
    } else {
      throw new InvariantViolation(
          "a configuration change says what changes", command.getClass().getName());
    }
    if (request != null) {
      CommandResult result =
          new CommandResult.MembershipChange(
              store.currentRevision(), entry.index(), members.membership());
      answers.add(new Answer(request.result(), result, null));
    }
    tell(context, command, null, null, List.of());
    membershipApplied();
  }

  private void membershipApplied() {
    Membership membership = members.membership();
    listeners.forEach(listener -> listener.membershipApplied(membership));
  }

  private CommandResult execute(Command command) {
    if (command instanceof Command.Put put) {
      return keySpace.put(put);
    } else if (command instanceof Command.Txn txn) {
      return keySpace.txn(txn);
    } else if (command instanceof Command.DeleteRange delete) {
      return keySpace.deleteRange(delete);
    } else if (command instanceof Command.LeaseGrant grant) {
      lessor.grant(grant.leaseId(), grant.ttlSeconds(), nanoTime.getAsLong());
      return new CommandResult.LeaseGrant(
          store.currentRevision(), grant.leaseId(), grant.ttlSeconds());
    } else if (command instanceof Command.LeaseRevoke revoke) {
      return keySpace.revoke(revoke.leaseId());
    } else if (command instanceof Command.LeaseCheckpoints checkpoints) {
      long now = nanoTime.getAsLong();
      checkpoints.checkpoints().forEach(checkpoint -> lessor.checkpoint(checkpoint, now));
      return new CommandResult.LeaseCheckpoints(store.currentRevision());
    } else if (command instanceof Command.Compact compact) {
      return compact(compact);
    } else if (command instanceof Command.SetAlarm change) {
      return setAlarm(change);
    } else if (command instanceof Command.SetDowngrade change) {
      members.apply(change);
      return new CommandResult.SetDowngrade(store.currentRevision());
    } else if (command instanceof Command.SetClusterLevel change) {
      setLevel(change);
      return new CommandResult.MemberAttributes(store.currentRevision());
    } else if (command instanceof Command.MemberAttributes attributes) {
      members.apply(attributes);
      membershipApplied();
      return new CommandResult.MemberAttributes(store.currentRevision());
    } else if (command instanceof Command.EncryptionChange change) {
      // Encrypting the undo log again with the same key would store the same bytes.
      boolean sameKey = encryption.isEncryptingWith(change.keyId());
      encryption.change(change.marked(), change.unmarked(), change.keyId());
      encryptRecordsIfSupported();
      if (!sameKey) {
        undo.reseal();
      }
      return new CommandResult.EncryptionChange(store.currentRevision());
    } else if (command instanceof Command.OrderedRewrite rewrite) {
      return keySpace.rewrite(rewrite);
    } else if (command instanceof Command.HistoryChange change) {
      switch (change.action()) {
        case PURGE -> undo.purgeApplication(change.prefix());
        case ADD_ROOT -> undo.addRoot(change.prefix(), store.currentRevision());
        case REMOVE_ROOT -> undo.removeRoot(change.prefix());
      }
      return new CommandResult.HistoryChange(store.currentRevision());
    }
    return executeAuth(command);
  }

  private void setLevel(Command.SetClusterLevel change) {
    Predicate<FeatureLevel> reaches =
        level ->
            change.level().features().includes(level) && !members.featureLevel().includes(level);
    if (reaches.test(FeatureLevel.HISTORY)) {
      undo.begin(store.currentRevision());
    }
    if (reaches.test(FeatureLevel.SECRETS)) {
      undo.evictByOwner();
    }
    members.apply(change);
    encryptRecordsIfSupported();
    membershipApplied();
  }

  private void encryptRecordsIfSupported() {
    if (members.featureLevel().includes(FeatureLevel.SECRETS)) {
      encryption.coverAllRecords();
    }
  }

  /** Keys that change hands must not show their earlier values to the next owner. */
  private void tenantChanged(Tenant before, Tenant after) {
    boolean kept =
        before != null
            && after != null
            && before.prefix().equals(after.prefix())
            && before.owner().equals(after.owner());
    if (!kept) {
      Stream.of(before, after)
          .filter(Objects::nonNull)
          .forEach(one -> hideHistory(one.prefix(), after));
      undo.tenantsChanged();
    }
  }

  private void hideHistory(Key prefix, Tenant next) {
    if (members.featureLevel().includes(FeatureLevel.RESTARTS)) {
      undo.handOver(prefix, auth(), Optional.ofNullable(next).map(Tenant::owner));
    } else {
      undo.purge(prefix);
    }
  }

  private CommandResult executeAuth(Command command) {
    if (command instanceof Command.AuthChange change) {
      Map<String, Tenant> tenants = auth.state().tenants().byName();
      authExecutor.execute(change);
      if (change instanceof Command.TenantSet set) {
        tenantChanged(tenants.get(set.tenant().name()), set.tenant());
      } else if (change instanceof Command.TenantDelete delete) {
        tenantChanged(tenants.get(delete.name()), null);
      }
      return new CommandResult.AuthChange(store.currentRevision());
    } else if (command instanceof Command.Authenticate signIn) {
      authExecutor.execute(signIn, index, nanoTime.getAsLong());
      return new CommandResult.Authenticate(store.currentRevision(), index);
    }
    throw new InvariantViolation("every command can be executed", command.getClass().getName());
  }

  private CommandResult.SetAlarm setAlarm(Command.SetAlarm change) {
    boolean known = true;
    if (change.active()) {
      alarms.activate(change.alarm());
    } else {
      known = alarms.deactivate(change.alarm());
    }
    return new CommandResult.SetAlarm(
        store.currentRevision(), known ? Optional.of(change.alarm()) : Optional.empty());
  }

  private CommandResult.Compact compact(Command.Compact compact) {
    flush();
    listeners.forEach(AppliedListener::compacting);
    if (store.compactOrAgree(compact.revision())) {
      listeners.forEach(listener -> listener.stateReplaced(store));
    }
    return new CommandResult.Compact(store.currentRevision());
  }

  private void publish() {
    appliedIndex = index;
    appliedTerm = term;
    flush();
  }

  /** Answers the requests first: watchers can wait, and there may be many. */
  private void flush() {
    answerBytes = 0;
    for (int i = 0; i < answers.size(); i++) {
      answers.get(i).give();
    }
    answers.clear();
    List<CommittedRevision> committed = store.takeCommitted();
    for (int i = 0; i < listeners.size(); i++) {
      listeners.get(i).batchApplied(committed);
    }
  }
}
