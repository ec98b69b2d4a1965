package io.holdfast.scenarios.memory;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import io.holdfast.api.etcdserverpb.AuthEnableRequest;
import io.holdfast.api.etcdserverpb.AuthGrpc;
import io.holdfast.api.etcdserverpb.AuthRoleAddRequest;
import io.holdfast.api.etcdserverpb.AuthUserAddRequest;
import io.holdfast.api.etcdserverpb.AuthUserGrantRoleRequest;
import io.holdfast.api.etcdserverpb.AuthenticateRequest;
import io.holdfast.api.etcdserverpb.PutRequest;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Documents that are small in the store, and larger than the heap once they are parsed. */
@Tag("process")
@Tag("member-features")
class LargeDocumentsIT {
  private static final int DOCUMENTS = 15;
  private static final int LINES = 90_000;

  @TempDir static Path directory;

  @RegisterExtension static final SmallMember MEMBER = new SmallMember(() -> directory);

  @Test
  void aReaderGetsThePropertiesOrARefusal() {
    for (int i = 0; i < DOCUMENTS; i++) {
      putDocument("config/orders/" + i + ".properties", (char) ('a' + i), LINES);
    }
    putDocument("config/billing/all.properties", 'a', 100);
    String token = logInAsReader();

    WebClient.Response huge = properties("orders", token);
    if (huge.servedOr(413, 429)) {
      assertEquals(DOCUMENTS * LINES, huge.json().path("properties").size());
    }
    assertEquals(100, properties("billing", token).json().path("properties").size());
  }

  private static void putDocument(String key, char prefix, int lines) {
    String document =
        IntStream.range(0, lines)
            .mapToObj(i -> prefix + (i + "=1\n"))
            .collect(Collectors.joining());
    MEMBER
        .grpc()
        .kv()
        .put(
            PutRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8(key))
                .setValue(ByteString.copyFromUtf8(document))
                .build());
  }

  private static String logInAsReader() {
    AuthGrpc.AuthBlockingStub auth =
        GrpcClient.withDeadline(AuthGrpc.newBlockingStub(MEMBER.grpc().channel()));
    for (String name : List.of("root", "reader")) {
      auth.roleAdd(AuthRoleAddRequest.newBuilder().setName(name).build());
      auth.userAdd(AuthUserAddRequest.newBuilder().setName(name).setPassword(name).build());
      auth.userGrantRole(AuthUserGrantRoleRequest.newBuilder().setUser(name).setRole(name).build());
    }
    MEMBER.run("role", "grant-permission", "reader", "read", "config/", "--prefix");
    auth.authEnable(AuthEnableRequest.getDefaultInstance());
    return auth.authenticate(
            AuthenticateRequest.newBuilder().setName("reader").setPassword("reader").build())
        .getToken();
  }

  private static WebClient.Response properties(String application, String token) {
    WebClient web = MEMBER.web();
    return Waiting.result(
        web.send(
            web.request("/api/v1/properties?application=" + application)
                .header("Authorization", "Bearer " + token)
                .build()));
  }
}
