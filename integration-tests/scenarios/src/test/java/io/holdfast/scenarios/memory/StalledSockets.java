package io.holdfast.scenarios.memory;

import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.Message;
import io.holdfast.harness.MemberProcess;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;

/** HTTP/1.1 connections that read the status line of their response and nothing after it. */
final class StalledSockets implements StalledClients {
  private static final int RECEIVE_BUFFER_BYTES = 4096;
  private static final String OK = "HTTP/1.1 200";
  private static final List<String> REFUSALS = List.of("HTTP/1.1 413", "HTTP/1.1 429");

  private final List<Socket> sockets = new ArrayList<>();
  private final List<Socket> served = new ArrayList<>();

  private StalledSockets(MemberProcess member, int count, String request, BooleanSupplier leave)
      throws IOException {
    URI address = URI.create("http://" + member.endpoint());
    for (int i = 0; i < count; i++) {
      Socket socket = new Socket();
      sockets.add(socket);
      socket.setReceiveBufferSize(RECEIVE_BUFFER_BYTES);
      socket.setSoTimeout((int) Waiting.TIMEOUT.toMillis());
      socket.connect(new InetSocketAddress(address.getHost(), address.getPort()));
      socket.getOutputStream().write(request.getBytes(StandardCharsets.UTF_8));
    }
    List<Socket> waiting = new ArrayList<>(sockets);
    while (!waiting.isEmpty()) {
      Waiting.until(
          () -> {
            if (leave.getAsBoolean()) {
              closeAll(served);
              served.clear();
            }
            return waiting.removeIf(this::readStatus);
          },
          () -> waiting.size() + " of " + count + " requests have no response");
    }
  }

  /** Returns whether the status has arrived. */
  private boolean readStatus(Socket socket) {
    try {
      if (socket.getInputStream().available() < OK.length()) {
        return false;
      }
      String status =
          new String(socket.getInputStream().readNBytes(OK.length()), StandardCharsets.UTF_8);
      if (status.equals(OK)) {
        served.add(socket);
      } else {
        assertTrue(REFUSALS.contains(status), status);
      }
      return true;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  static StalledSockets get(MemberProcess member, int count, String path) throws IOException {
    return send(member, count, path, "", () -> false);
  }

  static StalledSockets post(MemberProcess member, int count, String path, Message message)
      throws IOException {
    return send(member, count, path, Json.of(message), () -> false);
  }

  /**
   * Sends POST requests, or GET requests if the body is empty.
   *
   * @param leave whether the clients that have been served disconnect, to make room for the rest
   */
  static StalledSockets send(
      MemberProcess member, int count, String path, String json, BooleanSupplier leave)
      throws IOException {
    String request =
        json.isEmpty() ? head(member, "GET", path) + "\r\n" : postText(member, path, json);
    return new StalledSockets(member, count, request, leave);
  }

  private static String postText(MemberProcess member, String path, String json) {
    return head(member, "POST", path)
        + "Content-Type: application/json\r\nContent-Length: "
        + json.length()
        + "\r\n\r\n"
        + json;
  }

  private static String head(MemberProcess member, String method, String path) {
    return method + " " + path + " HTTP/1.1\r\nHost: " + member.endpoint() + "\r\n";
  }

  @Override
  public void assertSomeWereDropped() {
    Waiting.until(
        () -> served.stream().anyMatch(StalledSockets::drainsToEnd),
        () -> "none of " + served.size() + " connections was closed");
  }

  /** Reads what has arrived, and returns whether the member has closed the connection. */
  private static boolean drainsToEnd(Socket socket) {
    try {
      socket.setSoTimeout(20);
      socket.getInputStream().transferTo(OutputStream.nullOutputStream());
      return true;
    } catch (SocketTimeoutException stillOpen) {
      return false;
    } catch (SocketException reset) {
      return true;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void close() {
    closeAll(sockets);
  }

  private static void closeAll(List<Socket> sockets) {
    try {
      for (Socket socket : sockets) {
        socket.close();
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
