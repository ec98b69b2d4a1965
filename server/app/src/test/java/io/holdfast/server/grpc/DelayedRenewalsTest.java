package io.holdfast.server.grpc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.Channel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.stub.MetadataUtils;
import io.holdfast.api.etcdserverpb.LeaseGrantRequest;
import io.holdfast.api.etcdserverpb.LeaseGrpc;
import io.holdfast.api.etcdserverpb.LeaseKeepAliveRequest;
import io.holdfast.api.etcdserverpb.LeaseKeepAliveResponse;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Keep-alive streams that allow a delay, on a real member. */
@Tag("unit")
@Timeout(120)
class DelayedRenewalsTest {
  @TempDir Path directory;
  private LiveMember member;
  private Users users;

  @BeforeEach
  void start() throws Exception {
    member = LiveMember.start(directory);
    users = new Users(member.channel());
    users.add("root");
    users.add("alice");
  }

  @AfterEach
  void stop() throws Exception {
    member.close();
  }

  @Test
  void delayedRenewalsAreAllAnsweredButNeedAValidToken() throws Exception {
    users.turnOn();
    Channel alice = users.signedIn("alice");
    LeaseGrpc.newBlockingStub(alice)
        .leaseGrant(LeaseGrantRequest.newBuilder().setID(7).setTTL(60).build());
    Metadata headers = new Metadata();
    headers.put(Metadata.Key.of("holdfast-renewal-delay", Metadata.ASCII_STRING_MARSHALLER), "100");
    LeaseGrpc.LeaseStub delayed =
        LeaseGrpc.newStub(alice)
            .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers));
    StreamProbe<LeaseKeepAliveRequest, LeaseKeepAliveResponse> many = new StreamProbe<>();
    delayed.leaseKeepAlive(many);
    for (long id = 1; id <= 100; id++) {
      many.send(LeaseKeepAliveRequest.newBuilder().setID(id).build());
    }
    many.halfClose();
    Map<Long, Long> ttls = new HashMap<>();
    while (ttls.size() < 100) {
      LeaseKeepAliveResponse response = many.next();
      ttls.put(response.getID(), response.getTTL());
    }
    assertTrue(many.end().isOk());
    ttls.values().removeIf(ttl -> ttl == 0);
    assertEquals(Map.of(7L, 60L), ttls);

    StreamProbe<LeaseKeepAliveRequest, LeaseKeepAliveResponse> stream = new StreamProbe<>();
    delayed.leaseKeepAlive(stream);
    LeaseKeepAliveRequest renewal = LeaseKeepAliveRequest.newBuilder().setID(7).build();
    stream.send(renewal);
    assertEquals(60, stream.next().getTTL());
    users.turnOff();
    users.turnOn();
    stream.send(renewal);
    assertEquals(Status.Code.UNAUTHENTICATED, stream.end().getCode());
  }
}
