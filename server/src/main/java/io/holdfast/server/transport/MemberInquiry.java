package io.holdfast.server.transport;

import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.ClientCalls;
import io.holdfast.server.apply.MemberRecord;
import io.holdfast.server.input.MemberUrl;
import io.holdfast.server.transport.wire.PeerMembersRequest;
import io.holdfast.server.transport.wire.PeerMembersResponse;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.nio.NioEventLoopGroup;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Asks a running member who belongs to its cluster, as one does who is not (or not knowingly) a
 * member: over a connection of its own, before anything is started or written.
 */
public final class MemberInquiry {
  /** The closed channel's last tasks need the event loop a little longer. */
  private static final String TLS = "TLS: ";

  private static final long QUIET_MILLIS = 200;

  private static final long SHUTDOWN_MILLIS_MAX = 2_000;
  private static final int ANSWER_BYTES_MAX = 4 << 20;

  private MemberInquiry() {}

  /**
   * What a member said.
   *
   * @param removedIds ids that were in the cluster and never will be again
   */
  public record Answer(long clusterId, List<MemberRecord> members, Set<Long> removedIds) {}

  /**
   * Asks, and waits for the answer.
   *
   * @param peerUrl where the member is reached by its peers
   * @throws IOException when there is no answer in time, with the reason in a few words
   */
  public static Answer ask(String peerUrl, PeerSecurity security, long millisMax)
      throws IOException {
    EventLoopGroup eventLoop =
        new NioEventLoopGroup(1, new DefaultThreadFactory("holdfast-inquiry", true));
    try {
      return ask(MemberUrl.parse(peerUrl), security, millisMax, eventLoop);
    } finally {
      eventLoop.shutdownGracefully(QUIET_MILLIS, SHUTDOWN_MILLIS_MAX, TimeUnit.MILLISECONDS);
    }
  }

  private static Answer ask(
      MemberUrl url, PeerSecurity security, long millisMax, EventLoopGroup eventLoop)
      throws IOException {
    NettyChannelBuilder builder =
        MemberNames.channelTo(url, eventLoop)
            .directExecutor()
            .disableRetry()
            .maxInboundMessageSize(ANSWER_BYTES_MAX)
            .intercept(Handshake.stranger());
    security.protect(builder, url);
    ManagedChannel channel = builder.build();
    try {
      PeerMembersResponse response =
          ClientCalls.blockingUnaryCall(
              channel,
              PeerMethods.MEMBERS,
              CallOptions.DEFAULT.withDeadlineAfter(millisMax, TimeUnit.MILLISECONDS),
              PeerMembersRequest.getDefaultInstance());
      return new Answer(
          response.getClusterId(),
          MembershipMessages.members(response.getMembersList()),
          Set.copyOf(response.getRemovedIdsList()));
    } catch (StatusRuntimeException e) {
      throw new IOException(reason(e.getStatus()), e);
    } catch (IllegalArgumentException e) {
      throw new IOException("invalid response: " + e.getMessage(), e);
    } finally {
      channel.shutdownNow();
    }
  }

  /** Whether the message of a failed inquiry says that the member was reached but TLS failed. */
  public static boolean isTlsFailure(String reason) {
    return reason != null && reason.startsWith(TLS);
  }

  private static String reason(Status status) {
    if (status.getCode() == Status.Code.DEADLINE_EXCEEDED) {
      return "timed out waiting for a response";
    }
    Optional<String> tls = TlsFailure.of(status.getCause());
    if (tls.isPresent()) {
      return TLS + tls.get();
    }
    Throwable deepest = status.getCause();
    while (deepest != null && deepest.getCause() != null) {
      deepest = deepest.getCause();
    }
    return deepest != null && deepest.getMessage() != null
        ? deepest.getMessage()
        : status.getCode()
            + (status.getDescription() == null ? "" : ": " + status.getDescription());
  }
}
