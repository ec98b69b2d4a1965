package io.holdfast.server.grpc.listener;

import io.netty.channel.Channel;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.util.concurrent.GlobalEventExecutor;

/** The open connections of a listener. */
final class Connections {
  private final ChannelGroup open = new DefaultChannelGroup(GlobalEventExecutor.INSTANCE);

  /** A new one; it is forgotten when it closes. */
  void add(Channel connection) {
    open.add(connection);
  }

  /** Closes them all, whatever is going on there. */
  void close() {
    // From the pipeline's head: gRPC's handler would cancel each call first.
    open.forEach(connection -> connection.pipeline().firstContext().close());
  }
}
