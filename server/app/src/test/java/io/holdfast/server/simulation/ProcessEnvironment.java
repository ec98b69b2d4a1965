package io.holdfast.server.simulation;

import io.holdfast.server.apply.Membership;
import io.holdfast.server.backend.BackendOptions;
import io.holdfast.server.disk.Disk;
import io.holdfast.server.member.Member;
import io.holdfast.server.member.config.MemberEnvironment;
import io.holdfast.server.mvcc.MvccOptions;
import io.holdfast.server.node.NodeOptions;
import io.holdfast.server.node.port.Clock;
import io.holdfast.server.node.port.FatalHandler;
import io.holdfast.server.node.port.LogStore;
import io.holdfast.server.node.port.Runners;
import io.holdfast.server.node.port.SnapshotStore;
import io.holdfast.server.transport.MemberInquiry;
import io.holdfast.server.transport.PeerTransportConfig;
import io.holdfast.server.transport.Peers;
import io.holdfast.server.wal.WalOptions;
import java.io.IOException;
import java.net.SocketAddress;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeoutException;
import java.util.function.IntFunction;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;

/** What a member takes from its simulated machine. */
final class ProcessEnvironment implements MemberEnvironment {
  private static final long WAL_SEGMENT_BYTES = 16 << 10;
  private static final long ROUND_NANOS = 20_000;

  private final Process process;
  private final Network network;
  private final Settings settings;
  private final PlantedServerBug bug;
  private final SplittableRandom random;
  private final IntFunction<Machine> machineOf;

  ProcessEnvironment(
      Process process,
      Network network,
      Settings settings,
      PlantedServerBug bug,
      IntFunction<Machine> machineOf) {
    this.machineOf = machineOf;
    this.process = process;
    this.network = network;
    this.settings = settings;
    this.bug = bug;
    this.random = process.machine().random().split();
  }

  @Override
  public Disk disk() {
    return process.disk();
  }

  @Override
  public Clock clock() {
    LongSupplier nanos = process.machine()::nanoTime;
    return () -> process.extension().readClock(process, nanos);
  }

  @Override
  public long wallMillis() {
    return process.extension().readClock(process, process.machine()::wallMillis);
  }

  @Override
  public <T> T await(CompletableFuture<T> answer, long nanosMax) {
    process.block(answer::isDone, process.machine().toTimeline(nanosMax));
    answer.completeExceptionally(new TimeoutException());
    return answer.join();
  }

  @Override
  public RandomGenerator random() {
    return random;
  }

  @Override
  public FatalHandler fatalHandler() {
    return process::failed;
  }

  @Override
  public Runners runners() {
    return new ProcessRunners(process, this::roundDelay, this::diskDelay);
  }

  @Override
  public void pause(long millis) {
    // Nobody else works while this thread waits.
  }

  @Override
  public ScheduledExecutorService timer(String name) {
    return new ProcessExecutor(process, this::roundDelay);
  }

  @Override
  public ExecutorService workers(String name, int threads, int pendingMax) {
    return new ProcessExecutor(process, this::roundDelay);
  }

  @Override
  public void checkPeerAddresses(List<SocketAddress> addresses) {
    // Every simulated machine has its ports to itself.
  }

  @Override
  public Peers peers(PeerTransportConfig config, SnapshotStore snapshots) {
    return new ProcessPeers(
        config,
        process,
        network,
        snapshots,
        url -> machineOf.apply(Cluster.machineOf(url)),
        settings.weather().usesFeatures());
  }

  @Override
  public MemberInquiry.Answer inquire(String peerUrl, long millisMax) throws IOException {
    Machine asked = machineOf.apply(Cluster.machineOf(peerUrl));
    Machine self = process.machine();
    if (!settings.weather().changesMembers()
        || network.isCut(self, asked)
        || network.isCut(asked, self)
        || asked.pausedFor() > 0) {
      throw new IOException("no answer in time");
    }
    Process target = asked.process().orElseThrow(() -> new IOException("refused"));
    Member member = target.member().orElseThrow(() -> new IOException("not started yet"));
    Membership known = target.questioned().orElseThrow().membership();
    return new MemberInquiry.Answer(
        member.clusterId(), List.copyOf(known.members().values()), known.removedIds());
  }

  @Override
  public WalOptions walOptions() {
    return WalOptions.defaults()
        .withDisk(disk())
        .withSegmentBytesMax(WAL_SEGMENT_BYTES)
        .withFillInline(true);
  }

  /** Replaced chunks are free at once: the hardest on what a power cut falls back to. */
  @Override
  public BackendOptions backendOptions() {
    // The cache must not evict: it keeps evicted pages weakly, so GC would change later page
    // splits.
    return new BackendOptions(256 << 20, 0)
        .withSmallBytes(settings.smallStoreBytes())
        .withDirtyBytesMax(settings.isShortOfMemory() ? 2 << 10 : Long.MAX_VALUE);
  }

  @Override
  public MvccOptions mvccOptions() {
    return MvccOptions.defaults()
        .withCheckpoints(settings.checkpointRecordsMin(), settings.checkpointStepKeys())
        .withLargeRevisionBytes(settings.isShortOfMemory() ? 256 : Long.MAX_VALUE);
  }

  @Override
  public NodeOptions nodeOptions() {
    return NodeOptions.defaults().toBuilder()
        .commitIntervalNanos(settings.commitMillis() * Timeline.MILLI)
        .callersMayRun(random.nextBoolean())
        .quickSyncNanos(random.nextBoolean() ? 2 * Timeline.MILLI : 0)
        .nearNanos(random.nextInt(3) * 20L * Timeline.MILLI)
        .build();
  }

  @Override
  public LogStore log(LogStore log) {
    return bug.log(log);
  }

  private long roundDelay() {
    return ROUND_NANOS / 2 + random.nextLong(ROUND_NANOS);
  }

  private long diskDelay() {
    long usual = settings.diskMicros() * 500L * process.machine().diskSlowness();
    return usual / 2 + random.nextLong(usual);
  }
}
