package io.holdfast.scenarios.memory;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.protobuf.Message;
import io.holdfast.harness.MemberProcess;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Sends requests to a member's JSON gateway and REST API. */
final class WebClient {
  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private final String endpoint;

  WebClient(MemberProcess member) {
    endpoint = member.endpoint();
  }

  /** A complete HTTP response. */
  static final class Response {
    private final int status;
    private final byte[] body;

    private Response(HttpResponse<byte[]> response) {
      status = response.statusCode();
      body = response.body();
    }

    /** The body of a response that must have the status 200. */
    JsonNode json() {
      assertEquals(200, status, this::text);
      return Json.parse(body);
    }

    /** A sample of the page of metrics, which must have the status 200. */
    double metric(String name) {
      assertEquals(200, status, this::text);
      return new String(body, StandardCharsets.UTF_8)
          .lines()
          .filter(line -> line.startsWith(name + " "))
          .mapToDouble(line -> Double.parseDouble(line.substring(name.length())))
          .findFirst()
          .orElseThrow();
    }

    /** The size of a response that must have the status 200. */
    int bytes() {
      assertEquals(200, status, this::text);
      return body.length;
    }

    /** Whether the request succeeded; the only failures allowed have one of these statuses. */
    boolean servedOr(Integer... refusals) {
      boolean served = status / 100 == 2;
      assertTrue(served || List.of(refusals).contains(status), () -> status + " " + text());
      return served;
    }

    /** Asserts the status 429, and returns the error message. */
    String assertRefused() {
      assertEquals(429, status, this::text);
      return Json.parse(body).path("message").asText();
    }

    private String text() {
      return new String(body, 0, Math.min(body.length, 500), StandardCharsets.UTF_8);
    }
  }

  HttpClient http() {
    return http;
  }

  URI uri(String scheme, String path) {
    return URI.create(scheme + "://" + endpoint + path);
  }

  HttpRequest.Builder request(String path) {
    return HttpRequest.newBuilder(uri("http", path));
  }

  HttpRequest postRequest(String path, HttpRequest.BodyPublisher json) {
    return request(path).header("Content-Type", "application/json").POST(json).build();
  }

  CompletableFuture<Response> send(HttpRequest request) {
    return http.sendAsync(request, HttpResponse.BodyHandlers.ofByteArray())
        .thenApply(Response::new);
  }

  CompletableFuture<Response> getAsync(String path) {
    return send(request(path).build());
  }

  Response get(String path) {
    return Waiting.result(getAsync(path));
  }

  CompletableFuture<Response> postAsync(String path, Message message) {
    return send(postRequest(path, HttpRequest.BodyPublishers.ofString(Json.of(message))));
  }

  Response post(String path, Message message) {
    return Waiting.result(postAsync(path, message));
  }
}
