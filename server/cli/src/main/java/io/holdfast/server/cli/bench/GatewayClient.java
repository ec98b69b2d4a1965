package io.holdfast.server.cli.bench;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.holdfast.server.cli.access.Access;
import io.holdfast.server.cli.access.Endpoint;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/**
 * The requests of a {@link LightLoad} through the JSON gateway. Blocking connections add less
 * latency of their own than the JDK's asynchronous HTTP client.
 */
final class GatewayClient implements LightLoad.Client {
  private static final int THREADS = 16;

  private final Access access;
  private final ExecutorService threads = Executors.newFixedThreadPool(THREADS);

  GatewayClient(Access access) {
    if (access.secure() || access.login().isPresent()) {
      throw new BenchFailure("--gateway supports neither TLS nor --user; omit it to use gRPC");
    }
    this.access = access;
  }

  @Override
  public CompletableFuture<?> put(int number, ByteString key, ByteString value) {
    return send(
        number, "put", "{\"key\":\"" + base64(key) + "\",\"value\":\"" + base64(value) + "\"}");
  }

  @Override
  public CompletableFuture<?> get(int number, ByteString key) {
    return send(number, "range", "{\"key\":\"" + base64(key) + "\"}");
  }

  private static String base64(ByteString bytes) {
    return Base64.getEncoder().encodeToString(bytes.toByteArray());
  }

  private CompletableFuture<?> send(int number, String method, String body) {
    Endpoint endpoint = access.endpoints().get(number % access.endpoints().size());
    return CompletableFuture.runAsync(() -> post(endpoint, method, body), threads);
  }

  private void post(Endpoint endpoint, String method, String body) {
    try {
      URI url =
          new URI("http", null, endpoint.host(), endpoint.port(), "/v3/kv/" + method, null, null);
      HttpURLConnection call = (HttpURLConnection) url.toURL().openConnection(Proxy.NO_PROXY);
      call.setConnectTimeout(Math.toIntExact(access.dialTimeout().toMillis()));
      call.setReadTimeout(Math.toIntExact(access.commandTimeout().toMillis()));
      call.setRequestProperty("Content-Type", "application/json");
      call.setDoOutput(true);
      try (OutputStream request = call.getOutputStream()) {
        request.write(body.getBytes(StandardCharsets.US_ASCII));
      }
      try (InputStream response = call.getInputStream()) {
        response.readAllBytes();
      }
    } catch (IOException | URISyntaxException e) {
      throw Status.UNKNOWN.withDescription(e.toString()).asRuntimeException();
    }
  }

  @Override
  public void close() {
    threads.shutdownNow();
  }
}
