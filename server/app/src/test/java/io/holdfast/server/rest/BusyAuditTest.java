package io.holdfast.server.rest;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.holdfast.api.holdfastpb.AuditAuthorsRequest;
import io.holdfast.api.holdfastpb.AuditAuthorsResponse;
import io.holdfast.api.holdfastpb.AuditGrpc;
import io.holdfast.api.holdfastpb.AuditReadRequest;
import io.holdfast.server.audit.Author;
import io.holdfast.server.audit.RecordedAudit;
import io.holdfast.server.error.EtcdError;
import io.holdfast.server.grpc.LiveMember;
import io.holdfast.server.mvcc.KeyRange;
import io.quarkus.test.junit.QuarkusTest;
import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** More is asked of the audit than its files can answer. */
@QuarkusTest
@Tag("unit")
@Tag("quarkus")
@Timeout(60)
class BusyAuditTest {
  private static final AuditAuthorsRequest REQUEST =
      AuditAuthorsRequest.newBuilder().setKey(ByteString.copyFromUtf8("k")).build();

  @TempDir Path directory;

  private static final class SlowAudit extends RecordedAudit {
    private final CompletableFuture<Void> hasBegun = new CompletableFuture<>();
    private final CompletableFuture<Void> goesOn = new CompletableFuture<>();
    private final AtomicInteger searches = new AtomicInteger();

    @Override
    public Map<Long, Author> authors(KeyRange key, long fromRevision, long toRevision) {
      searches.incrementAndGet();
      hasBegun.complete(null);
      goesOn.join();
      return super.authors(key, fromRevision, toRevision);
    }
  }

  @Test
  void fewWaitAndWhoeverLeavesIsNotSearchedFor() throws Exception {
    SlowAudit audit = new SlowAudit();
    try (LiveMember member = LiveMember.start(directory, audit)) {
      Doors doors = new Doors(member);
      doors.byAddress("PUT", "/api/v1/keys/k", "v", "");
      AuditGrpc.AuditFutureStub stub = AuditGrpc.newFutureStub(member.channel());
      List<Future<AuditAuthorsResponse>> answers = new ArrayList<>();
      answers.add(stub.authors(REQUEST));
      // Taken up later, the first would leave its place in the queue to any other.
      audit.hasBegun.get();
      for (int number = 1; number < 100; number++) {
        answers.add(stub.authors(REQUEST));
      }
      ExecutionException refusal =
          assertThrows(ExecutionException.class, () -> answers.get(99).get(10, TimeUnit.SECONDS));
      assertEquals(
          EtcdError.TOO_MANY_REQUESTS.text(), Status.fromThrowable(refusal).getDescription());
      JsonObject version =
          doors.get("/api/v1/history/k", "").getJsonArray("versions").getJsonObject(0);
      assertFalse(version.containsKey("at"), "a history goes without its authors");
      assertTrue(
          stub.read(AuditReadRequest.getDefaultInstance()).get().getRecordsCount() > 0,
          "those who ask for histories keep nobody from the audit");

      answers.forEach(answer -> answer.cancel(true));
      // An answer on the same connection comes after the member has heard of that.
      stub.read(AuditReadRequest.getDefaultInstance()).get();
      Future<AuditAuthorsResponse> next = stub.authors(REQUEST);
      audit.goesOn.complete(null);
      next.get();
      assertEquals(2, audit.searches.get());
    } finally {
      audit.goesOn.complete(null);
    }
  }
}
