package io.holdfast.server.member.config;

/**
 * The heap of the member's process, where its size can follow the load: wide for work, narrow at
 * rest. Either change stops the process for one full collection. One thread at a time.
 */
public interface Heap {
  /** About how much was allocated since the process started. */
  long allocatedBytes();

  /** What has outlived the young generation, garbage included. */
  long oldBytes();

  /** Gives the young generation its whole size, unless it has it. */
  void widen();

  /** Collects all garbage, and gives the system what is free then. */
  void narrow();
}
