package io.holdfast.scenarios.markers;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.common.reflect.ClassPath;
import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import io.grpc.CallOptions;
import io.grpc.ClientInterceptors;
import io.grpc.Context;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServiceDescriptor;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Base64;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Sends requests by gRPC, the JSON gateway and the REST API, and notes which operations it has
 * used. The operations come from the service descriptors and the server's OpenAPI documents. A
 * response is text that starts with {@code ok} or {@code refused}, and includes the headers.
 */
final class Apis implements AutoCloseable {
  private static final Duration PATIENCE = Duration.ofMinutes(1);
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final String REST = "/api/v1";
  private static final Pattern ENDLESS = Pattern.compile("(?i).*/(watch|observe)\\b.*");

  /** An endless stream is read up to its first event. */
  private static final Pattern EVENT = Pattern.compile("\"(events|kv|canceled)\"|^data:");

  /** How an RPC is sent. */
  enum Transport {
    GRPC,
    GATEWAY
  }

  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private final Map<String, ManagedChannel> channels = new HashMap<>();
  private final Map<String, MethodDescriptor<?, ?>> rpcs = new TreeMap<>();
  private final Map<String, String> gatewayPaths = new TreeMap<>();
  private final Map<String, Pattern> routes = new TreeMap<>();
  private final Set<String> used = new TreeSet<>();

  Apis(String endpoint) throws Exception {
    for (ClassPath.ClassInfo type :
        ClassPath.from(Apis.class.getClassLoader())
            .getTopLevelClassesRecursive("io.holdfast.api")) {
      if (type.getSimpleName().endsWith("Grpc")) {
        ServiceDescriptor service =
            (ServiceDescriptor) type.load().getMethod("getServiceDescriptor").invoke(null);
        service.getMethods().forEach(one -> rpcs.put(shortName(one.getFullMethodName()), one));
      }
    }
    for (Map.Entry<String, JsonNode> path : paths(endpoint, "/v3/openapi.json")) {
      gatewayPaths.put(shortName(path.getValue().at("/post/summary").asText()), path.getKey());
    }
    for (Map.Entry<String, JsonNode> path : paths(endpoint, REST + "/openapi.json")) {
      String template = path.getKey().substring(REST.length());
      String form = template.replace("{name}", "[^/?]+").replaceAll("\\{\\w+}", ".+");
      for (Map.Entry<String, JsonNode> operation : path.getValue().properties()) {
        String method = operation.getKey().toUpperCase(Locale.ROOT) + " ";
        routes.put(method + template, Pattern.compile(method + form + "(\\?.*)?"));
      }
    }
  }

  private static String shortName(String rpc) {
    return rpc.substring(rpc.lastIndexOf('.') + 1);
  }

  private Set<Map.Entry<String, JsonNode>> paths(String endpoint, String document)
      throws Exception {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("http://" + endpoint + document)).build();
    return JSON.readTree(http.send(request, HttpResponse.BodyHandlers.ofString()).body())
        .get("paths")
        .properties();
  }

  /** The RPCs, such as {@code KV/Put}, and routes, such as {@code GET /keys}, not used so far. */
  Set<String> unused() {
    Set<String> unused = new TreeSet<>(rpcs.keySet());
    unused.addAll(gatewayPaths.keySet());
    unused.addAll(routes.keySet());
    unused.removeAll(used);
    return unused;
  }

  /**
   * Sends a request: an RPC with its message in protobuf's text format, or a method and a path of
   * the REST API with a body in which apostrophes stand for quotes.
   */
  String send(String endpoint, Transport transport, String request, Map<String, String> headers)
      throws Exception {
    String[] words = (request + " ").split(" ", 2);
    MethodDescriptor<?, ?> rpc = rpcs.get(words[0]);
    if (rpc == null) {
      String[] rest = words[1].split(" ", 2);
      routes.forEach(
          (name, form) -> {
            if (form.matcher(words[0] + " " + rest[0]).matches()) {
              used.add(name);
            }
          });
      return http(endpoint, words[0], REST + rest[0], rest[1].strip().replace('\'', '"'), headers);
    }
    used.add(words[0]);
    Message.Builder message =
        ((Message)
                ((MethodDescriptor.PrototypeMarshaller<?>) rpc.getRequestMarshaller())
                    .getMessagePrototype())
            .newBuilderForType();
    TextFormat.merge(words[1], message);
    return transport == Transport.GATEWAY && gatewayPaths.containsKey(words[0])
        ? http(endpoint, "POST", gatewayPaths.get(words[0]), json(message.build()), headers)
        : grpc(endpoint, rpc, message.build(), headers);
  }

  private String http(
      String endpoint, String method, String path, String body, Map<String, String> headers)
      throws IOException, InterruptedException {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create("http://" + endpoint + path))
            .timeout(PATIENCE)
            .method(method, HttpRequest.BodyPublishers.ofString(body, UTF_8));
    headers.forEach(request::header);
    if (method.equals("PATCH")) {
      request.header("Content-Type", "application/merge-patch+json");
    }
    HttpResponse<Stream<String>> response =
        http.send(request.build(), HttpResponse.BodyHandlers.ofLines());
    StringBuilder text = new StringBuilder(response.statusCode() < 300 ? "ok " : "refused ");
    text.append(response.statusCode()).append(' ').append(response.headers().map());
    try (Stream<String> lines = response.body()) {
      Iterator<String> next = lines.iterator();
      boolean reading = true;
      while (reading && next.hasNext()) {
        reading = append(text, path, next.next());
      }
    }
    return text.toString();
  }

  private <Q, R> String grpc(
      String endpoint, MethodDescriptor<Q, R> rpc, Message request, Map<String, String> headers)
      throws Exception {
    Metadata sent = new Metadata();
    headers.forEach(
        (name, value) -> sent.put(Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER), value));
    AtomicReference<Metadata> received = new AtomicReference<>();
    AtomicReference<Metadata> trailers = new AtomicReference<>();
    ManagedChannel channel =
        channels.computeIfAbsent(
            endpoint,
            target -> Grpc.newChannelBuilder(target, InsecureChannelCredentials.create()).build());
    StringBuilder text = new StringBuilder();
    try (Context.CancellableContext call = Context.current().withCancellation()) {
      Iterator<R> responses =
          call.call(
              () ->
                  ClientCalls.blockingServerStreamingCall(
                      ClientInterceptors.intercept(
                          channel,
                          MetadataUtils.newAttachHeadersInterceptor(sent),
                          MetadataUtils.newCaptureMetadataInterceptor(received, trailers)),
                      rpc.toBuilder().setType(MethodDescriptor.MethodType.SERVER_STREAMING).build(),
                      CallOptions.DEFAULT.withDeadlineAfter(PATIENCE.toSeconds(), TimeUnit.SECONDS),
                      rpc.parseRequest(request.toByteString().newInput())));
      boolean reading = true;
      while (reading && responses.hasNext()) {
        reading = append(text, rpc.getFullMethodName(), json((Message) responses.next()));
      }
      return "ok " + received.get() + trailers.get() + text;
    } catch (StatusRuntimeException refusal) {
      return "refused " + refusal.getMessage() + received.get() + trailers.get() + text;
    }
  }

  /** Returns whether to read on. */
  private static boolean append(StringBuilder text, String operation, String line) {
    text.append('\n').append(line);
    return !(ENDLESS.matcher(operation).matches() && EVENT.matcher(line).find());
  }

  /** In the gateway's form. */
  private static String json(Message message) {
    return JSON.valueToTree(plain(message)).toString();
  }

  private static Object plain(Object value) {
    if (value instanceof Message message) {
      Map<String, Object> fields = new TreeMap<>();
      message.getAllFields().forEach((field, one) -> fields.put(field.getName(), plain(one)));
      return fields;
    } else if (value instanceof List<?> list) {
      return list.stream().map(Apis::plain).toList();
    } else if (value instanceof ByteString bytes) {
      return Base64.getEncoder().encodeToString(bytes.toByteArray());
    }
    return value instanceof Long || value instanceof EnumValueDescriptor ? value.toString() : value;
  }

  @Override
  public void close() {
    channels.values().forEach(ManagedChannel::shutdownNow);
  }
}
