package io.holdfast.server.member.usecase;

import io.holdfast.server.auth.AccessKind;
import io.holdfast.server.auth.AuthState;
import io.holdfast.server.auth.Caller;
import io.holdfast.server.error.EtcdError;
import io.holdfast.server.error.StoreException;
import io.holdfast.server.service.Extensions;
import io.holdfast.server.service.RequestObserver;
import io.holdfast.server.watch.RevocableStream;
import io.holdfast.server.watch.WatchBatch;
import io.holdfast.server.watch.WatchMessage;
import io.holdfast.server.watch.WatchRequest;
import io.holdfast.server.watch.WatchSink;
import io.holdfast.server.watch.WatchStream;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * A stream on which only what its caller may read can be watched. A watcher is refused on its own;
 * the others go on. When users, roles or permissions change, the watchers that were admitted are
 * judged again ({@link #recheck}), by who the caller was: a token that has run out since ends none.
 */
final class GuardedWatchStream implements WatchStream {
  private final RevocableStream stream;
  private final Supplier<Caller> caller;
  private final Supplier<AuthState> auth;
  private final List<RequestObserver> observers;
  private final HiddenValues hidden;
  private final HiddenRevisions revisions;
  private final List<WatchCheck> checks;
  private final Consumer<GuardedWatchStream> closed;

  /** For whom watchers were admitted last; empty while users are off. */
  private volatile Optional<Caller> admitted = Optional.empty();

  /** Whether any of its watchers has asked for keys with hidden values. */
  private volatile boolean watchesHidden;

  /**
   * @param caller asked at each creation; may throw INVALID_AUTH_TOKEN and AUTH_REVISION_OLD
   * @param closed told of the end
   */
  GuardedWatchStream(
      Function<WatchSink, RevocableStream> hub,
      WatchSink sink,
      Supplier<Caller> caller,
      Supplier<AuthState> auth,
      Extensions extensions,
      HiddenValues hidden,
      Consumer<GuardedWatchStream> closed) {
    this.observers = extensions.all(RequestObserver.class);
    this.hidden = hidden;
    this.revisions = HiddenRevisions.anyOf(extensions.all(HiddenRevisions.class));
    this.checks =
        extensions.all(WatchCheck.Factory.class).stream().map(one -> one.forStream(sink)).toList();
    this.caller = caller;
    this.auth = auth;
    this.closed = closed;
    this.stream = hub.apply(new MaskingSink(sink, this::masked));
  }

  private WatchMessage masked(WatchMessage message) {
    return watchesHidden
            && HiddenValues.areHiddenFrom(auth.get(), admitted.orElse(Caller.ANONYMOUS))
        ? hidden.masked(message)
        : message;
  }

  /** Not while the stream is judged: else a watcher might slip in by what was right before. */
  @Override
  public synchronized void create(WatchRequest request) {
    try {
      admit(auth.get(), request);
      if (request.startRevision() >= 0) {
        checks.forEach(check -> check.admit(request.range()));
      }
    } catch (StoreException refusal) {
      note(request, refusal);
      stream.forbid(refusal.error());
      return;
    }
    if (hidden.areIn(request.range())) {
      watchesHidden = true;
    }
    long oldest =
        revisions.hiddenUntil(
            admitted.orElse(Caller.ANONYMOUS), request.range(), request.startRevision());
    if (oldest > 0) {
      stream.createCompacted(request, oldest);
    } else {
      stream.create(request);
    }
  }

  private void note(WatchRequest request, StoreException refusal) {
    for (RequestObserver observer : observers) {
      Caller known = callerOrNobody();
      observer.observe(
          known, known.origin(), List.of(request.range()), List.of(), Optional.of(refusal.error()));
    }
  }

  /** What is malformed is refused as such, whoever asks. */
  private void admit(AuthState state, WatchRequest request) {
    if (state.isEnabled() && request.startRevision() >= 0) {
      Caller current = caller.get();
      state.checkKeys(current, request.range(), AccessKind.READ);
      admitted = Optional.of(current);
    }
  }

  /**
   * Takes back what the caller may not watch any more. Whose identity does not hold any longer, as
   * after a new password, loses the stream: clients come back with a new token and go on.
   */
  synchronized void recheck(AuthState state) {
    if (!state.isEnabled() || stream.size() == 0) {
      return;
    }
    Caller known = admitted.orElseGet(this::callerOrNobody);
    if (state.isUnrestricted(known)) {
      return;
    }
    if (isStill(known, state)) {
      admitted = Optional.of(known);
      stream.keepOnly(
          range -> state.allows(known, range, AccessKind.READ), EtcdError.PERMISSION_DENIED);
    } else {
      stream.end(EtcdError.SIGN_IN_AGAIN);
    }
  }

  /** Guests are who they were when they were admitted as such, not when users are turned on. */
  private boolean isStill(Caller known, AuthState state) {
    return known instanceof Caller.SignedIn user ? state.isStill(user) : admitted.isPresent();
  }

  private Caller callerOrNobody() {
    try {
      return caller.get();
    } catch (StoreException unknown) {
      return Caller.ANONYMOUS;
    }
  }

  @Override
  public void cancel(long watchId) {
    stream.cancel(watchId);
  }

  @Override
  public void requestProgress() {
    stream.requestProgress();
  }

  @Override
  public void ready() {
    stream.ready();
  }

  @Override
  public void busy() {
    stream.busy();
  }

  @Override
  public void idle() {
    stream.idle();
  }

  @Override
  public int size() {
    return stream.size();
  }

  @Override
  public void close() {
    stream.close();
    checks.forEach(WatchCheck::close);
    closed.accept(this);
  }

  private record MaskingSink(WatchSink sink, UnaryOperator<WatchMessage> mask)
      implements WatchSink {
    @Override
    public boolean isReady() {
      return sink.isReady();
    }

    @Override
    public boolean reserve(WatchBatch batch) {
      return sink.reserve(batch);
    }

    @Override
    public long batchBytesMax() {
      return sink.batchBytesMax();
    }

    @Override
    public boolean isMerged() {
      return sink.isMerged();
    }

    @Override
    public void deliver(WatchMessage message) {
      sink.deliver(mask.apply(message));
    }
  }
}
