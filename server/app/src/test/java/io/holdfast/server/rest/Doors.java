package io.holdfast.server.rest;

import com.google.common.collect.ImmutableList;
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
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** The ways to ask a member, and whether what is asked for is allowed: {@code yes} or why not. */
final class Doors {
  private static final String YES = "yes";
  private static final String NO = "no";
  private static final String SIGN_IN = "sign in";

  private final LiveMember member;
  private final HttpProbe http;

  /** Something that is asked for with a token; empty for none. */
  interface Question {
    String ask(String token) throws Exception;
  }

  Doors(LiveMember member) {
    this.member = member;
    this.http = new HttpProbe(member.address());
  }

  /** Posts something that has to work. */
  JsonObject ask(String path, String request, String token) throws Exception {
    JsonObject answer = new JsonObject(http.post(path, request, headers(token)).body());
    if (answer.containsKey("code")) {
      throw new AssertionError(path + " " + request + ": " + answer);
    }
    return answer;
  }

  String byGrpc(MethodDescriptor<?, ?> method, String request, String token) throws Exception {
    return allowed(byGrpcOf(messages(method), request, token));
  }

  /** All methods of the contract have messages of protobuf. */
  @SuppressWarnings("unchecked")
  private static MethodDescriptor<Message, Message> messages(MethodDescriptor<?, ?> method) {
    return (MethodDescriptor<Message, Message>) method;
  }

  private String byGrpcOf(MethodDescriptor<Message, Message> method, String request, String token)
      throws Exception {
    Message.Builder message =
        ((PrototypeMarshaller<Message>) method.getRequestMarshaller())
            .getMessagePrototype()
            .newBuilderForType();
    JsonFormat.parser().ignoringUnknownFields().merge(request, message);
    Channel channel = member.channel();
    if (!token.isEmpty()) {
      Metadata headers = new Metadata();
      headers.put(Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER), token);
      channel =
          ClientInterceptors.intercept(channel, MetadataUtils.newAttachHeadersInterceptor(headers));
    }
    // What takes a stream gets one request, and what answers one is left after the first message.
    Context.CancellableContext left = Context.current().withCancellation();
    Context before = left.attach();
    try {
      Iterator<Message> messages =
          ClientCalls.blockingServerStreamingCall(
              channel,
              method.toBuilder().setType(MethodDescriptor.MethodType.SERVER_STREAMING).build(),
              CallOptions.DEFAULT.withDeadlineAfter(60, TimeUnit.SECONDS),
              message.build());
      return messages.hasNext()
          ? String.join("", ImmutableList.copyOf(JsonPieces.ofMessage(messages.next())))
          : "";
    } catch (StatusRuntimeException refusal) {
      return refusal.getStatus().getDescription();
    } finally {
      left.detachAndCancel(before, null);
    }
  }

  String byJson(String path, String request, String token) throws Exception {
    try {
      return allowed(String.join("", http.lines(path, request, 1, headers(token))));
    } catch (IOException unanswered) {
      throw new AssertionError(path + " " + request, unanswered);
    }
  }

  /** What gRPC and JSON say to the same request: their first message, or their refusal. */
  List<String> answers(String path, String request, String token) throws Exception {
    return List.of(
        byGrpcOf(messages(GatewayRoutes.current().get(path)), request, token),
        String.join("", http.lines(path, request, 1, headers(token))));
  }

  /** What an address answers. */
  JsonObject get(String path, String token) throws Exception {
    return new JsonObject(http.get(path, headers(token)).body());
  }

  /** The status of HTTP that JSON is answered with. */
  int status(String path, String request, String token) throws Exception {
    return http.post(path, request, headers(token)).statusCode();
  }

  /** By the API for people, which says it by the status of HTTP. */
  String byAddress(String method, String path, String body, String token) throws Exception {
    List<String> headers = new ArrayList<>(List.of(headers(token)));
    if (method.equals("PATCH")) {
      headers.addAll(List.of("Content-Type", "application/merge-patch+json"));
    }
    int status = http.status(method, path, body, headers.toArray(String[]::new));
    return switch (status) {
      case 401 -> SIGN_IN;
      case 403 -> NO;
      default -> {
        // Whoever is told that there is no such key, or no audit, was let in.
        if (status >= 400 && status != 404 && status != 409) {
          throw new AssertionError(method + " " + path + " is answered " + status);
        }
        yield YES;
      }
    };
  }

  private static String[] headers(String token) {
    return token.isEmpty() ? new String[0] : new String[] {"Authorization", token};
  }

  private static String allowed(String answer) {
    if (answer.contains("etcdserver: user name is empty")) {
      return SIGN_IN;
    }
    // A successful read of the audit log can quote these errors from other calls.
    if (!answer.startsWith("{\"header\"")
        && List.of("revision of auth store is old", "invalid auth token").stream()
            .anyMatch(answer::contains)) {
      throw new AssertionError(answer);
    }
    return answer.contains("etcdserver: permission denied")
            || answer.contains("holdfast: approval not permitted")
        ? NO
        : YES;
  }
}
