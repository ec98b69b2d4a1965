package io.holdfast.server.member.config;

/**
 * The JVM heap, if it can be resized with the load: wide (large) under load, narrow (small) when
 * idle. Each resize pauses the process for a full GC. Not thread-safe.
 */
public interface Heap {
  /** Returns an estimate of the bytes allocated since the process started. */
  long allocatedBytes();

  /** Returns the bytes used in the old generation, including garbage. */
  long oldBytes();

  /** Grows the young generation to its full size, if it is smaller. */
  void widen();

  /** Runs a full GC, and returns the free memory to the operating system. */
  void narrow();
}
