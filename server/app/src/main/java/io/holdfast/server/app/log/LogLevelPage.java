package io.holdfast.server.app.log;

import io.holdfast.server.auth.Caller;
import io.holdfast.server.auth.Origin;
import io.holdfast.server.error.EtcdError;
import io.holdfast.server.error.StoreException;
import io.holdfast.server.rest.http.AccessControl;
import io.holdfast.server.service.AuthService;
import io.holdfast.server.service.RequestObserver;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.core.json.DecodeException;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.Router;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Singleton;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;

/**
 * {@code /config/local/log}: shows and changes the level of this process's log without a restart,
 * as etcd 3.4 offered it. {@code PUT {"Level":"DEBUG"}} answers 204; GET tells the level.
 *
 * <p>A page of another origin cannot change it. Once authentication is on, that needs root's token,
 * as {@code Authorization: Bearer}.
 */
@Singleton
public class LogLevelPage {
  private static final String PATH = "/config/local/log";
  private static final Set<String> LEVELS =
      Set.of("debug", "info", "warn", "error", "panic", "fatal");
  private static final int BODY_BYTES_MAX = 1024;
  private static final System.Logger LOG = System.getLogger(LogLevelPage.class.getName());

  private volatile AuthService auth;
  private volatile List<RequestObserver> observers = List.of();

  /** The member serves from now on. */
  public void open(AuthService users, List<RequestObserver> observers) {
    this.observers = observers;
    auth = users;
  }

  void addTo(@Observes Router router) {
    router.route(PATH).handler(call -> handle(call.request()));
  }

  private void handle(HttpServerRequest request) {
    switch (request.method().name()) {
      case "GET" ->
          request
              .response()
              .putHeader("Content-Type", "application/json")
              .end(new JsonObject().put("Level", Logs.level().toUpperCase(Locale.ROOT)).encode());
      case "PUT" -> put(request);
      default -> {
        request.response().putHeader("Allow", "GET, PUT");
        answer(request.response(), 405, "Method Not Allowed");
      }
    }
  }

  private void put(HttpServerRequest request) {
    if (AccessControl.isOfAnotherOrigin(request)) {
      answer(request.response(), 403, "cross-origin requests are refused");
      return;
    }
    if (auth == null) {
      answer(request.response(), 503, "the member is starting");
      return;
    }
    Caller caller = Caller.ANONYMOUS;
    try {
      if (auth.isEnabled()) {
        caller = callerOf(request.getHeader("Authorization"));
        auth.checkRoot(caller);
      }
    } catch (StoreException refusal) {
      note(request, caller, List.of(), Optional.of(refusal.error()));
      boolean known = refusal.error() == EtcdError.PERMISSION_DENIED;
      answer(request.response(), known ? 403 : 401, refusal.getMessage());
      return;
    }
    readBody(request, caller);
  }

  private void readBody(HttpServerRequest request, Caller caller) {
    Buffer body = Buffer.buffer();
    request.handler(
        part -> {
          if (body.length() + part.length() > BODY_BYTES_MAX) {
            request.connection().close();
          } else {
            body.appendBuffer(part);
          }
        });
    request.endHandler(ended -> change(request, caller, body));
    request.resume();
  }

  private Caller callerOf(String authorization) {
    return authorization == null
        ? Caller.ANONYMOUS
        : auth.recognize(authorization.replaceFirst("^Bearer ", ""));
  }

  private void note(
      HttpServerRequest request, Caller caller, List<String> names, Optional<EtcdError> refusal) {
    Origin origin =
        new Origin(
            String.valueOf(request.remoteAddress()), "Log/SetLevel", System.currentTimeMillis());
    observers.forEach(observer -> observer.observe(caller, origin, List.of(), names, refusal));
  }

  private void change(HttpServerRequest request, Caller caller, Buffer body) {
    HttpServerResponse response = request.response();
    String word;
    try {
      word = new JsonObject(body).getString("Level", "");
    } catch (DecodeException | ClassCastException malformed) {
      answer(response, 400, "Invalid json body");
      return;
    }
    String level = word.toLowerCase(Locale.ROOT);
    if (!LEVELS.contains(level)) {
      answer(response, 400, "Invalid log level \"" + word + "\"");
      return;
    }
    Logs.changeLevel(level);
    note(request, caller, List.of(level), Optional.empty());
    LOG.log(System.Logger.Level.INFO, "log level changed to " + level);
    response.setStatusCode(204).end();
  }

  private static void answer(HttpServerResponse response, int status, String text) {
    response
        .setStatusCode(status)
        .putHeader("Content-Type", "text/plain; charset=utf-8")
        .putHeader("X-Content-Type-Options", "nosniff")
        .end(text + "\n");
  }
}
