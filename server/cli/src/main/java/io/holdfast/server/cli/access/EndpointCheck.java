package io.holdfast.server.cli.access;

import com.google.common.base.Throwables;
import io.grpc.Channel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.holdfast.api.etcdserverpb.MaintenanceGrpc;
import io.holdfast.api.etcdserverpb.StatusRequest;
import io.holdfast.api.etcdserverpb.StatusResponse;
import io.netty.handler.ssl.NotSslRecordException;
import io.netty.handler.ssl.SslHandshakeTimeoutException;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;

/**
 * Looks for what stands between this machine and a member, after a request has failed: the request
 * itself only knows that no answer came.
 */
final class EndpointCheck {
  /** For a member that accepts a connection; a first handshake is slow on a loaded machine. */
  private static final int ANSWER_MILLIS = 10_000;

  private static final int TLS_ALERT = 0x15;
  private static final int TLS_HANDSHAKE = 0x16;

  /** The connection preface and an empty SETTINGS frame. */
  private static final String HTTP2_PREFACE = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\4\0\0\0\0\0";

  private final Access access;
  private final int answerMillis;
  private final Channels channels;

  EndpointCheck(Access access) {
    this(access, ANSWER_MILLIS);
  }

  EndpointCheck(Access access, int answerMillis) {
    this.access = access;
    this.answerMillis = answerMillis;
    this.channels = new Channels(access);
  }

  /** Empty when the member answers, and is one that could have served the request. */
  Optional<Obstacle> look(Endpoint endpoint) {
    return channels.call(endpoint, channel -> look(endpoint, channel));
  }

  private Optional<Obstacle> look(Endpoint endpoint, Channel channel) {
    try {
      StatusResponse status =
          MaintenanceGrpc.newBlockingStub(channel)
              .withDeadlineAfter(answerMillis, TimeUnit.MILLISECONDS)
              .status(StatusRequest.getDefaultInstance());
      if (status.getIsLearner()) {
        return Optional.of(Obstacle.LEARNER);
      }
      return status.getLeader() == 0 ? Optional.of(Obstacle.NO_LEADER) : Optional.empty();
    } catch (StatusRuntimeException failed) {
      return obstacle(endpoint, failed.getStatus());
    }
  }

  private Optional<Obstacle> obstacle(Endpoint endpoint, Status status) {
    List<Throwable> causes =
        status.getCause() == null ? List.of() : Throwables.getCausalChain(status.getCause());
    if (endpoint.isUnixSocket() && !Files.exists(Path.of(endpoint.host()))) {
      return Optional.of(Obstacle.NO_SOCKET);
    }
    if (has(causes, UnknownHostException.class)) {
      return Optional.of(Obstacle.UNKNOWN_HOST);
    }
    if (has(causes, io.netty.channel.ConnectTimeoutException.class)) {
      return Optional.of(Obstacle.NO_ANSWER);
    }
    if (has(causes, ConnectException.class)) {
      return Optional.of(Obstacle.CONNECTION_REFUSED);
    }
    if (has(causes, NotSslRecordException.class)) {
      return Optional.of(Obstacle.PLAIN_TEXT_EXPECTED);
    }
    if (has(causes, SslHandshakeTimeoutException.class)) {
      return Optional.of(Obstacle.NO_ANSWER);
    }
    if (has(causes, SSLException.class)) {
      return Optional.of(ofTls(causes));
    }
    // Only a response proves the other protocol. A frozen member is silent in both.
    if (!endpoint.isUnixSocket()
        && (access.secure() ? speaksPlainText(endpoint) : speaksTls(endpoint))) {
      return Optional.of(access.secure() ? Obstacle.PLAIN_TEXT_EXPECTED : Obstacle.TLS_EXPECTED);
    }
    return switch (status.getCode()) {
      case DEADLINE_EXCEEDED -> Optional.of(Obstacle.NO_ANSWER);
      case UNAVAILABLE, INTERNAL, UNKNOWN, UNIMPLEMENTED -> Optional.of(Obstacle.NO_STORE);
      // An answer of the store, be it a refusal.
      default -> Optional.empty();
    };
  }

  private static boolean has(List<Throwable> causes, Class<? extends Throwable> type) {
    return causes.stream().anyMatch(type::isInstance);
  }

  private Obstacle ofTls(List<Throwable> causes) {
    if (has(causes, CertificateExpiredException.class)
        || has(causes, CertificateNotYetValidException.class)) {
      return Obstacle.EXPIRED;
    }
    if (has(causes, CertPathBuilderException.class)) {
      return Obstacle.UNKNOWN_AUTHORITY;
    }
    if (has(causes, CertificateException.class)) {
      return Obstacle.WRONG_NAME;
    }
    if (has(causes, GeneralSecurityException.class)) {
      return Obstacle.UNKNOWN_AUTHORITY;
    }
    // What is left is an alert that the member has sent; its name is all that tells which one.
    boolean ofCertificate =
        causes.stream()
            .map(cause -> String.valueOf(cause.getMessage()))
            .anyMatch(text -> text.contains("certificate") || text.contains("unknown_ca"));
    if (!ofCertificate) {
      return Obstacle.NO_COMMON_TLS;
    }
    return access.certificate().isPresent()
        ? Obstacle.CERTIFICATE_REFUSED
        : Obstacle.CERTIFICATE_DEMANDED;
  }

  /** Says hello as TLS does; whoever speaks it answers with a record of TLS, if only to refuse. */
  private boolean speaksTls(Endpoint endpoint) {
    try {
      SSLEngine engine = SSLContext.getDefault().createSSLEngine();
      engine.setUseClientMode(true);
      ByteBuffer hello = ByteBuffer.allocate(engine.getSession().getPacketBufferSize());
      engine.wrap(ByteBuffer.allocate(0), hello);
      int answer = firstByte(endpoint, Arrays.copyOf(hello.array(), hello.position()));
      return answer == TLS_ALERT || answer == TLS_HANDSHAKE;
    } catch (SSLException | GeneralSecurityException noTlsInThisJvm) {
      return false;
    }
  }

  /** Starts HTTP/2 without TLS. The server's first frame is short, so its length starts with 0. */
  private boolean speaksPlainText(Endpoint endpoint) {
    return firstByte(endpoint, HTTP2_PREFACE.getBytes(StandardCharsets.US_ASCII)) == 0;
  }

  /** Returns the first byte of the response to a request, or -1 if there is no response. */
  private int firstByte(Endpoint endpoint, byte[] request) {
    try (Socket socket = new Socket()) {
      socket.connect(new InetSocketAddress(endpoint.host(), endpoint.port()), answerMillis);
      socket.setSoTimeout(answerMillis);
      socket.getOutputStream().write(request);
      return socket.getInputStream().read();
    } catch (IOException silent) {
      return -1;
    }
  }
}
