package io.holdfast.server.cli.access;

import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.MetadataUtils;
import io.holdfast.api.etcdserverpb.ClusterGrpc;
import io.holdfast.api.etcdserverpb.MemberAddRequest;
import io.holdfast.driver.admin.Member;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.nio.NioEventLoopGroup;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Adds a read-only member to the cluster. It calls gRPC directly, because the request needs the
 * header {@code holdfast-read-only}, which the driver does not send.
 */
public final class ReadOnlyAddition {
  private static final Metadata.Key<String> READ_ONLY =
      Metadata.Key.of("holdfast-read-only", Metadata.ASCII_STRING_MARSHALLER);

  private ReadOnlyAddition() {}

  /**
   * Sends the request to add the member.
   *
   * @param voter the connection settings for one voting member
   * @return the new member; a plain learner if the contacted member runs an earlier release
   */
  public static Member add(Access voter, List<String> peerUrls) {
    Metadata headers = new Metadata();
    headers.put(READ_ONLY, "true");
    Channels channels = new Channels(voter);
    EventLoopGroup eventLoops = new NioEventLoopGroup(1);
    ManagedChannel channel = channels.builder(voter.endpoints().get(0), eventLoops).build();
    try {
      var added =
          ClusterGrpc.newBlockingStub(channels.signIn(channel).apply(channel))
              .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers))
              .withDeadlineAfter(
                  voter.dialTimeout().plus(voter.commandTimeout()).toMillis(),
                  TimeUnit.MILLISECONDS)
              .memberAdd(
                  MemberAddRequest.newBuilder().addAllPeerURLs(peerUrls).setIsLearner(true).build())
              .getMember();
      return new Member(added.getID(), "", added.getPeerURLsList(), List.of(), true);
    } catch (StatusRuntimeException failure) {
      throw voter.explain(Action.ofRoot("add", "a read-only member"), failure);
    } finally {
      channel.shutdownNow();
      eventLoops.shutdownGracefully(0, 1, TimeUnit.SECONDS);
    }
  }
}
