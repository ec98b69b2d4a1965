package io.holdfast.driver.internal.channel;

import io.grpc.ManagedChannel;
import io.holdfast.driver.internal.settings.HostAndPort;
import io.holdfast.driver.internal.thread.DriverThreads;

/** Opens channels to endpoints; the seam where tests put servers of their own. */
public interface ChannelFactory extends AutoCloseable {
  /** A channel that connects when it is first used. */
  ManagedChannel open(HostAndPort endpoint, DriverThreads threads);

  @Override
  default void close() {}
}
