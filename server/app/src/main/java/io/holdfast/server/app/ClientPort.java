package io.holdfast.server.app;

import io.holdfast.server.app.flag.Flags;
import io.holdfast.server.app.flag.ServerOptions;
import io.holdfast.server.error.StartupException;
import io.holdfast.server.grpc.ClientApi;
import io.holdfast.server.grpc.listener.ClientListener;
import io.holdfast.server.logging.SparseLog;
import io.holdfast.server.member.Member;
import io.holdfast.server.ops.RpcMetrics;
import io.holdfast.server.ops.SlowWork;
import io.holdfast.server.rest.http.ServedMember;
import io.holdfast.server.service.HealthFacts;
import java.lang.System.Logger;
import java.util.List;
import java.util.Optional;

/**
 * Everything that serves clients: the API over the member's use cases, and the listeners in front
 * of it. With {@code --listen-client-http-urls} there are two kinds of listeners, and HTTP leaves
 * the first.
 */
final class ClientPort implements AutoCloseable {
  private static final Logger LOG = System.getLogger(ClientPort.class.getName());

  private final ClientApi api;
  private final Listeners listeners;
  private final ServerProcess process;
  private final Member member;
  private final RestRoutes rest;
  private final ServedMember served;
  private volatile boolean listening;
  private boolean departed;

  /** Builds the API, which no client can reach before {@link #listen}. */
  ClientPort(ServerProcess process, Member member, RestRoutes rest, RpcMetrics metrics) {
    this.process = process;
    this.member = member;
    this.rest = rest;
    ServerOptions options = process.options();
    ClientApi.UseCases useCases =
        new ClientApi.UseCases(
            member.keyValues(),
            member.leases(),
            member.watches(),
            member.cluster(),
            member.maintenance(),
            member.locks(),
            member.elections(),
            member.auth(),
            member.extensions(),
            member::health);
    api =
        new ClientApi(
            useCases,
            new ClientApi.Options(
                options.limits().maxRequestBytes(),
                options.raft().electionTimeoutMillis(),
                member.memory()),
            metrics,
            new SlowWork(options.logging().slowRequest(), SparseLog.of(LOG)));
    served =
        new ServedMember(api.channel(), useCases, api.memory(), options.pages().certificateAuth());
    listeners = new Listeners(options, process.tls());
  }

  /** Returns the member's health, which is not ready before clients can connect. */
  HealthFacts health() {
    return listening ? member.health() : member.health().notCaughtUp();
  }

  /**
   * Opens the listeners, unless the member is stopping.
   *
   * @throws StartupException when an address cannot be listened on
   */
  synchronized void listen() {
    if (departed) {
      return;
    }
    process.tls().clients().ifPresent(rest::acceptNamesOf);
    rest.open(served);
    try {
      listen(process.options(), Optional.of(process.httpServer()));
    } catch (StartupException refused) {
      close();
      throw refused;
    }
  }

  private void listen(ServerOptions options, Optional<String> httpServer) {
    boolean shared = options.listenClientHttpUrls().isEmpty();
    listeners.open(
        Flags.LISTEN_CLIENT_URLS,
        options.listenClientUrls(),
        shared ? httpServer : Optional.empty(),
        these -> ClientListener.start(these, api.services(), List.of(api.calls()), api::memory));
    listeners.open(
        Flags.LISTEN_CLIENT_HTTP_URLS,
        options.listenClientHttpUrls(),
        httpServer,
        these -> ClientListener.start(these, List.of(), List.of(), api::memory));
    listening = true;
  }

  /** Where clients are really served, as {@code host:port} or URL, with commas between. */
  String addresses() {
    return listeners.addresses();
  }

  /** Stops listening, and sends the clients elsewhere with their new calls; open ones go on. */
  synchronized void depart() {
    departed = true;
    listeners.depart();
  }

  /** Ends watches and whatever else could last for ever, so that clients go on elsewhere. */
  void endLongCalls() throws InterruptedException {
    api.endLongCalls();
  }

  /** Returns when no client is connected any more, or after that time. */
  void awaitGone(long millisMax) throws InterruptedException {
    listeners.awaitGone(millisMax);
  }

  /** Stops listening, lets running calls end for a moment, and closes the API. */
  @Override
  public void close() {
    listeners.close();
    api.close();
  }
}
