package io.holdfast.server.member.usecase;

import io.holdfast.server.apply.AppliedListener;
import io.holdfast.server.auth.AuthState;
import io.holdfast.server.auth.Caller;
import io.holdfast.server.member.replica.CatchUpGate;
import io.holdfast.server.member.replica.Replica;
import io.holdfast.server.mvcc.CommittedRevision;
import io.holdfast.server.mvcc.MvccStore;
import io.holdfast.server.service.Extensions;
import io.holdfast.server.service.ResponseHeader;
import io.holdfast.server.service.WatchService;
import io.holdfast.server.watch.WatchHub;
import io.holdfast.server.watch.WatchSink;
import io.holdfast.server.watch.WatchStream;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.LongFunction;
import java.util.function.Supplier;

/**
 * Watches, each for its caller. Tells the hub what has been applied, but before that takes back
 * what a change of users has forbidden: nobody is told of a change of keys that was made after the
 * right to see it went.
 */
public final class GuardedWatches implements WatchService, AppliedListener {
  private final WatchHub hub;
  private final Supplier<AuthState> auth;
  private final LongFunction<ResponseHeader> headers;
  private final Extensions extensions;
  private final HiddenValues hidden;
  private final CatchUpGate gate;
  private final Set<DeferredWatchStream> deferred = new LinkedHashSet<>();
  private final Set<GuardedWatchStream> streams = ConcurrentHashMap.newKeySet();

  /** By which the streams were judged last; on the loop thread. */
  private AuthState judged;

  GuardedWatches(Replica replica, HiddenValues hidden, Extensions extensions) {
    this.hub = replica.watches();
    this.auth = replica.context().applier()::auth;
    this.headers = replica.context()::header;
    this.gate = replica.commands().gate();
    this.hidden = hidden;
    this.extensions = extensions;
    this.judged = auth.get();
    gate.joined().thenRun(this::releaseDeferred);
  }

  @Override
  public WatchStream open(WatchSink sink) {
    return open(() -> Caller.ANONYMOUS, sink);
  }

  @Override
  public WatchStream open(Supplier<Caller> caller, WatchSink sink) {
    GuardedWatchStream stream =
        new GuardedWatchStream(hub::open, sink, caller, auth, extensions, hidden, streams::remove);
    streams.add(stream);
    return gate.hasJoined() ? stream : defer(stream, sink);
  }

  private WatchStream defer(WatchStream stream, WatchSink sink) {
    DeferredWatchStream waiting = new DeferredWatchStream(stream, sink, this::forget);
    synchronized (deferred) {
      if (gate.hasJoined()) {
        return stream;
      }
      deferred.add(waiting);
    }
    return waiting;
  }

  private void forget(DeferredWatchStream stream) {
    synchronized (deferred) {
      deferred.remove(stream);
    }
  }

  private void releaseDeferred() {
    List<DeferredWatchStream> waiting;
    synchronized (deferred) {
      waiting = List.copyOf(deferred);
      deferred.clear();
    }
    waiting.forEach(DeferredWatchStream::release);
  }

  @Override
  public ResponseHeader header(long revision) {
    return headers.apply(revision);
  }

  @Override
  public Executor storeReader() {
    return hub.storeReader();
  }

  @Override
  public long compactRevision() {
    return hub.compactRevision();
  }

  @Override
  public void batchApplied(List<CommittedRevision> committed) {
    judgeAgain();
    hub.batchApplied(committed);
  }

  @Override
  public void compacting() {
    hub.handOutGathered();
  }

  @Override
  public void stateReplaced(MvccStore store) {
    judgeAgain();
    hub.storeReplaced(store);
  }

  private void judgeAgain() {
    AuthState state = auth.get();
    if (state != judged) {
      judged = state;
      streams.forEach(stream -> stream.recheck(state));
    }
  }
}
