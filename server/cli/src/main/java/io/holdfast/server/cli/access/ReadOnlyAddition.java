package io.holdfast.server.cli.access;

import io.grpc.Channel;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import io.holdfast.api.etcdserverpb.ClusterGrpc;
import io.holdfast.api.etcdserverpb.MemberAddRequest;
import io.holdfast.driver.admin.Member;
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
   * @return the new member; a plain learner on etcd
   */
  public static Member add(Access voter, List<String> peerUrls) {
    return new Channels(voter)
        .use(
            voter.endpoints().get(0),
            Action.ofRoot("add", "a read-only member"),
            channel -> add(channel, voter, peerUrls));
  }

  private static Member add(Channel channel, Access voter, List<String> peerUrls) {
    Metadata headers = new Metadata();
    headers.put(READ_ONLY, "true");
    var added =
        ClusterGrpc.newBlockingStub(channel)
            .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers))
            .withDeadlineAfter(
                voter.dialTimeout().plus(voter.commandTimeout()).toMillis(), TimeUnit.MILLISECONDS)
            .memberAdd(
                MemberAddRequest.newBuilder().addAllPeerURLs(peerUrls).setIsLearner(true).build())
            .getMember();
    return new Member(added.getID(), "", added.getPeerURLsList(), List.of(), true);
  }
}
