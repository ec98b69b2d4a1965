package io.holdfast.server.member;

import io.holdfast.server.apply.FeatureLevel;
import io.holdfast.server.member.config.MachineEnvironment;
import io.holdfast.server.node.port.Clock;
import io.holdfast.server.node.port.SnapshotStore;
import io.holdfast.server.node.port.TransportListener;
import io.holdfast.server.raft.message.ForwardPropose;
import io.holdfast.server.transport.PeerSecurity;
import io.holdfast.server.transport.PeerTransportConfig;
import io.holdfast.server.transport.Peers;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;

/** Members that differ from the usual ones in what they hear or say. */
final class Environments {
  private Environments() {}

  /** A member that has the version of an earlier release, for its peers and as a leader. */
  static MachineEnvironment atLevel(FeatureLevel level) {
    return new MachineEnvironment(PeerSecurity.plaintext()) {
      @Override
      public Peers peers(PeerTransportConfig config, SnapshotStore snapshots) {
        return super.peers(
            PeerTransportConfig.plaintext(
                config.clusterId(),
                config.memberId(),
                config.listenAddresses(),
                config.advertisedUrls(),
                level.mark("3.6.0")),
            snapshots);
      }
    };
  }

  /** A member that hears no Raft message while the flag is set; calls still work. */
  static MachineEnvironment losingMessagesWhile(AtomicBoolean deaf) {
    return new MachineEnvironment(PeerSecurity.plaintext()) {
      @Override
      public Peers peers(PeerTransportConfig config, SnapshotStore snapshots) {
        Peers real = super.peers(config, snapshots);
        return proxy(
            Peers.class,
            (peers, method, arguments) -> {
              if (method.getName().equals("start")) {
                Object node = arguments[0];
                arguments[0] =
                    proxy(
                        TransportListener.class,
                        (listener, call, given) ->
                            deaf.get() && call.getReturnType() == void.class
                                ? null
                                : call.invoke(node, given));
              }
              return method.invoke(real, arguments);
            });
      }
    };
  }

  /** A member whose writes leave for the leader only once a future has completed. */
  static MachineEnvironment forwardingAfter(AtomicReference<CompletableFuture<Void>> allowed) {
    return new MachineEnvironment(PeerSecurity.plaintext()) {
      @Override
      public Peers peers(PeerTransportConfig config, SnapshotStore snapshots) {
        Peers real = super.peers(config, snapshots);
        return proxy(
            Peers.class,
            (peers, method, arguments) -> {
              if (arguments != null && arguments[0] instanceof ForwardPropose forwarded) {
                allowed.get().thenRun(() -> real.send(forwarded));
                return null;
              }
              return method.invoke(real, arguments);
            });
      }
    };
  }

  /** A member whose clocks a test can put forward, as a pause of the process does. */
  static MachineEnvironment aheadBy(AtomicLong nanos) {
    return new MachineEnvironment(PeerSecurity.plaintext()) {
      @Override
      public Clock clock() {
        return () -> System.nanoTime() + nanos.get();
      }

      @Override
      public long wallMillis() {
        return super.wallMillis() + TimeUnit.NANOSECONDS.toMillis(nanos.get());
      }
    };
  }

  /** A member that counts its tenants' keys only once a future has completed. */
  static MachineEnvironment countingTenantsAfter(CompletableFuture<Void> allowed) {
    return new MachineEnvironment(PeerSecurity.plaintext()) {
      @Override
      public ExecutorService workers(String name, int threads, int pendingMax) {
        ExecutorService workers = super.workers(name, threads, pendingMax);
        if (name.endsWith("-tenants")) {
          workers.execute(allowed::join);
        }
        return workers;
      }
    };
  }

  private static <T> T proxy(Class<T> type, InvocationHandler handler) {
    return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
  }

  /**
   * A member that lists the executors that clients or large rollouts can keep busy, once for each
   * of their threads.
   */
  static MachineEnvironment listingClientThreads(List<Executor> all) {
    return new MachineEnvironment(PeerSecurity.plaintext()) {
      @Override
      public ExecutorService workers(String name, int threads, int pendingMax) {
        ExecutorService workers = super.workers(name, threads, pendingMax);
        if (!name.matches(".*-(gate|rollout-leader|rollout-calls)")) {
          all.addAll(Collections.nCopies(threads, workers));
        }
        return workers;
      }
    };
  }
}
