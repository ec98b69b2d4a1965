package io.holdfast.server.member.config;

import com.sun.management.HotSpotDiagnosticMXBean;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryUsage;
import java.util.Optional;

/**
 * Resizes the heap of HotSpot's serial collector, as the launcher configures it (ADR 50). A full GC
 * sizes the old generation by {@code MinHeapFreeRatio} and {@code MaxHeapFreeRatio}, which a
 * running program may set. The young generation follows as a fixed fraction of the old one, within
 * its minimum and maximum size.
 */
final class SerialHeap implements Heap {
  private static final String FREE_MIN = "MinHeapFreeRatio";
  private static final String FREE_MAX = "MaxHeapFreeRatio";
  private static final int NARROW_FREE_PERCENT = 5;
  private static final int NEVER_SHRINKS_PERCENT = 100;

  /**
   * An estimate of the live data at startup, used to grow the heap. If it is too high, growing
   * takes a second GC; if it is too low, the heap takes more address space than needed.
   */
  private static final long LIVE_BYTES_AT_START = 8L << 20;

  private final HotSpotDiagnosticMXBean options;
  private final MemoryPoolMXBean eden;
  private final MemoryPoolMXBean old;
  private final GarbageCollectorMXBean youngCollector;
  private final int oldPerYoung;
  private final long youngBytesMax;
  private final int usualFreeMin;
  private final int usualFreeMax;

  /** The live data after the last GC that this class triggered. */
  private long liveBytes = LIVE_BYTES_AT_START;

  private long allocatedBytes;
  private long seenCollections;
  private long seenEdenBytes;

  private SerialHeap(HotSpotDiagnosticMXBean options) {
    this.options = options;
    eden = pool("Eden Space");
    old = pool("Tenured Gen");
    youngCollector =
        ManagementFactory.getGarbageCollectorMXBeans().stream()
            .filter(collector -> collector.getName().equals("Copy"))
            .findFirst()
            .orElseThrow();
    oldPerYoung = Math.toIntExact(number("NewRatio"));
    youngBytesMax = number("MaxNewSize");
    usualFreeMin = Math.toIntExact(number(FREE_MIN));
    usualFreeMax = Math.toIntExact(number(FREE_MAX));
  }

  /** Returns this process's heap, or empty if the JVM is not HotSpot or has other GC settings. */
  static Optional<Heap> ofProcess() {
    if (!System.getProperty("java.vm.name", "").endsWith("Server VM")) {
      return Optional.empty();
    }
    HotSpotDiagnosticMXBean options =
        ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
    boolean followsLoad =
        isOn(options, "UseSerialGC")
            && !isOn(options, "ShrinkHeapInSteps")
            && !isOn(options, "DisableExplicitGC");
    return followsLoad ? Optional.of(new SerialHeap(options)) : Optional.empty();
  }

  private static boolean isOn(HotSpotDiagnosticMXBean options, String name) {
    return Boolean.parseBoolean(options.getVMOption(name).getValue());
  }

  private long number(String name) {
    return Long.parseLong(options.getVMOption(name).getValue());
  }

  private static MemoryPoolMXBean pool(String name) {
    return ManagementFactory.getMemoryPoolMXBeans().stream()
        .filter(pool -> pool.getName().equals(name))
        .findFirst()
        .orElseThrow();
  }

  @Override
  public long allocatedBytes() {
    long collections = youngCollector.getCollectionCount();
    MemoryUsage now = eden.getUsage();
    long emptied = (collections - seenCollections) * now.getCommitted();
    // The increase computed here can be negative, because a full GC empties eden without raising
    // the young collector's count. Count it as zero then.
    allocatedBytes += Math.max(0, emptied + now.getUsed() - seenEdenBytes);
    seenCollections = collections;
    seenEdenBytes = now.getUsed();
    return allocatedBytes;
  }

  @Override
  public long oldBytes() {
    return old.getUsage().getUsed();
  }

  @Override
  public void widen() {
    for (int tries = 0; tries < 2 && !isNearlyWide(); tries++) {
      long livePercent = Math.max(1, 100 * liveBytes / (oldPerYoung * youngBytesMax));
      collect((int) Math.max(usualFreeMin, 100 - livePercent), NEVER_SHRINKS_PERCENT);
      // Live objects stay in eden if the shrunken old generation had no room for them. HotSpot then
      // treats the heap as almost full and allocates in the old generation, so run another GC to
      // move them.
      if (eden.getCollectionUsage().getUsed() > 0) {
        System.gc();
      }
    }
    keepFree(usualFreeMin, NEVER_SHRINKS_PERCENT);
  }

  /**
   * Whether the young generation has at least 75% of the size that it can reach. Growing it further
   * is not worth the pause of a full GC.
   */
  private boolean isNearlyWide() {
    MemoryUsage young = eden.getUsage();
    MemoryUsage tenured = old.getUsage();
    double reachableShare = Math.min(1, (double) tenured.getMax() / oldPerYoung / youngBytesMax);
    return young.getCommitted() >= 0.75 * reachableShare * young.getMax();
  }

  @Override
  public void narrow() {
    collect(NARROW_FREE_PERCENT, NARROW_FREE_PERCENT);
    keepFree(usualFreeMin, usualFreeMax);
  }

  private void collect(int freePercentMin, int freePercentMax) {
    keepFree(freePercentMin, freePercentMax);
    System.gc();
    liveBytes = oldBytes();
  }

  private void keepFree(int percentMin, int percentMax) {
    // Set the minimum free ratio to 0 first. The JVM rejects a minimum above the maximum, even
    // between two calls.
    options.setVMOption(FREE_MIN, "0");
    options.setVMOption(FREE_MAX, Integer.toString(percentMax));
    options.setVMOption(FREE_MIN, Integer.toString(percentMin));
  }
}
