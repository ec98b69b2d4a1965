package io.holdfast.server.cli.access;

import io.holdfast.server.error.EtcdError;
import io.holdfast.server.error.StoreException;
import io.holdfast.server.reserved.CommandHeader;
import io.netty.handler.ssl.JdkSslContext;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/**
 * A client for the JSON endpoints that Holdfast members serve over HTTP, on the port of the gRPC
 * API.
 */
public final class MemberHttpClient {
  private static final int OK = 200;
  private static final int UNAUTHORIZED = 401;
  private static final int FORBIDDEN = 403;
  private static final int NOT_FOUND = 404;

  private final Access access;
  private final Action action;
  private final HttpClient client;

  public MemberHttpClient(Access access, Action action) {
    this.access = access;
    this.action = action;
    HttpClient.Builder builder =
        HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .connectTimeout(access.dialTimeout());
    if (access.secure()) {
      builder.sslContext(((JdkSslContext) ClientTls.of(access)).context());
    }
    client = builder.build();
  }

  /**
   * Sends a GET request to one member after another until one responds.
   *
   * @param path the path with its query
   * @throws CommandFailure if the request fails or is denied; the message has the reason
   */
  public JsonObject get(String path) {
    return ask(one -> page(one, request(one, path).header("Holdfast-Masks", "true").GET()));
  }

  /**
   * Posts to the JSON gateway of one member after another, so the request may reach more than one.
   */
  public JsonObject post(String path, JsonObject body) {
    return ask(
        endpoint ->
            page(endpoint, request(endpoint, path).POST(BodyPublishers.ofString(body.encode()))));
  }

  /**
   * Returns the body of an HTTP endpoint that needs no authentication, whatever its status code.
   */
  public String text(String path) {
    return ask(endpoint -> send(request(endpoint, path)).body());
  }

  private interface Question<T> {
    T ask(Endpoint endpoint) throws IOException, InterruptedException;
  }

  private <T> T ask(Question<T> question) {
    String last = "";
    for (Endpoint endpoint : access.endpoints()) {
      try {
        return question.ask(endpoint);
      } catch (IOException unreached) {
        last = endpoint + ": " + Reasons.of(unreached);
      } catch (InterruptedException interrupted) {
        Thread.currentThread().interrupt();
        last = "interrupted";
      }
    }
    throw new CommandFailure(ExitCodes.UNREACHED, "cannot " + task() + " at " + last, "");
  }

  private String task() {
    return action.verb() + " " + action.object();
  }

  private JsonObject page(Endpoint endpoint, HttpRequest.Builder request)
      throws IOException, InterruptedException {
    String token = access.login().isPresent() ? token(endpoint, access.login().get()) : "";
    if (!token.isEmpty()) {
      request.header("Authorization", token);
    }
    HttpResponse<String> answer = send(request);
    if (answer.statusCode() == OK) {
      return new JsonObject(answer.body());
    }
    boolean refused = answer.statusCode() == UNAUTHORIZED || answer.statusCode() == FORBIDDEN;
    int exitCode = refused ? ExitCodes.REFUSED : ExitCodes.FAILED;
    if (access.login().isEmpty() && is(answer, EtcdError.USER_NAME_IS_EMPTY)) {
      throw new CommandFailure(
          exitCode,
          "cannot "
              + task()
              + (access.certificate().isPresent()
                  ? ": this command uses HTTP, where a client certificate does not identify a user"
                  : ": authentication is enabled, but no user was given"),
          "Add --user NAME; you will be prompted for the password.");
    }
    throw new CommandFailure(
        exitCode,
        "cannot " + task() + ": " + reason(answer),
        answer.statusCode() == NOT_FOUND ? "This command requires a Holdfast server." : "");
  }

  /** Authenticates, and returns the token; an empty string if authentication is disabled. */
  private String token(Endpoint endpoint, Login login) throws IOException, InterruptedException {
    JsonObject words = new JsonObject().put("name", login.name()).put("password", login.password());
    HttpResponse<String> answer =
        send(
            request(endpoint, "/v3/auth/authenticate")
                .POST(BodyPublishers.ofString(words.encode(), StandardCharsets.UTF_8)));
    if (answer.statusCode() == OK) {
      return new JsonObject(answer.body()).getString("token", "");
    }
    if (is(answer, EtcdError.AUTHENTICATION_IS_NOT_ENABLED)) {
      return "";
    }
    throw new CommandFailure(
        ExitCodes.REFUSED,
        "authentication failed for user " + login.name() + ": " + reason(answer),
        "");
  }

  private HttpRequest.Builder request(Endpoint endpoint, String path) {
    String scheme = access.secure() ? "https://" : "http://";
    return HttpRequest.newBuilder(URI.create(scheme + endpoint + path))
        .header(CommandHeader.NAME, "true")
        .timeout(access.commandTimeout());
  }

  private HttpResponse<String> send(HttpRequest.Builder request)
      throws IOException, InterruptedException {
    return client.send(request.build(), BodyHandlers.ofString(StandardCharsets.UTF_8));
  }

  /**
   * Returns whether a response is the given etcd error. The JSON gateway puts the error text in the
   * field {@code message}, and the REST API in {@code title}.
   */
  private static boolean is(HttpResponse<String> answer, EtcdError error) {
    return problem(answer)
        .filter(
            body -> StoreException.is(body.getString("title", body.getString("message")), error))
        .isPresent();
  }

  /** Returns the store's error message from a response, or else the HTTP status. */
  private static String reason(HttpResponse<String> answer) {
    return problem(answer)
        .map(body -> body.getString("detail", body.getString("message", answer.body())))
        .orElse("the member returned HTTP " + answer.statusCode());
  }

  private static Optional<JsonObject> problem(HttpResponse<String> answer) {
    return answer
        .headers()
        .firstValue("Content-Type")
        .filter(type -> type.contains("json"))
        .map(type -> new JsonObject(answer.body()));
  }
}
