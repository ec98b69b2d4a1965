package io.holdfast.server.rest.stream;

import io.holdfast.server.grpc.memory.GatewayCall;
import io.holdfast.server.grpc.memory.SlowClients;
import io.holdfast.server.memory.MemoryBudget;
import io.holdfast.server.memory.Reservation;
import io.holdfast.server.memory.ResponseMemory;
import io.vertx.core.Context;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.HttpServerRequest;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** All that one HTTP request or WebSocket has reserved; closed when it ends. On its event loop. */
public final class RequestMemory implements AutoCloseable {
  private final MemoryBudget budget;
  private final Reservation body;
  private final HttpConnection connection;
  private final Context context;
  private final Set<GatewayCall> calls = new HashSet<>();
  private final List<Reservation> others = new ArrayList<>();
  private boolean closed;

  /** Starts with nothing reserved. */
  public RequestMemory(MemoryBudget budget, HttpServerRequest request, Context context) {
    this.budget = budget;
    this.body = budget.open();
    this.connection = request.connection();
    this.context = context;
  }

  public MemoryBudget budget() {
    return budget;
  }

  /**
   * Reserves the next bytes of the request's body.
   *
   * @param refuse discards the body if it is still incomplete; run on the event loop when the
   *     upload pauses while memory is short
   * @return false when there is no room: the request is to be refused
   */
  public boolean receive(long bytes, Runnable refuse) {
    if (!body.tryAddRequest(bytes)) {
      budget.countRefusal();
      return false;
    }
    body.clientProgressed();
    body.awaitClientUnlessTiny(
        () -> {
          SlowClients.dropped(connection.remoteAddress(), body.bytes());
          context.runOnContext(turn -> refuse.run());
        });
    return true;
  }

  /** The body is complete, and stays reserved while it is worked on. */
  public void received() {
    body.clientCaughtUp();
  }

  /** What has arrived of a streamed body has been handed on. */
  public void handedOn() {
    body.clientCaughtUp();
    body.resize(0);
  }

  /**
   * Opens the memory of a gRPC call inside the process.
   *
   * @param pageBytes see {@link ResponseMemory#pageBytes}
   */
  public GatewayCall newCall(long pageBytes) {
    GatewayCall call = new GatewayCall(budget, pageBytes);
    if (closed) {
      call.close();
    } else {
      calls.add(call);
    }
    return call;
  }

  /** Gives a call's memory back before the request ends. */
  public void close(GatewayCall call) {
    calls.remove(call);
    call.close();
  }

  /** Opens a reservation that ends with the request. */
  public Reservation open() {
    Reservation reservation = budget.open();
    if (closed) {
      reservation.close();
    } else {
      others.add(reservation);
    }
    return reservation;
  }

  public boolean isClosed() {
    return closed;
  }

  @Override
  public void close() {
    closed = true;
    body.close();
    calls.forEach(GatewayCall::close);
    calls.clear();
    others.forEach(Reservation::close);
    others.clear();
  }
}
