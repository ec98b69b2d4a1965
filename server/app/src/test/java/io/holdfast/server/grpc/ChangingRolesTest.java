package io.holdfast.server.grpc;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import io.holdfast.api.etcdserverpb.AuthGrpc;
import io.holdfast.api.etcdserverpb.AuthenticateRequest;
import io.holdfast.api.etcdserverpb.KVGrpc;
import io.holdfast.api.etcdserverpb.PutRequest;
import io.holdfast.driver.Connection;
import io.holdfast.driver.Drivers;
import java.nio.file.Path;
import java.util.Properties;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The driver, and so every command, works while other users' roles keep changing. */
@Tag("unit")
@Timeout(300)
class ChangingRolesTest {
  @TempDir Path directory;

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void signInsAndRequestsSucceed(boolean jwt) throws Exception {
    Properties properties = new Properties();
    properties.setProperty("user", "root");
    properties.setProperty("password", ChangingRoles.PASSWORD);
    properties.setProperty("requestTimeout", "120s");
    try (ChangingRoles store = new ChangingRoles(directory, jwt)) {
      if (jwt) {
        // As in etcd, each change outdates a signed token, so the driver has to outlast them.
        store.stopAfter(40);
      }
      for (int i = 0; i < 2; i++) {
        try (Connection connection = Drivers.connect("etcd://" + store.endpoint(), properties)) {
          connection.put("key", "value " + i);
          assertEquals("value " + i, connection.get("key").orElseThrow().value().asUtf8());
        }
      }
    }
  }

  /** Other clients do not retry as the driver does. */
  @Test
  void theMemberRetriesForAClientWithASimpleToken() throws Exception {
    try (ChangingRoles store = new ChangingRoles(directory, false)) {
      ManagedChannel channel =
          Grpc.newChannelBuilder(store.endpoint(), InsecureChannelCredentials.create()).build();
      try {
        for (int i = 0; i < 20; i++) {
          signInAndPut(channel);
        }
      } finally {
        channel.shutdownNow();
      }
    }
  }

  private static void signInAndPut(ManagedChannel channel) {
    AuthenticateRequest root =
        AuthenticateRequest.newBuilder()
            .setName("root")
            .setPassword(ChangingRoles.PASSWORD)
            .build();
    Metadata headers = new Metadata();
    headers.put(
        Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER),
        AuthGrpc.newBlockingStub(channel).authenticate(root).getToken());
    KVGrpc.newBlockingStub(channel)
        .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers))
        .put(PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("key")).build());
  }
}
