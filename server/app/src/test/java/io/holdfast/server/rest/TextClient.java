package io.holdfast.server.rest;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.Iterators;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.PrototypeMarshaller;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import io.holdfast.server.grpc.LiveMember;
import io.holdfast.server.rest.stream.JsonPieces;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Sends requests, and returns each response as text: its status, its headers and its body. */
final class TextClient {
  private final LiveMember member;
  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  TextClient(LiveMember member) {
    this.member = member;
  }

  /** Returns the body of a request that must succeed. */
  String expect(String route, String body, String token) throws Exception {
    HttpResponse<String> response =
        http.send(
            request(route, body, token)
                .header("Holdfast-Override-Schema", "true")
                .header("Holdfast-Emergency", "true")
                .build(),
            BodyHandlers.ofString());
    assertEquals(2, response.statusCode() / 100, () -> route + ": " + response.body());
    return response.body();
  }

  /** Takes a method and a path, and reads up to the last line. */
  String send(String route, String body, String token, Predicate<String> isLast) throws Exception {
    HttpResponse<Stream<String>> response =
        http.send(request(route, body, token).build(), BodyHandlers.ofLines());
    Map<String, List<String>> headers = new TreeMap<>(response.headers().map());
    headers.keySet().removeAll(Set.of("date", "content-length", "transfer-encoding"));
    try (Stream<String> lines = response.body()) {
      return response.statusCode() + " " + headers + "\n" + read(lines.iterator(), isLast);
    }
  }

  private HttpRequest.Builder request(String route, String body, String token) {
    String[] parts = route.split(" ", 2);
    HttpRequest.Builder request =
        HttpRequest.newBuilder(
                URI.create("http://127.0.0.1:" + member.address().getPort() + parts[1]))
            .method(parts[0], BodyPublishers.ofString(body));
    if (parts[0].equals("PATCH")) {
      request.header("Content-Type", "application/merge-patch+json");
    }
    return token.isEmpty() ? request : request.header("Authorization", token);
  }

  static Message prototypeOf(MethodDescriptor<?, ?> method) {
    return (Message) ((PrototypeMarshaller<?>) method.getRequestMarshaller()).getMessagePrototype();
  }

  /** Takes the request as JSON, and reads up to the last message. */
  <Q, R> String call(
      MethodDescriptor<Q, R> method, String json, String token, Predicate<String> isLast)
      throws Exception {
    Message.Builder request = prototypeOf(method).newBuilderForType();
    JsonFormat.parser().merge(json, request);
    Metadata sent = new Metadata();
    sent.put(Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER), token);
    AtomicReference<Metadata> headers = new AtomicReference<>();
    Channel channel =
        ClientInterceptors.intercept(
            member.channel(),
            MetadataUtils.newAttachHeadersInterceptor(sent),
            MetadataUtils.newCaptureMetadataInterceptor(headers, new AtomicReference<>()));
    try (Context.CancellableContext call = Context.current().withCancellation()) {
      Iterator<R> responses =
          call.call(
              () ->
                  ClientCalls.blockingServerStreamingCall(
                      channel,
                      method.toBuilder()
                          .setType(MethodDescriptor.MethodType.SERVER_STREAMING)
                          .build(),
                      CallOptions.DEFAULT,
                      method.parseRequest(request.build().toByteString().newInput())));
      String body =
          read(
              Iterators.transform(
                  responses,
                  one ->
                      String.join("", ImmutableList.copyOf(JsonPieces.ofMessage((Message) one)))),
              isLast);
      return "OK " + headers.get() + "\n" + body;
    } catch (StatusRuntimeException refusal) {
      return refusal.getStatus().getCode() + " \n" + refusal.getMessage();
    }
  }

  private static String read(Iterator<String> lines, Predicate<String> isLast) {
    StringBuilder text = new StringBuilder();
    while (lines.hasNext()) {
      String line = lines.next();
      text.append(line).append('\n');
      if (isLast.test(line)) {
        break;
      }
    }
    return text.toString();
  }
}
