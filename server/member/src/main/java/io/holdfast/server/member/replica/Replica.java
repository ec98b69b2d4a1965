package io.holdfast.server.member.replica;

import io.holdfast.server.apply.Applier;
import io.holdfast.server.apply.PendingRequests;
import io.holdfast.server.apply.codec.CommandCodec;
import io.holdfast.server.auth.TokenBook;
import io.holdfast.server.error.MemberRemovedException;
import io.holdfast.server.lease.Lessor;
import io.holdfast.server.lease.LessorOptions;
import io.holdfast.server.member.config.ConfigRules;
import io.holdfast.server.member.config.MemberConfig;
import io.holdfast.server.member.config.MemberEnvironment;
import io.holdfast.server.member.opening.OpenedStorage;
import io.holdfast.server.member.opening.PartOptions;
import io.holdfast.server.member.opening.Resources;
import io.holdfast.server.member.opening.StorageOpening;
import io.holdfast.server.memory.MemoryBudget;
import io.holdfast.server.memory.MemoryPlan;
import io.holdfast.server.node.RaftNode;
import io.holdfast.server.node.port.NodeObserver;
import io.holdfast.server.node.port.NodePorts;
import io.holdfast.server.raft.PeerProgress;
import io.holdfast.server.raft.RaftConfig;
import io.holdfast.server.raft.RaftCore;
import io.holdfast.server.raft.RaftStatus;
import io.holdfast.server.raft.log.Entry;
import io.holdfast.server.transport.LocalMember;
import io.holdfast.server.transport.PeerTransportConfig;
import io.holdfast.server.transport.Peers;
import io.holdfast.server.watch.WatchHub;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * The second stage of a member: its copy of the cluster's state, the Raft node that keeps it in
 * step with the others' copies, and the ways in which commands and reads get there.
 *
 * <p>Complete once it is made. It takes part in the cluster from {@link #start} on, which comes
 * when everything that follows the state is made, too.
 */
public final class Replica {
  private static final int REQUESTS_PENDING_MAX = 50_000;
  private static final int WORKERS = 2;
  private static final int WORK_PENDING_MAX = 4096;

  private volatile OpenedStorage storage;
  private final MemberContext context;
  private final PendingRequests pending;
  private final EarlierWrites earlierWrites;
  private final TokenBook tokens;
  private final Lessor lessor;
  private final FoundDamage damage;
  private final Peers peers;
  private final PeerFollower follower;
  private final WatchHub watches;
  private final TimeoutCauses causes;
  private final CommandPath commands;
  private final ReadPath reads;
  private final ClientWork clientWork;
  private final HeapUse heap;
  private final WriteWindow window;
  private final ScheduledExecutorService timer;
  private final ExecutorService workers;
  private final CompletableFuture<MemberRemovedException> removed = new CompletableFuture<>();

  /**
   * @param resources where what is open is noted, for the caller to close, also after a failure
   */
  public Replica(OpenedStorage storage, Resources resources) {
    this.storage = storage;
    MemberConfig config = storage.config();
    MemberEnvironment environment = storage.environment();
    long memberId = storage.identity().memberId();
    StorageOpening.Opened files = storage.files().storage();
    pending =
        new PendingRequests(
            new CommandCodec(config.encryption()),
            memberId,
            environment.wallMillis(),
            REQUESTS_PENDING_MAX);
    tokens = new TokenBook(config.auth().tokenTtlSeconds());
    lessor =
        new Lessor(
            files.storeFile().backend().bucket(Applier.LEASE_BUCKET),
            LessorOptions.forElectionTimeout(config.electionTimeoutMillis()));
    Applier applier =
        new Applier(
            files.storeFile().backend(),
            files.store(),
            lessor,
            tokens,
            new CommandCodec(config.encryption()),
            pending,
            environment.clock()::nanoTime,
            files.storeFile());
    earlierWrites = new EarlierWrites(config.encryption(), pending);
    applier.encrypt(earlierWrites::follow);
    applier.observe(new MeasuredWork(config.timings()));
    damage = new FoundDamage(memberId, applier::alarms);
    peers = resources.opened(peers(storage));
    RaftNode node = node(storage, applier, peers, damage);
    context =
        new MemberContext(
            config, storage.identity(), environment, storage.recovered().known(), node, applier);
    timer = resources.ended(environment.timer(config.name() + "-timer"));
    workers =
        resources.ended(environment.workers(config.name() + "-worker", WORKERS, WORK_PENDING_MAX));
    watches =
        new WatchHub(
            files.store(),
            resources.ended(environment.workers(config.name() + "-watch", 1, Integer.MAX_VALUE)),
            resources.ended(environment.workers(config.name() + "-events", 1, Integer.MAX_VALUE)),
            PartOptions.watchOptions(config),
            node::fail);
    causes = new TimeoutCauses(node::status, peers::connectedSince, config.electionTimeoutMillis());

    heap = heapUse(context, lessor, watches);

    Executor shortReads =
        resources.ended(
            environment.workers(config.name() + "-reader", WORKERS, REQUESTS_PENDING_MAX));
    commands = commandPath(resources);
    reads = new ReadPath(context, heap.budget(), shortReads, workers, damage);
    clientWork =
        new ClientWork(
            reads,
            heap.budget(),
            thread("-check", resources),
            thread("-long-check", resources),
            context.environment().clock());
    window = writeWindow(context, shortReads);
    follower = new PeerFollower(context, peers, this::wasRemoved);
  }

  private Executor thread(String suffix, Resources resources) {
    return resources.ended(
        context.environment().workers(context.config().name() + suffix, 1, REQUESTS_PENDING_MAX));
  }

  public ClientWork clientWork() {
    return clientWork;
  }

  private CommandPath commandPath(Resources resources) {
    // A write that has waited for this member to catch up must not wait for reads too.
    Executor executor =
        resources.ended(
            context
                .environment()
                .workers(context.config().name() + "-gate", 1, REQUESTS_PENDING_MAX));
    WriteAnnotations annotations = new WriteAnnotations(context, lessor);
    ClusterLevels levels = new ClusterLevels(context, peers::version);
    CatchUpGate gate = new CatchUpGate(context, causes, executor);
    return new CommandPath(
        context, pending, causes, storage.files().space(), annotations, levels, heap, gate);
  }

  private static HeapUse heapUse(MemberContext member, Lessor lessor, WatchHub watches) {
    MemoryPlan plan = member.environment().memoryPlan();
    long bytes = member.environment().memoryBudgetBytesMax();
    MemoryBudget budget = new MemoryBudget(bytes, member.requestTimeoutNanos(), member::nanoTime);
    watches.shareMemoryWith(budget.calls()::streamBytes);
    return new HeapUse(
        plan,
        budget,
        member::store,
        lessor,
        watches::watcherBytes,
        () -> member.node().status().confState());
  }

  private static WriteWindow writeWindow(MemberContext member, Executor executor) {
    return new WriteWindow(
        member.environment().memoryPlan().writeWindowBytes(),
        () -> member.nanoTime() + member.requestTimeoutNanos(),
        executor);
  }

  private static Peers peers(OpenedStorage storage) {
    MemberConfig config = storage.config();
    return storage
        .environment()
        .peers(
            PeerTransportConfig.plaintext(
                storage.identity().clusterId(),
                storage.identity().memberId(),
                ConfigRules.peerAddresses(config),
                config.initialAdvertisePeerUrls(),
                config.peerVersion()),
            storage.files().snapshots());
  }

  private static RaftNode node(
      OpenedStorage storage, Applier applier, Peers peers, FoundDamage damage) {
    MemberConfig config = storage.config();
    MemberEnvironment environment = storage.environment();
    StorageOpening.Opened files = storage.files().storage();
    SplittableRandom random = new SplittableRandom(environment.random().nextLong());
    return new RaftNode(
        PartOptions.nodeOptions(environment.nodeOptions(), config, storage.files().space()),
        new NodePorts(
            new PromiseLog(environment.log(files.wal()), files.votes()),
            new MeasuredState(applier, config.timings()::backendCommit, damage::found),
            peers,
            environment.clock(),
            OutdatedData.atStart(config, environment.disk(), environment.fatalHandler()),
            environment.runners()),
        new RaftCore(raftConfig(storage, random), storage.recovered().restored()),
        "holdfast-" + config.name(),
        random.nextLong());
  }

  private static RaftConfig raftConfig(OpenedStorage storage, SplittableRandom random) {
    MemberConfig config = storage.config();
    RaftConfig usual = PartOptions.raftConfig(config, storage.identity(), random);
    boolean leases = config.leaderLeaseReads();
    return storage.files().directory().promisesVotes(storage.environment().disk(), leases)
        ? usual.withPromises(
            TimeUnit.MILLISECONDS.toNanos(config.heartbeatIntervalMillis()), leases)
        : usual;
  }

  /**
   * Connects to the others and takes part.
   *
   * @param answers to what the others ask of this member
   */
  public void start(LocalMember answers) {
    follower.begin(storage.recovered(), answers);
    long loggedBytes =
        storage.recovered().restored().entries().stream().mapToLong(Entry::sizeBytes).sum();
    storage = storage.withoutEntries();
    context.node().start(new Loop());
    if (loggedBytes > context.environment().memoryPlan().catchUpBytes()) {
      // Entries leave the heap only at a recovery point.
      context.node().makeRecoveryPoint();
    }
  }

  /** The files; with the entries that were recovered until the start. */
  public OpenedStorage storage() {
    return storage;
  }

  public MemberContext context() {
    return context;
  }

  /** The requests of this member that wait for their outcome. */
  public PendingRequests pending() {
    return pending;
  }

  public EarlierWrites earlierWrites() {
    return earlierWrites;
  }

  /** Who has signed in with simple tokens. */
  public TokenBook tokens() {
    return tokens;
  }

  public Lessor lessor() {
    return lessor;
  }

  public FoundDamage damage() {
    return damage;
  }

  public Peers peers() {
    return peers;
  }

  public WatchHub watches() {
    return watches;
  }

  public CommandPath commands() {
    return commands;
  }

  public ReadPath reads() {
    return reads;
  }

  public HeapUse heap() {
    return heap;
  }

  public WriteWindow window() {
    return window;
  }

  /** Runs what waits for a time, and is short. */
  public ScheduledExecutorService timer() {
    return timer;
  }

  /** Run what takes long. */
  public ExecutorService workers() {
    return workers;
  }

  /** Completes when the member learns that it was removed. */
  public CompletableFuture<MemberRemovedException> removed() {
    return removed;
  }

  /** This member was removed from its cluster; may be told more than once. */
  public void wasRemoved() {
    removed.complete(
        new MemberRemovedException(
            context.identity().memberId(), context.config().dataDirectory().toString()));
  }

  /** Follows the node on its loop. */
  private final class Loop implements NodeObserver {
    private final LeaseTimekeeper leases =
        new LeaseTimekeeper(lessor, context.config().electionTimeoutMillis(), commands::propose);
    private final StoreUpkeep store =
        new StoreUpkeep(
            context.applier(),
            context.node(),
            storage.files().space()::isShort,
            context.nanoTime());

    @Override
    public void statusChanged(RaftStatus before, RaftStatus after) {
      if (after.hasLeader() && after.leaderId() != before.leaderId()) {
        causes.leaderChanged(context.nanoTime());
      }
      if (after.leaderId() != before.leaderId() || after.term() != before.term()) {
        commands.gate().leaderChanged();
      }
      leases.statusChanged(after, context.nanoTime());
    }

    @Override
    public void membershipChangeLogged(Entry entry) {
      follower.expect(entry);
    }

    @Override
    public void ticked(long nanoTime) {
      int active = 0;
      for (PeerProgress peer : context.node().progress()) {
        active += peer.recentlyActive() ? 1 : 0;
      }
      leases.membersCounted(active, nanoTime);
      leases.ticked(nanoTime, context.node().status().appliedIndex());
      store.ticked(nanoTime);
    }
  }
}
