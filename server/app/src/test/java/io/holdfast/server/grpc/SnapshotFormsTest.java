package io.holdfast.server.grpc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.MetadataUtils;
import io.holdfast.api.etcdserverpb.MaintenanceGrpc;
import io.holdfast.api.etcdserverpb.SnapshotRequest;
import io.holdfast.api.etcdserverpb.SnapshotResponse;
import io.holdfast.driver.Connection;
import io.holdfast.driver.Drivers;
import io.holdfast.driver.admin.Administration;
import io.vertx.core.json.JsonObject;
import java.io.ByteArrayOutputStream;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Iterator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Who gets a snapshot in which form. */
@Tag("unit")
@Timeout(60)
class SnapshotFormsTest {
  private static final int BBOLT = 0xED0CDAED;
  private static final int BBOLT_AT = 16;

  @TempDir Path directory;

  @Test
  void theFormIsTheOneThatTheCallerExpects() throws Exception {
    try (LiveMember member = LiveMember.start(directory)) {
      assertTrue(isEtcds(snapshot(member, "etcd")));
      assertTrue(isEtcds(snapshot(member, " ETCD ")));
      assertFalse(isEtcds(snapshot(member, "holdfast")));
      // Like jetcd, this client uses grpc-java and sends no entry.
      assertTrue(isEtcds(snapshot(member, null)));
      assertFalse(isEtcds(driversSnapshot(member)));
      assertTrue(isEtcds(jsonSnapshot(member.address())));
      Status refused =
          assertThrows(StatusRuntimeException.class, () -> snapshot(member, "bolt")).getStatus();
      assertEquals(Status.Code.INVALID_ARGUMENT, refused.getCode());
      assertEquals(
          "holdfast-snapshot-form is \"bolt\": expected etcd or holdfast",
          refused.getDescription());
    }
  }

  private static byte[] driversSnapshot(LiveMember member) throws Exception {
    String address = "127.0.0.1:" + member.address().getPort();
    try (Connection store = Drivers.connect("etcd://" + address + "?applicationName=shop")) {
      ByteArrayOutputStream file = new ByteArrayOutputStream();
      Administration.of(store).maintenance().snapshot(address, file);
      return file.toByteArray();
    }
  }

  private static boolean isEtcds(byte[] begin) {
    return ByteBuffer.wrap(begin).order(ByteOrder.LITTLE_ENDIAN).getInt(BBOLT_AT) == BBOLT;
  }

  /** What the first message holds. */
  private static byte[] snapshot(LiveMember member, String form) {
    Metadata headers = new Metadata();
    if (form != null) {
      headers.put(Metadata.Key.of(SnapshotForms.NAME, Metadata.ASCII_STRING_MARSHALLER), form);
    }
    Iterator<SnapshotResponse> parts =
        MaintenanceGrpc.newBlockingStub(member.channel())
            .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers))
            .snapshot(SnapshotRequest.getDefaultInstance());
    byte[] first = parts.next().getBlob().toByteArray();
    while (parts.hasNext()) {
      parts.next();
    }
    return first;
  }

  private static byte[] jsonSnapshot(InetSocketAddress address) throws Exception {
    HttpRequest request =
        HttpRequest.newBuilder(
                URI.create("http://127.0.0.1:" + address.getPort() + "/v3/maintenance/snapshot"))
            .POST(HttpRequest.BodyPublishers.ofString("{}"))
            .build();
    String answer =
        HttpClient.newHttpClient().send(request, HttpResponse.BodyHandlers.ofString()).body();
    // Scripts written for etcd expect the data first; released ones may read the header.
    assertTrue(answer.startsWith("{\"result\":{\"blob\":"), answer.substring(0, 40));
    JsonObject result = new JsonObject(answer).getJsonObject("result");
    assertEquals("1", result.getJsonObject("header").getString("revision"));
    assertEquals("3.6.0", result.getString("version"));
    Matcher blob = Pattern.compile("\"blob\":\"([^\"]+)\"").matcher(answer);
    assertTrue(blob.find(), answer);
    return Base64.getDecoder().decode(blob.group(1));
  }
}
