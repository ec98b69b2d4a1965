package io.holdfast.server.transport;

import io.grpc.CallOptions;
import io.grpc.ClientInterceptor;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.ClientCalls;
import io.holdfast.server.apply.Command;
import io.holdfast.server.apply.MemberRecord;
import io.holdfast.server.error.EtcdError;
import io.holdfast.server.error.StoreException;
import io.holdfast.server.input.MemberNames;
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
import java.util.function.Function;

/**
 * Asks a running member who belongs to its cluster, as one does who is not (or not knowingly) a
 * member: over a connection of its own, before anything is started or written.
 */
public final class MemberInquiry {
  /** The closed channel's last tasks need the event loop a little longer. */
  static final long QUIET_MILLIS = 200;

  private static final String TLS = "TLS: ";
  private static final long SHUTDOWN_MILLIS_MAX = 2_000;
  private static final long CHANGE_MILLIS_MAX = 10_000;
  private static final int ANSWER_BYTES_MAX = 4 << 20;

  private MemberInquiry() {}

  /**
   * What a member said.
   *
   * @param removedIds ids that were in the cluster and never will be again
   * @param candidateId the ID that an {@link Availability#EMPTY} process wants to have
   */
  public record Answer(
      long clusterId,
      List<MemberRecord> members,
      Set<Long> removedIds,
      Availability availability,
      long candidateId) {
    /** The membership alone. */
    public Answer(long clusterId, List<MemberRecord> members, Set<Long> removedIds) {
      this(clusterId, members, removedIds, Availability.UNKNOWN, 0);
    }
  }

  /**
   * A process that is about to become a member.
   *
   * @param version its etcd API version and feature level
   */
  public record Applicant(long clusterId, long memberId, List<String> peerUrls, String version) {}

  /** The member that was asked for a change does not lead. */
  public static final class NotLeader extends IOException {
    private static final long serialVersionUID = 1L;
  }

  /**
   * Asks, and waits for the answer.
   *
   * @param peerUrl where the member is reached by its peers
   * @throws IOException when there is no answer in time, with the reason in a few words
   */
  public static Answer ask(String peerUrl, PeerSecurity security, long millisMax)
      throws IOException {
    return call(
        peerUrl,
        security,
        Handshake.stranger(),
        channel -> {
          PeerMembersResponse response =
              ClientCalls.blockingUnaryCall(
                  channel,
                  PeerMethods.MEMBERS,
                  within(millisMax),
                  PeerMembersRequest.getDefaultInstance());
          return new Answer(
              response.getClusterId(),
              MembershipMessages.members(response.getMembersList()),
              Set.copyOf(response.getRemovedIdsList()),
              MembershipMessages.availability(response.getAvailability()),
              response.getCandidateId());
        });
  }

  /**
   * Asks the leader for a change with the call that followers use, which earlier releases know too.
   *
   * @return the members after the change
   * @throws IOException when it was refused or its outcome is unknown, with the reason
   */
  public static List<MemberRecord> change(
      Applicant self, MemberRecord leader, Command.MembershipChange change, PeerSecurity security)
      throws IOException {
    PeerBook book = new PeerBook(self.memberId(), self.peerUrls(), self::version);
    return call(
        leader.peerUrls().get(0),
        security,
        // A removal is noticed in the next inquiry.
        Handshake.client(self.clusterId(), self.memberId(), leader.memberId(), book, () -> {}),
        channel ->
            MembershipMessages.members(
                ClientCalls.blockingUnaryCall(
                        channel,
                        PeerMethods.CHANGE_MEMBERSHIP,
                        within(CHANGE_MILLIS_MAX),
                        MembershipMessages.request(change))
                    .getMembersList()));
  }

  private static CallOptions within(long millis) {
    return CallOptions.DEFAULT.withDeadlineAfter(millis, TimeUnit.MILLISECONDS);
  }

  private static <T> T call(
      String peerUrl,
      PeerSecurity security,
      ClientInterceptor handshake,
      Function<ManagedChannel, T> exchange)
      throws IOException {
    MemberUrl url = MemberUrl.parse(peerUrl);
    EventLoopGroup eventLoop =
        new NioEventLoopGroup(1, new DefaultThreadFactory("holdfast-inquiry", true));
    try {
      NettyChannelBuilder builder =
          MemberNames.channelTo(url, eventLoop)
              .directExecutor()
              .disableRetry()
              .maxInboundMessageSize(ANSWER_BYTES_MAX)
              .intercept(handshake);
      security.protect(builder, url);
      return call(builder.build(), exchange);
    } finally {
      eventLoop.shutdownGracefully(QUIET_MILLIS, SHUTDOWN_MILLIS_MAX, TimeUnit.MILLISECONDS);
    }
  }

  private static <T> T call(ManagedChannel channel, Function<ManagedChannel, T> exchange)
      throws IOException {
    try {
      return exchange.apply(channel);
    } catch (StatusRuntimeException e) {
      if (PeerCalls.failure(e.getStatus()) instanceof StoreException refusal) {
        throw refusal.error() == EtcdError.NOT_LEADER
            ? new NotLeader()
            : new IOException(refusal.getMessage(), e);
      }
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
