package io.holdfast.server.rest.http;

import com.google.common.hash.Hashing;
import com.google.protobuf.Message;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.holdfast.api.etcdserverpb.AuthGrpc;
import io.holdfast.api.etcdserverpb.AuthenticateRequest;
import io.holdfast.api.etcdserverpb.AuthenticateResponse;
import io.holdfast.api.etcdserverpb.MaintenanceGrpc;
import io.holdfast.api.etcdserverpb.StatusRequest;
import io.holdfast.api.etcdserverpb.StatusResponse;
import io.holdfast.formats.text.WorkMeter;
import io.holdfast.server.auth.Caller;
import io.holdfast.server.error.Causes;
import io.holdfast.server.error.EtcdError;
import io.holdfast.server.error.StoreException;
import io.holdfast.server.grpc.CallerAddress;
import io.holdfast.server.grpc.ClientApi;
import io.holdfast.server.grpc.RequestSignIn;
import io.holdfast.server.grpc.Rpc;
import io.holdfast.server.grpc.WriteHeaders;
import io.holdfast.server.grpc.listener.CertifiedName;
import io.holdfast.server.grpc.listener.HttpExchanges;
import io.holdfast.server.grpc.memory.GatewayCall;
import io.holdfast.server.grpc.memory.MessageMemory;
import io.holdfast.server.member.replica.ClientWork;
import io.holdfast.server.memory.Reservation;
import io.holdfast.server.memory.ResponseMemory;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.mvcc.RangeQuery;
import io.holdfast.server.rest.stream.PacedWriter;
import io.holdfast.server.rest.stream.RequestMemory;
import io.quarkus.security.credential.TokenCredential;
import io.quarkus.security.identity.SecurityIdentity;
import io.quarkus.vertx.http.runtime.security.QuarkusHttpUser;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.MultiMap;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.ext.web.RoutingContext;
import jakarta.ws.rs.HttpMethod;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.charset.StandardCharsets;
import java.util.Iterator;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * One request of the REST API: its headers, its memory, and its calls to the gRPC services, which
 * authorize them like those of any other client. Resources inject it. Every stage that it returns
 * completes on the request's event loop.
 */
public final class Exchange {
  /** The attribute of a {@link SecurityIdentity} with the name from a verified certificate. */
  public static final String CERTIFIED_NAME = "holdfast.certified-name";

  private static final Logger LOG = System.getLogger(Exchange.class.getName());
  private static final Metadata.Key<String> AUTHORIZATION =
      Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);

  /**
   * The approximate size limit of one range response from the gRPC service. A larger range is read
   * in several calls.
   */
  private static final int STEP_BYTES = 256 << 10;

  private static final int ATTEMPTS_MAX = 10;

  private static final RangeQuery ANY_KEY =
      RangeQuery.builder(KeyRange.single(new byte[1])).countOnly(true).build();

  /**
   * How many copies of a configuration file's text are in memory at once while a request parses or
   * exports it. Memory reservations multiply the file's size by this.
   */
  public static final int TEXT_COPIES = 6;

  private final RoutingContext routing;
  private final Context context = Vertx.currentContext();
  private final ServedMember member;
  private final StreamLimit streams;
  private final TurnQueue turns;
  private final Shortcuts shortcuts;
  private final RequestMemory memory;
  private final PageMemory page;
  private final PacedWriter writer;
  private final RequestBody body;
  private final String accept;
  private final String requestType;

  /** Completes when the response body is built, or the client has gone. */
  private final CompletableFuture<Void> built = new CompletableFuture<>();

  private CompletionStage<Void> turn;
  private CompletionStage<Void> identified;

  /** Whether a call may have changed something. Many POST requests, such as plans, only read. */
  private boolean written;

  private Address address;
  private SecurityIdentity identity;
  private Reservation working;
  private String responseType;

  Exchange(
      RoutingContext routing,
      ServedMember member,
      AtomicLong pageBytesOfAll,
      StreamLimit streams,
      TurnQueue turns,
      Shortcuts shortcuts,
      int bodyBytesMax) {
    HttpServerRequest request = routing.request();
    this.routing = routing;
    this.member = member;
    this.streams = streams;
    this.turns = turns;
    this.shortcuts = shortcuts;
    memory = new RequestMemory(member.memory(), request, context);
    page = new PageMemory(memory, pageBytesOfAll);
    writer = new PacedWriter(response(), context, memory);
    body = new RequestBody(request, memory, bodyBytesMax);
    // Save the Accept and Content-Type headers, and hide them from Quarkus REST. They can name the
    // content type of a stored value, which the user chooses freely. The framework would reject
    // some types and rewrite the others.
    accept = request.getHeader(HttpHeaders.ACCEPT);
    requestType = request.getHeader(HttpHeaders.CONTENT_TYPE);
    request.headers().remove(HttpHeaders.ACCEPT).remove(HttpHeaders.CONTENT_TYPE);
    routing.addHeadersEndHandler(last -> completeHeaders());
    routing.put(Exchange.class.getName(), this);
    onEnd(
        () -> {
          memory.close();
          page.collected();
          built.complete(null);
        });
  }

  /** Returns the exchange of a request under {@code /api/v1}. */
  public static Exchange of(RoutingContext routing) {
    return routing.get(Exchange.class.getName());
  }

  public RequestMemory memory() {
    return memory;
  }

  /**
   * Returns the memory reservation for a response that is assembled from several reads of the
   * store.
   */
  public PageMemory page() {
    return page;
  }

  public PacedWriter writer() {
    return writer;
  }

  public HttpServerResponse response() {
    return routing.response();
  }

  public Vertx vertx() {
    return context.owner();
  }

  /**
   * Returns the member's internal services, for data that no gRPC service returns. They do not
   * check the caller, so call {@link #asUser} first.
   */
  public ClientApi.UseCases useCases() {
    return member.useCases();
  }

  public SecurityIdentity identity() {
    return identity;
  }

  /** Returns the name in the client's certificate, if certificate authentication is enabled. */
  public Optional<String> certifiedName() {
    return CertifiedName.of(routing.request().connection())
        .filter(name -> member.certificateAuth());
  }

  /** Returns a digest of the token and the certified name with which the calls are made. */
  public String credentialsDigest() {
    String both =
        Optional.ofNullable(identity.getAttribute(CERTIFIED_NAME)) + "\n" + token().orElse("");
    return Hashing.sha256().hashString(both, StandardCharsets.UTF_8).toString();
  }

  private Optional<String> token() {
    return Optional.ofNullable(identity)
        .map(known -> known.getCredential(TokenCredential.class))
        .map(TokenCredential::getToken);
  }

  /** Returns the client's address, as the audit log records it. */
  public String remoteAddress() {
    return String.valueOf(routing.request().remoteAddress());
  }

  /** Returns a request header, or null if it is absent. */
  public String header(CharSequence name) {
    return routing.request().getHeader(name);
  }

  /** Returns the content type of the request body, or null if it is absent. */
  public String requestType() {
    return requestType;
  }

  /** Whether the Accept header names the type itself, and not only a wildcard. */
  public boolean asksFor(String type) {
    return accept != null
        && Stream.of(accept.split(",", -1)).map(ContentTypes::essence).anyMatch(type::equals);
  }

  /** Throws a 406 unless the client accepts the type. */
  public void checkAcceptable(String type) {
    ContentTypes.checkAcceptable(accept, type);
  }

  /** Lets later GET requests with this URL and Accept header take a shortcut. */
  public void offer(Shortcuts.Shortcut shortcut) {
    shortcuts.offer(routing.request(), accept, shortcut);
  }

  /** Sets a response header, which is kept even if the response is an error. */
  public void setHeader(String name, Object value) {
    response().putHeader(name, value.toString());
  }

  /** Sets the Link header to the next page, and returns that page's URL. */
  public String linkNext(String pathAndQuery) {
    setHeader("Link", "<" + ApiGate.ROOT + pathAndQuery + ">; rel=\"next\"");
    return ApiGate.ROOT + pathAndQuery;
  }

  /** Whether the response is complete or the client has gone. */
  public boolean isEnded() {
    return memory.isClosed() || response().ended() || response().closed();
  }

  /** Runs an action once the response is complete or the client has gone. */
  public void onEnd(Runnable action) {
    if (isEnded()) {
      action.run();
    } else {
      routing.addEndHandler(outcome -> action.run());
    }
  }

  /** Runs an action once the response body is built or the client has gone. */
  public void onBuilt(Runnable action) {
    built.minimalCompletionStage().thenRun(action);
  }

  /**
   * Waits until this request may read a whole application; see {@link TurnQueue}. Its turn lasts
   * until the response body is built. Without a leader, a request fails instead of queuing behind
   * others that would each wait for one.
   */
  public CompletionStage<Void> takeTurn() {
    if (turn == null) {
      CompletableFuture<Void> queued = turns.take(caller().describe(), built);
      if (queued.isDone()) {
        turn = queued;
      } else {
        CompletionStage<?> led = useCases().keyValues().as(Caller.CLUSTER).range(ANY_KEY, false);
        // A new task, because the turn begins while another request is being finished.
        turn =
            here(led)
                .thenCompose(confirmed -> queued)
                .thenRunAsync(() -> {}, task -> context.runOnContext(next -> task.run()));
      }
    }
    return here(turn);
  }

  private Caller caller() {
    return identity == null || identity.isAnonymous()
        ? Caller.ANONYMOUS
        : new Caller.SignedIn(identity.getPrincipal().getName(), 0);
  }

  /** Counts the request toward the limit of open streams; throws a 429 at the limit. */
  public void countAsStream() {
    onEnd(streams.take());
  }

  /**
   * Makes the request end when the client closes its sending side of the connection (a TCP
   * half-close). Use it for a response that never ends by itself.
   */
  public void endWithInput() {
    HttpExchanges.endWithInput(routing.request().connection());
  }

  /**
   * Writes chunks of the response body after any pending ones, and ends the response if {@code
   * lastPart} is true.
   */
  public void write(Iterator<Buffer> chunks, boolean lastPart) {
    writer.write(
        chunks,
        (chunk, first, last) -> {
          if (last && lastPart) {
            response().end(chunk);
          } else {
            response().write(chunk);
          }
        },
        () -> {});
  }

  /**
   * Returns a stage with the same result as the given one that completes on this request's event
   * loop, whichever thread completes the given stage.
   */
  public <T> CompletionStage<T> here(CompletionStage<T> stage) {
    return Future.fromCompletionStage(stage, context).toCompletionStage();
  }

  /**
   * Parses or converts configuration on a worker thread, within the memory budget.
   *
   * @param inputBytes the size of the input text; {@link #TEXT_COPIES} times that is reserved, in
   *     addition to the memory that the parsers report
   * @param work may be called more than once
   */
  public <T> CompletionStage<T> work(long inputBytes, Supplier<T> work) {
    if (working == null) {
      working = memory.open();
    }
    if (!written) {
      page.checkRetained();
    }
    Optional<ResponseMemory> held = Optional.of(new ResponseMemory(working, ResponseMemory.WHOLE));
    Supplier<T> metered =
        () -> {
          WorkMeter.hold(TEXT_COPIES * inputBytes);
          return work.get();
        };
    ClientWork workers = useCases().extensions().get(ClientWork.class);
    // Taking turns already limits how many inputs wait for a worker.
    return here(workers.compute(caller(), held, turn == null ? inputBytes : 0, metered))
        .thenApply(
            result -> {
              page.countWork(working.bytes());
              return result;
            });
  }

  /**
   * Waits until the memory for a response body that exists already is reserved. Fails with
   * TOO_MANY_REQUESTS if that takes too long.
   */
  public CompletionStage<Void> awaitBodyMemory(long bytes) {
    if (working == null) {
      working = memory.open();
    }
    // A new task, because the thread that ends the wait may hold locks.
    return working
        .addWhenFree(bytes)
        .thenAcceptAsync(
            granted -> {
              if (!granted) {
                memory.budget().countRefusal();
                throw EtcdError.TOO_MANY_REQUESTS.asException();
              }
            },
            task -> context.runOnContext(next -> task.run()));
  }

  /**
   * Checks that the caller is authenticated, or that no authentication is required, by making a
   * Status call. Needs no leader.
   */
  public CompletionStage<StatusResponse> asUser() {
    return call(MaintenanceGrpc.getStatusMethod(), StatusRequest.getDefaultInstance());
  }

  /**
   * Calls a gRPC service as the caller. The response's memory stays reserved until the body of this
   * request's response is built. A large range response is cut short, with {@code more} set.
   */
  public <Q, R extends Message> CompletionStage<R> call(MethodDescriptor<Q, R> method, Q message) {
    if (!written) {
      page.checkRetained();
    }
    return callForStep(method, message)
        .thenApply(
            response -> {
              if (!built.isDone()) {
                page.retain(MessageMemory.of(response));
              }
              return response;
            });
  }

  /**
   * Like {@link #call}, for one of many reads. The response's memory stays reserved only until the
   * callbacks of the returned stage have run, so report what is kept of it to {@link #page}.
   */
  public <Q, R> CompletionStage<R> callForStep(MethodDescriptor<Q, R> method, Q message) {
    return call(method, message, Metadata::new);
  }

  private <Q, R> CompletionStage<R> call(
      MethodDescriptor<Q, R> method, Q message, Supplier<Metadata> headers) {
    written |= isWrite() && Rpc.mayWrite(method);
    CompletableFuture<R> result = new CompletableFuture<>();
    attempt(method, message, headers, result, ATTEMPTS_MAX);
    return result;
  }

  /**
   * Makes a gRPC call, and retries it after AUTH_REVISION_OLD. Any change to a user or role rejects
   * the calls in flight with that error, without applying them.
   */
  private <Q, R> void attempt(
      MethodDescriptor<Q, R> method,
      Q message,
      Supplier<Metadata> headers,
      CompletableFuture<R> result,
      int attemptsLeft) {
    GatewayCall callMemory = memory.newCall(STEP_BYTES);
    ClientCall<Q, R> call =
        start(
            method,
            headers.get(),
            callMemory,
            new ClientCall.Listener<>() {
              @Override
              public void onHeaders(Metadata received) {
                if (!isEnded()) {
                  WriteHeaders.forward(received, Exchange.this::setHeader);
                }
              }

              @Override
              public void onMessage(R response) {
                result.complete(response);
              }

              @Override
              public void onClose(Status status, Metadata trailers) {
                memory.close(callMemory);
                if (result.isDone()) {
                  return;
                }
                if (attemptsLeft > 1
                    && StoreException.is(status.getDescription(), EtcdError.AUTH_REVISION_OLD)
                    && !isEnded()
                    && hasValidCredential()) {
                  attempt(method, message, headers, result, attemptsLeft - 1);
                } else {
                  result.completeExceptionally(status.asRuntimeException());
                }
              }
            });
    call.sendMessage(message);
    call.halfClose();
  }

  private boolean hasValidCredential() {
    try {
      return token().map(token -> useCases().auth().recognize(token) != null).orElse(true);
    } catch (StoreException revoked) {
      return false;
    }
  }

  /** Checks a password, and returns a token for this request's calls. */
  public CompletableFuture<String> signIn(AuthenticateRequest request) {
    return CompletableFuture.supplyAsync(
            () -> call(AuthGrpc.getAuthenticateMethod(), request, RequestSignIn::headers),
            task -> context.runOnContext(turn -> task.run()))
        .thenCompose(stage -> stage)
        .thenApply(AuthenticateResponse::getToken);
  }

  /** Starts a gRPC call as the caller, and requests its first response. */
  public <Q, R> ClientCall<Q, R> start(
      MethodDescriptor<Q, R> method, GatewayCall callMemory, ClientCall.Listener<R> listener) {
    return start(method, new Metadata(), callMemory, listener);
  }

  private <Q, R> ClientCall<Q, R> start(
      MethodDescriptor<Q, R> method,
      Metadata headers,
      GatewayCall callMemory,
      ClientCall.Listener<R> listener) {
    token().ifPresent(token -> headers.put(AUTHORIZATION, "Bearer " + token));
    if (identity != null) {
      Optional.ofNullable(identity.<String>getAttribute(CERTIFIED_NAME))
          .ifPresent(name -> CertifiedName.put(headers, name));
    }
    CallerAddress.put(headers, remoteAddress());
    WriteHeaders.forwardRequest(routing.request()::getHeader, headers);
    callMemory.attachTo(headers);
    CallOptions options =
        CallOptions.DEFAULT.withExecutor(task -> context.runOnContext(turn -> task.run()));
    // Start the call in gRPC's root context. Otherwise a call that is started in another call's
    // callback would be canceled together with that other call.
    io.grpc.Context previous = io.grpc.Context.ROOT.attach();
    try {
      ClientCall<Q, R> call = member.channel().newCall(method, options);
      call.start(listener, headers);
      call.request(1);
      return call;
    } finally {
      io.grpc.Context.ROOT.detach(previous);
    }
  }

  /**
   * Converts a failure to a response. The details of an unexpected one go only to the server log.
   */
  public Problem problem(Throwable failure) {
    Throwable cause = Causes.unwrap(failure);
    boolean write = isWrite();
    if (cause instanceof Problem problem) {
      return problem;
    } else if (cause instanceof StoreException refusal) {
      return Problem.of(refusal.error(), write);
    } else if (cause instanceof StatusRuntimeException refusal) {
      return Problem.of(refusal.getStatus(), write);
    }
    LOG.log(Level.ERROR, "unexpected error in a REST API request", cause);
    return Problem.of(
        Status.INTERNAL.withDescription("internal server error; see the server log"), write);
  }

  String accept() {
    return accept;
  }

  Address address() {
    return address;
  }

  void setAddress(Address parsed) {
    address = parsed;
  }

  StreamLimit streams() {
    return streams;
  }

  RequestBody body() {
    return body;
  }

  private boolean isWrite() {
    return !isHead() && !routing.request().method().name().equals(HttpMethod.GET);
  }

  boolean isHead() {
    return routing.request().method().name().equals(HttpMethod.HEAD);
  }

  /**
   * Authenticates the request with Quarkus Security, and saves the caller's identity in this
   * object. Further calls have the same result.
   */
  CompletionStage<Void> identify() {
    if (identified == null) {
      // Remove Quarkus' handler of failed authentication, which would send a 401 without a body.
      routing.remove(QuarkusHttpUser.AUTH_FAILURE_HANDLER);
      identified =
          here(QuarkusHttpUser.getSecurityIdentity(routing, null).subscribeAsCompletionStage())
              .thenAccept(found -> identity = found);
    }
    return identified;
  }

  /** Responds with a problem, outside Quarkus REST. */
  void reject(Problem problem) {
    send(problem.status(), Optional.of(problem.payloadFor(this)));
  }

  /** Responds outside Quarkus REST, with a body that is too small to need a reservation. */
  void send(int status, Optional<Payload> payload) {
    prepare(payload);
    if (!isEnded()) {
      response().setStatusCode(status);
      payload.ifPresentOrElse(small -> small.write(this), response()::end);
    }
  }

  /**
   * Reserves memory for a response body until its last byte is sent, and releases the memory that
   * was needed to build it.
   *
   * @param succeeded whether the response reports a success
   * @return empty if the body fits; otherwise the problem to send instead of it
   */
  Optional<Problem> reserve(Payload payload, boolean succeeded) {
    long workBytes = working == null ? 0 : working.bytes();
    Optional<EtcdError> refusal =
        page.reserveBody(payload.heldBytes(), workBytes, succeeded && written);
    if (working != null) {
      working.resize(0);
    }
    return refusal.map(error -> Problem.of(error, written));
  }

  /**
   * Discards any unread request body and sets the length headers, just before the response is
   * written.
   */
  void prepare(Optional<Payload> payload) {
    page.collected();
    built.complete(null);
    if (isEnded()) {
      return;
    }
    body.discardRest();
    if (body.isNeverSent()) {
      routing.addBodyEndHandler(written -> routing.request().connection().close());
    }
    if (payload.isPresent()) {
      responseType = payload.get().type();
      payload
          .get()
          .length()
          .ifPresentOrElse(
              length -> setHeader("Content-Length", length), () -> response().setChunked(true));
    }
  }

  /**
   * Sets the security and cache headers. Anyone may have written a value, so a browser must neither
   * guess its type nor run it.
   */
  private void completeHeaders() {
    MultiMap headers =
        response()
            .headers()
            .set("X-Content-Type-Options", "nosniff")
            .set("Content-Security-Policy", "default-src 'none'; sandbox");
    if (!headers.contains("Cache-Control")) {
      headers.set("Cache-Control", "no-cache");
    }
    if (responseType != null) {
      headers.set(HttpHeaders.CONTENT_TYPE, responseType);
    }
  }
}
