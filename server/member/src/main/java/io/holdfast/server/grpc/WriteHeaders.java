package io.holdfast.server.grpc;

import io.grpc.BindableService;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.grpc.Status;
import io.holdfast.api.etcdserverpb.KVGrpc;
import io.holdfast.server.service.Exemption;
import io.holdfast.server.undo.Annotation;
import java.nio.charset.StandardCharsets;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Carries data that etcd's messages have no field for as gRPC metadata. A request can ask to skip
 * the schema check or an approval, and can give a message for the history. A response can have
 * notes, such as which checks could not be made.
 */
public final class WriteHeaders implements ServerInterceptor {
  private static final String NAME = NoteHeader.NAME;
  private static final Metadata.Key<String> HEADER =
      Metadata.Key.of(NAME, Metadata.ASCII_STRING_MARSHALLER);
  private static final Context.Key<Consumer<String>> CURRENT =
      Context.keyWithDefault(NAME, note -> {});
  private static final Context.Key<Set<Exemption>> EXEMPTIONS =
      Context.keyWithDefault("holdfast-exemptions", Set.of());
  private static final int CHARS_MAX = 500;

  /**
   * The header with the write's message as percent-encoded UTF-8, for clients that send only text.
   */
  private static final Metadata.Key<String> MESSAGE_TEXT =
      Metadata.Key.of("holdfast-message", Metadata.ASCII_STRING_MARSHALLER);

  private static final Metadata.Key<byte[]> MESSAGE_BYTES =
      Metadata.Key.of("holdfast-message-bin", Metadata.BINARY_BYTE_MARSHALLER);
  private static final Context.Key<String> MESSAGE = Context.keyWithDefault("holdfast-message", "");
  private static final Pattern ESCAPE = Pattern.compile("%(\\p{XDigit}{2})");

  /**
   * Wraps a gRPC service in this interceptor, so that its calls can use Holdfast's write headers,
   * such as the one with the message for the history.
   */
  public static BindableService around(BindableService service) {
    return () -> ServerInterceptors.intercept(service, new WriteHeaders());
  }

  /**
   * Returns the checks that the current call asks to skip, such as schema validation or an
   * approval.
   */
  public static Set<Exemption> exemptions() {
    return EXEMPTIONS.get();
  }

  /**
   * Returns the message with which the caller describes the current write, like a commit message;
   * empty if there is none.
   */
  public static String message() {
    return MESSAGE.get();
  }

  /**
   * Returns the consumer that adds notes for the client, such as warnings about an accepted write,
   * to the response headers of the current call.
   */
  public static Consumer<String> notes() {
    return CURRENT.get();
  }

  /**
   * Copies the Holdfast headers of an HTTP write request, such as its message and the checks to
   * skip, to the metadata of the gRPC call.
   */
  public static void forwardRequest(UnaryOperator<String> http, Metadata metadata) {
    for (Metadata.Key<String> header : List.of(ClientApi.OVERRIDE_SCHEMA, ClientApi.EMERGENCY)) {
      if (Boolean.parseBoolean(http.apply(header.name()))) {
        metadata.put(header, "true");
      }
    }
    String message = http.apply(MESSAGE_TEXT.name());
    if (message != null) {
      metadata.put(MESSAGE_BYTES, unescaped(message));
    }
  }

  /**
   * Decodes a percent-encoded header, in which each character is one byte. A percent sign that
   * starts no escape is kept.
   */
  private static byte[] unescaped(String header) {
    return ESCAPE
        .matcher(header)
        .replaceAll(
            found ->
                Matcher.quoteReplacement(Character.toString(Integer.parseInt(found.group(1), 16))))
        .getBytes(StandardCharsets.ISO_8859_1);
  }

  private static String messageOf(Metadata request) {
    String text = request.get(MESSAGE_TEXT);
    byte[] bytes = text == null ? request.get(MESSAGE_BYTES) : unescaped(text);
    return bytes == null ? "" : new String(bytes, StandardCharsets.UTF_8);
  }

  /**
   * Copies the {@code Holdfast-Note} header, which has warnings for the client, from a gRPC
   * response to an HTTP response.
   *
   * @param http sets an HTTP response header, given its name and value
   */
  public static void forward(Metadata headers, BiConsumer<String, String> http) {
    if (headers.containsKey(HEADER)) {
      http.accept(NAME, headers.get(HEADER));
    }
  }

  @Override
  public <Q, R> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, R> call, Metadata request, ServerCallHandler<Q, R> next) {
    if (call.getMethodDescriptor()
        .getFullMethodName()
        .equals(KVGrpc.getRangeMethod().getFullMethodName())) {
      return next.startCall(call, request);
    }
    String message = messageOf(request);
    if (message.length() > Annotation.MESSAGE_CHARS_MAX) {
      call.close(
          Status.INVALID_ARGUMENT.withDescription(
              "holdfast: a message can have at most 1,000 characters"),
          new Metadata());
      return new ServerCall.Listener<>() {};
    }
    Set<Exemption> asked = EnumSet.noneOf(Exemption.class);
    if (Boolean.parseBoolean(request.get(ClientApi.OVERRIDE_SCHEMA))) {
      asked.add(Exemption.SCHEMA_OVERRIDE);
    }
    if (Boolean.parseBoolean(request.get(ClientApi.EMERGENCY))) {
      asked.add(Exemption.EMERGENCY);
    }
    Set<String> notes = new CopyOnWriteArraySet<>();
    ServerCall<Q, R> noting =
        new SimpleForwardingServerCall<>(call) {
          @Override
          public void sendHeaders(Metadata headers) {
            if (!notes.isEmpty()) {
              String text = String.join("; ", notes).replace("; accepted, but ", "; also, ");
              headers.put(HEADER, NoteHeader.encode(text, CHARS_MAX));
            }
            super.sendHeaders(headers);
          }
        };
    return Contexts.interceptCall(
        Context.current().withValues(CURRENT, notes::add, EXEMPTIONS, asked, MESSAGE, message),
        noting,
        request,
        next);
  }
}
