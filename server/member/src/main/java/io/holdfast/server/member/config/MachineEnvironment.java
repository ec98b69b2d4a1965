package io.holdfast.server.member.config;

import com.sun.management.OperatingSystemMXBean;
import io.holdfast.server.backend.BackendOptions;
import io.holdfast.server.disk.Disk;
import io.holdfast.server.disk.RealDisk;
import io.holdfast.server.node.port.Clock;
import io.holdfast.server.node.port.FatalHandler;
import io.holdfast.server.node.port.Runners;
import io.holdfast.server.node.port.SnapshotStore;
import io.holdfast.server.transport.MemberInquiry;
import io.holdfast.server.transport.PeerSecurity;
import io.holdfast.server.transport.PeerTransport;
import io.holdfast.server.transport.PeerTransportConfig;
import io.holdfast.server.transport.Peers;
import io.netty.util.internal.PlatformDependent;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.SocketAddress;
import java.security.SecureRandom;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.random.RandomGenerator;

/** The machine the process runs on; a failure ends the process. */
public class MachineEnvironment implements MemberEnvironment {
  private static final int LOAD_THREADS_MAX = 4;

  private final Disk disk = new RealDisk();
  private final SecureRandom random = new SecureRandom();
  private final Optional<Heap> heap = SerialHeap.ofProcess();
  private final PeerSecurity security;

  /**
   * @param security how connections to other members are protected
   */
  public MachineEnvironment(PeerSecurity security) {
    this.security = security;
  }

  @Override
  public Disk disk() {
    return disk;
  }

  @Override
  public Optional<Heap> heap() {
    return heap;
  }

  @Override
  public long memoryBudgetBytesMax() {
    long machineBytes =
        ManagementFactory.getOperatingSystemMXBean() instanceof OperatingSystemMXBean system
            ? system.getTotalMemorySize()
            : Long.MAX_VALUE;
    return memoryPlan().budgetBytesMax(PlatformDependent.maxDirectMemory(), machineBytes);
  }

  @Override
  public BackendOptions backendOptions() {
    int processors = Runtime.getRuntime().availableProcessors();
    return BackendOptions.defaults().withLoadThreads(Math.min(processors, LOAD_THREADS_MAX));
  }

  @Override
  public Clock clock() {
    return Clock.system();
  }

  @Override
  public long wallMillis() {
    return System.currentTimeMillis();
  }

  @Override
  public RandomGenerator random() {
    return random;
  }

  @Override
  public FatalHandler fatalHandler() {
    return new HaltOnFailure();
  }

  @Override
  public Runners runners() {
    return Runners.threads();
  }

  @Override
  public ScheduledExecutorService timer(String name) {
    ScheduledThreadPoolExecutor timer = new ScheduledThreadPoolExecutor(1, threads(name));
    // What waits for a time in the future does not hold up the end.
    timer.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
    return timer;
  }

  @Override
  public ExecutorService workers(String name, int threads, int pendingMax) {
    ThreadPoolExecutor workers =
        new ThreadPoolExecutor(
            threads,
            threads,
            0,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(pendingMax),
            threads(name));
    // Later there may be no more threads to have.
    workers.prestartAllCoreThreads();
    return workers;
  }

  @Override
  public void checkPeerAddresses(List<SocketAddress> addresses) {
    PeerTransport.checkFree(addresses);
  }

  @Override
  public Peers peers(PeerTransportConfig config, SnapshotStore snapshots) {
    return new PeerTransport(config.withSecurity(security), snapshots);
  }

  @Override
  public MemberInquiry.Answer inquire(String peerUrl, long millisMax) throws IOException {
    return MemberInquiry.ask(peerUrl, security, millisMax);
  }

  @Override
  public PeerSecurity peerSecurity() {
    return security;
  }

  private static ThreadFactory threads(String name) {
    AtomicInteger number = new AtomicInteger();
    return task -> {
      Thread thread = new Thread(task, "holdfast-" + name + "-" + number.incrementAndGet());
      thread.setDaemon(true);
      return thread;
    };
  }
}
